//! Chooses each node's label: what it suffered, risks or prevented.
//!
//! Harm comes only from the verdict's findings, and lasts until the object next changes cleanly. A
//! protection lasts until the step ends or the object gets another request.

use protocol::ids::{NodeId, ObjectKind};
use protocol::invariant::{Checkers, Invariant};
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::account::Account;

use super::Playback;
use super::emphasis::{Consequence, Tone};
use super::explanation::label;
use super::object::{Object, State};
use super::snapshot::Snapshot;
use super::transfer::coordinator;
use super::verdict::{Finding, Verdict};
use crate::wording::dollars;

mod protection;

/// Bounds every list here, so that a long log costs constant time per event.
const REMEMBERED_MAX: usize = 64;

/// What can be shown at one position of a log.
#[derive(Clone, Debug, Default, PartialEq)]
struct Standing {
    /// The positions of the findings whose damage is still there.
    findings: Vec<usize>,
    /// At most one per node.
    protections: Vec<Consequence>,
    /// The participants that cannot get their decision.
    stuck: Vec<Consequence>,
}

/// What can be shown at every position of a log.
#[derive(Clone, Debug, Default)]
pub(super) struct Consequences {
    /// Each change, with the index of its event.
    history: Vec<(usize, Standing)>,
    /// The coordinators that have reported an outcome.
    reported: Vec<NodeId>,
}

impl Playback {
    /// What the event at `index` did to each object that it damaged, by the worst of its findings.
    pub(crate) fn damage_at(&self, index: usize) -> Vec<(&Finding, Consequence)> {
        let all = self.findings.all();
        let later = &all[all.partition_point(|finding| finding.index < index)..];
        let mut findings: Vec<_> = later.iter().take_while(|it| it.index == index).collect();
        findings.sort_by_key(|finding| (&finding.node, finding.severity()));
        let by_node = findings.chunk_by(|a, b| a.node == b.node);
        by_node
            .filter_map(<[_]>::last)
            .map(|worst| (*worst, label::current(worst, self.names())))
            .collect()
    }

    /// What the event at `index` prevented or blocked, if it was a safeguard's.
    pub(crate) fn protection_at(&self, index: usize) -> Option<&Consequence> {
        let history = &self.consequences.history;
        let position = history.binary_search_by_key(&index, |(at, _)| *at).ok()?;
        history[position].1.protections.iter().find(|shown| shown.since == Some(index))
    }

    /// One label per node at the end of `verdict`. Its own damage comes first, so that a rejection
    /// never hides it. Earlier damage comes last, so that it never hides the latest result.
    pub(super) fn consequences(&self, verdict: &Verdict<'_>) -> Vec<Consequence> {
        let (history, events) = (&self.consequences.history, &verdict.events);
        let n_before = history.partition_point(|(index, _)| *index < events.end);
        let none = Standing::default();
        let standing = history[..n_before].last().map_or(&none, |(_, standing)| standing);
        let mut findings: Vec<_> = standing
            .findings
            .iter()
            .rev()
            .map(|position| &self.findings.all()[*position])
            .collect();
        findings.sort_by_key(|finding| std::cmp::Reverse(finding.severity()));
        let (earlier, current): (Vec<_>, Vec<_>) =
            findings.into_iter().partition(|finding| verdict.is_earlier(finding));
        let protections =
            standing.protections.iter().filter(|shown| shown.since >= Some(events.start));
        let imbalances = self.imbalances(events.end).into_iter();
        let ranked = (current.into_iter().map(|it| label::current(it, self.names())))
            .chain(protections.chain(&standing.stuck).cloned())
            .chain(imbalances.map(|(resource, surplus)| label::imbalance(resource, surplus)))
            .chain(earlier.into_iter().filter_map(|it| label::earlier(it, self.names())));
        let mut shown: Vec<Consequence> = Vec::new();
        for consequence in ranked {
            if shown.iter().all(|other| other.node != consequence.node) {
                shown.push(consequence);
            }
        }
        shown
    }
}

impl Consequences {
    /// Observes the event at `index`. `findings` and `snapshot` already include it.
    pub(super) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        findings: &[Finding],
        checkers: &Checkers,
        snapshot: &Snapshot,
    ) {
        let mut now = self.history.last().map(|(_, last)| last.clone()).unwrap_or_default();
        now.findings.retain(|position| {
            let finding = &findings[*position];
            finding.stands_after(checkers, index + 1) && !ends_damage(event, finding)
        });
        now.protections.retain(|shown| !ends_protection(event, shown));
        let mut damaged = now.findings.iter().map(|position| &findings[*position].node);
        // Repeating a decision protects nothing if one of its participants is damaged.
        let is_repeat = self.is_repeated_outcome(event)
            && !damaged.any(|node| is_participant(node, &event.node, snapshot));
        if let Some(shown) = protection::of(event, snapshot, is_repeat) {
            now.protections.retain(|other| other.node != shown.node);
            remember(&mut now.protections, Consequence { since: Some(index), ..shown });
        }
        for position in findings.partition_point(|finding| finding.index < index)..findings.len() {
            remember(&mut now.findings, position);
        }
        let accounts = snapshot.objects.iter().filter(|object| object.kind == ObjectKind::Account);
        now.stuck = accounts.filter_map(|account| stuck_in_doubt(account, snapshot)).collect();
        if now != *self.history.last().map_or(&Standing::default(), |(_, last)| last) {
            self.history.push((index, now));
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
}

fn remember<T>(list: &mut Vec<T>, item: T) {
    if list.len() == REMEMBERED_MAX {
        list.remove(0);
    }
    list.push(item);
}

fn is_participant(node: &NodeId, coordinator: &NodeId, snapshot: &Snapshot) -> bool {
    let state = snapshot.object(coordinator).map(|object| &object.state);
    let Some(State::Transaction(transaction)) = state else { return false };
    transaction.legs.iter().any(|leg| leg.account.as_str() == node.name())
}

fn ends_protection(event: &TraceEvent, Consequence { node, tone, .. }: &Consequence) -> bool {
    match &event.kind {
        // The money that a payment lacked is no longer in doubt.
        TraceKind::HoldCommitted { .. } | TraceKind::HoldAborted { .. } => {
            *tone == Tone::Warning && event.node == *node
        }
        TraceKind::RequestSent { to, .. } => to == node,
        kind => kind.step().is_some() || changes_state(event, node),
    }
}

fn ends_damage(event: &TraceEvent, finding: &Finding) -> bool {
    use Invariant::*;
    let is_repaired = match event.kind {
        TraceKind::HoldCommitted { .. } => finding.invariant == NothingLeftPrepared,
        TraceKind::HoldAborted { .. } => {
            matches!(finding.invariant, NothingLeftPrepared | NoOlderEffect)
        }
        TraceKind::Restarted { .. } => finding.invariant == NobodyStuck,
        _ => false,
    };
    is_repaired && event.node == finding.node || changes_state(event, &finding.node)
}

/// Whether `event` gives `node` a new state, which its label no longer describes.
fn changes_state(event: &TraceEvent, node: &NodeId) -> bool {
    match event.kind {
        // Redlock's harm is on a client, and lasts until a client next tries to lock.
        TraceKind::MajorityGained { .. } | TraceKind::MajorityMissed { .. } => node.is_client(),
        TraceKind::LeaseGranted { .. }
        | TraceKind::ElectionStored { .. }
        | TraceKind::PreparingRecorded { .. }
        | TraceKind::Prepared { .. } => event.node == *node,
        _ => event.kind.is_update() && event.node == *node,
    }
}

/// A warning for a participant that is in doubt and cannot get the decision.
fn stuck_in_doubt(account: &Object, snapshot: &Snapshot) -> Option<Consequence> {
    let mut amount = 0_i64;
    for (transaction, hold) in account.record_of::<Account>()?.in_doubt() {
        let coordinator = coordinator(transaction);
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
