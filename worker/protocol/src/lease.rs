//! The lease authority: tracks the holder, the expiry time and the fencing token.
//!
//! Source: Leader paper §5 and §6B, with bugs and fixes B1 to B10 in `lessons/cases.toml`.
//!
//! Invariant: fencing tokens strictly increase, and by the authority's clock there is at most one
//! holder. Each request checks expiry against the clock. The alarm only cleans up, so a late or
//! lost alarm cannot violate mutual exclusion.
//!
//! The authority cannot stop a paused client from acting on an expired lease. Only the resource can
//! (see [`crate::fence`]).
//!
//! Some cases have no rule of their own. The types in [`crate::ids`] always reject invalid
//! arguments (B5) and tokens beyond 2^53 (B9), because a corrupted lab teaches nothing. The
//! choice of clock (B6) is up to the client, so responses carry the remaining TTL and clients
//! never need to compare clocks. To see a token sequence that restarts (B8), turn off
//! `keep_token`.

use crate::idempotency::{Fingerprints, IDS_MAX, ResultArchive};
use crate::ids::{FencingToken, Label, MAX_SAFE_INTEGER, ObjectKind, TimestampMs, WaitMs};
use crate::loss;
use crate::machine::{Effect, Effects, Machine};
use crate::rules::switches;
use crate::trace::{DecidedBy, GrantedBy, TraceKind, decided};

mod queue;
mod record;
mod request;
#[cfg(test)]
mod tests;

pub use record::{Holder, LeaseRecord, LockDelay, ReleasedGrant, RememberedReply, Waiter};
pub use request::{Acquire, ForceRelease, LeaseInput, LeaseReply, Leave, Release, Renew};

/// The maximum queue length. Further requests are rejected.
pub const WAITERS_MAX: usize = 32;
/// How many recent responses the record holds.
pub const REPLIES_MAX: usize = 32;

switches! {
    /// The lease authority's safety rules.
    LeaseRules {
        /// A renewal must match the current holder and token, and keeps that token. Off: a renewal
        /// is an acquisition, so a stale holder gets a fresh token (B1).
        renew_proves_grant: false,
        /// A matching name is not enough to reacquire a held lease. Off: processes with the same
        /// name share the lease (B2).
        holder_has_nonce: false,
        /// A retry with the same request ID gets the original response. Off: each lost response
        /// wastes a token or leaves an orphaned lease (B4).
        remember_requests: false,
        /// A request that arrives after its `not_after_ms` is not granted (B4, FC-04).
        check_not_after: false,
        /// Clients that set `wait_ms` wait in a FIFO queue (B10).
        fifo_queue: false,
        /// A waiter whose deadline has passed is not granted the lease (FC-04).
        check_waiter_deadline: false,
        /// If the clock jumps back, a lease keeps its remaining TTL (B7). Off: the jump extends the
        /// lease, and an expired lease can look valid.
        monotonic_clock: false,
        /// The token counter survives release, expiry and cleanup, as in the paper. Off: the row is
        /// deleted and tokens restart (B3, B8).
        keep_token: true,
        /// After expiry, new grants wait for the lock delay that the holder requested. This makes
        /// stale writes less likely, but cannot stop one that arrives after the delay.
        keep_lock_delay: false,
        /// After storage loss, tokens resume above any that could have been granted. Off: tokens
        /// restart, so two holders can present the same one.
        notice_lost_storage: false,
    }
}

/// The lease authority's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LeaseAuthority {
    record: LeaseRecord,
    rules: LeaseRules,
    requests: ResultArchive<RememberedReply>,
    releases: ResultArchive<ReleasedGrant>,
}

/// The parameters of a requested grant.
struct GrantRequest {
    holder: Holder,
    ttl_ms: u64,
    lock_delay_ms: u64,
    request_id: Option<Label>,
}

/// The current step's events, each with the rule and source line that caused it.
type Events = Vec<(TraceKind, Option<DecidedBy>)>;

impl Machine for LeaseAuthority {
    type Record = LeaseRecord;
    type Rules = LeaseRules;
    type Memory = ();
    type Input = LeaseInput;
    type Reply = LeaseReply;

    const KIND: ObjectKind = ObjectKind::Lease;
    const HAS_ALARM: bool = true;

    fn restore(record: Option<LeaseRecord>, rules: LeaseRules) -> Self {
        Self {
            record: record.unwrap_or_default(),
            rules,
            requests: ResultArchive::default(),
            releases: ResultArchive::default(),
        }
    }

    fn after_loss(rules: LeaseRules, n_losses: u64) -> LeaseRecord {
        let is_noticed = rules.notice_lost_storage && rules.keep_token;
        let token = if is_noticed { loss::first_number(n_losses) } else { 0 };
        LeaseRecord { token, ..LeaseRecord::default() }
    }

    fn follow_clock(&mut self, by_ms: i64) -> bool {
        // With the rule off, stored deadlines are not adjusted.
        if self.rules.monotonic_clock {
            self.shift_deadlines(by_ms);
        }
        self.rules.monotonic_clock
    }

    fn record(&self) -> &LeaseRecord {
        &self.record
    }

    fn rules(&self) -> LeaseRules {
        self.rules
    }

    fn set_rules(&mut self, rules: LeaseRules) {
        self.rules = rules;
    }

    fn archive_key(&self, input: &LeaseInput) -> Option<String> {
        let request_id = match input {
            LeaseInput::Acquire(Acquire { request_id, .. }) => request_id.as_ref()?,
            LeaseInput::Leave(Leave { request_id, .. }) => request_id,
            LeaseInput::Release(Release { token })
            | LeaseInput::ForceRelease(ForceRelease { token, .. })
                if !self.is_current(*token) =>
            {
                let latest = self.record.last_released.as_slice();
                return self.releases.missing(latest, release_key(*token), 1);
            }
            _ => return None,
        };
        self.requests.missing(&self.record.replies, request_key(request_id), REPLIES_MAX)
    }

    fn load_archived(&mut self, entry: &str) {
        // An entry deserializes as only one of the two types, so try both.
        self.requests.load_archived(entry);
        self.releases.load_archived(entry);
    }

    fn fingerprints(&self) -> Option<&Fingerprints> {
        Some(&self.requests.fingerprints)
    }

    fn restore_fingerprints(&mut self, fingerprints: Fingerprints) {
        self.requests.fingerprints = fingerprints;
    }

    fn tick() -> LeaseInput {
        LeaseInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: LeaseInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        let mut events = Events::new();
        self.handle_clock_regression(now_ms);
        let reply = match input {
            LeaseInput::Acquire(acquire) => Some(self.acquire(now_ms, acquire, &mut events)),
            LeaseInput::Renew(renew) => Some(self.renew(now_ms, renew, &mut events)),
            LeaseInput::Leave(leave) => Some(self.leave(now_ms, leave, &mut events)),
            LeaseInput::Release(Release { token }) => {
                Some(self.release(now_ms, token, None, &mut events))
            }
            LeaseInput::ForceRelease(ForceRelease { token, reason }) => {
                Some(self.release(now_ms, token, Some(reason), &mut events))
            }
            LeaseInput::Tick => {
                self.expire(now_ms, &mut events);
                None
            }
        };
        if self.record != before {
            effects.push(Effect::Persist(self.record.clone()));
        }
        let evicted = self.requests.take_evicted().into_iter().chain(self.releases.take_evicted());
        effects.extend(evicted.map(|(key, entry)| Effect::Archive { key, entry }));
        effects.extend(reply.map(Effect::Reply));
        effects.extend(events.into_iter().map(|(kind, decided_by)| Effect::Log(kind, decided_by)));
    }

    fn next_deadline(&self) -> Option<u64> {
        let expiry = self.record.holder.as_ref().map(|_| self.record.expires_at_ms);
        // A waiter times out just after its deadline, hence the + 1. With the rule off, waiters
        // never time out, so an alarm for that deadline would fire forever.
        let waiter = self.record.waiters.iter().map(|waiter| waiter.deadline_ms + 1).min();
        let waiter = waiter.filter(|_| self.rules.check_waiter_deadline);
        let delay = self.record.lock_delay.as_ref().map(|delay| delay.until_ms);
        let delay = delay.filter(|_| !self.record.waiters.is_empty());
        [expiry, waiter, delay].into_iter().flatten().min()
    }
}

impl LeaseAuthority {
    /// Handles a clock that went backward, because it was reset or belongs to another node. Shifts
    /// the deadlines to preserve the remaining TTL, so the jump neither undoes an expiry nor
    /// extends a lease (B7, FC-30). A forward jump expires a lease early. Neither affects safety,
    /// which depends on fencing at the resource.
    fn handle_clock_regression(&mut self, now_ms: u64) {
        let behind_ms = self.record.max_seen_ms.saturating_sub(now_ms);
        if self.rules.monotonic_clock && behind_ms > 0 {
            self.shift_deadlines(-behind_ms.cast_signed());
        }
    }

    /// Shifts the stored deadlines and the last clock reading by `by_ms`.
    fn shift_deadlines(&mut self, by_ms: i64) {
        let LeaseRecord { expires_at_ms, max_seen_ms, waiters, lock_delay, .. } = &mut self.record;
        let deadlines = waiters.iter_mut().map(|waiter| &mut waiter.deadline_ms);
        let delay = lock_delay.iter_mut().map(|delay| &mut delay.until_ms);
        for at_ms in [expires_at_ms, max_seen_ms].into_iter().chain(deadlines).chain(delay) {
            *at_ms = at_ms.saturating_add_signed(by_ms).min(MAX_SAFE_INTEGER);
        }
    }

    /// Records the clock reading. Called only when the record is being written anyway.
    fn record_clock(&mut self, now_ms: u64) {
        if self.rules.monotonic_clock {
            self.record.max_seen_ms = now_ms;
        }
    }

    fn acquire(&mut self, now_ms: u64, request: Acquire, events: &mut Events) -> LeaseReply {
        let candidate = Holder { name: request.holder, nonce: request.nonce };
        let requested = GrantRequest {
            holder: candidate,
            ttl_ms: request.ttl_ms.get(),
            lock_delay_ms: request.lock_delay_ms.map_or(0, WaitMs::get),
            request_id: request.request_id,
        };
        if let Some(reply) = self.deduplicate(now_ms, &requested, events) {
            return reply;
        }
        if self.rules.check_not_after
            && request.not_after_ms.is_some_and(|limit| limit.get() < now_ms)
        {
            let not_after_ms = request.not_after_ms.map_or(0, TimestampMs::get);
            let (holder, ttl_ms) = (requested.holder.name, requested.ttl_ms);
            let kind = TraceKind::RequestExpired { holder, ttl_ms, not_after_ms, clock_ms: now_ms };
            events.push((kind, decided!("check_not_after")));
            return LeaseReply::Timeout;
        }
        self.expire(now_ms, events);
        let (holder, until_ms, decided_by) = match (&self.record.holder, &self.record.lock_delay) {
            (None, None) => return self.grant(now_ms, requested, GrantedBy::Acquire, events),
            // The paper compares only names, so another process with that name gets in too (B2).
            (Some(holder), _)
                if !self.rules.holder_has_nonce && holder.name == requested.holder.name =>
            {
                return self.grant(now_ms, requested, GrantedBy::ReEntry, events);
            }
            (Some(holder), _) => {
                (holder.name.clone(), self.record.expires_at_ms, decided!("one_holder"))
            }
            (None, Some(delay)) => {
                (delay.holder.clone(), delay.until_ms, decided!("keep_lock_delay"))
            }
        };
        if let (true, Some(wait_ms), Some(request_id)) =
            (self.rules.fifo_queue, request.wait_ms, requested.request_id.clone())
            && self.record.waiters.len() < WAITERS_MAX
        {
            // Wait until `wait_ms` elapses or `not_after_ms` passes, whichever comes first.
            let limit_ms = request.not_after_ms.filter(|_| self.rules.check_not_after);
            let limit_ms = limit_ms.map_or(MAX_SAFE_INTEGER, TimestampMs::get);
            let deadline_ms = (now_ms + wait_ms.get()).min(limit_ms);
            return self.enqueue(now_ms, requested, deadline_ms, request_id, events);
        }
        let remaining_ms = until_ms.saturating_sub(now_ms);
        let candidate = requested.holder.name;
        let has_lapsed = self.record.holder.is_none();
        let kind =
            TraceKind::LeaseRefused { candidate, holder: holder.clone(), remaining_ms, has_lapsed };
        events.push((kind, decided_by));
        LeaseReply::Refused { holder, remaining_ms, lock_delay: has_lapsed }
    }

    /// Deduplicates by request ID: returns the original response or the queue position. Rejections
    /// change no state, so they are not stored.
    fn deduplicate(
        &mut self,
        now_ms: u64,
        requested: &GrantRequest,
        events: &mut Events,
    ) -> Option<LeaseReply> {
        let (request_id, requester) = (requested.request_id.as_ref()?, &requested.holder);
        let terms = fingerprint(requested.ttl_ms, requested.lock_delay_ms);
        if self.rules.fifo_queue {
            // Check waiter deadlines here, because the alarm may be late.
            self.expire(now_ms, events);
            let mut waiters = self.record.waiters.iter();
            if let Some(index) = waiters.position(|waiter| waiter.request_id == *request_id) {
                let Waiter { holder, ttl_ms, lock_delay_ms, .. } = &self.record.waiters[index];
                if holder != requester || fingerprint(*ttl_ms, *lock_delay_ms) != terms {
                    return Some(conflict(request_id, events));
                }
                return Some(LeaseReply::Queued { position: index as u64 + 1 });
            }
        }
        // Queued clients poll by request ID, so `fifo_queue` also needs stored responses.
        if !self.rules.remember_requests && !self.rules.fifo_queue {
            return None;
        }
        let Some(original) = self.requests.find(&self.record.replies, &request_key(request_id))
        else {
            let is_full = self.record.counter >= IDS_MAX;
            return is_full.then_some(LeaseReply::TooManyIds { ids_max: IDS_MAX });
        };
        let (token, original_expires_at_ms) = (original.token, original.expires_at_ms);
        let original_terms = self.requests.fingerprint(&request_key(request_id));
        if original.holder != *requester || original_terms.is_some_and(|original| original != terms)
        {
            return Some(conflict(request_id, events));
        }
        let request_id = request_id.clone();
        events.push((TraceKind::RequestRepeated { request_id }, decided!("remember_requests")));
        // Return the original grant with its current TTL: it may have been renewed, released or
        // revoked since the first response.
        let is_held = self.record.holder.as_ref() == Some(requester)
            && token.is_some_and(|token| token.get() == self.record.token);
        let expires_at_ms =
            if is_held { self.record.expires_at_ms } else { original_expires_at_ms.min(now_ms) };
        Some(token.map_or(LeaseReply::Timeout, |token| LeaseReply::Granted {
            token,
            ttl_ms: expires_at_ms.saturating_sub(now_ms),
            expires_at_ms,
        }))
    }

    /// Grants the lease with the next fencing token.
    fn grant(
        &mut self,
        now_ms: u64,
        requested: GrantRequest,
        by: GrantedBy,
        events: &mut Events,
    ) -> LeaseReply {
        let GrantRequest { holder, ttl_ms, lock_delay_ms, request_id } = requested;
        let next = self.record.token + 1;
        let Ok(token) = FencingToken::try_from(next) else {
            debug_assert!(next > MAX_SAFE_INTEGER);
            events.push((TraceKind::TokensExhausted, decided!("safe_integers")));
            return LeaseReply::Exhausted;
        };
        let expires_at_ms = (now_ms + ttl_ms).min(MAX_SAFE_INTEGER);
        self.record_clock(now_ms);
        self.record.token = next;
        self.record.expires_at_ms = expires_at_ms;
        self.record.holder = Some(holder.clone());
        self.record.lock_delay_ms = lock_delay_ms;
        // A queued client learns the outcome only by polling, so a grant from the queue is stored
        // even with `remember_requests` off.
        let is_remembered = self.rules.remember_requests || by == GrantedBy::Queue;
        if let Some(request_id) = request_id.filter(|_| is_remembered) {
            self.remember_terms(&request_id, ttl_ms, lock_delay_ms);
            self.remember(request_id, holder.clone(), Some(token), expires_at_ms);
        }
        let kind = TraceKind::LeaseGranted {
            holder: holder.name,
            nonce: holder.nonce,
            token,
            ttl_ms,
            expires_at_ms,
            clock_ms: now_ms,
            by,
        };
        events.push((kind, decided!("tokens_rise")));
        LeaseReply::Granted { token, ttl_ms, expires_at_ms }
    }

    fn renew(&mut self, now_ms: u64, request: Renew, events: &mut Events) -> LeaseReply {
        if !self.rules.renew_proves_grant {
            return self.renew_by_acquiring(now_ms, request, events);
        }
        self.expire(now_ms, events);
        let is_current = request.token.get() == self.record.token;
        let holder = self
            .record
            .holder
            .clone()
            .filter(|holder| is_current && self.is_from_holder(holder, &request));
        let Some(holder) = holder else {
            let current = self.current_token();
            let kind = TraceKind::RenewalRefused { presented: request.token, current };
            events.push((kind, decided!("renew_proves_grant")));
            return LeaseReply::Lost { current_token: current };
        };
        let expires_at_ms = (now_ms + request.ttl_ms.get()).min(MAX_SAFE_INTEGER);
        self.record_clock(now_ms);
        // A renewal never shortens the lease.
        self.record.expires_at_ms = self.record.expires_at_ms.max(expires_at_ms);
        let expires_at_ms = self.record.expires_at_ms;
        let kind = TraceKind::LeaseRenewed {
            holder: holder.name,
            token: request.token,
            expires_at_ms,
            clock_ms: now_ms,
        };
        events.push((kind, decided!("renew_proves_grant")));
        LeaseReply::Granted { token: request.token, ttl_ms: expires_at_ms - now_ms, expires_at_ms }
    }

    /// Whether the request comes from the holder. A token is not proof: it appears in logs.
    fn is_from_holder(&self, holder: &Holder, request: &Renew) -> bool {
        let has_nonce = self.rules.holder_has_nonce && holder.nonce.is_some();
        holder.name == request.holder && (!has_nonce || holder.nonce == request.nonce)
    }

    /// The paper's renewal calls `acquire` again. A client that was paused while others held the
    /// lease gets a fresh token for stale work (B1).
    fn renew_by_acquiring(
        &mut self,
        now_ms: u64,
        request: Renew,
        events: &mut Events,
    ) -> LeaseReply {
        let acquire = Acquire {
            holder: request.holder,
            nonce: request.nonce,
            ttl_ms: request.ttl_ms,
            request_id: request.request_id,
            wait_ms: None,
            not_after_ms: None,
            lock_delay_ms: None,
        };
        let reply = self.acquire(now_ms, acquire, events);
        for (kind, decided_by) in events.iter_mut() {
            if let TraceKind::LeaseGranted {
                by: by @ (GrantedBy::Acquire | GrantedBy::ReEntry),
                ..
            } = kind
            {
                *by = GrantedBy::Renewal;
                *decided_by = decided!("renew_proves_grant");
            }
        }
        reply
    }

    fn release(
        &mut self,
        now_ms: u64,
        token: FencingToken,
        forced: Option<String>,
        events: &mut Events,
    ) -> LeaseReply {
        self.expire(now_ms, events);
        let is_current = self.is_current(token);
        let Some(holder) = self.record.holder.take_if(|_| is_current) else {
            if self.rules.remember_requests && self.was_released(token, forced.is_some()) {
                let kind = TraceKind::ReleaseRepeated { token };
                events.push((kind, decided!("remember_requests")));
                return LeaseReply::Released;
            }
            let current = self.current_token();
            let kind = TraceKind::ReleaseRefused { presented: token, current };
            events.push((kind, decided!("release_proves_grant")));
            return LeaseReply::NotHolder { current_token: current };
        };
        self.record_clock(now_ms);
        if self.rules.remember_requests && self.rules.keep_token {
            let released = ReleasedGrant { token, is_forced: forced.is_some() };
            self.releases.replace(&mut self.record.last_released, released);
        }
        let kind = TraceKind::LeaseReleased { holder: holder.name, token, forced };
        events.push((kind, decided!("release_proves_grant")));
        self.end_grant(now_ms, events);
        LeaseReply::Released
    }

    /// Whether `token` belongs to the active grant.
    fn is_current(&self, token: FencingToken) -> bool {
        self.record.holder.is_some() && token.get() == self.record.token
    }

    /// Whether this grant was already released in the same way (forced or not). Expiry does not
    /// count, because the holder must learn that it lost the lease.
    fn was_released(&self, token: FencingToken, is_forced: bool) -> bool {
        let latest = self.record.last_released.as_slice();
        let grant = self.releases.find(latest, &release_key(token));
        self.rules.keep_token && grant.is_some_and(|grant| grant.is_forced == is_forced)
    }

    /// Expires the lease if its TTL has elapsed, and removes waiters that have timed out.
    fn expire(&mut self, now_ms: u64, events: &mut Events) {
        let due = self.record.expires_at_ms <= now_ms;
        if let Some(holder) = self.record.holder.take_if(|_| due) {
            self.record_clock(now_ms);
            let token = self.current_token();
            let kind =
                TraceKind::LeaseExpired { holder: holder.name.clone(), token, clock_ms: now_ms };
            events.push((kind, decided!("expiry")));
            if self.rules.keep_lock_delay && self.record.lock_delay_ms > 0 {
                let holder = holder.name;
                let until_ms = self.record.expires_at_ms + self.record.lock_delay_ms;
                self.record.lock_delay = Some(LockDelay { holder: holder.clone(), until_ms });
                let kind = TraceKind::LockDelayBegun { holder, until_ms };
                events.push((kind, decided!("keep_lock_delay")));
            }
            self.end_grant(now_ms, events);
        }
        let has_ended = |delay: &mut LockDelay| delay.until_ms <= now_ms;
        if self.record.lock_delay.take_if(has_ended).is_some() {
            self.grant_next(now_ms, events);
        }
        if self.rules.check_waiter_deadline {
            while let Some(index) =
                self.record.waiters.iter().position(|waiter| waiter.deadline_ms < now_ms)
            {
                self.time_out(index, events);
            }
        }
    }

    /// Passes the lease to the next waiter, unless a lock delay is in progress.
    fn end_grant(&mut self, now_ms: u64, events: &mut Events) {
        if !self.rules.keep_token {
            self.record.token = 0;
        }
        if self.record.lock_delay.is_none() {
            self.grant_next(now_ms, events);
        }
    }

    /// Grants the lease to the first waiter that has not timed out.
    fn grant_next(&mut self, now_ms: u64, events: &mut Events) {
        while !self.record.waiters.is_empty() {
            if self.rules.check_waiter_deadline && self.record.waiters[0].deadline_ms < now_ms {
                self.time_out(0, events);
                continue;
            }
            let Waiter { request_id, holder, ttl_ms, lock_delay_ms, .. } =
                self.record.waiters.remove(0);
            let request_id = Some(request_id);
            let requested = GrantRequest { holder, ttl_ms, lock_delay_ms, request_id };
            self.grant(now_ms, requested, GrantedBy::Queue, events);
            return;
        }
    }

    /// The highest token ever granted. `grant` keeps it within the safe integer range.
    fn current_token(&self) -> FencingToken {
        FencingToken::try_from(self.record.token.min(MAX_SAFE_INTEGER))
            .expect("the token was clamped to the safe range")
    }
}

fn request_key(request_id: &Label) -> String {
    format!("request/{request_id}")
}

/// The terms of a requested grant. Deadlines are left out, because each attempt may have its own.
fn fingerprint(ttl_ms: u64, lock_delay_ms: u64) -> String {
    format!("{ttl_ms} {lock_delay_ms}")
}

fn release_key(token: FencingToken) -> String {
    format!("release/{token}")
}

/// Rejects a request ID that was already used for a different request.
fn conflict(request_id: &Label, events: &mut Events) -> LeaseReply {
    let request_id = request_id.clone();
    let kind = TraceKind::RequestConflicted { request_id: request_id.clone() };
    events.push((kind, decided!("remember_requests")));
    LeaseReply::Conflict { request_id }
}
