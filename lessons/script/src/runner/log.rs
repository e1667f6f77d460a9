//! The events that the runner has read, with an index of each object's latest state.
//!
//! A script can ask for that state after every command, so a scan of the log would be quadratic.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Deref;

use protocol::ids::NodeId;
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

#[derive(Default)]
pub(super) struct Log {
    events: Vec<TraceEvent>,
    /// The position of each object's latest event that has a record.
    records: BTreeMap<NodeId, usize>,
    /// The shards that are in the middle of a batch.
    working: BTreeSet<NodeId>,
}

impl Log {
    pub(super) fn extend(&mut self, events: impl IntoIterator<Item = TraceEvent>) {
        for event in events {
            if event.record.is_some() {
                self.records.insert(event.node.clone(), self.events.len());
            }
            match event.kind {
                TraceKind::WorkBegun { .. } => _ = self.working.insert(event.node.clone()),
                TraceKind::WorkDone { .. } | TraceKind::Crashed { .. } => {
                    self.working.remove(&event.node);
                }
                _ => {}
            }
            self.events.push(event);
        }
    }

    /// The object's latest durable record.
    pub(super) fn record(&self, object: &NodeId) -> Option<&ObjectRecord> {
        self.events[*self.records.get(object)?].record.as_ref()
    }

    pub(super) fn is_working(&self, object: &NodeId) -> bool {
        self.working.contains(object)
    }
}

impl Deref for Log {
    type Target = [TraceEvent];

    fn deref(&self) -> &[TraceEvent] {
        &self.events
    }
}
