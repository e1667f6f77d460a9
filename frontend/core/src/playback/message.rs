//! A message's state at one position in the log.
//!
//! A client's request and its reply are one message. In an RPC between objects, the response is a
//! separate message.

use protocol::ids::NodeId;
use protocol::trace::{MessageId, RequestParams};

/// A message's delivery state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The request is in flight.
    Requesting,
    /// The request is in flight, delayed by this many milliseconds.
    Delayed(u64),
    /// Held in the sender's outbox for manual delivery.
    Held,
    /// The object has received the request, and may have replied.
    Handled,
    /// The object rejected the request with this outcome.
    Rejected(String),
    /// The request was dropped.
    RequestLost,
    /// The reply was dropped.
    ReplyLost,
    /// The call failed for this reason, so no reply will arrive.
    Failed(String),
    /// The client received a reply with this outcome.
    Answered(String),
}

impl Phase {
    fn is_over(&self) -> bool {
        matches!(self, Self::RequestLost | Self::ReplyLost | Self::Failed(_) | Self::Answered(_))
    }
}

/// A client's request and its reply, or one RPC message between objects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    pub id: MessageId,
    /// The client, or the sending object of an RPC.
    pub from: NodeId,
    /// The receiving object.
    pub to: NodeId,
    /// `write`, `acquire`, …
    pub operation: String,
    /// The request's parameters, such as its key and fencing token.
    pub params: RequestParams,
    pub phase: Phase,
    /// Whether the object rejected the request. Stays set after `phase` has changed.
    pub rejected: bool,
    /// The index of the event that sent the message.
    pub sent_at: usize,
    /// The index of the latest event for the message.
    pub changed_at: usize,
    /// Whether the sender emits no events, so the reply's arrival is never logged.
    pub is_untraced: bool,
}

impl Message {
    /// A message that has just been sent.
    pub(super) fn sent(
        id: MessageId,
        (from, to): (NodeId, NodeId),
        operation: &str,
        index: usize,
    ) -> Self {
        Self {
            id,
            from,
            to,
            operation: operation.to_owned(),
            params: RequestParams::default(),
            phase: Phase::Requesting,
            rejected: false,
            sent_at: index,
            changed_at: index,
            is_untraced: false,
        }
    }

    /// Whether the sender is an object rather than a client.
    pub fn is_rpc(&self) -> bool {
        !self.from.is_client()
    }

    /// Whether the message has reached a final state.
    pub fn is_over(&self) -> bool {
        match &self.phase {
            Phase::Handled | Phase::Rejected(_) => self.is_rpc() || self.is_untraced,
            phase => phase.is_over(),
        }
    }
}
