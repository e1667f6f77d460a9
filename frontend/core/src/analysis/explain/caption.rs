//! Words a verdict as the caption below the diagram.

use std::ops::Range;

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::ExperimentKind;
use protocol::trace::field::record_field;
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;

use super::outcome::{Effect, Outcome, is_write_result};
use crate::analysis::narration::{crash_phrase, explain_late_write, sentence_in_log};
use crate::diagram::sequence::{self, Part, Row};
use crate::playback::cause::{Cause, Length};
use crate::playback::explanation::Explanation;
use crate::playback::verdict::{Finding, Verdict, transaction_of};
use crate::playback::{Code, Emphasis, Names, Playback, Snapshot, Tone};
use crate::wording::{capitalize, earlier_imbalance, signed_dollars};

mod transfer;

/// What came of `events`, with names in backticks: an experiment's outcome, or else the worst damage,
/// the last rejection or the last row. `None` if they have no row.
pub fn of_events(log: &Playback, names: &Names, events: Range<usize>) -> Option<String> {
    let end = events.end.min(log.len());
    let outcome = Outcome::of(log, end);
    let headline = match &outcome {
        Some(outcome) => outcome.verdict.headline(),
        None => log.verdict_on(events.start..end).headline(),
    };
    let caption = match outcome {
        Some(outcome) => of_outcome(log, names, &outcome),
        None => {
            let caption =
                headline.map(|finding| of_finding(log, names, finding)).or_else(|| {
                    let index = main_event(log, events.start..end)?;
                    if let Some(caption) = of_recovery(log, names, index, events.start..end) {
                        return Some(caption);
                    }
                    let cause = Cause::of_event(log, index, 0).sentence(log, names);
                    Some(after(cause, of_event(log, names, index) + &new_value(log.at(index))))
                })?;
            let experiment_kind = log.experiment_at(end).and_then(|(span, _)| span.experiment_kind);
            match experiment_kind
                .is_some_and(|experiment_kind| experiment_kind != ExperimentKind::Program)
            {
                true => caption + " The experiment has not reached its result.",
                false => caption,
            }
        }
    };
    Some(with_earlier_damage(log, &log.verdict(end), headline, caption))
}

/// What led to a finding, and what it did.
pub(crate) fn of_finding(log: &Playback, names: &Names, finding: &Finding) -> String {
    Explanation::of(log, finding, 0).caption(names)
}

/// Only what led to a run's worst damage or to its endless wait, for a page that states that itself.
pub fn cause_of_run(log: &Playback, names: &Names) -> Option<String> {
    match Explanation::of_run(log) {
        // Built-in damage has a short cause, because its result tells the rest.
        Some(explanation) if matches!(explanation.length(), Length::Faults) => {
            Some(explanation.caption(names))
        }
        Some(explanation) => explanation.opening(names),
        None => Cause::of_wait(log, 0..log.len())?.0.text(Length::Caption, log, names),
    }
}

/// The faults among `events` that the transfer of the event at `index` has survived, and its outcome.
fn of_recovery(
    log: &Playback,
    names: &Names,
    index: usize,
    events: Range<usize>,
) -> Option<String> {
    let event = log.at(index);
    let coordinator = log.trip(index).and_then(|trip| trip.message.from.as_ref());
    let name = transaction_of(event).or(match coordinator {
        Some(NodeId::Object(ObjectKind::Transaction, name)) => Some(name),
        _ => None,
    });
    let name = name.filter(|_| !event.kind.is_stopped())?;
    let decision = log.slice(events.clone()).rev().find_map(|event| match event.kind {
        TraceKind::TransactionDone { decision } if event.node.name() == name.as_str() => {
            Some(decision)
        }
        _ => None,
    })?;
    let cause = Cause::of_transaction(log, name, events.end).sentence(log, names)?;
    let result = match decision {
        Decision::Commit => "still commits at every participant",
        Decision::Abort => "aborts, and moves no money",
    };
    let is_intact = log.verdict_on(0..events.end).headline().is_none();
    is_intact.then(|| format!("{cause} Transfer `{name}` {result}."))
}

/// The value after a shard's operation, whose event names only the change. Empty for any other event.
fn new_value(event: &TraceEvent) -> String {
    let (TraceKind::OperationApplied { key, .. }, Some(record)) = (&event.kind, &event.record)
    else {
        return String::new();
    };
    format!(" `{key}` is now {}.", record_field(record, key.as_str()))
}

fn after(cause: Option<String>, result: String) -> String {
    cause.into_iter().chain([result]).collect::<Vec<_>>().join(" ")
}

/// Like [`of_events`], and adds the lesson's earlier damage if a newer label has taken its place.
pub fn of_staged(log: &Playback, emphasis: &Emphasis, events: Range<usize>) -> Option<String> {
    let caption = of_events(log, &emphasis.names, events)?;
    Some(match &emphasis.unlabeled_damage[..] {
        [] => caption,
        labels => format!("{caption} Earlier damage: {}.", labels.join(", ")),
    })
}

/// The last rejection or duplicate that its sender did not overcome, or else the last event that changed something.
fn main_event(log: &Playback, events: Range<usize>) -> Option<usize> {
    let snapshot = log.snapshot_at(events.end);
    let mut rows =
        sequence::rows(log, &snapshot, events.start.max(sequence::window_start(log, &snapshot, 1)));
    rows.retain(|row| row.index >= events.start && !row.events.is_empty());
    // An experiment that loses a response is about that loss, whatever the response said.
    let is_unseen = |index: usize| {
        let is_drop = |later: &TraceEvent| {
            later.request == log.at(index).request
                && matches!(later.kind, TraceKind::ReplyDropped { .. })
        };
        log.experiment_at(events.end).is_some() && log.slice(index..events.end).any(is_drop)
    };
    let rejection = rows.iter().rev().find_map(|row| {
        let index = row.events.iter().copied().find(|index| log.at(*index).kind.is_stopped())?;
        let retries =
            |later: &Row<'_>| later.index > index && later.nodes() == row.nodes() && later.is_news;
        let is_overcome = row.nodes()[0].is_client() && rows.iter().any(retries);
        (row.arrow()?.part == Part::Request && !is_overcome && !is_unseen(index)).then_some(index)
    });
    // A job ends with its release, which says less than the work before it.
    let is_release = |row: &Row<'_>| {
        let mut kinds = row.events.iter().map(|index| &log.at(*index).kind);
        row.arrow().is_some()
            && kinds.any(|it| {
                matches!(it, TraceKind::LeaseReleased { .. } | TraceKind::Unlocked { .. })
            })
    };
    let news = || rows.iter().filter(|row| row.is_news);
    let last = news().rfind(|row| !is_release(row)).or(news().next_back()).or(rows.last())?;
    // A message between objects does its work after it has arrived.
    let result = last
        .arrow()
        .filter(|it| it.part == Part::Request)
        .and_then(|it| log.index_of_seq(it.legs[0].result?.seq));
    rejection.or(result).or(Some(last.index))
}

/// What the fault was, and what came of it.
fn of_outcome(log: &Playback, names: &Names, outcome: &Outcome<'_>) -> String {
    let (fault, headline) = (outcome.fault, outcome.verdict.headline());
    // A finding's sentence already describes its event.
    let is_untold = |index: &usize| headline.is_none_or(|finding| finding.index != *index);
    let explanation = headline.map(|finding| Explanation::of(log, finding, 0));
    let cause = match (&explanation, &outcome.effect) {
        // The fault's own sentence says how the transfer moved on.
        (Some(it), Effect::Transfer { .. }) => it.cause.clone().before(fault),
        (Some(it), _) => it.cause.clone(),
        (None, Effect::Takeover { grant: index, .. } | Effect::Response(index)) => {
            Cause::of_event(log, *index, 0)
        }
        (None, Effect::None) => Cause::of_event(log, fault, 0),
        (None, Effect::Transfer { .. }) => Cause::default(),
    };
    let length = explanation.as_ref().map_or(Length::Faults, Explanation::length);
    let mut sentences = Vec::from_iter(cause.text(length, log, names));
    if is_untold(&fault) && cause.events(length).all(|index| index != fault) {
        sentences.push(opening(log, names, outcome));
    }
    sentences.extend(companions(log, names, outcome));
    match &outcome.effect {
        Effect::None => {}
        Effect::Takeover { write, .. } => {
            sentences.extend(write.filter(is_untold).map(|index| of_event(log, names, index)));
            if headline.is_none() {
                sentences.extend(deposed(&log.snapshot_at(outcome.verdict.events.end)));
            }
        }
        Effect::Response(index) => {
            let describe = if outcome.experiment_kind.has_retries() { of_retry } else { of_event };
            sentences
                .extend(Some(*index).filter(is_untold).map(|index| describe(log, names, index)));
            if let TraceKind::ReplyFailed { .. } = log.at(*index).kind {
                let mut later = *index..outcome.verdict.events.end;
                let retry = later.find(|it| is_write_result(&log.at(*it).kind)).filter(is_untold);
                let client = log.at(*index).node.name();
                sentences.extend(
                    retry.map(|it| format!("{client} retries. {}", of_retry(log, names, it))),
                );
            }
        }
        Effect::Transfer { progress, .. } => {
            sentences
                .extend(transfer::result(log, outcome, progress).filter(|_| headline.is_none()));
        }
    }
    sentences.extend(explanation.map(|it| it.result(names)));
    sentences.join(" ")
}

/// The objects that crash or restart together with the first one, because they share its node.
fn companions(log: &Playback, names: &Names, outcome: &Outcome<'_>) -> Option<String> {
    let first = log.at(outcome.fault);
    let events = log.slice(outcome.verdict.events.clone());
    let alike = events.filter(|it| it.kind.tag() == first.kind.tag() && it.node != first.node);
    let others: Vec<_> = alike.map(|event| names.phrase(&event.node)).collect();
    (matches!(outcome.experiment_kind, ExperimentKind::Crash | ExperimentKind::Restart)
        && !others.is_empty())
    .then(|| {
        format!(
            "The {} also affects {}.",
            if outcome.experiment_kind == ExperimentKind::Crash { "crash" } else { "restart" },
            others.join(" and ")
        )
    })
}

/// The event's sentence from the transcript. For a late write, also why it was accepted.
fn of_event(log: &Playback, names: &Names, index: usize) -> String {
    [sentence_in_log(log, names, index)]
        .into_iter()
        .chain(explain_late_write(log, index).filter(|_| !names.hides_tokens))
        .collect::<Vec<_>>()
        .join(" ")
}

/// How a retry ended.
fn of_retry(log: &Playback, names: &Names, index: usize) -> String {
    let event = log.at(index);
    match &event.kind {
        TraceKind::WriteRefused { presented, high_water_mark, .. }
            if presented == high_water_mark && Code::of(&event.kind) == Code::Fenced =>
        {
            "The retry is rejected, because a strict fence allows only one write per token."
                .to_owned()
        }
        _ => of_event(log, names, index),
    }
}

/// Adds the money that a resource was already missing before `verdict`, unless its label or the
/// sentences of `headline` account for it.
fn with_earlier_damage(
    log: &Playback,
    verdict: &Verdict<'_>,
    headline: Option<&Finding>,
    caption: String,
) -> String {
    let is_told = |resource: &NodeId| {
        let write = headline.filter(|finding| finding.node == *resource).and_then(Finding::write);
        write.is_some_and(|write| write.books.is_some())
    };
    // An experiment's marker enters a lesson's own retries in the books.
    let mut before = log.imbalances(verdict.events.start + 1);
    before.retain(|(resource, _)| !is_told(resource));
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

/// The fault, and how its transfer moved on.
fn opening(log: &Playback, names: &Names, outcome: &Outcome<'_>) -> String {
    match (fault_clause(log, names, outcome), transfer::turn(log, names, outcome)) {
        (Some(fault), Some(turn)) => format!("{fault}, and {turn}."),
        (Some(fault), None) => format!("{fault}."),
        (None, _) => of_event(log, names, outcome.fault),
    }
}

/// `None` if the transcript's sentence describes the fault best.
fn fault_clause(log: &Playback, names: &Names, outcome: &Outcome<'_>) -> Option<String> {
    let node = outcome.subject(log)?;
    let (name, object) = (capitalize(node.name()), names.phrase(node));
    let subject = capitalize(&object);
    Some(match (outcome.experiment_kind, &log.at(outcome.fault).kind) {
        (ExperimentKind::Partition | ExperimentKind::NewPartition, _) => {
            format!("A partition cuts {name} off")
        }
        (ExperimentKind::Heal, _) => format!("Messages reach {object} again"),
        (ExperimentKind::Timeout, _) => format!("{name} times out"),
        (ExperimentKind::Restart, _) => {
            format!("{subject} {}", log.restart_phrase(node, outcome.fault))
        }
        // The transcript's sentence says that the participant is in doubt, which it may no longer be.
        (_, TraceKind::Prepared { delta, .. }) => {
            let reason = match transfer::is_overpromised(log, outcome.fault) {
                true => ", because the earlier yes vote reserved nothing",
                false => "",
            };
            format!("{name} votes yes on {}{reason}", signed_dollars(*delta))
        }
        (_, TraceKind::PrepareRefused { delta, .. }) => {
            let reason = transfer::no_vote_reason(log, outcome.fault)?;
            format!("{name} votes no on {}, because {reason}", signed_dollars(*delta))
        }
        (_, TraceKind::Crashed { at, stays_down, storage: None, .. })
            if !matches!(outcome.effect, Effect::None) =>
        {
            format!("{subject} {}", crash_phrase(*at, *stays_down))
        }
        _ => return None,
    })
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
