//! The events of a message between objects.

use super::Role::Incidental;
use super::{Facts, TraceKind};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* message {
            /// The sender added a message to its outbox, atomically with its state change.
            MessageSent {
                to: NodeId,
                operation: Verb,
                summary: String,
                /// The message's contents. Absent in logs from earlier releases.
                #[serde(default)]
                params: MessageParams,
                /// The message that this one responds to.
                #[serde(skip_serializing_if = "Option::is_none")]
                reply_to: Option<MessageId>,
            },
            /// The message is held for manual delivery. `number` is its ID in the sender's outbox.
            MessageHeld {
                to: NodeId,
                number: u64,
            },
            /// The network delayed the message.
            MessageDelayed {
                to: NodeId,
                delay_ms: u64,
            },
            /// The network dropped the message.
            MessageDropped {
                to: NodeId,
                number: u64,
            },
            /// The network duplicated the message. `number` is the duplicate's ID.
            MessageDuplicated {
                to: NodeId,
                number: u64,
            },
            /// An operator released a held message.
            MessageReleased {
                to: NodeId,
                number: u64,
            },
            /// Delivery failed and the sender was notified: `down`, `unreachable` or `crashed`.
            MessageFailed {
                to: NodeId,
                reason: Code,
            },
            /// The message arrived at this node.
            MessageDelivered {
                from: NodeId,
                operation: Verb,
            },
            DeliverySet {
                mode: DeliveryMode,
            },

            /// An injected fault affected a client's request to this object, or its response.
            CallDisturbed {
                operation: Verb,
                is_reply: bool,
                /// `down`, `unreachable`, `lost`, `delayed` or `doubled`.
                how: Code,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        MessageDelivered { operation, .. } => Facts::of(operation),
        // A failure of the network is not a rejection.
        CallDisturbed { operation, .. } => Facts { role: Incidental, ..Facts::of(operation) },
        _ => Facts::NONE,
    }
}
