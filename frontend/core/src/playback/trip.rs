//! How far one copy of a message has come. The diagram, the cards and the request list all read it.
//!
//! A client's request and its response are one message. Between objects, a response is a message of
//! its own. Numbers are indexes of events, unless a field says otherwise.

use std::sync::Arc;

use protocol::ids::NodeId;
use protocol::trace::{MessageId, Verb};

use super::Code;

/// What all copies of a message share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Message {
    pub(crate) id: MessageId,
    /// `None` if the log does not say.
    pub(crate) from: Option<NodeId>,
    pub(crate) to: NodeId,
    pub(crate) operation: Verb,
    /// The event that sent it or, if it is untraced, the first event that it caused.
    pub(crate) sent: usize,
    /// Whether the sender logs nothing, so that the log never shows a response arriving.
    pub(crate) is_untraced: bool,
}

/// One copy of a message, just after one of its events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trip {
    pub(crate) message: Arc<Message>,
    /// 0 for the original, then 1 and up for its duplicates.
    pub(crate) copy: usize,
    /// The event that sent the original, or created this duplicate.
    pub(crate) born: usize,
    pub(crate) fate: Fate,
    /// Its number in the sender's outbox, if it has been held.
    pub(crate) number: Option<u64>,
    pub(crate) is_delayed: bool,
    /// Whether the network has held this copy of a request, so that no client waits for its response.
    pub(crate) is_abandoned: bool,
    /// What the recipient did with it.
    pub(crate) result: Option<usize>,
    /// The event with which a client got the response, or lost it.
    pub(crate) response: Option<(usize, Option<Loss>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    InTransit,
    Held,
    Arrived(usize),
    Lost(usize, Loss),
}

/// Why a message never arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Dropped,
    /// Its sender took it out of the outbox.
    Withdrawn,
    Down,
    Unreachable,
    /// The object crashed during the call.
    Crashed,
}

impl From<&Code> for Loss {
    fn from(code: &Code) -> Self {
        match code {
            Code::Lost => Self::Dropped,
            Code::Down => Self::Down,
            Code::Crashed => Self::Crashed,
            _ => Self::Unreachable,
        }
    }
}

impl Message {
    /// The sender, if it is a client.
    pub(crate) fn client(&self) -> Option<&NodeId> {
        self.from.as_ref().filter(|from| from.is_client())
    }

    /// Whether an object sent it.
    pub(crate) fn is_rpc(&self) -> bool {
        self.from.as_ref().is_some_and(|from| !from.is_client())
    }
}

impl Trip {
    pub(super) fn new(message: Arc<Message>, copy: usize, born: usize) -> Self {
        let fate = Fate::InTransit;
        Self {
            message,
            copy,
            born,
            fate,
            number: None,
            is_delayed: false,
            is_abandoned: false,
            result: None,
            response: None,
        }
    }

    /// Identifies the copy. A message's ID would not, because clients can reuse one.
    pub(crate) fn key(&self) -> (usize, usize) {
        (self.message.sent, self.copy)
    }

    /// Whether the log will show more of it: its end, or the response that its client waits for.
    pub(super) fn is_open(&self) -> bool {
        if self.message.is_rpc() || self.is_abandoned {
            return matches!(self.fate, Fate::InTransit | Fate::Held);
        }
        // An object may log nothing for a duplicate, or for an untraced request.
        let is_awaited = self.copy == 0 && !self.message.is_untraced;
        is_awaited && self.response.is_none() && !matches!(self.fate, Fate::Lost(..))
    }
}
