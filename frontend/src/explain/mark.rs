//! Turns one event into a mark: a note beside its node, or else an [`arrow`].

use protocol::ids::ObjectKind;
use protocol::trace::{Storage, TraceEvent, TraceKind};

use super::arrow::{self, actor, short_name};
use super::draft::{Draft, Shape};
use super::history::{History, is_fault};
use crate::narration;
use crate::playback::is_partition;
use crate::playback::summary::{Arrow, Mark, Style, weight};
use crate::wording::{capitalize, named, signed_dollars, span, stored_value};

/// A quicker response is not drawn.
const SLOW_RESPONSE_MS: u64 = 1_000;

/// The mark for the event at `index`, or `None` if it is only bookkeeping.
pub(super) fn of(history: History<'_>, index: usize, shows_versions: bool) -> Option<Mark> {
    let event = history.at(index);
    let draft = late_effect(history, index)
        .or_else(|| partition(history, index))
        .or_else(|| slow_grant(history, index))
        .or_else(|| note(event))
        .or_else(|| arrow::draft(history, index, shows_versions))
        .or_else(|| effect_without_message(event))?;
    Some(finish(history, index, draft))
}

/// A note for the event that sent a message which arrived late.
pub(super) fn delayed(history: History<'_>, index: usize) -> Option<Mark> {
    let sent = history.sent(index)?;
    let (name, to) = (short_name(&sent), named(&sent.to));
    let draft = Draft::new(format!("{name} delayed"), weight::FAULT);
    let mark = finish(history, index, draft.saying(format!("{name} to {to} is delayed.")));
    Some(Mark { style: Style::Fault, ..mark })
}

fn finish(history: History<'_>, index: usize, draft: Draft) -> Mark {
    let event = history.at(index);
    let sent = (draft.shape != Shape::Note).then(|| history.sent(index)).flatten();
    let (node, arrow) = match (sent, draft.shape) {
        (Some(sent), Shape::Request(ending) | Shape::Response(ending)) => {
            let is_request = draft.shape == Shape::Request(ending);
            let (from, to) = if is_request { (sent.from, sent.to) } else { (sent.to, sent.from) };
            let operation = sent.operation.to_owned();
            (from, Some(Arrow { to, operation, params: sent.params, ending }))
        }
        _ => (event.node.clone(), None),
    };
    let is_injected = is_fault(&event.kind)
        || event.kind.faults_in_force().is_some_and(|faults| !faults.is_empty());
    let is_decisive = draft.weight != weight::ON_CARD && history.log.is_decisive(index);
    Mark {
        index,
        node,
        arrow,
        labels: draft.labels,
        sentence: draft.sentence.unwrap_or_else(|| narration::sentence_with_code(event)),
        style: if is_injected { Style::Fault } else { Style::Plain },
        weight: if is_decisive { weight::DECISIVE } else { draft.weight },
        number: None,
        request: event.request.clone(),
    }
}

/// The second half of a request that was not handled atomically. The first half has the arrow.
fn late_effect(history: History<'_>, index: usize) -> Option<Draft> {
    let event = history.at(index);
    let what = match &event.kind {
        TraceKind::WriteApplied { key, value, .. } => stored_value(key.as_str(), *value),
        TraceKind::OperationApplied { number, .. } => format!("operation {number}"),
        _ => return None,
    };
    let first_half = history.in_same_request(index, &|kind| {
        matches!(kind, TraceKind::WriteAdmitted { .. } | TraceKind::OperationNumbered { .. })
    })?;
    history.last_in(first_half, index, &|other| {
        other.node == event.node && other.request != event.request
    })?;
    let sentence = format!("{} stores {what} last.", capitalize(&named(&event.node)));
    Some(Draft::new(format!("stores {what} last"), weight::EFFECT).saying(sentence))
}

/// A grant whose response took long enough to matter to its holder.
fn slow_grant(history: History<'_>, index: usize) -> Option<Draft> {
    let event = history.at(index);
    if !matches!(&event.kind, TraceKind::ReplyReceived { outcome, .. } if outcome == "granted") {
        return None;
    }
    let is_grant = |kind: &TraceKind| matches!(kind, TraceKind::LeaseGranted { .. });
    let grant = history.at(history.in_same_request(index, &is_grant)?);
    let TraceKind::LeaseGranted { ttl_ms, .. } = grant.kind else { return None };
    let took_ms = event.at_ms.checked_sub(grant.at_ms).filter(|ms| *ms >= SLOW_RESPONSE_MS)?;
    let label = format!("response takes {}", span(took_ms));
    Some(Draft::new(format!("{label}, TTL {}", span(ttl_ms)), weight::FAULT).or(label))
}

/// The start or the end of a network partition.
fn partition(history: History<'_>, index: usize) -> Option<Draft> {
    let event = history.at(index);
    let is_partitioned =
        |event: &TraceEvent| Some(event.kind.faults_in_force()?.iter().any(is_partition));
    // A lock server has no room for a note, and the failed arrow says the same.
    let is_now =
        is_partitioned(event).filter(|_| event.node.object_kind() != Some(ObjectKind::Server))?;
    let before =
        history.last(index, &|other| other.node == event.node && is_partitioned(other).is_some());
    let was_before = before.is_some_and(|before| is_partitioned(history.at(before)) == Some(true));
    let label = if is_now { "partition begins" } else { "partition heals" };
    // Dropped messages are no partition, but healing them is still an action.
    let had_faults =
        |index| history.at(index).kind.faults_in_force().is_some_and(|all| !all.is_empty());
    let is_healed = !had_faults(index) && before.is_some_and(had_faults);
    if is_healed && !was_before {
        return Some(Draft::new("network heals".to_owned(), weight::DETAIL));
    }
    let change = if is_now { "cuts off" } else { "no longer cuts off" };
    let sentence = format!("A partition {change} {}.", named(&event.node));
    (is_now != was_before).then(|| Draft::new(label.to_owned(), weight::DETAIL).saying(sentence))
}

/// What happens at one node, whether or not a message led to it.
fn note(event: &TraceEvent) -> Option<Draft> {
    let subject = capitalize(&actor(&event.node));
    let does = |label: &str, weight| {
        Draft::new(label.to_owned(), weight).saying(format!("{subject} {label}."))
    };
    let labeled = |label: &str, weight| Draft::new(label.to_owned(), weight);
    Some(match &event.kind {
        TraceKind::ClientPaused => does("pauses", weight::ON_CARD),
        TraceKind::ClientResumed { .. } => does("resumes", weight::TRAILING),
        TraceKind::RequestDelayed { .. } => labeled("request delayed", weight::FAULT),
        TraceKind::RequestDuplicated { .. } | TraceKind::MessageDuplicated { .. } => {
            labeled("message duplicated", weight::FAULT)
        }
        TraceKind::CallDisturbed { how, .. } if how == "delayed" => {
            labeled("call delayed", weight::FAULT)
        }
        TraceKind::CallDisturbed { how, .. } if how == "doubled" => {
            labeled("call duplicated", weight::FAULT)
        }
        TraceKind::BeliefLost { reason, .. } if reason == "deadline" => {
            labeled("checks its clock: expired", weight::EFFECT).or("clock: expired".to_owned())
        }
        TraceKind::ClientRefrained { .. } => labeled("skips its request", weight::TRAILING),
        TraceKind::Noted { .. } => match event.kind.conclusion()? {
            "valid" => {
                labeled("checks its clock: valid", weight::EFFECT).or("clock: valid".to_owned())
            }
            "follows" => labeled("sees another leader", weight::EFFECT),
            "no_route" => labeled("finds no route", weight::EFFECT),
            _ => return None,
        },
        TraceKind::MajorityGained { n_locked, n_servers, .. } => {
            does(&format!("locks {n_locked} of {n_servers}"), weight::ON_CARD)
        }
        TraceKind::MajorityMissed { n_locked, n_servers, .. } => {
            labeled(&format!("{n_locked} of {n_servers}: no lock"), weight::DECISIVE)
        }
        TraceKind::LeaseExpired { holder, .. } => {
            let label = format!("{holder}'s lease expires");
            labeled(&label, weight::VOTE).or("expires".to_owned()).saying(label + ".")
        }
        TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
            does("loses its storage", weight::FAULT)
        }
        TraceKind::Crashed { .. } => does("crashes", weight::FAULT),
        TraceKind::Restarted { .. } => does("restarts", weight::EFFECT),
        TraceKind::ClockSet { offset_ms: 0 } => labeled("clock reset", weight::FAULT)
            .saying(format!("The clock of {} is reset.", actor(&event.node))),
        TraceKind::ClockSet { offset_ms } => {
            let direction = if *offset_ms > 0 { "ahead" } else { "back" };
            let sentence = format!("The clock of {} jumps {direction}.", actor(&event.node));
            labeled(&format!("clock jumps {direction}"), weight::FAULT).saying(sentence)
        }
        TraceKind::AlarmFired { .. }
            if event.node.object_kind() == Some(ObjectKind::Transaction) =>
        {
            labeled("alarm fires", weight::VOTE)
        }
        TraceKind::DecisionRecorded { decision, .. } => {
            does(&format!("logs {}", decision.as_str().to_ascii_uppercase()), weight::ON_CARD)
        }
        TraceKind::OutcomeTold { outcome } => does(&format!("reports {outcome}"), weight::ON_CARD),
        TraceKind::TransactionDone { decision } => {
            does(&format!("ends with {}", decision.as_str().to_ascii_uppercase()), weight::ON_CARD)
        }
        TraceKind::DecidedAlone { decision, .. } => {
            does(&format!("{decision}s on a timeout"), weight::FAULT)
        }
        TraceKind::OutcomeLearned { decision, .. } => {
            does(&format!("learns {}", decision.as_str().to_ascii_uppercase()), weight::FAULT)
        }
        _ => return None,
    })
}

/// A change that a timer, an operator or another client's request caused.
fn effect_without_message(event: &TraceEvent) -> Option<Draft> {
    let (label, weight) = match &event.kind {
        TraceKind::LeaseGranted { holder, token, .. } => {
            (format!("{holder} gets token {token}"), weight::REQUEST)
        }
        TraceKind::HoldCommitted { delta, .. } => {
            (format!("commits {}", signed_dollars(*delta)), weight::ON_CARD)
        }
        TraceKind::HoldAborted { .. } => ("aborts".to_owned(), weight::ON_CARD),
        _ => return None,
    };
    Some(Draft::new(label, weight))
}
