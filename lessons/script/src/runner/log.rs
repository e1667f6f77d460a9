//! The events that the runner has read, with an index of each object's latest state and the
//! invariants' verdicts.
//!
//! A script can ask for those after every command, so a scan of the log would be quadratic.

use std::cell::{RefCell, RefMut};
use std::ops::Deref;
use std::sync::Arc;

use protocol::ids::NodeId;
use protocol::invariant::{Checkers, Invariant, Judge};
use protocol::sorted::{SortedMap, SortedSet};
use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

#[derive(Default)]
pub(super) struct Log {
    events: Vec<TraceEvent>,
    /// The position of each object's latest event that has a record.
    records: SortedMap<NodeId, usize>,
    /// The shards that are in the middle of a batch.
    working: SortedSet<NodeId>,
    /// The checkers for each opt-in invariant and for the rest, and how many events they have seen.
    checkers: RefCell<SortedMap<Option<Invariant>, (Checkers, usize)>>,
    judge: Option<Arc<dyn Judge>>,
}

impl Log {
    pub(super) fn new(judge: Option<Arc<dyn Judge>>) -> Self {
        Self { judge, ..Self::default() }
    }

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

    /// Checkers that have seen the whole log, and that include `wanted` even if it is opt-in.
    pub(super) fn checkers(&self, wanted: Option<Invariant>) -> RefMut<'_, Checkers> {
        let opt_in = wanted.filter(|it| it.is_opt_in());
        RefMut::map(self.checkers.borrow_mut(), |all| {
            let new = || Checkers::with(opt_in.as_slice()).with_judge(self.judge.clone());
            let (checkers, n_seen) = all.entry(opt_in).or_insert_with(|| (new(), 0));
            self.events[*n_seen..].iter().for_each(|event| checkers.observe(event));
            *n_seen = self.events.len();
            checkers
        })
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
