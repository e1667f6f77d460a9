//! Words a lost update, a stale write or a duplicate, and why the object accepted it.
//!
//! The amounts add up: the balance that should be, plus the damage that is named, is the stored one.

use protocol::invariant::{Invariant, WriteEffect, token};
use protocol::shard::Op;
use protocol::trace::field::stored_column;
use protocol::trace::{TraceKind, sender_of};

use super::Answer;
use super::safeguard::{self, gap_in_fence, newer_access};
use crate::playback::cause::Cause;
use crate::playback::history::History;
use crate::playback::verdict::{Damage, Finding};
use crate::playback::{Names, Playback};
use crate::wording::{
    capitalize, dollars, earlier_imbalance, key_or_draft, lost_or_created, signed_dollars,
};

/// The label, unless it equals the short label, and the short label.
pub(super) fn labels(write: &WriteEffect) -> (Option<String>, &'static str) {
    let surplus = write.books.map(|books| books.surplus);
    match (lost_updates(write), write.original, surplus) {
        (Some(_), _, None) if write.is_harmless() => {
            (Some("same value written twice".to_owned()), "written twice")
        }
        (Some(_), ..) if write.is_harmless() => (None, "update overwritten"),
        (Some(lost), ..) => (Some(lost), "update lost"),
        (None, Some(_), _) if write.is_harmless() => {
            (write.keeps_value().then(|| "same value written twice".to_owned()), "written twice")
        }
        (None, Some(_), surplus) => {
            let repeated = write.repeated.map(|amount| signed_dollars(amount) + " applied twice");
            (repeated.or(surplus.map(net_damage)), "applied twice")
        }
        (None, None, _) => (Some("stale write accepted".to_owned()), "stale write"),
    }
}

/// `$50 is lost`, for damage that no single update accounts for.
fn net_damage(surplus: i64) -> String {
    format!("{} is {}", dollars(surplus.saturating_abs()), lost_or_created(surplus))
}

/// `should be $115`, or `overwrote $120` if the log does not say what the value should be.
/// `None` if earlier damage cancels this damage out.
pub(super) fn expected_value(write: &WriteEffect, names: &Names) -> Option<String> {
    if write.books.is_some_and(|books| books.expected == write.write.value) {
        return None;
    }
    let value = |value: i64| names.stored_value(write.key.as_str(), value);
    let expected = write.books.map(|books| format!("should be {}", value(books.expected)));
    expected.or_else(|| Some(format!("overwrote {}", value(write.replaced.as_ref()?.value))))
}

/// Names what the write erased, for the label and the caption: `B's $20 is lost`.
fn lost_updates(write: &WriteEffect) -> Option<String> {
    let (first, others) = write.lost.split_first()?;
    let whose = first.writer.as_ref().map_or("a client".to_owned(), ToString::to_string);
    Some(match (others.len(), first.amount, write.books.map_or(0, |books| books.surplus)) {
        // The write has also repeated an update.
        (0, Some(amount), surplus) if surplus != 0 && surplus != -amount => net_damage(surplus),
        (0, Some(amount), _) if amount != 0 => format!("{} is lost", money(&whose, amount)),
        (0, ..) if write.is_late && first.writer == write.write.writer => {
            format!("{whose}'s newer write is lost")
        }
        (0, ..) => format!("{whose}'s write is lost"),
        (n, _, 0) => format!("{} writes are lost", n + 1),
        (.., surplus) => net_damage(surplus),
    })
}

/// The damage to a balance, in one sentence: `B's $20 is lost: $95 instead of $115.`
pub(crate) fn headline(log: &Playback, finding: &Finding) -> Option<String> {
    let event = log.at(finding.index);
    let (lost, repeated, stored, expected) = match (&finding.damage, &event.kind) {
        (Damage::Write(write), _) => {
            (&write.lost[..], write.repeated, write.write.value, write.books?.expected)
        }
        (Damage::RepeatedOperation, TraceKind::OperationApplied { key, .. }) => {
            let params = log.at(log.trip(finding.index)?.message.sent).kind.request_params()?;
            let Op::Add { amount, .. } = params.op.as_ref()? else { return None };
            let stored = stored_column(event.record.as_ref()?, key.as_str())?.number();
            (&[][..], Some(amount.get()), stored, stored - amount.get())
        }
        _ => return None,
    };
    let erased = lost.first().and_then(|first| {
        let (whose, each) = (first.writer.as_ref()?, first.amount?);
        Some(match lost.len() {
            n @ 2..
                if lost
                    .iter()
                    .all(|it| (&it.writer, it.amount) == (&first.writer, first.amount)) =>
            {
                let noun = if each < 0 { "debits" } else { "deposits" };
                format!("{whose}'s {n} {noun} of {} are lost", dollars(each.abs()))
            }
            1 => format!("{} is lost", money(whose.as_str(), each)),
            n => format!("{n} writes are lost"),
        })
    });
    let writer = event.request.as_ref().and_then(sender_of)?;
    let twice = repeated.map(|amount| format!("{} landed twice", money(writer.as_str(), amount)));
    let what =
        erased.into_iter().chain(twice).reduce(|lost, twice| format!("{lost}, and {twice}"))?;
    Some(match stored == expected {
        true => format!("{what}."),
        false => format!("{what}: {} instead of {}.", dollars(stored), dollars(expected)),
    })
}

/// `B's $20` or `A's $5 debit`.
fn money(whose: &str, amount: i64) -> String {
    format!("{whose}'s {}{}", dollars(amount.abs()), if amount < 0 { " debit" } else { "" })
}

/// The caption's last sentences.
pub(super) fn result(
    log: &Playback,
    names: &Names,
    finding: &Finding,
    write: &WriteEffect,
) -> String {
    let cause = safeguard::clause(log, names, finding);
    let clause = write_clause(names, finding, write, cause);
    let what = clause.as_ref().map_or(finding.sentence.clone(), |clause| format!("{clause}."));
    if finding.is_ambiguous() {
        let value = names.keyed_value(write.key.as_str(), write.write.value);
        let writer =
            write.write.writer.as_ref().map_or("A client".to_owned(), |it| format!("Client {it}"));
        let effect = match write.is_state {
            true => "That changes nothing.",
            false => "That loses an update only if each write was meant to add to the value.",
        };
        return format!("{writer} writes {value}, which another client has written too. {effect}");
    }
    let Some(books) = write.books else { return what };
    let (expected, earlier) = (dollars(books.expected), earlier_imbalance(books.earlier_surplus));
    let balance = match (books.surplus, books.earlier_surplus) {
        (0, 0) => format!("the balance of {expected} is correct."),
        _ if books.expected == write.write.value => {
            format!("{earlier}, so the two errors cancel out.")
        }
        (0, _) => format!("this write loses no money. {earlier}."),
        (_, 0) => format!("the balance should be {expected}."),
        _ => format!("the balance should be {expected}. {earlier}."),
    };
    match clause.filter(|_| write.is_harmless()) {
        Some(clause) => format!("{clause}, but {balance}"),
        None => format!("{what} {}", capitalize(&balance)),
    }
}

/// What the write did, and why. `None` if the checker's sentence says as much as the log shows.
fn write_clause(
    names: &Names,
    finding: &Finding,
    write: &WriteEffect,
    cause: Option<String>,
) -> Option<String> {
    let value = names.keyed_value(write.key.as_str(), write.write.value);
    let lost = lost_updates(write).filter(|_| !write.is_harmless());
    if let Some((lost, writer)) = lost.zip(write.write.writer.as_ref()) {
        return Some(match write.is_late {
            true => format!("Client {writer}'s write of {value} lands late, so {lost}"),
            false => format!(
                "Client {writer} writes {value} without reading the latest value, so {lost}"
            ),
        });
    }
    let action = match (write.repeated, finding.invariant) {
        (Some(amount), _) => format!("applies {} twice", signed_dollars(amount)),
        (None, Invariant::OneEffectPerWriteId) => "writes again".to_owned(),
        (None, _) => format!("accepts a stale write of {value}"),
    };
    Some(format!("{}, so it {action}", cause?))
}

/// Why the resource accepted the write.
pub(super) fn mechanism(history: History<'_>, cause: &Cause, effect: &WriteEffect) -> Answer {
    let (log, names, index) = (history.log, &history.snapshot.emphasis.names, effect.write.index);
    if let Some(original) = effect.original {
        return Answer::new(repeat(log, names, (original, index)));
    }
    let lock = history.lock_of(index);
    let is_from_former_holder = |lost: usize| {
        lock.is_some_and(|lock| lock.start < lost)
            && token(history.kind(lost)).is_some_and(|old| Some(old) < token(history.kind(index)))
    };
    // The write that should have been stopped can be the one that was overwritten.
    let (stale, subject) = match effect.lost.last() {
        Some(lost) if is_from_former_holder(lost.index) => {
            (lost.index, "the former holder's write")
        }
        Some(_) if effect.is_late => (index, "the late write"),
        _ => (index, "the write"),
    };
    let before = log.snapshot_at(stale);
    let host = before.object(&log.at(stale).node).map(|object| &object.host);
    let (gap, shown_by) = match host.is_some_and(|host| host.is_set_to("guard", "none")) {
        // The writers may have no tokens, or the same one.
        true => ("doesn't check whether a writer is out of date", None),
        false => {
            gap_in_fence(log, stale).unwrap_or(("had not raised the fence that it checked", None))
        }
    };
    let applied =
        format!("{} applied {subject}, because it {gap}.", capitalize(&history.node(index)));
    let sentence =
        cause.outdated_read(log, names).map_or(applied.clone(), |read| format!("{read} {applied}"));
    Answer { sentence, ..Answer::default() }
        .citing([newer_access(log, stale), shown_by].into_iter().flatten())
}

/// Why an object applied the `second` update, although that repeats the `first`.
pub(crate) fn repeat(log: &Playback, names: &Names, (first, second): (usize, usize)) -> String {
    use TraceKind::*;
    let key = |index: usize| match &log.at(index).kind {
        WriteApplied { write_id: id, .. } | OperationApplied { op_id: id, .. } => {
            key_or_draft(id.as_ref(), None)
        }
        EffectPerformed { idempotency_key, draft, .. } => {
            key_or_draft(idempotency_key.as_ref(), *draft)
        }
        _ => None,
    };
    let (event, object) = (log.at(second), names.phrase(&log.at(second).node));
    let noun = if matches!(event.kind, EffectPerformed { .. }) { "call" } else { "update" };
    match key(second) {
        None if matches!(event.kind, RowModified { .. }) => {
            format!("That update is not idempotent, so {object} applied it twice.")
        }
        // A lesson may have yet to introduce idempotency keys.
        None if names.has_model() => {
            format!("Without an idempotency key, {object} treated the second {noun} as new.")
        }
        None => format!("Nothing told {object} that this was the same {noun}."),
        Some(own) if key(first).as_ref() == Some(&own) => {
            format!(
                "{} had no record of {own}, so it applied the {noun} again.",
                capitalize(&object)
            )
        }
        Some(own) => {
            format!(
                "The retry used {own} instead of {}, so {object} treated it as new.",
                key(first).unwrap_or("none".to_owned())
            )
        }
    }
}
