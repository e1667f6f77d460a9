//! In-memory bookkeeping for work in flight. A crash loses all of it.

use core::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use futures_channel::oneshot;
use futures_util::future::{LocalBoxFuture, Shared};
use protocol::host::Ticket;
use protocol::machine::Machine;

use crate::rpc::internal::RpcResult;
use crate::rpc::lab::LabReply;
use crate::storage::usage::Usage;

/// A report to the lab that several requests may be awaiting.
#[derive(Clone)]
pub(super) struct PendingReport {
    pub(super) call: Shared<LocalBoxFuture<'static, RpcResult<LabReply>>>,
    /// The ordinal of the last event batch in the report.
    pub(super) ordinal: u64,
    /// The wake count when the report was sent. A later wake makes a "dormant" reply stale.
    pub(super) n_wakes: u64,
    /// Restored to the object, like `is_in_use`, if the report fails.
    pub(super) used: Usage,
    pub(super) is_in_use: bool,
}

/// An object's in-flight messages and waiting callers.
pub(super) struct InFlight<M: Machine> {
    /// The outbox IDs of the messages being sent.
    sending: RefCell<BTreeSet<u64>>,
    /// Signaled when `sending` becomes empty.
    drained: RefCell<Option<oneshot::Sender<()>>>,
    /// Callers that await a reply from a later turn.
    waiting: RefCell<BTreeMap<Ticket, oneshot::Sender<M::Reply>>>,
}

impl<M: Machine> InFlight<M> {
    pub(super) fn new() -> Self {
        Self {
            sending: RefCell::default(),
            drained: RefCell::default(),
            waiting: RefCell::new(BTreeMap::new()),
        }
    }

    /// Registers a waiting caller. Call it before any `await`, since the next turn may reply.
    pub(super) fn wait(&self, ticket: Ticket) -> oneshot::Receiver<M::Reply> {
        let (caller, reply) = oneshot::channel();
        self.waiting.borrow_mut().insert(ticket, caller);
        reply
    }

    /// Unregisters a caller that has timed out.
    pub(super) fn cancel_wait(&self, ticket: Ticket) {
        self.waiting.borrow_mut().remove(&ticket);
    }

    /// Passes each reply to the caller that awaits it.
    pub(super) fn resolve(&self, replies: Vec<(Ticket, M::Reply)>) {
        for (ticket, reply) in replies {
            let caller = self.waiting.borrow_mut().remove(&ticket);
            if let Some(caller) = caller {
                // The caller may have disconnected.
                _ = caller.send(reply);
            }
        }
    }

    /// Whether a message or caller is pending, which keeps the object in memory.
    pub(super) fn is_busy(&self) -> bool {
        !self.sending.borrow().is_empty() || !self.waiting.borrow().is_empty()
    }

    /// Waits until every in-flight message has been delivered or has failed.
    pub(super) async fn drain(&self) {
        while !self.sending.borrow().is_empty() {
            let (sender, drained) = oneshot::channel();
            *self.drained.borrow_mut() = Some(sender);
            _ = drained.await;
        }
    }

    /// Marks a message as in flight. Returns `false` if it already was.
    pub(super) fn start_sending(&self, id: u64) -> bool {
        self.sending.borrow_mut().insert(id)
    }

    /// Marks a message as no longer in flight. Returns whether it was the last one.
    pub(super) fn finish_sending(&self, id: u64) -> bool {
        let mut sending = self.sending.borrow_mut();
        sending.remove(&id);
        if sending.is_empty()
            && let Some(sender) = self.drained.borrow_mut().take()
        {
            _ = sender.send(());
        }
        sending.is_empty()
    }
}
