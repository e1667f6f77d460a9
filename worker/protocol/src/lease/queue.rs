//! The FIFO queue of clients waiting for the lease.
//!
//! Invariant: a waiter that is granted the lease or times out can fetch that response by retrying
//! with its request ID. `grant_next` in the parent module picks the next holder.

use super::{
    Events, FencingToken, GrantRequest, Holder, Label, LeaseAuthority, LeaseReply, Leave,
    REPLIES_MAX, RememberedReply, TraceKind, Waiter, conflict, decided, fingerprint, request_key,
};

impl LeaseAuthority {
    pub(super) fn enqueue(
        &mut self,
        now_ms: u64,
        requested: GrantRequest,
        deadline_ms: u64,
        request_id: Label,
        events: &mut Events,
    ) -> LeaseReply {
        let GrantRequest { holder, ttl_ms, lock_delay_ms, .. } = requested;
        self.record_clock(now_ms);
        self.record.counter += 1;
        let position = self.record.waiters.len() as u64 + 1;
        let name = holder.name.clone();
        self.record.waiters.push(Waiter {
            ticket: self.record.counter,
            request_id,
            holder,
            ttl_ms,
            lock_delay_ms,
            deadline_ms,
        });
        let kind = TraceKind::WaiterQueued { holder: name, position, deadline_ms };
        events.push((kind, decided!("fifo_queue")));
        LeaseReply::Queued { position }
    }

    /// Stores the response to a request ID for replay. `token` is `None` if it was not granted.
    pub(super) fn remember(
        &mut self,
        request_id: Label,
        holder: Holder,
        token: Option<FencingToken>,
        expires_at_ms: u64,
    ) {
        self.record.counter += 1;
        let ordinal = self.record.counter;
        self.record.replies.retain(|reply| reply.request_id != request_id);
        let reply = RememberedReply { request_id, ordinal, holder, token, expires_at_ms };
        self.requests.add(&mut self.record.replies, reply, REPLIES_MAX);
    }

    /// Stores the request's fingerprint, to detect reuse of its ID for a different request.
    pub(super) fn remember_terms(&mut self, request_id: &Label, ttl_ms: u64, lock_delay_ms: u64) {
        let terms = fingerprint(ttl_ms, lock_delay_ms);
        self.requests.fingerprints.insert(request_key(request_id), terms);
    }

    /// Cancels a queued request. If it has been granted in the meantime, releases the lease.
    pub(super) fn leave(&mut self, now_ms: u64, leave: Leave, events: &mut Events) -> LeaseReply {
        let Leave { request_id, holder, nonce } = leave;
        self.expire(now_ms, events);
        let is_requester = |owner: &Holder| {
            holder
                .as_ref()
                .is_none_or(|name| owner.name == *name && (nonce.is_none() || owner.nonce == nonce))
        };
        let mut waiters = self.record.waiters.iter();
        if let Some(index) = waiters.position(|waiter| waiter.request_id == request_id) {
            if !is_requester(&self.record.waiters[index].holder) {
                return conflict(&request_id, events);
            }
            let waiter = self.record.waiters.remove(index);
            self.remember_terms(&request_id, waiter.ttl_ms, waiter.lock_delay_ms);
            self.cancel_request(request_id, waiter.holder, events);
            return LeaseReply::Left;
        }
        let Some(original) = self.requests.find(&self.record.replies, &request_key(&request_id))
        else {
            if let Some(name) = holder {
                self.cancel_request(request_id, Holder { name, nonce }, events);
            }
            return LeaseReply::Left;
        };
        if !is_requester(&original.holder) {
            return conflict(&request_id, events);
        }
        let Some(token) = original.token else { return LeaseReply::Left };
        if self.is_current(token) || self.was_released(token, false) {
            return self.release(now_ms, token, None, events);
        }
        LeaseReply::Left
    }

    /// Stores a tombstone, so that a retried or delayed copy of the request is not granted.
    fn cancel_request(&mut self, request_id: Label, holder: Holder, events: &mut Events) {
        let kind = TraceKind::WaiterLeft { holder: holder.name.clone() };
        self.remember(request_id, holder, None, 0);
        events.push((kind, decided!("fifo_queue")));
    }

    pub(super) fn time_out(&mut self, index: usize, events: &mut Events) {
        let waiter = self.record.waiters.remove(index);
        let holder = waiter.holder.name.clone();
        self.remember_terms(&waiter.request_id, waiter.ttl_ms, waiter.lock_delay_ms);
        self.remember(waiter.request_id, waiter.holder, None, 0);
        events.push((TraceKind::WaiterTimedOut { holder }, decided!("check_waiter_deadline")));
    }
}
