//! Classifies each row by how it relates to the present, which decides when it folds.

use std::collections::BTreeSet;
use std::ops::Range;

use protocol::ids::NodeId;
use protocol::trace::{TraceKind, sender_of};

use super::{End, Loss, Part, Rank, Row, is_quorum_member, labels};
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::verdict::transaction_of;
use crate::playback::{Playback, Snapshot, StepSpan, Tone};

/// The order in which rows fold. "Earlier" means before the latest step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Class {
    /// Before the first step, or without a column. It folds even if it fits.
    Setup,
    /// Part of an earlier transfer that has finished.
    Finished,
    /// Older than everything that is still in force.
    Settled,
    EarlierMinor,
    EarlierRoutine,
    /// A fault or a change of holder that is settled, in a log without steps.
    SettledKey,
    Minor,
    EarlierChange,
    /// A request for a transfer, or its outcome. The coordinator's rows say the same.
    Transfer,
    /// An earlier PREPARE with a yes vote. The in-doubt bar is clear without it.
    EarlierPrepare,
    Routine,
    Prepare,
    EarlierKey,
    /// A change in the latest step, or the start of something that is still in force.
    Change,
    /// A key row of the latest step, or one that its result refers to.
    Key,
}

/// Rows fold in the order of their keys, and those with the same key fold together.
pub(super) type Key = (Class, usize);

/// What matters at a snapshot. Numbers are indexes of events.
pub(super) struct Present<'a> {
    log: &'a Playback,
    /// The steps that have begun.
    steps: &'a [StepSpan],
    /// The start of the latest step.
    latest: usize,
    /// The latest step's first row.
    opening: Option<usize>,
    /// The first row that is in force or cited.
    horizon: usize,
    in_force: Vec<usize>,
    cited: Vec<usize>,
    /// The coordinators that have finished, and that the latest step does not involve.
    finished: BTreeSet<&'a NodeId>,
    has_one_client: bool,
    is_crowded: bool,
}

impl<'a> Present<'a> {
    /// `is_crowded` is set if some nodes get no column of their own.
    pub(super) fn new(
        log: &'a Playback,
        snapshot: &'a Snapshot,
        rows: &[Row<'_>],
        is_crowded: bool,
    ) -> Self {
        // A step without rows, such as the choice of a repair, keeps the picture of the one before.
        let latest = match (log.latest_step_start(snapshot.cursor), rows.last()) {
            (start, Some(last)) if last.events.iter().all(|index| *index < start) => {
                log.latest_step_start(start)
            }
            (start, _) => start,
        };
        let in_force = in_force(log, snapshot, rows, latest);
        let mut cited = cited(log, snapshot, rows.first().map_or(latest, |row| row.index), latest);
        // An author labels the rows that a step is about.
        let is_labeled = |row: &&Row<'_>| {
            snapshot.emphasis.row_labels.iter().any(|(events, own)| {
                events.contains(&row.index)
                    && labels::key(row) == Some((&own.sender, &own.operation))
            })
        };
        cited.extend(
            rows.iter()
                .filter(|row| row.index >= latest)
                .filter(is_labeled)
                .flat_map(|row| &row.events),
        );
        let oldest = rows.iter().find(|row| shows(log, row, &in_force) || shows(log, row, &cited));
        let recent = &rows[rows.partition_point(|row| row.index < latest)..];
        let involved: BTreeSet<_> = recent.iter().flat_map(Row::nodes).collect();
        let finished = snapshot.objects.iter().filter(|object| object.is_finished());
        Self {
            log,
            steps: log.steps_before(snapshot.cursor),
            latest,
            opening: recent.first().map(|row| row.index),
            horizon: oldest.map_or(latest, |row| row.index.min(latest)),
            in_force,
            cited,
            finished: finished
                .map(|object| &object.node)
                .filter(|it| !involved.contains(it))
                .collect(),
            has_one_client: snapshot.clients.len() == 1,
            is_crowded,
        }
    }

    /// The oldest rows of a class fold first, unless half of them would only puzzle the reader.
    pub(super) fn key_of(&self, row: &Row<'_>) -> Key {
        use Class::*;
        match self.class_of(row) {
            class @ (Finished | EarlierMinor | Minor | Transfer | EarlierPrepare | Prepare) => {
                (class, 0)
            }
            Settled if let Some(step) = self.steps.iter().rfind(|it| it.start <= row.index) => {
                (Settled, step.start)
            }
            class => (class, row.index),
        }
    }

    fn class_of(&self, row: &Row<'_>) -> Class {
        let arrow = row.arrow();
        let is_latest = row.index >= self.latest;
        // The note of a majority stands for the arrow that locked its servers.
        let is_in_force = shows(self.log, row, &self.in_force)
            && arrow.is_none_or(|it| it.call.operation != "lock");
        let is_finished = row.nodes().into_iter().any(|node| self.finished.contains(node));
        let is_transfer = self.has_one_client
            && row.tone == Tone::Plain
            && arrow.is_some_and(|it| it.call.operation == "run" && !it.call.is_retry);
        // A held message folds only while its sender is down, and the sender's card mentions it.
        let rank = if row.held().is_some() { Rank::Minor } else { row.rank };
        match rank {
            _ if shows(self.log, row, &self.cited) => Class::Key,
            _ if is_transfer && self.is_crowded => Class::Setup,
            _ if row.index < self.horizon => match self.steps.first() {
                Some(first) if row.index < first.start => Class::Setup,
                None if rank == Rank::Key => Class::SettledKey,
                _ if is_finished => Class::Finished,
                _ => Class::Settled,
            },
            _ if is_finished && !is_in_force => Class::Finished,
            Rank::Minor if !is_latest => Class::EarlierMinor,
            Rank::Key if is_latest => Class::Key,
            _ if is_latest && is_transfer => Class::Transfer,
            _ if is_latest && row.is_accepted_prepare() => Class::Prepare,
            _ if is_in_force && row.is_accepted_prepare() => Class::EarlierPrepare,
            _ if is_in_force || Some(row.index) == self.opening => Class::Change,
            Rank::Minor => Class::Minor,
            Rank::Routine if is_latest => Class::Routine,
            Rank::Change if is_latest => Class::Change,
            Rank::Routine => Class::EarlierRoutine,
            Rank::Change => Class::EarlierChange,
            Rank::Key => Class::EarlierKey,
        }
    }
}

/// Whether `row` shows one of `events`. A decision has its own note, apart from the last vote.
fn shows(log: &Playback, row: &Row<'_>, events: &[usize]) -> bool {
    let is_decision =
        |index: usize| matches!(log.at(index).kind, TraceKind::DecisionRecorded { .. });
    let mut own = row.events.iter().filter(|index| events.contains(index));
    own.any(|index| row.arrow().is_none() || !is_decision(*index))
}

/// The events that began what still matters in the latest step: a bar that lasts into it, the decision
/// or the accepted votes that a participant in doubt is waiting for, a response that the step
/// before has lost, and a lock that a client believed in when that step began, with its expiry and what
/// the client read under it.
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
        if is_believed {
            events.extend(interval.end.filter(|end| *end < latest));
            events.extend(last_read(log, interval, latest));
        }
        if let IntervalKind::Doubt(transaction) = &interval.kind {
            in_doubt.push(transaction);
        }
    }
    let is_awaited = |index: &usize| {
        let event = log.at(*index);
        let transaction = match &event.kind {
            TraceKind::DecisionRecorded { .. } => transaction_of(event),
            TraceKind::VotesAccepted { transaction, .. } => Some(transaction),
            _ => None,
        };
        transaction.is_some_and(|transaction| in_doubt.contains(&transaction))
    };
    events.extend(rows.iter().flat_map(|row| &row.events).copied().filter(is_awaited));
    events.extend(unanswered(rows, log.latest_step_start(latest)..latest));
    events
}

/// The events of the last request in `step` whose response was dropped.
fn unanswered(rows: &[Row<'_>], step: Range<usize>) -> Vec<usize> {
    let arrows = rows.iter().filter(|row| step.contains(&row.index)).filter_map(Row::arrow);
    let mut responses = arrows.filter(|arrow| arrow.part == Part::Response);
    let Some(lost) = responses.rfind(|it| it.legs[0].end == End::Lost(Loss::Dropped)) else {
        return Vec::new();
    };
    let own = rows.iter().filter(|row| row.arrow().is_some_and(|it| it.call.id == lost.call.id));
    own.flat_map(|row| &row.events).copied().collect()
}

/// The holder's last read since `interval` began, before `end`.
fn last_read(log: &Playback, interval: &Interval, end: usize) -> Option<usize> {
    let holder = &interval.tenure()?.holder;
    (interval.start..end).rfind(|index| {
        let event = log.at(*index);
        matches!(event.kind, TraceKind::ValueRead { .. })
            && event
                .request
                .as_ref()
                .and_then(sender_of)
                .is_some_and(|client| client.as_str() == *holder)
    })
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
    let mut events = log.evidence_of_result(latest..snapshot.cursor, start);
    for shown in snapshot.emphasis.shown().filter(|shown| shown.tone != Tone::Earlier) {
        match shown.since {
            Some(index) => {
                let findings = log.damage_at(index).into_iter();
                events.extend(findings.flat_map(|(finding, _)| log.evidence_of(finding, start)));
            }
            // A lesson names a payment that is made twice, which no invariant detects.
            None if shown.tone == Tone::Harm => {
                events.extend(log.payments(&shown.node, start..snapshot.cursor).take(2));
            }
            None => {}
        }
    }
    events
}
