//! The FIFO queue of clients waiting for the lease.
//!
//! Invariant: a waiter that is granted the lease or times out can fetch that response by retrying
//! with its request ID. `grant_next` in the parent module picks the next holder.

use super::{
    FencingToken, Happened, Holder, Label, LeaseAuthority, LeaseReply, Leave, REPLIES_MAX,
    RememberedReply, TraceKind, Waiter, Wanted, conflict, decided, fingerprint, request_key,
};

impl LeaseAuthority {
    pub(super) fn queue(
        &mut self,
        now_ms: u64,
        wanted: Wanted,
        deadline_ms: u64,
        request_id: Label,
        happened: &mut Happened,
    ) -> LeaseReply {
        let Wanted { holder, ttl_ms, lock_delay_ms, .. } = wanted;
        self.touch_clock(now_ms);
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
        happened.push((kind, decided!("fifo_queue")));
        LeaseReply::Queued { position }
    }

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

    pub(super) fn remember_terms(&mut self, request_id: &Label, ttl_ms: u64, lock_delay_ms: u64) {
        let terms = fingerprint(ttl_ms, lock_delay_ms);
        self.requests.fingerprints.insert(request_key(request_id), terms);
    }

    /// Cancels a queued request. If it has been granted in the meantime, releases the lease.
    pub(super) fn leave(
        &mut self,
        now_ms: u64,
        leave: Leave,
        happened: &mut Happened,
    ) -> LeaseReply {
        let Leave { request_id, holder, nonce } = leave;
        self.expire(now_ms, happened);
        let is_of = |known: &Holder| {
            holder
                .as_ref()
                .is_none_or(|name| known.name == *name && (nonce.is_none() || known.nonce == nonce))
        };
        let mut waiters = self.record.waiters.iter();
        if let Some(index) = waiters.position(|waiter| waiter.request_id == request_id) {
            if !is_of(&self.record.waiters[index].holder) {
                return conflict(&request_id, happened);
            }
            let waiter = self.record.waiters.remove(index);
            self.remember_terms(&request_id, waiter.ttl_ms, waiter.lock_delay_ms);
            self.forget_request(request_id, waiter.holder, happened);
            return LeaseReply::Left;
        }
        let Some(known) = self.requests.find(&self.record.replies, &request_key(&request_id))
        else {
            if let Some(name) = holder {
                self.forget_request(request_id, Holder { name, nonce }, happened);
            }
            return LeaseReply::Left;
        };
        if !is_of(&known.holder) {
            return conflict(&request_id, happened);
        }
        let Some(token) = known.token else { return LeaseReply::Left };
        if self.is_current(token) || self.was_given_back(token, false) {
            return self.release(now_ms, token, None, happened);
        }
        LeaseReply::Left
    }

    /// Stores a tombstone, so that a retried or delayed copy of the request is not granted.
    fn forget_request(&mut self, request_id: Label, holder: Holder, happened: &mut Happened) {
        let kind = TraceKind::WaiterLeft { holder: holder.name.clone() };
        self.remember(request_id, holder, None, 0);
        happened.push((kind, decided!("fifo_queue")));
    }

    pub(super) fn time_out(&mut self, index: usize, happened: &mut Happened) {
        let waiter = self.record.waiters.remove(index);
        let holder = waiter.holder.name.clone();
        self.remember_terms(&waiter.request_id, waiter.ttl_ms, waiter.lock_delay_ms);
        self.remember(waiter.request_id, waiter.holder, None, 0);
        happened.push((TraceKind::WaiterTimedOut { holder }, decided!("check_waiter_deadline")));
    }
}
