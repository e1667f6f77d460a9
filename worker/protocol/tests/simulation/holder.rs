//! A client that works under a lease: acquire, claim, read, write twice, release.
//!
//! Under the paper's rules, the client sends no claim, and it retries a fenced write with a fresh
//! token. It never checks for expiry: it assumes that it holds the lease until a response says
//! otherwise. It retries unanswered requests with the same idempotency keys.

use protocol::fence::{Claim, FenceReply, Read, Write};
use protocol::ids::{FencingToken, Label, NodeId, ObjectKind, TtlMs, WaitMs};
use protocol::lease::{Acquire, LeaseReply, Release, Renew};
use protocol::object::{Reply, Request};
use protocol::sim::Answer;

use super::draw::Rng;
use super::network::Actor;

/// One client process. Several processes may share a `holder` name.
pub struct Holder {
    name: String,
    holder: Label,
    /// Whether to claim the resource before reading, as the repaired rules require.
    sends_claims: bool,
    round: u64,
    token: Option<FencingToken>,
    has_claimed: bool,
    has_read: bool,
    n_written: u64,
    /// The last write was fenced, which the client cannot distinguish from a duplicate.
    needs_renewal: bool,
    /// The unanswered request and when it was last sent.
    pending: Option<(u64, Request)>,
    paused_until_ms: u64,
    /// The resource's storage loss count, as reported before the client requested its grant.
    n_losses_seen: u64,
}

impl Holder {
    pub fn new(name: &str, holder: &str, sends_claims: bool) -> Self {
        Self {
            name: name.to_owned(),
            holder: label(holder),
            sends_claims,
            round: 0,
            token: None,
            has_claimed: false,
            has_read: false,
            n_written: 0,
            needs_renewal: false,
            pending: None,
            paused_until_ms: 0,
            n_losses_seen: 0,
        }
    }

    fn start_next_round(&mut self) {
        let Self { name, round, paused_until_ms, n_losses_seen, .. } = &*self;
        let (round, paused_until_ms, n_losses_seen) = (round + 1, *paused_until_ms, *n_losses_seen);
        let fresh = Self::new(name, self.holder.as_str(), self.sends_claims);
        *self = Self { round, paused_until_ms, n_losses_seen, ..fresh };
    }

    fn key(&self) -> Label {
        label(if self.round.is_multiple_of(3) { "stock" } else { "balance" })
    }

    fn new_request(&self, rng: &mut Rng) -> Request {
        let nonce = Some(label(&self.name));
        let ttl_ms = TtlMs::try_from(300).expect("a ttl");
        let lease = "orders".try_into().expect("a lease");
        let Some(token) = self.token else {
            let request_id = Some(label(&format!("{}.{}", self.name, self.round)));
            let wait_ms = rng.chance(50).then(|| WaitMs::try_from(200).expect("a wait"));
            let holder = self.holder.clone();
            let not_after_ms = None;
            return Request::Acquire(Acquire {
                holder,
                nonce,
                ttl_ms,
                request_id,
                wait_ms,
                not_after_ms,
                lock_delay_ms: None,
            });
        };
        if self.sends_claims && !self.has_claimed {
            let after_loss = (self.n_losses_seen > 0)
                .then(|| self.n_losses_seen.try_into().expect("a small number"));
            return Request::Claim(Claim { lease, token, after_loss });
        }
        if !self.has_read {
            return Request::Read(Read { lease: Some(lease), token: Some(token), key: self.key() });
        }
        if self.needs_renewal || rng.chance(20) {
            let holder = self.holder.clone();
            return Request::Renew(Renew { holder, nonce, token, ttl_ms, request_id: None });
        }
        if self.n_written == 2 {
            return Request::Release(Release { token });
        }
        let value = (self.round * 2 + self.n_written) as i64;
        Request::Write(Write {
            write_id: Some(label(&format!("{}.{value}", self.name))),
            seq: Some((self.n_written + 1).try_into().expect("a seq")),
            ..Write::new(lease, token, self.key(), value.try_into().expect("a value"))
        })
    }

    fn handle_lease_reply(&mut self, reply: &LeaseReply) {
        match reply {
            LeaseReply::Granted { token, .. } => {
                self.needs_renewal = false;
                self.has_claimed &= self.token == Some(*token);
                self.token = Some(*token);
            }
            LeaseReply::Refused { .. } if self.token.is_none() => {}
            _ => self.start_next_round(),
        }
    }

    fn handle_resource_reply(&mut self, reply: &FenceReply) {
        match reply {
            FenceReply::Claimed { .. } => self.has_claimed = true,
            FenceReply::Value { .. } => self.has_read = true,
            FenceReply::Applied { .. } | FenceReply::Duplicate { .. } => self.n_written += 1,
            FenceReply::Fenced { .. } if !self.sends_claims => self.needs_renewal = true,
            FenceReply::StorageLost { n_losses } => {
                self.start_next_round();
                self.n_losses_seen = *n_losses;
            }
            _ => self.start_next_round(),
        }
    }
}

impl Actor for Holder {
    fn name(&self) -> &str {
        &self.name
    }

    fn next_request(&mut self, now_ms: u64, rng: &mut Rng) -> Option<(NodeId, Request)> {
        if now_ms < self.paused_until_ms {
            return None;
        }
        if rng.chance(6) {
            self.paused_until_ms = now_ms + rng.below(1_500);
            return None;
        }
        let request = match &self.pending {
            Some((sent_at_ms, _)) if now_ms < sent_at_ms + 60 => return None,
            Some((_, request)) => request.clone(),
            None => self.new_request(rng),
        };
        self.pending = Some((now_ms, request.clone()));
        let node =
            if request.kind() == ObjectKind::Resource { "resource/ledger" } else { "lease/orders" };
        Some((node.to_owned().try_into().expect("a node"), request))
    }

    fn handle_response(&mut self, _node: &NodeId, request: &Request, response: &Answer) {
        if self.pending.as_ref().is_none_or(|(_, awaited)| awaited != request) {
            return;
        }
        match response {
            // Retry, as after a timeout.
            Answer::Unavailable(_)
            | Answer::Reply { reply: Reply::Lease(LeaseReply::Queued { .. }), .. } => return,
            Answer::Reply { reply: Reply::Lease(reply), .. } => self.handle_lease_reply(reply),
            Answer::Reply { reply: Reply::Resource(reply), .. } => {
                self.handle_resource_reply(reply)
            }
            // A holder sends no requests to other kinds of object.
            Answer::Reply { .. } => {}
        }
        self.pending = None;
    }
}

fn label(text: &str) -> Label {
    text.try_into().expect("a label")
}
