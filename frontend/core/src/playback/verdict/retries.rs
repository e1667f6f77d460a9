//! Recognizes a retry that has no idempotency key.
//!
//! The invariant checkers see two unrelated writes. But in a step whose clients retry, a client's
//! writes are one operation until that client receives a successful response.

use std::collections::BTreeMap;

use protocol::ids::NodeId;
use protocol::invariant::{Invariant, Violation};
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::ExperimentKind;
use crate::playback::{Code, is_storage_loss};

#[derive(Clone, Debug, Default)]
pub(crate) struct Retries {
    /// The index of the first applied write of each unacknowledged operation, by client and object.
    unacknowledged: BTreeMap<(NodeId, NodeId), usize>,
}

impl Retries {
    /// Observes the event at `index`, in a step with this `promise`. If the event applies a retry
    /// without a key, returns the index of the event that first applied its operation.
    pub(crate) fn observe(
        &mut self,
        index: usize,
        event: &TraceEvent,
        experiment_kind: Option<ExperimentKind>,
    ) -> Option<usize> {
        let node = &event.node;
        match &event.kind {
            kind if is_unkeyed(kind)
                && experiment_kind.is_some_and(ExperimentKind::has_retries) =>
            {
                let client = NodeId::Client(sender_of(event.request.as_ref()?)?);
                let first = *self.unacknowledged.entry((client, node.clone())).or_insert(index);
                return (first != index).then_some(first);
            }
            TraceKind::ReplyReceived { from, .. }
                if matches!(Code::of(&event.kind), Code::Applied | Code::Duplicate) =>
            {
                self.unacknowledged.remove(&(node.clone(), from.clone()));
            }
            kind if is_storage_loss(kind) => self.unacknowledged.retain(|(_, at), _| at != node),
            kind if kind.step().is_some() => self.unacknowledged.clear(),
            _ => {}
        }
        None
    }
}

/// Whether a resource or a shard applied a write that has no idempotency key.
pub(crate) fn is_unkeyed(event: &TraceKind) -> bool {
    use TraceKind::*;
    matches!(event, WriteApplied { write_id: None, .. } | OperationApplied { op_id: None, .. })
}

/// The violation of a retry that has left its operation in the stored value twice.
pub(crate) fn repeated_by(retry: &TraceEvent) -> Violation {
    let (invariant, noun) = match retry.kind {
        TraceKind::WriteApplied { .. } => (Invariant::OneEffectPerWriteId, "write"),
        _ => (Invariant::OneEffectPerOpId, "operation"),
    };
    let sentence = format!("A retried {noun} was applied twice.");
    Violation { invariant, seq: retry.seq, sentence, breach: None }
}
