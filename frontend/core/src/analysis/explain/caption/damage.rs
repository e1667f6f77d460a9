//! Words a finding: what it did, and what allowed it.
//!
//! The amounts add up: the balance that should be, plus the damage that is named, is the stored one.

use protocol::fence::Column;
use protocol::ids::ObjectKind;
use protocol::invariant::{Breach, Field, Invariant, StatedRule, WriteEffect};
use protocol::provider::CHARGED;
use protocol::trace::sender_of;

use crate::analysis::explain::missing_safeguard;
use crate::playback::transfer::Progress;
use crate::playback::verdict::{Damage, Finding, transaction_of};
use crate::playback::{Names, Playback, lost_updates};
use crate::wording::{capitalize, dollars, earlier_imbalance, list, literal, signed_dollars};

pub(in crate::analysis::explain) fn sentences(
    log: &Playback,
    names: &Names,
    finding: &Finding,
) -> String {
    let (violation, name) = (&finding.sentence, capitalize(finding.node.name()));
    let cause = missing_safeguard::of(log, finding)
        .map(|cause| format!("{} {cause}", capitalize(&names.phrase(&finding.node))));
    let twice = |delta: i64| if delta > 0 { "paid twice" } else { "charged twice" };
    match (&finding.damage, cause) {
        (Damage::BrokenRule(broken), _) => of_rule(log, names, finding, &broken.0, &broken.1),
        (Damage::Write(write), cause) => of_write(names, finding, write, cause),
        (Damage::RepeatedOperation, Some(cause)) => {
            format!("{cause}, so it applies the operation twice.")
        }
        (Damage::StaleTransfer, Some(cause)) => {
            format!("{cause}, and so accepts a stale transfer.")
        }
        (Damage::RepeatedLeg(delta), Some(cause)) => {
            format!("{cause}, and so accepts a stale transfer, and is {}.", twice(*delta))
        }
        (Damage::RepeatedLeg(delta), None) => format!("{violation} {name} is {}.", twice(*delta)),
        (Damage::NoRecovery, _) if let Some(sentence) = no_recovery(log, names, finding) => {
            sentence
        }
        (Damage::OverdrawnBy(amount), Some(cause)) => {
            format!("{name} is overdrawn by {}. {cause}.", dollars(*amount))
        }
        (Damage::TwoLeaders, _) => format!("{violation} There are now two leaders."),
        (_, Some(cause)) => format!("{violation} {cause}."),
        (_, None) => violation.clone(),
    }
}

/// The values that make the rule false, after any other damage of the updates that stored them.
fn of_rule(
    log: &Playback,
    names: &Names,
    finding: &Finding,
    rule: &StatedRule,
    breach: &Breach,
) -> String {
    let value = |(field @ (object, key), value): (&Field, &Option<Column>)| {
        if let Some(other @ (Column::Text(_) | Column::Boolean(_))) = value {
            return format!("`{}.{key}` is {}", object.name(), literal(&other.to_string()));
        }
        let value = value.as_ref().map(Column::number);
        if object.object_kind() == Some(ObjectKind::Provider) {
            let value = value.unwrap_or(0);
            let value = if key.as_str() == CHARGED { dollars(value) } else { value.to_string() };
            return format!("`{}.{key}` is {value}", object.name());
        }
        // A model's counter starts at 0 without a write.
        let is_counter = rule.code.is_some() && object.object_kind() == Some(ObjectKind::Shard);
        let (key, value) = (key.as_str(), value.or(is_counter.then_some(0)));
        let value = names.value_read(key, value).map(|value| {
            match rule.is_amount(field) && !names.is_state(key) {
                true => dollars(value),
                false => names.stored_value(key, value),
            }
        });
        let state = value.map_or("has no value".to_owned(), |value| format!("is {value}"));
        format!("`{}.{key}` {state}", object.name())
    };
    let values = list(&Vec::from_iter(rule.fields().into_iter().zip(&breach.values).map(value)));
    let (title, event) = (literal(&rule.title), log.at(finding.index));
    let client = event.request.as_ref().and_then(sender_of).filter(|_| event.kind.is_update());
    let result = match client {
        _ if rule.is_assertion() => format!("{}'s assertion “{title}” fails.", event.node.name()),
        _ if rule.is_at_end => format!("The run ends with “{title}” broken: {values}."),
        _ if breach.changes.is_empty() => format!("“{title}” is broken from the start: {values}."),
        Some(client) if log.is_first_breach(finding) => {
            let is_call = event.node.object_kind() == Some(ObjectKind::Provider);
            let noun = if is_call { "call" } else { "update" };
            format!("The {noun} from {client} breaks “{title}”: {values}.")
        }
        _ => format!("“{title}” is broken: {values}."),
    };
    let verdict = log.verdict_on(breach.changes.first().map_or(0, |it| *it)..finding.index + 1);
    let others = verdict.findings().filter(|it| {
        it.broken_rule().is_none() && !it.is_harmless() && breach.changes.contains(&it.index)
    });
    match others.max_by_key(|it| it.severity()) {
        Some(other) => format!("{} {result}", sentences(log, names, other)),
        None => result,
    }
}

fn no_recovery(log: &Playback, names: &Names, finding: &Finding) -> Option<String> {
    let event = log.at(finding.index);
    let progress = Progress::of(&log.snapshot_at(finding.index), transaction_of(event)?.clone());
    let stuck = progress.in_doubt.iter().map(|account| names.phrase(account));
    Some(format!(
        "{} {}, leaving {} in doubt with no automatic recovery.",
        capitalize(&names.phrase(&event.node)),
        missing_safeguard::lost_recovery(&event.kind),
        stuck.reduce(|list, name| format!("{list} and {name}"))?
    ))
}

fn of_write(
    names: &Names,
    finding: &Finding,
    write: &WriteEffect,
    cause: Option<String>,
) -> String {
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
