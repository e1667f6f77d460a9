//! Makes the notes: what happens at one node, whether or not a message led to it.

use std::ops::Range;

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::sorted::SortedMap;
use protocol::trace::{GrantedBy, JobTurn, Marker, TraceEvent, TraceKind, Verb};
use protocol::transaction::Decision;

use super::trips::ShownTrip;
use super::{Content, Note, Row};
use crate::kinds;
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::{Consequence, Playback, Snapshot, Tone};

struct Context<'a, 'b> {
    log: &'a Playback,
    snapshot: &'b Snapshot,
    /// The trip that each event belongs to.
    trips: SortedMap<usize, &'b ShownTrip<'a>>,
    /// The intervals that have no event of their own.
    intervals: Vec<&'a Interval>,
}

/// The notes of `events`, in log order.
pub(super) fn rows<'a>(
    log: &'a Playback,
    snapshot: &Snapshot,
    events: Range<usize>,
    trips: &[ShownTrip<'a>],
) -> Vec<Row<'a>> {
    let intervals = log.intervals().before(events.end).iter();
    let has_note =
        |it: &&Interval| it.has_expired_silently || matches!(it.kind, IntervalKind::Partition(_));
    let intervals = intervals
        .filter(|it| it.end.is_none_or(|end| end >= events.start))
        .filter(has_note)
        .collect();
    let trips =
        trips.iter().flat_map(|trip| trip.events.iter().map(move |index| (*index, trip))).collect();
    let context = Context { log, snapshot, trips, intervals };
    let verdict = log.verdict(events.end);
    // A lesson can name damage, even if no invariant detects it.
    let named =
        || snapshot.emphasis.shown().filter(|it| it.tone == Tone::Harm && it.since.is_none());
    let mut rows: Vec<Row<'a>> = Vec::new();
    for index in events.clone() {
        let node = &log.at(index).node;
        match rows.last_mut().filter(|last| carries_out(log.at(index), last)) {
            Some(decision) => decision.events.push(index),
            None => rows.extend(context.of_event(index)),
        }
        rows.extend(context.of_intervals(index));
        let key = match &log.at(index).kind {
            TraceKind::WriteApplied { key, .. } => Some(key.as_str()),
            _ => None,
        };
        let rise = log.intervals().fence_rise_at(index).map(|mark| Note::FenceRises(mark, key));
        rows.extend(rise.map(|rise| note(index, node, rise, Tone::Held)));
        let ending = log.verdict_on(0..events.end);
        let standing = log.damage_at(index).into_iter().filter(|(it, _)| {
            // A lesson's own words replace a rule's title.
            let is_reworded = it.broken_rule().is_some() && named().any(|own| own.node == it.node);
            ending.upholds(it) && !is_reworded
        });
        for (finding, mut shown) in standing {
            if verdict.is_earlier(finding) {
                shown.tone = Tone::Earlier;
            }
            rows.push(damage(index, shown));
        }
    }
    for shown in named() {
        // It follows its cause: the node's latest change or a request that failed, which can be in an
        // earlier step.
        let is_cause = |index: &usize| {
            let event = log.at(*index);
            event.node == shown.node && event.record.is_some()
                || matches!(
                    event.kind,
                    TraceKind::RequestDropped { .. } | TraceKind::ReplyFailed { .. }
                )
        };
        let index = events.clone().rfind(is_cause).or(events.clone().next_back());
        rows.extend(index.map(|index| damage(index, shown.clone())));
    }
    rows.sort_by_key(|row| row.index);
    rows
}

/// Whether `event` only carries out the decision to abort that `last` notes.
fn carries_out(event: &TraceEvent, last: &Row<'_>) -> bool {
    let Some(noted) = last.noted() else { return false };
    matches!(event.kind, TraceKind::HoldAborted { .. })
        && matches!(noted.kind, TraceKind::DecidedAlone { .. } | TraceKind::OutcomeLearned { .. })
        && (&noted.node, noted.at_ms) == (&event.node, event.at_ms)
}

fn note<'a>(index: usize, node: &NodeId, note: Note<'a>, tone: Tone) -> Row<'a> {
    Row::new(index, true, tone, Content::Note(vec![node.clone()], note))
}

fn damage<'a>(index: usize, shown: Consequence) -> Row<'a> {
    note(index, &shown.node.clone(), Note::Damage(shown.clone()), shown.tone)
}

impl<'a> Context<'a, '_> {
    fn of_event(&self, index: usize) -> Option<Row<'a>> {
        use TraceKind::*;
        if let Some(ms) = self.log.skipped_ms(index) {
            return Some(Row::new(index, false, Tone::Plain, Content::Skip(ms)));
        }
        let event = self.log.at(index);
        if let Some(remark) = self.remark(event) {
            return Some(Row::new(index, false, Tone::Plain, remark));
        }
        let trip = self.trips.get(&index);
        let is_result = trip.is_some_and(|trip| trip.result == Some(index));
        let noted = |tone| note(index, &event.node, Note::Event(event), tone);
        let routine = || Row { is_news: false, ..noted(Tone::Plain) };
        let tone = match &event.kind {
            ClockSet { .. } if self.snapshot.emphasis.hides_timers => return None,
            // A lesson has no room for this note, and the new request for the lease says the same.
            JobMoved { turn: JobTurn::Retries, state, .. }
                if self.snapshot.emphasis.step_titles.is_none()
                    && state.call.as_ref().is_some_and(|call| call.as_str() == "acquire") =>
            {
                return None;
            }
            ClientPaused
            | JobMoved { turn: JobTurn::Crashes, .. }
            | ClientResumed { .. }
            | ClockSet { .. }
            | Crashed { .. }
            | Restarted { .. } => Tone::Fault,
            MajorityGained { .. } | LeaseGranted { by: GrantedBy::Queue, .. } => Tone::Held,
            DecisionRecorded { decision, .. } | OutcomeLearned { decision, .. } => {
                if *decision == Decision::Commit { Tone::Held } else { Tone::Plain }
            }
            PrecommitRecorded { .. } | DecidedAlone { .. } | MixedFound { .. } => Tone::Warning,
            LeaseExpired { .. }
            | JobMoved { turn: JobTurn::Stops, .. }
            | KeyForgotten { .. }
            | MajorityMissed { .. } => Tone::Plain,
            LeaseReleased { holder, .. }
                if trip.is_none_or(|it| it.from.name() != holder.as_str()) =>
            {
                Tone::Fault
            }
            KeyRemoved { is_eviction: true, .. } => Tone::Fault,
            kind if kind.facts().is_spontaneous => Tone::Plain,
            HoldCommitted { .. } if !is_result => Tone::Held,
            HoldAborted { .. } if trip.is_none() => return Some(routine()),
            LockDelayBegun { .. } | WaiterTimedOut { .. } | WorkDone { .. } => Tone::Plain,
            // The batch's own note follows.
            OperationApplied { .. }
                if trip.is_some_and(|it| it.message.operation == Verb::Work) =>
            {
                return None;
            }
            WriteApplied { .. }
            | OperationApplied { .. }
            | WorkBegun { .. }
            | StoreFailed { .. }
            | PreparingRecorded { .. }
            | TransactionForgotten
                if !is_result =>
            {
                Tone::Plain
            }
            TransactionDone { .. } if trip.is_none() => return Some(routine()),
            AlarmFired { .. } if event.node.object_kind() == Some(ObjectKind::Transaction) => {
                return Some(routine());
            }
            // The check that follows says why the client skipped its request.
            ClientRefrained { .. } if self.is_followed_by_check(index) => return None,
            kind if event.node.is_client() && kinds::client::note(kind).is_some() => {
                return Some(routine());
            }
            _ => return None,
        };
        Some(noted(tone))
    }

    fn remark(&self, event: &TraceEvent) -> Option<Content<'a>> {
        let titles = self.snapshot.emphasis.step_titles.as_ref()?;
        let (NodeId::Lab, TraceKind::Noted(note)) = (&event.node, &event.kind) else { return None };
        let (text, is_title) = match &note.marker {
            Marker::Step { id, .. } => (&titles.iter().find(|(own, _)| own == id)?.1, true),
            Marker::Text | Marker::Verbatim => (&note.text, false),
            _ => return None,
        };
        // XML forbids control characters, so one would break an exported image.
        let text = text.replace(char::is_control, " ").trim().to_owned();
        (!text.is_empty()).then_some(Content::Remark { text, is_title })
    }

    fn is_followed_by_check(&self, index: usize) -> bool {
        self.log.event(index + 1).is_some_and(|next| {
            next.node == self.log.at(index).node
                && matches!(next.kind, TraceKind::BeliefLost { .. })
        })
    }

    fn of_intervals(&self, index: usize) -> Vec<Row<'a>> {
        let of_interval = |interval: &&'a Interval| {
            let has_ended = interval.end == Some(index);
            let (content, tone) = match &interval.kind {
                IntervalKind::Partition(from) if interval.start == index => {
                    (Note::Partition(from.as_ref().map(Label::as_str)), Tone::Fault)
                }
                IntervalKind::Partition(_) if has_ended => (Note::Healed, Tone::Fault),
                IntervalKind::Held(tenure) if has_ended && interval.has_expired_silently => {
                    (Note::Expiry(&tenure.holder), Tone::Plain)
                }
                _ => return None,
            };
            Some(note(index, &interval.node, content, tone))
        };
        self.intervals.iter().filter_map(of_interval).collect()
    }
}
