//! Recognizes a write that is applied on top of one that the same client sent later.
//!
//! The other checkers compare clients with each other, so they see nothing wrong when a client's
//! older value replaces its newer one.

use crate::ids::{Label, NodeId};
use crate::shard::Op;
use crate::sorted::SortedMap;
use crate::trace::{MessageId, TraceEvent, TraceKind, Verb, sender_of};

#[derive(Clone, Debug, Default)]
pub(super) struct Order {
    n_events: usize,
    /// The updates that the log shows before they are applied.
    sent: SortedMap<MessageId, Update>,
    /// The latest update of each object's keys.
    latest: SortedMap<(NodeId, Label), Update>,
}

#[derive(Clone, Debug)]
struct Update {
    client: NodeId,
    /// The position in the log of the request's first event.
    sent: usize,
    /// `None` for an addition, which commutes with other additions.
    value: Option<i64>,
}

impl Order {
    /// Describes the violation, if `event` applies an update out of order.
    pub(super) fn observe(&mut self, event: &TraceEvent) -> Option<String> {
        self.n_events += 1;
        let id = event.request.as_ref()?;
        // A client that logs no events is known only by its request's ID.
        let untraced =
            |sent| Some(Update { client: NodeId::Client(sender_of(id)?), sent, value: None });
        let (key, update) = match &event.kind {
            TraceKind::RequestSent { operation, params, .. }
                if operation == Verb::Write || operation == Verb::Apply =>
            {
                let value = match params.op {
                    Some(Op::Put { value, .. }) => Some(value.get()),
                    _ => None,
                };
                let update = Update { client: event.node.clone(), sent: self.n_events, value };
                self.sent.insert(id.clone(), update);
                return None;
            }
            TraceKind::CallDisturbed { is_reply: false, operation, .. }
                if operation != Verb::Write =>
            {
                return None;
            }
            TraceKind::CallDisturbed { is_reply: false, .. } | TraceKind::WriteAdmitted { .. } => {
                self.sent.entry(id.clone()).or_insert(untraced(self.n_events)?);
                return None;
            }
            TraceKind::WriteApplied { key, value, .. } => {
                let update = self.sent.get(id).cloned().or_else(|| untraced(self.n_events))?;
                (key, Update { value: Some(*value), ..update })
            }
            TraceKind::OperationApplied { key, .. } => (key, self.sent.get(id)?.clone()),
            _ => return None,
        };
        let newer = self.latest.insert((event.node.clone(), key.clone()), update.clone())?;
        let is_reordered = newer.client == update.client
            && newer.sent > update.sent
            && newer.value != update.value;
        let client = update.client.name();
        is_reordered.then(|| {
            format!("{client}'s older write arrived after its newer one, and was applied last.")
        })
    }
}
