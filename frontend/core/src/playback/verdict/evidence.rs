//! Finds the earlier events that a finding or a rejection itself refers to.
//!
//! Events are indexes. The searches for payments and decisions go back no further than `start`.

use std::ops::Range;

use protocol::ids::{FencingToken, NodeId};
use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::finding::{Damage, Finding, transaction_of};
use crate::playback::{Code, Playback};

impl Playback {
    /// The violation, its damage, and the updates, payments or decisions that it is about.
    pub(crate) fn evidence_of(&self, finding: &Finding, start: usize) -> Vec<usize> {
        let mut events = vec![finding.index, finding.violated_at];
        let earlier = start..finding.index;
        match &finding.damage {
            Damage::Write(write) => events.extend(write.lost.iter().map(|update| update.index)),
            Damage::BrokenRule(broken) => events.extend(&broken.1.changes),
            Damage::RepeatedLeg(_) | Damage::OverdrawnBy(_) => {
                events.extend(self.payments(&finding.node, earlier).next());
            }
            _ => {
                let subject = self.at(finding.index);
                events.extend(outcomes(self, earlier.clone(), subject));
                // A participant logs nothing for an ABORT that overtakes its PREPARE.
                events.extend(earlier.filter(|index| {
                    let event = self.at(*index);
                    let is_abort = matches!(&event.kind, TraceKind::MessageSent { to, operation, .. }
                        if *to == finding.node && operation == Verb::Abort);
                    is_abort && transaction_of(event) == transaction_of(subject)
                }));
            }
        }
        events
    }

    /// What explains the last learned outcome, rejection and fenced request among `events`.
    pub(crate) fn evidence_of_result(&self, events: Range<usize>, start: usize) -> Vec<usize> {
        let last = |is_wanted: fn(&TraceEvent) -> bool| {
            events.clone().rfind(|index| is_wanted(self.at(*index)))
        };
        // The row of the majority's acceptance has this event.
        let learned = last(|event| matches!(event.kind, TraceKind::OutcomeLearned { .. }));
        // A participant that rejects a message for a decided transaction refers to that decision.
        let decisions = last(|event| event.kind.rejection().is_some())
            .map(|index| outcomes(self, start..index, self.at(index)));
        let tokens = last(|event| fenced_by(event).is_some()).and_then(|index| tokens(self, index));
        learned.into_iter().chain(decisions.into_iter().chain(tokens).flatten()).collect()
    }

    /// The `events` that commit a leg at `account`, latest first.
    pub(crate) fn payments(
        &self,
        account: &NodeId,
        events: Range<usize>,
    ) -> impl Iterator<Item = usize> {
        events.rev().filter(move |index| {
            let event = self.at(*index);
            event.node == *account && matches!(event.kind, TraceKind::HoldCommitted { .. })
        })
    }
}

/// For a fenced request: the rise of the fence, and the start and end of the rejected token's lease.
fn tokens(log: &Playback, index: usize) -> Option<Vec<usize>> {
    let event = log.at(index);
    let (presented, mark) = fenced_by(event)?;
    let is_mark = |at: usize, to: u64| to == mark.get() && log.at(at).node == event.node;
    let rise = log.intervals().last_fence_rise(index, is_mark);
    let mut earlier = log.intervals().before(index).iter();
    let lease = earlier.rfind(|it| it.tenure().is_some_and(|held| held.token == presented.get()));
    let (granted, ended) = (lease.map(|it| it.start), lease.and_then(|it| it.end));
    Some([rise, granted, ended].into_iter().flatten().filter(|at| *at < index).collect())
}

/// The `events` that decide the transaction of `subject`, or apply its decision.
fn outcomes(log: &Playback, events: Range<usize>, subject: &TraceEvent) -> Vec<usize> {
    let Some(transaction) = transaction_of(subject) else { return Vec::new() };
    let is_own = |event: &TraceEvent| transaction_of(event) == Some(transaction);
    events.filter(|index| is_outcome(&log.at(*index).kind) && is_own(log.at(*index))).collect()
}

fn is_outcome(kind: &TraceKind) -> bool {
    use TraceKind::*;
    matches!(
        kind,
        DecisionRecorded { .. }
            | DecidedAlone { .. }
            | HoldResolved { .. }
            | HoldCommitted { .. }
            | HoldAborted { .. }
            | TombstoneLeft { .. }
    )
}

/// The token that a fence rejected, and that fence's high-water mark.
pub(crate) fn fenced_by(event: &TraceEvent) -> Option<(FencingToken, FencingToken)> {
    match &event.kind {
        TraceKind::WriteRefused { .. }
            if matches!(Code::of(&event.kind), Code::Changed | Code::Gap) =>
        {
            None
        }
        TraceKind::WriteRefused { presented, high_water_mark, .. }
        | TraceKind::ClaimRefused { presented, high_water_mark, .. }
        | TraceKind::ReadRefused { presented, high_water_mark, .. } => {
            Some((*presented, *high_water_mark))
        }
        TraceKind::RowRejected { statement, fence, .. } => statement.token.zip(*fence),
        _ => None,
    }
}
