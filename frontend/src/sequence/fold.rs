//! Decides which rows fold when the history does not fit.
//!
//! History that has been settled folds first, then routine traffic, oldest first. Faults and changes
//! of holder or decision fold last. The latest row never folds, and neither does a held message that
//! can be delivered.

use std::collections::BTreeMap;

use protocol::ids::FencingToken;
use protocol::trace::{TraceEvent, TraceKind};

use super::{Part, Rank, Row, is_quorum_member};
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::verdict::{Damage, transaction_of};
use crate::playback::{Playback, Snapshot, Tone};

/// How a row relates to the present.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Age {
    /// Before the first step.
    Setup,
    /// Before everything that is still in force.
    Settled,
    /// Before the latest step.
    Earlier,
    Latest,
}

/// For each row, whether it stays when there are `n_slots` slots. `slots_of` gives a row's slots.
/// The rows that fold take one slot together, which is in use already if `has_fold` is set.
pub(crate) fn kept(
    log: &Playback,
    snapshot: &Snapshot,
    rows: &[Row<'_>],
    n_slots: usize,
    has_fold: bool,
    slots_of: impl Fn(&Row<'_>) -> usize,
) -> Vec<bool> {
    let order = fold_order(log, snapshot, rows);
    let mut keys: Vec<_> = order.iter().flatten().copied().collect();
    keys.sort_unstable();
    let needed = |last_folded: Option<(u8, usize)>| {
        let kept = rows.iter().zip(&order).filter(|(_, key)| key.is_none() || **key > last_folded);
        kept.map(|(row, _)| slots_of(row)).sum::<usize>()
            + usize::from(has_fold || last_folded.is_some())
    };
    // The setup always folds.
    let setup = keys.iter().copied().rfind(|(class, _)| *class == 0);
    let last_folded = match needed(setup) <= n_slots {
        true => setup,
        false => keys
            .get(keys.partition_point(|key| needed(Some(*key)) > n_slots))
            .or(keys.last())
            .copied(),
    };
    order.iter().map(|key| key.is_none() || *key > last_folded).collect()
}

/// For each row, a key by which it folds, lowest first. Rows with the same key fold together.
fn fold_order(log: &Playback, snapshot: &Snapshot, rows: &[Row<'_>]) -> Vec<Option<(u8, usize)>> {
    let begun = &log.steps()[..log.steps().partition_point(|span| span.start < snapshot.cursor)];
    let latest =
        begun.last().map_or_else(|| log.latest_action(snapshot.cursor).start, |span| span.start);
    let in_force = in_force(log, snapshot, rows, latest);
    let cited = cited(log, snapshot, rows.first().map_or(latest, |first| first.index), latest);
    let has_any = |row: &Row<'_>, events: &[usize]| row.events.iter().any(|it| events.contains(it));
    // The note of a majority stands for the arrow that locked its servers.
    let is_in_force = |row: &Row<'_>| {
        has_any(row, &in_force) && row.arrow().is_none_or(|it| !is_quorum_member(&it.legs[0].to))
    };
    let first_in_force = rows.iter().find(|row| has_any(row, &in_force) || has_any(row, &cited));
    let horizon = first_in_force.map_or(latest, |row| row.index.min(latest));
    let opening = rows.iter().map(|row| row.index).find(|index| *index >= latest);
    let key = |row: &Row<'_>| {
        let step = begun.iter().rfind(|span| span.start <= row.index);
        let age = match row.index {
            index if index >= latest => Age::Latest,
            index if index >= horizon => Age::Earlier,
            _ if step.is_none() && !begun.is_empty() => Age::Setup,
            _ => Age::Settled,
        };
        let class = match (age, row.rank) {
            _ if has_any(row, &cited) => 10,
            (Age::Setup, _) => 0,
            // Half of a settled step would only be a riddle.
            (Age::Settled, rank) if rank < Rank::Key => {
                return (1, step.map_or(row.index, |span| span.start));
            }
            (Age::Earlier, Rank::Minor) => 2,
            (Age::Settled, _) => 3,
            (Age::Latest, Rank::Key) => 10,
            (Age::Latest, Rank::Change) => 9,
            // A doubt's bar is clear without the PREPARE that began it.
            _ if is_in_force(row)
                && row.arrow().is_some_and(|it| it.call.operation == "prepare") =>
            {
                7
            }
            _ if is_in_force(row) || Some(row.index) == opening => 9,
            (Age::Earlier, Rank::Routine) => 4,
            (Age::Latest, Rank::Minor) => 5,
            (Age::Earlier, Rank::Change) => 6,
            (Age::Latest, Rank::Routine) => 7,
            (Age::Earlier, Rank::Key) => 8,
        };
        (class, row.index)
    };
    let mut keys: Vec<_> = rows.iter().map(key).collect();
    // A message to or from one participant never stays without those of the others, and a late message
    // never stays without its departure.
    let mut units: BTreeMap<_, Vec<usize>> = BTreeMap::new();
    let is_vote = |row: &&Row<'_>| row.arrow().is_some_and(|arrow| arrow.call.operation == "vote");
    for (position, row) in rows.iter().enumerate() {
        let Some(arrow) = row.arrow() else { continue };
        let departure = arrow.departure.or((arrow.part == Part::Departure).then_some(row.index));
        let first_vote =
            rows[..=position].iter().rev().take_while(is_vote).last().map(|first| first.index);
        let first = departure.or(first_vote);
        if arrow.broadcast().is_some() || first.is_some() {
            units.entry((arrow.broadcast(), first)).or_default().push(position);
        }
    }
    // Nor does a rejection or a lost response stay without its request.
    let responses = rows.iter().enumerate().filter_map(|(position, row)| {
        let response =
            row.arrow().filter(|it| it.part == Part::Response && row.rank == Rank::Key)?;
        let is_request = |other: &Row<'_>| {
            other
                .arrow()
                .is_some_and(|it| it.part == Part::Request && it.call.id == response.call.id)
        };
        Some(vec![rows[..position].iter().rposition(is_request)?, position])
    });
    for unit in responses.chain(units.into_values()) {
        let shared = unit.iter().map(|position| keys[*position]).max().unwrap_or_default();
        unit.iter().for_each(|position| keys[*position] = shared);
    }
    let can_fold =
        |position: usize| !is_deliverable(&rows[position], snapshot) && position + 1 < rows.len();
    keys.into_iter().enumerate().map(|(position, key)| can_fold(position).then_some(key)).collect()
}

/// A held message cannot leave its sender's outbox while the sender is down.
pub(crate) fn is_deliverable(row: &Row<'_>, snapshot: &Snapshot) -> bool {
    row.held().is_some()
        && !snapshot.object(row.nodes()[0]).is_some_and(|sender| sender.host.is_down())
}

/// The events that began what still matters in the latest step: a bar that lasts into it, the decision
/// that a participant in doubt is waiting for, and a lock that a client believed in when that step
/// began, with its expiry.
fn in_force(log: &Playback, snapshot: &Snapshot, rows: &[Row<'_>], latest: usize) -> Vec<usize> {
    let before = log.snapshot_at(latest);
    let majorities = before.clients.iter().filter_map(|client| client.majority.as_ref());
    let mut events: Vec<_> = majorities.map(|majority| majority.index).collect();
    let mut in_doubt = Vec::new();
    for interval in log.intervals().before(snapshot.cursor) {
        let is_believed = is_believed(interval, &before);
        if !is_believed && interval.end.is_some_and(|end| end < latest) {
            continue;
        }
        events.push(interval.start);
        events.extend(interval.end.filter(|end| is_believed && *end < latest));
        if let IntervalKind::Doubt(transaction) = &interval.kind {
            in_doubt.push(transaction);
        }
    }
    let is_awaited = |index: &usize| {
        let event = log.at(*index);
        matches!(event.kind, TraceKind::DecisionRecorded { .. })
            && in_doubt.iter().any(|name| name.as_str() == event.node.name())
    };
    events.extend(rows.iter().map(|row| row.index).filter(is_awaited));
    events
}

/// Whether `interval` is a lock that its holder still believes in.
fn is_believed(interval: &Interval, snapshot: &Snapshot) -> bool {
    let Some(tenure) = interval.tenure() else { return false };
    let holder = snapshot.clients.iter().find(|client| client.node.name() == tenure.holder);
    holder.is_some_and(|client| {
        let mut beliefs = client.beliefs.iter();
        beliefs.any(|it| it.lease == interval.node && it.token.get() == tenure.token)
            || is_quorum_member(&interval.node)
                && client.majority.as_ref().is_some_and(|it| interval.is_open_at(it.index))
    })
}

/// The events that the damage on display, or the latest step's result, itself refers to.
fn cited(log: &Playback, snapshot: &Snapshot, start: usize, latest: usize) -> Vec<usize> {
    let mut events = Vec::new();
    let harms = snapshot.emphasis.shown().filter(|shown| shown.tone != Tone::Earlier);
    for (finding, _) in harms.filter_map(|shown| shown.since).flat_map(|index| log.damage_at(index))
    {
        events.extend([finding.index, finding.violated_at]);
        let earlier = (start..finding.index).map(|index| (index, log.at(index)));
        let transaction = transaction_of(log.at(finding.index));
        match &finding.damage {
            Damage::Write(write) => {
                events.extend(write.lost.iter().chain(&write.replaced).map(|update| update.index));
                events.extend(write.basis.filter(|_| !write.lost.is_empty()));
                events.extend(write.original);
            }
            Damage::RepeatedLeg(_) | Damage::OverdrawnBy(_) => {
                let mut own = earlier.filter(|(_, event)| event.node == finding.node);
                events.extend(
                    own.rfind(|(_, it)| matches!(it.kind, TraceKind::HoldCommitted { .. }))
                        .map(|(index, _)| index),
                );
            }
            _ => {
                let own = earlier.filter(|(_, event)| {
                    transaction.is_some() && transaction_of(event) == transaction
                });
                events.extend(
                    own.filter(|(_, event)| is_outcome(&event.kind)).map(|(index, _)| index),
                );
            }
        }
    }
    let mut latest_events = (latest..snapshot.cursor).map(|index| (index, log.at(index)));
    let is_learned =
        |(_, event): &(usize, &TraceEvent)| matches!(event.kind, TraceKind::OutcomeLearned { .. });
    // The row of the majority's acceptance has this event.
    events.extend(latest_events.clone().rfind(is_learned).map(|(index, _)| index));
    if let Some((index, event)) = latest_events.rfind(|(_, event)| fenced_by(event).is_some()) {
        let (presented, mark) =
            fenced_by(event).map_or((0, 0), |(it, mark)| (it.get(), mark.get()));
        let is_mark = |at: usize, to: u64| to == mark && log.at(at).node == event.node;
        events.extend(log.intervals().last_fence_rise(index, is_mark));
        let mut earlier = log.intervals().before(index).iter();
        let grant = earlier.rfind(|it| it.tenure().is_some_and(|tenure| tenure.token == presented));
        events.extend(grant.into_iter().flat_map(|it| [Some(it.start), it.end]).flatten());
    }
    events
}

/// Whether an event decides a transaction, or applies its decision.
fn is_outcome(kind: &TraceKind) -> bool {
    use TraceKind::*;
    matches!(
        kind,
        DecisionRecorded { .. }
            | DecidedAlone { .. }
            | HoldResolved { .. }
            | HoldCommitted { .. }
            | HoldAborted { .. }
    )
}

/// The token that a fence rejected, and that fence's high-water mark.
pub(crate) fn fenced_by(event: &TraceEvent) -> Option<(FencingToken, FencingToken)> {
    match &event.kind {
        TraceKind::WriteRefused { outcome, .. }
            if matches!(outcome.as_str(), "changed" | "gap") =>
        {
            None
        }
        TraceKind::WriteRefused { presented, high_water_mark, .. }
        | TraceKind::ClaimRefused { presented, high_water_mark, .. }
        | TraceKind::ReadRefused { presented, high_water_mark, .. } => {
            Some((*presented, *high_water_mark))
        }
        _ => None,
    }
}
