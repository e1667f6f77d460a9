//! The state of a shard: a single writer that applies operations in sequence.

use protocol::shard::ShardRecord;
use protocol::trace::{MessageId, TraceEvent, TraceKind};

/// How many of the latest operations are shown.
const OPERATIONS_SHOWN: usize = 8;

/// A shard's data and recent operations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Shard {
    /// The latest sequence number assigned.
    pub number: u64,
    /// The epoch of the shard map that the shard serves.
    pub map_epoch: u64,
    /// Whether the shard has stopped accepting operations.
    pub sealed: bool,
    /// Keys and values.
    pub state: Vec<(String, i64)>,
    /// The latest operations, in the order in which they were applied.
    pub operations: Vec<(u64, String)>,
    /// Operations that have a sequence number but are not applied yet.
    pub numbered: Vec<(MessageId, u64, String)>,
    /// The number of operations in the batch of work in progress, if any.
    pub busy_with: Option<i64>,
}

impl Shard {
    pub(super) fn apply(&mut self, event: &TraceEvent) {
        match (&event.kind, &event.request) {
            (TraceKind::OperationNumbered { number, summary }, Some(id)) => {
                self.numbered.push((id.clone(), *number, summary.clone()));
            }
            (TraceKind::OperationApplied { .. }, Some(id)) => {
                self.numbered.retain(|(numbered, _, _)| numbered != id);
            }
            (TraceKind::WorkBegun { n, .. }, _) => self.busy_with = Some(*n),
            (TraceKind::WorkDone { .. } | TraceKind::ShardSealed { .. }, _) => {
                self.busy_with = None
            }
            (TraceKind::Crashed { .. }, _) => {
                self.numbered.clear();
                self.busy_with = None;
            }
            _ => {}
        }
    }

    pub(super) fn restore(&mut self, record: &ShardRecord) {
        self.number = record.number;
        self.map_epoch = record.map_epoch;
        self.sealed = record.sealed;
        self.state = record.state.iter().map(|(key, value)| (key.clone(), *value)).collect();
        let latest = record.log.iter().rev().take(OPERATIONS_SHOWN).rev();
        self.operations = latest.map(|logged| (logged.number, logged.summary.clone())).collect();
    }
}
