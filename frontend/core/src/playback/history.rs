//! Searches the events that lead up to a snapshot. Events are indexes.

use std::ops::Range;

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use crate::playback::intervals::Interval;
use crate::playback::verdict::transaction_of;
use crate::playback::{Playback, Snapshot};

#[derive(Clone, Copy)]
pub(crate) struct History<'a> {
    pub(crate) log: &'a Playback,
    pub(crate) snapshot: &'a Snapshot,
    /// No search goes back further than this event.
    pub(crate) start: usize,
}

impl<'a> History<'a> {
    pub(crate) fn of_scenario(log: &'a Playback, snapshot: &'a Snapshot) -> Self {
        Self { log, snapshot, start: snapshot.emphasis.scenario_start.min(snapshot.cursor) }
    }

    pub(crate) fn end(self) -> usize {
        self.snapshot.cursor
    }

    /// The latest step in which something happened, without an experiment's setup.
    pub(crate) fn latest_step(self) -> Range<usize> {
        let last = self.last(self.end(), |event| event.node != NodeId::Lab);
        let start = last.map_or(self.end(), |last| self.log.latest_step_start(last + 1));
        start.max(self.snapshot.emphasis.verdict_start)..self.end()
    }

    pub(crate) fn kind(self, index: usize) -> &'a TraceKind {
        &self.log.at(index).kind
    }

    pub(crate) fn last(self, end: usize, matches: impl Fn(&TraceEvent) -> bool) -> Option<usize> {
        (self.start..end).rfind(|index| matches(self.log.at(*index)))
    }

    /// The last match before `index` at the same node.
    pub(crate) fn previous(
        self,
        index: usize,
        matches: impl Fn(&TraceKind) -> bool,
    ) -> Option<usize> {
        self.log.previous(index, matches).filter(|at| *at >= self.start)
    }

    /// The matches in the same transaction as `index`, up to and including it.
    pub(crate) fn in_transaction(
        self,
        index: usize,
        matches: impl Fn(&TraceKind) -> bool,
    ) -> Vec<usize> {
        let own = transaction_of(self.log.at(index));
        let is_match = |event: &TraceEvent| transaction_of(event) == own && matches(&event.kind);
        (self.start..=index).filter(|at| is_match(self.log.at(*at))).collect()
    }

    pub(crate) fn name(self, node: &NodeId) -> String {
        self.snapshot.emphasis.names.phrase(node)
    }

    /// The lease of an event, for a sentence.
    pub(crate) fn lease(self, index: usize) -> String {
        self.snapshot.emphasis.names.lease(&self.log.at(index).node)
    }

    /// The node of an event, for a sentence.
    pub(crate) fn node(self, index: usize) -> String {
        self.name(&self.log.at(index).node)
    }

    /// The client that caused an event, for a sentence.
    pub(crate) fn client(self, index: usize) -> String {
        sender(self.log.at(index)).map_or("a client".to_owned(), |client| self.name(&client))
    }

    pub(crate) fn has_same_client(self, one: usize, other: usize) -> bool {
        sender(self.log.at(one)) == sender(self.log.at(other))
    }

    /// The last read of the same key that the client made before it sent this write.
    pub(crate) fn read_before(self, write: usize) -> Option<usize> {
        let own = self.log.at(write);
        let (TraceKind::WriteApplied { key, .. } | TraceKind::WriteRefused { key, .. }) = &own.kind
        else {
            return None;
        };
        self.last(self.log.trip(write).map_or(write, |trip| trip.message.sent), |event| {
            matches!(&event.kind, TraceKind::ValueRead { key: read, .. } if read == key)
                && event.node == own.node
                && sender(event) == sender(own)
        })
    }

    /// The latest lock of the client that caused an event.
    pub(crate) fn lock_of(self, index: usize) -> Option<&'a Interval> {
        let client = sender(self.log.at(index))?;
        let mut intervals = self.log.intervals().before(index).iter();
        let lock = intervals.rfind(|it| it.tenure().is_some_and(|it| it.holder == client.name()));
        lock.filter(|lock| lock.start >= self.start)
    }
}

fn sender(event: &TraceEvent) -> Option<NodeId> {
    event.request.as_ref().and_then(sender_of).map(NodeId::Client)
}

pub(crate) fn is_yes_vote(event: &TraceKind) -> bool {
    matches!(event, TraceKind::Prepared { .. })
}

pub(crate) fn is_decision(event: &TraceKind) -> bool {
    matches!(event, TraceKind::DecisionRecorded { .. })
}
