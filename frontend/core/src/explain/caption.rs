//! Words a verdict as the caption below the diagram.

use std::ops::Range;

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;
use protocol::transaction::Decision;

use super::outcome::{Effect, Outcome};
use crate::narration::{explain_late_write, sentence_in_log, sentence_with_code};
use crate::playback::rejection::rejection_outcome;
use crate::playback::transfer::Progress;
use crate::playback::verdict::{Damage, Finding, Promise, Verdict, WriteEffect};
use crate::playback::{Playback, Snapshot, Tone};
use crate::sequence::{self, Part, Row};
use crate::wording::{
    capitalize, decision_name, dollars, earlier_imbalance, keyed_value, named, signed_dollars,
};

/// What came of `events`, with names in backticks: an experiment's outcome, or else the worst damage,
/// the last rejection or the last row. `None` if they have no row.
pub fn of_events(log: &Playback, events: Range<usize>) -> Option<String> {
    let end = events.end.min(log.len());
    let caption = match (Outcome::of(log, end), log.verdict_on(events.start..end).headline()) {
        (Some(outcome), _) => of_outcome(log, &outcome),
        (None, finding) => {
            let caption = finding
                .map(of_finding)
                .or_else(|| Some(of_event(log, main_event(log, events.start..end)?)))?;
            match log.experiment_at(end).is_some_and(|(span, _)| span.promise.is_some()) {
                true => caption + " The experiment has not reached its result.",
                false => caption,
            }
        }
    };
    Some(with_earlier_damage(log, &log.verdict(end), caption))
}

/// The last rejection that its sender did not overcome, or else the last event that changed something.
fn main_event(log: &Playback, events: Range<usize>) -> Option<usize> {
    let snapshot = log.snapshot_at(events.end);
    let mut rows =
        sequence::rows(log, &snapshot, events.start.max(sequence::window_start(log, &snapshot, 1)));
    rows.retain(|row| row.index >= events.start && !row.events.is_empty());
    let rejection = rows.iter().rev().find_map(|row| {
        let index = row
            .events
            .iter()
            .copied()
            .find(|index| rejection_outcome(&log.at(*index).kind).is_some())?;
        let retries =
            |later: &Row<'_>| later.index > index && later.nodes() == row.nodes() && later.is_news;
        let is_overcome = row.nodes()[0].is_client() && rows.iter().any(retries);
        (row.arrow()?.part == Part::Request && !is_overcome).then_some(index)
    });
    let last = rows.iter().rfind(|row| row.is_news).or(rows.last())?;
    // A message between objects does its work after it has arrived.
    let result = last
        .arrow()
        .filter(|it| it.part == Part::Request)
        .and_then(|it| log.index_of_seq(it.legs[0].result?.seq));
    rejection.or(result).or(Some(last.index))
}

/// What the fault was, and what came of it.
fn of_outcome(log: &Playback, outcome: &Outcome<'_>) -> String {
    let (fault, headline) = (outcome.fault, outcome.verdict.headline());
    // A finding's sentence already describes its event.
    let is_untold = |index: &usize| headline.is_none_or(|finding| finding.index != *index);
    let mut sentences = Vec::new();
    sentences.extend(Some(fault).filter(is_untold).and_then(|_| fault_sentence(log, outcome)));
    match &outcome.effect {
        Effect::None => {}
        Effect::Takeover { grant, write } => {
            sentences
                .extend(Some(*grant).filter(is_untold).and_then(|_| takeover(log, *grant, *write)));
            if headline.is_none() {
                sentences.extend(deposed(&log.snapshot_at(outcome.verdict.events.end)));
            }
        }
        Effect::Response(index) => {
            sentences.extend(Some(*index).filter(is_untold).map(|index| of_event(log, index)));
        }
        Effect::Transfer { progress, turn } => {
            sentences.extend(turn.and_then(|index| turn_sentence(log, outcome, progress, index)));
            sentences.extend(progress_sentence(progress).filter(|_| headline.is_none()));
        }
    }
    sentences.extend(headline.map(of_finding));
    sentences.join(" ")
}

/// The event's sentence from the transcript. For a late write, also why it was accepted.
fn of_event(log: &Playback, index: usize) -> String {
    [sentence_in_log(log, index)]
        .into_iter()
        .chain(explain_late_write(log, index))
        .collect::<Vec<_>>()
        .join(" ")
}

fn of_finding(finding: &Finding) -> String {
    let (violation, name) = (&finding.sentence, capitalize(finding.node.name()));
    match &finding.damage {
        Damage::Write(write) => {
            let what = match (write.lost_updates(), &write.write.writer) {
                (Some(lost), Some(writer)) if !write.is_harmless() => {
                    let value = keyed_value(write.key.as_str(), write.write.value);
                    format!(
                        "Client {writer} writes {value} without reading the latest value, so {lost}."
                    )
                }
                _ => violation.clone(),
            };
            what + &balance_sentence(write).unwrap_or_default()
        }
        Damage::TwoLeaders => format!("{violation} There are now two leaders."),
        Damage::RepeatedLeg(1..) => format!("{violation} {name} is paid twice."),
        Damage::RepeatedLeg(_) => format!("{violation} {name} is charged twice."),
        _ => violation.clone(),
    }
}

fn balance_sentence(write: &WriteEffect) -> Option<String> {
    let (books, value) = (write.books?, write.write.value);
    Some(match (books.expected == value, books.surplus) {
        (true, _) => format!(" The balance of {} is correct.", dollars(value)),
        (false, 0) => " This write loses no money.".to_owned(),
        (false, _) => format!(" The balance should be {}.", dollars(books.expected)),
    })
}

/// Adds the money that a resource was already missing before `verdict`, unless its label says so.
fn with_earlier_damage(log: &Playback, verdict: &Verdict<'_>, caption: String) -> String {
    let before = log.imbalances(verdict.events.start);
    if before.is_empty() {
        return caption;
    }
    let (emphasis, now) =
        (log.snapshot_at(verdict.events.end).emphasis, log.imbalances(verdict.events.end));
    let unlabeled = before.into_iter().filter(|(resource, _)| {
        now.iter().any(|(other, _)| other == resource)
            && emphasis.consequence(resource).is_some_and(|shown| shown.tone != Tone::Earlier)
    });
    unlabeled
        .fold(caption, |caption, (_, surplus)| format!("{caption} {}.", earlier_imbalance(surplus)))
}

fn fault_sentence(log: &Playback, outcome: &Outcome<'_>) -> Option<String> {
    let event = log.event(outcome.fault)?;
    let node = outcome.subject(log)?;
    let (name, subject) = (capitalize(node.name()), named(node));
    Some(match (outcome.promise, &event.kind) {
        // The takeover's sentences say that the holder is paused.
        (Promise::Pause, _) => return None,
        (Promise::DeleteLease, _) => "The Lease is deleted.".to_owned(),
        (Promise::LostResponse, _) => {
            format!("The write is applied, but the response is lost, so {} retries.", node.name())
        }
        (Promise::LostLock, TraceKind::ClockSet { .. }) => {
            format!("The clock of {subject} jumps, and its lock expires early.")
        }
        (Promise::LostLock, _) => format!("{} crashes, and loses its lock.", capitalize(&subject)),
        (Promise::Partition | Promise::NewPartition, _) => format!("A partition cuts {name} off."),
        (Promise::Heal, _) => format!("Messages reach {subject} again."),
        (Promise::Timeout, _) => format!("{name}'s timer fires."),
        // The transcript's sentence says that the participant is in doubt, which it may no longer be.
        (_, TraceKind::Prepared { delta, .. }) => {
            format!("{name} votes yes on {}.", signed_dollars(*delta))
        }
        (Promise::Restart, _) => format!("{} restarts from storage.", capitalize(&subject)),
        _ => of_event(log, outcome.fault),
    })
}

fn takeover(log: &Playback, grant: usize, write: Option<usize>) -> Option<String> {
    let (client, token) = match &log.event(grant)?.kind {
        TraceKind::LeaseGranted { holder, token, .. } => (holder.as_str(), token.get()),
        TraceKind::ElectionStored { holder, version, .. } => (holder.as_deref()?, *version),
        _ => return None,
    };
    let work = match write.and_then(|write| log.event(write)).map(|event| &event.kind) {
        Some(TraceKind::WriteApplied { key, value, .. }) => {
            format!(", and writes {}", keyed_value(key.as_str(), *value))
        }
        _ => String::new(),
    };
    Some(format!("Client {client} takes over with token {token}{work}."))
}

/// The client that most recently lost a lease without noticing.
fn deposed(snapshot: &Snapshot) -> Option<String> {
    let beliefs = snapshot.clients.iter().flat_map(|client| {
        let beliefs = client.beliefs.iter();
        let stale =
            beliefs.filter(|belief| !snapshot.is_belief_true(&client.node, belief, snapshot.at_ms));
        stale.map(move |belief| (client, belief.gained_ms))
    });
    let (client, _) = beliefs.max_by_key(|(_, gained_ms)| *gained_ms)?;
    let paused = if client.is_paused() { "is paused, and " } else { "" };
    Some(format!("{} {paused}doesn't know that it has lost the lease.", client.node.name()))
}

/// How the transfer moved on after the fault.
fn turn_sentence(
    log: &Playback,
    outcome: &Outcome<'_>,
    progress: &Progress,
    index: usize,
) -> Option<String> {
    let event = log.event(index)?;
    let coordinator = NodeId::Object(ObjectKind::Transaction, progress.name.clone());
    let subject = match log.event(outcome.fault)?.node == coordinator {
        true => "It".to_owned(),
        false => capitalize(&named(&coordinator)),
    };
    let delivers =
        |decision| format!("{subject} delivers the {} in its log.", decision_name(decision));
    let is_recovery = matches!(outcome.promise, Promise::Restart | Promise::Heal);
    Some(match event.kind {
        TraceKind::OutcomeLearned { decision, .. } if event.node == coordinator => {
            format!("{subject} learns {} from a majority of acceptors.", decision_name(decision))
        }
        TraceKind::OutcomeLearned { .. } | TraceKind::DecidedAlone { .. } => {
            sentence_with_code(event)
        }
        TraceKind::DecisionRecorded { decision, .. } if is_recovery => {
            format!(
                "{subject} had logged no decision, and now decides {}.",
                decision_name(decision)
            )
        }
        // After a vote, the transfer's result says the same.
        TraceKind::DecisionRecorded { decision, .. } if outcome.promise == Promise::Partition => {
            format!("{subject} logs {}.", decision_name(decision))
        }
        TraceKind::HoldCommitted { .. } if is_recovery => delivers(Decision::Commit),
        TraceKind::HoldAborted { .. } if is_recovery => delivers(Decision::Abort),
        _ => return None,
    })
}

fn progress_sentence(progress: &Progress) -> Option<String> {
    let names: Vec<_> =
        progress.in_doubt.iter().map(|account| capitalize(account.name())).collect();
    let doubt = match (progress.can_terminate, names.len()) {
        (_, 0) => {
            let result = match progress.outcome? {
                Decision::Commit => "is complete",
                Decision::Abort => "moves no money",
            };
            return Some(format!("Transfer `{}` {result}.", progress.name));
        }
        (false, _) => "can't commit or abort alone",
        (true, 1) => "is in doubt",
        (true, _) => "are in doubt",
    };
    Some(format!("{} voted yes, and {doubt}.", names.join(" and ")))
}
