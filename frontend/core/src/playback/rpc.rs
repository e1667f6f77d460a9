//! Tracks RPC messages between objects, such as a coordinator and its participants.
//!
//! Invariant: a message is identified by the id in its events. A snapshot has one message for all
//! its copies. The diagram and the timeline show each copy.

use protocol::trace::{TraceEvent, TraceKind};

use super::message::{Message, Phase};
use super::rejection::rejection_outcome;
use super::snapshot::Snapshot;

impl Snapshot {
    /// Records the messages still in each crashed object's outbox. They are sent on restart.
    pub(super) fn update_unsent(&mut self) {
        for node in self.crashed.clone() {
            let outgoing = self.messages.iter().filter(|message| message.from == node);
            let waiting = outgoing.filter(|message| message.phase == Phase::Requesting);
            let unsent = waiting.map(|message| message.to.clone()).collect();
            if let Some(object) = self.object_mut(&node) {
                object.unsent = unsent;
            }
        }
    }

    /// Applies an event to its RPC message. Returns `false` if the event belongs to none.
    pub(super) fn apply_rpc(&mut self, index: usize, event: &TraceEvent) -> bool {
        let Some(id) = &event.request else { return false };
        if let TraceKind::MessageSent { to, operation, .. } = &event.kind {
            self.add_object(to);
            let route = (event.node.clone(), to.clone());
            self.add_message(Message::sent(id.clone(), route, operation, index));
            return true;
        }
        let rpc = self.messages.iter_mut().find(|message| message.id == *id && message.is_rpc());
        let Some(rpc) = rpc else { return false };
        rpc.changed_at = index;
        match &event.kind {
            TraceKind::MessageHeld { .. } => rpc.phase = Phase::Held,
            TraceKind::MessageReleased { .. } => rpc.phase = Phase::Requesting,
            TraceKind::MessageDelayed { delay_ms, .. } => rpc.phase = Phase::Delayed(*delay_ms),
            TraceKind::MessageDropped { .. } => rpc.phase = Phase::RequestLost,
            TraceKind::MessageFailed { reason, .. } => rpc.phase = Phase::Failed(reason.clone()),
            TraceKind::MessageDelivered { .. } => rpc.phase = Phase::Handled,
            kind => {
                if let Some(outcome) = rejection_outcome(kind) {
                    rpc.rejected = true;
                    rpc.phase = Phase::Rejected(outcome);
                }
            }
        }
        true
    }
}
