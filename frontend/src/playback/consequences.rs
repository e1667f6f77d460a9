//! Derives from the log what each object suffered, risks or prevented.
//!
//! Harm comes only from the invariant checkers' violations, and lasts until the object next changes
//! cleanly. A protection lasts until the step ends or the object gets another request.

use protocol::ids::{NodeId, ObjectKind};
use protocol::invariant::{Invariant, Violation};
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::account::Account;

use super::emphasis::{Consequence, Tone};
use super::object::{Object, State};
use super::snapshot::Snapshot;
use crate::wording::dollars;

mod harm;
mod protection;

/// Bounds every list here, so that a long log costs constant time per event.
const REMEMBERED_MAX: usize = 64;

/// The consequences at every position of a log.
#[derive(Clone, Debug, Default)]
pub(super) struct Consequences {
    /// The lasting consequences, each with the invariant that was violated, if any.
    current: Vec<(Consequence, Option<Invariant>)>,
    /// Each change to what is shown, with the index of its event.
    history: Vec<(usize, Vec<Consequence>)>,
    effects: harm::Effects,
    /// The coordinators that have reported an outcome.
    reported: Vec<NodeId>,
}

impl Consequences {
    /// The consequences after the first `cursor` events.
    pub(super) fn at(&self, cursor: usize) -> Vec<Consequence> {
        let n_before = self.history.partition_point(|(index, _)| *index < cursor);
        self.history[..n_before].last().map(|(_, shown)| shown.clone()).unwrap_or_default()
    }

    /// Observes the event at `index` and its `violations`. `snapshot` already includes the event.
    pub(super) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        violations: &[Violation],
        snapshot: &Snapshot,
    ) {
        self.current.retain(|(consequence, cause)| !is_ended_by(consequence, *cause, event));
        let is_repeat = self.is_repeated_outcome(event) && !self.has_harmed_leg(event, snapshot);
        if let Some(consequence) = protection::of(event, snapshot, is_repeat) {
            self.add(Consequence { since: index, ..consequence }, None);
        }
        for violation in violations {
            let consequence = self.effects.harm(violation.invariant, event, snapshot);
            let stranded = harm::stranded(violation.invariant, event, snapshot);
            for consequence in [consequence].into_iter().chain(stranded) {
                self.add(Consequence { since: index, ..consequence }, Some(violation.invariant));
            }
        }
        if let Some(consequence) = self.effects.observe(event, violations) {
            self.add(Consequence { since: index, ..consequence }, Some(Invariant::NoOlderEffect));
        }
        let mut shown: Vec<_> = self.current.iter().map(|(shown, _)| shown.clone()).collect();
        for account in snapshot.objects.iter().filter(|object| object.kind == ObjectKind::Account) {
            if shown.iter().all(|other| other.node != account.node) {
                shown.extend(stuck_in_doubt(account, snapshot));
            }
        }
        if self.history.last().map_or(!shown.is_empty(), |(_, last)| *last != shown) {
            self.history.push((index, shown));
        }
    }

    fn is_repeated_outcome(&mut self, event: &TraceEvent) -> bool {
        if !matches!(event.kind, TraceKind::OutcomeTold { .. }) {
            return false;
        }
        let is_repeat = self.reported.contains(&event.node);
        remember(&mut self.reported, event.node.clone());
        is_repeat
    }

    /// Whether a participant of the event's transaction shows harm. Repeating the decision then
    /// protects nothing.
    fn has_harmed_leg(&self, event: &TraceEvent, snapshot: &Snapshot) -> bool {
        let state = snapshot.object(&event.node).map(|object| &object.state);
        let Some(State::Transaction(transaction)) = state else { return false };
        self.current.iter().any(|(shown, _)| {
            shown.tone == Tone::Harm
                && transaction.legs.iter().any(|leg| leg.account.as_str() == shown.node.name())
        })
    }

    /// Replaces the node's consequence, unless that one says more.
    fn add(&mut self, consequence: Consequence, cause: Option<Invariant>) {
        let outranks = |(other, other_cause): &(Consequence, Option<Invariant>)| {
            other.node == consequence.node && rank(*other_cause) > rank(cause)
        };
        if !self.current.iter().any(outranks) {
            self.current.retain(|(other, _)| other.node != consequence.node);
            remember(&mut self.current, (consequence, cause));
        }
    }
}

fn remember<T>(list: &mut Vec<T>, item: T) {
    if list.len() == REMEMBERED_MAX {
        list.remove(0);
    }
    list.push(item);
}

/// Harm outranks a protection, so that a rejection never hides damage that is still there.
fn rank(cause: Option<Invariant>) -> u8 {
    cause.map_or(0, severity)
}

/// One event can violate several invariants. The most concrete damage is the most severe.
pub fn severity(invariant: Invariant) -> u8 {
    match invariant {
        Invariant::NoOlderEffect | Invariant::Agreement | Invariant::OneShardPerKey => 1,
        Invariant::MoneyConserved | Invariant::Stability | Invariant::OneEffectPerWriteId => 3,
        _ => 2,
    }
}

fn is_ended_by(consequence: &Consequence, cause: Option<Invariant>, event: &TraceEvent) -> bool {
    match &event.kind {
        kind if kind.step().is_some() => cause.is_none(),
        TraceKind::RequestSent { to, .. } => cause.is_none() && *to == consequence.node,
        // Redlock's harm is on a client, and lasts until a client next tries to lock.
        TraceKind::MajorityGained { .. } | TraceKind::MajorityMissed { .. } => {
            consequence.node.is_client()
        }
        _ if event.node != consequence.node => false,
        TraceKind::WriteApplied { .. }
        | TraceKind::OperationApplied { .. }
        | TraceKind::LeaseGranted { .. }
        | TraceKind::ElectionStored { .. }
        | TraceKind::PreparingRecorded { .. }
        | TraceKind::Prepared { .. } => true,
        TraceKind::HoldCommitted { .. } => cause == Some(Invariant::NothingLeftPrepared),
        TraceKind::HoldAborted { .. } => {
            matches!(cause, Some(Invariant::NothingLeftPrepared | Invariant::NoOlderEffect))
        }
        TraceKind::Restarted { .. } => cause == Some(Invariant::NobodyStuck),
        _ => false,
    }
}

/// A warning for a participant that is in doubt and cannot get the decision.
fn stuck_in_doubt(account: &Object, snapshot: &Snapshot) -> Option<Consequence> {
    let mut amount = 0_i64;
    for (transaction, hold) in account.record_of::<Account>()?.in_doubt() {
        let coordinator = NodeId::Object(ObjectKind::Transaction, transaction.clone());
        let is_cut_off = snapshot.crashed.contains(&coordinator) || account.host.is_partitioned();
        // With a termination protocol, a participant can decide without the coordinator.
        let is_blocked = match hold.termination {
            None => is_cut_off || hold.n_inquiries > 0,
            Some(_) => account.host.is_partitioned(),
        };
        if is_blocked {
            amount = amount.saturating_add(hold.delta.abs());
        }
    }
    let label = format!("{} stuck in doubt", dollars(amount));
    (amount > 0)
        .then(|| Consequence::new(account.node.clone(), Tone::Warning, label, "stuck in doubt"))
}

#[cfg(test)]
mod tests;
