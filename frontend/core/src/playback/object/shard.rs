//! The state of a shard: a single writer that applies operations in sequence.

use protocol::shard::ShardRecord;
use protocol::trace::{TraceEvent, TraceKind};

/// A shard's data.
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
    /// The number of operations in the batch of work in progress, if any.
    pub busy_with: Option<i64>,
}

impl Shard {
    pub(super) fn apply(&mut self, event: &TraceEvent) {
        match event.kind {
            TraceKind::WorkBegun { n, .. } => self.busy_with = Some(n),
            TraceKind::WorkDone { .. }
            | TraceKind::ShardSealed { .. }
            | TraceKind::Crashed { .. } => {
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
    }
}
