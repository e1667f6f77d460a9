//! Recognizes a retry that has no idempotency key.
//!
//! A client's second write looks like a new one. Only a step's marker can say that the clients retry,
//! and a client's writes are then one operation until it receives a successful response.

use crate::ids::NodeId;
use crate::sorted::SortedMap;
use crate::trace::{Code, ExperimentKind, Storage, TraceEvent, TraceKind, sender_of};

/// An update that follows an unacknowledged one of the same client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Retry {
    /// The index of the event that applied the unacknowledged update.
    pub(super) first: usize,
    /// Whether the log says that the client retries.
    pub(super) is_certain: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Retries {
    /// What the current step sets out to show, if it is an experiment.
    pub(super) experiment: Option<ExperimentKind>,
    /// The index of the first applied write of each unacknowledged operation, by client and object.
    unacknowledged: SortedMap<(NodeId, NodeId), usize>,
}

impl Retries {
    /// Observes the event at `index`.
    pub(super) fn observe(&mut self, index: usize, event: &TraceEvent) -> Option<Retry> {
        let node = &event.node;
        match &event.kind {
            kind if is_unkeyed(kind) => {
                let client = NodeId::Client(sender_of(event.request.as_ref()?)?);
                let first = *self.unacknowledged.entry((client, node.clone())).or_insert(index);
                let is_certain = self.experiment.is_some_and(ExperimentKind::has_retries);
                return (first != index).then_some(Retry { first, is_certain });
            }
            TraceKind::ReplyReceived { from, outcome: Code::Applied | Code::Duplicate, .. } => {
                self.unacknowledged.remove(&(node.clone(), from.clone()));
            }
            TraceKind::Crashed { storage: Some(Storage::Lost), .. } => {
                self.unacknowledged.retain(|(_, at), _| at != node);
            }
            kind if kind.step().is_some() => {
                // An experiment starts its own operations.
                let before = std::mem::replace(&mut self.experiment, kind.experiment_kind());
                if before.or(self.experiment).is_some() {
                    self.unacknowledged.clear();
                }
            }
            _ => {}
        }
        None
    }
}

/// Whether a resource or a shard applied a write that has no idempotency key.
pub fn is_unkeyed(event: &TraceKind) -> bool {
    use TraceKind::*;
    matches!(event, WriteApplied { write_id: None, .. } | OperationApplied { op_id: None, .. })
}
