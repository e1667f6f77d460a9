//! The events that an experiment's verdict rests on. A fault is among them only if the result
//! depends on it, so a harmless crash or an earlier pause is never called a cause.

use std::ops::Range;

use protocol::trace::{TraceEvent, TraceKind};

use super::cause::{self, client_of, grant_of, resource_key, token_of};
use super::history::{Events, History, delivers, is_fault, is_from};
use crate::playback::verdict::{Damage, Finding, transaction_of};

/// The events that did the damage. `fault` is the experiment's promised event.
pub(super) fn of_finding(history: History<'_>, finding: &Finding, fault: usize) -> Events {
    let index = finding.violated_at;
    match &finding.damage {
        Damage::Write(write) if !write.lost.is_empty() => {
            let lost = write.lost.iter().rev().map(|update| Some(update.index));
            let loss = write.basis.and_then(|basis| loss_of_grant(history, basis, index));
            [Some(index), write.basis, loss].into_iter().chain(lost).collect()
        }
        Damage::Write(write) if write.original.is_some() => {
            vec![Some(index), write.original, Some(fault)]
        }
        Damage::Write(_) | Damage::StaleTransfer | Damage::RepeatedLeg(_) => {
            of_stale_request(history, index)
        }
        _ => {
            let mut events = cause::of_violation(history, index, finding.invariant);
            // A transaction's cause names only that transaction's faults.
            if transaction_of(history.at(index)).is_none() {
                events.retain(|event| event.is_some_and(|at| !is_fault(&history.at(at).kind)));
                events.push(Some(fault));
            }
            events
        }
    }
}

/// A former holder's request, whose result is the event at `index`: what the client knew, how it lost
/// its lease, and the newer holder's last access.
pub(super) fn of_stale_request(history: History<'_>, index: usize) -> Events {
    let event = history.at(index);
    let Some(client) = client_of(history, index) else { return Vec::new() };
    let at_node = |start, matches: &dyn Fn(&TraceEvent) -> bool| {
        history.last_in(start, index, &|other| other.node == event.node && matches(other))
    };
    let grant = grant_of(history, index, client.name());
    let read = at_node(grant.unwrap_or(0), &|other| {
        matches!(other.kind, TraceKind::ValueRead { .. })
            && resource_key(&other.kind) == resource_key(&event.kind)
            && is_from(other, client.name())
    });
    let Some(basis) = read.or(grant) else { return vec![Some(index)] };
    let token = match &event.kind {
        TraceKind::WriteRefused { presented, .. } => Some(*presented),
        TraceKind::PrepareRefused { under, .. } => under.as_ref().map(|grant| grant.token),
        kind => token_of(kind),
    };
    let newer = at_node(basis, &|other| token_of(&other.kind) > token);
    vec![Some(index), newer, Some(basis), loss_of_grant(history, basis, index)]
}

/// If the event at the end of `ballot` learned an outcome: that event, and the majority's responses.
pub(super) fn of_learned_outcome(history: History<'_>, ballot: Range<usize>) -> Events {
    let learned = history.at(ballot.end);
    if !matches!(learned.kind, TraceKind::OutcomeLearned { .. }) {
        return Vec::new();
    }
    let is_accepted = |index: &usize| {
        history.at(*index).node == learned.node && delivers(history.at(*index), "accepted")
    };
    [ballot.end].into_iter().chain(ballot.rev().filter(is_accepted)).map(Some).collect()
}

/// How the client behind the event at `end` lost the lease that it had at `start`: the pause during
/// which that happened, or else the event that ended its grant.
fn loss_of_grant(history: History<'_>, start: usize, end: usize) -> Option<usize> {
    let client = client_of(history, end)?;
    let name = client.name();
    let loss = (start..end).find(|index| match &history.at(*index).kind {
        TraceKind::LeaseExpired { holder, .. } | TraceKind::LeaseReleased { holder, .. } => {
            holder.as_str() == name
        }
        TraceKind::ElectionStored { holder, .. } => holder.as_deref() != Some(name),
        kind => matches!(kind, TraceKind::ElectionDeleted { .. }),
    })?;
    // A pause ends a grant only by letting it expire.
    let is_expiry = matches!(
        history.at(loss).kind,
        TraceKind::LeaseExpired { .. } | TraceKind::ElectionStored { .. }
    );
    let pause = history.last_in(start, loss, &|event| {
        event.node == client
            && matches!(event.kind, TraceKind::ClientPaused | TraceKind::ClientResumed { .. })
    });
    pause
        .filter(|pause| is_expiry && history.at(*pause).kind == TraceKind::ClientPaused)
        .or(Some(loss))
}
