//! Steps the lease authority, and checks each of its events against the history of grants.

use protocol::ids::FencingToken;
use protocol::lease::{LeaseAuthority, LeaseInput, LeaseRecord, LeaseReply};
use protocol::machine::Machine as _;
use protocol::trace::{GrantedBy, TraceKind};

use super::inputs::nonce;
use super::{Grant, LeaseState, LeaseStateSpace, Waiter};
use crate::lease::TICK_MS;
use crate::lease::client::{ClientPhase, Message, Request};
use crate::lease::property::LeaseProperty;
use crate::machine::{StepOutput, step};

impl LeaseState {
    pub(super) fn step_lease(
        &mut self,
        message: Option<Message>,
        input: LeaseInput,
        space: &LeaseStateSpace,
    ) -> StepOutput<LeaseAuthority> {
        let output = step::<LeaseAuthority>(&self.lease, space.lease, self.now_ms, input);
        let before = std::mem::replace(&mut self.lease, output.record.clone());
        for event in &output.events {
            self.observe_lease(message, event, &before, space);
        }
        output
    }

    fn observe_lease(
        &mut self,
        message: Option<Message>,
        event: &TraceKind,
        before: &LeaseRecord,
        space: &LeaseStateSpace,
    ) {
        let newest = |grants: &mut Vec<Grant>, token: &FencingToken| {
            grants.iter().rposition(|grant| grant.token == token.get())
        };
        match event {
            TraceKind::LeaseGranted {
                nonce: holder, token, expires_at_ms, clock_ms, by, ..
            } => {
                let client = u8::from(*holder != Some(nonce(0)));
                let round = match by {
                    GrantedBy::Renewal => None,
                    GrantedBy::Queue => self.round_from_queue(client, before),
                    GrantedBy::Acquire | GrantedBy::ReEntry => message.map(|message| message.round),
                };
                let grant = Grant {
                    client,
                    round,
                    token: token.get(),
                    ends_at_ms: *expires_at_ms,
                    is_released: false,
                    n_applied: 0,
                };
                let is_too_early = space.plan.lock_delay_ticks.is_some_and(|ticks| {
                    self.is_held_by_other(grant.client, *clock_ms, ticks * TICK_MS)
                });
                self.flag_if(is_too_early, LeaseProperty::LockDelayKept);
                self.observe_grant(message, grant, *clock_ms, *by == GrantedBy::Queue);
            }
            TraceKind::LeaseRenewed { token, expires_at_ms, .. } => {
                self.flag_if(true, LeaseProperty::Renewed);
                if let Some(index) = newest(&mut self.grants, token) {
                    self.grants[index].ends_at_ms = *expires_at_ms;
                }
            }
            TraceKind::LeaseReleased { token, .. } => {
                if let Some(index) = newest(&mut self.grants, token) {
                    self.grants[index].is_released = true;
                }
            }
            TraceKind::WaiterTimedOut { holder } => {
                self.flag_if(true, LeaseProperty::WaiterTimesOut);
                let client = u8::from(holder.as_str() != space.plan.names[0]);
                if let Some(index) = self.waiting.iter().position(|waiter| waiter.client == client)
                {
                    self.waiting.remove(index);
                }
            }
            TraceKind::RenewalRefused { .. } => self.flag_if(true, LeaseProperty::RenewalLost),
            TraceKind::RequestRepeated { .. } => self.flag_if(true, LeaseProperty::Repeated),
            TraceKind::RequestExpired { .. } => self.flag_if(true, LeaseProperty::Late),
            _ => {}
        }
    }

    /// Whether another client's unreleased grant is unexpired, or expired less than `delay_ms` ago.
    fn is_held_by_other(&self, client: u8, clock_ms: u64, delay_ms: u64) -> bool {
        self.grants.iter().any(|older| {
            older.client != client && !older.is_released && older.ends_at_ms + delay_ms > clock_ms
        })
    }

    /// The round of the waiter that has just left the queue with a grant.
    fn round_from_queue(&self, client: u8, before: &LeaseRecord) -> Option<u8> {
        let request_id = before.waiters.iter().find_map(|waiter| {
            let is_same_client = waiter.holder.nonce == Some(nonce(client));
            let has_left = !self.lease.waiters.iter().any(|other| other.ticket == waiter.ticket);
            (is_same_client && has_left).then_some(&waiter.request_id)
        })?;
        request_id.as_str().rsplit_once('.')?.1.parse().ok()
    }

    fn observe_grant(
        &mut self,
        message: Option<Message>,
        grant: Grant,
        clock_ms: u64,
        is_from_queue: bool,
    ) {
        let is_not_higher = self.grants.iter().any(|older| older.token >= grant.token);
        self.flag_if(is_not_higher, LeaseProperty::TokensRise);
        self.flag_if(self.is_held_by_other(grant.client, clock_ms, 0), LeaseProperty::OneHolder);
        let is_duplicate = grant.round.is_some()
            && self
                .grants
                .iter()
                .any(|older| older.client == grant.client && older.round == grant.round);
        self.flag_if(is_duplicate, LeaseProperty::OneGrantPerRequest);
        self.flag_if(is_from_queue, LeaseProperty::QueueGrants);

        let is_grantee =
            |waiter: &Waiter| waiter.client == grant.client && Some(waiter.round) == grant.round;
        let index = self.waiting.iter().position(is_grantee);
        let mut not_after_ms = index.and_then(|index| self.waiting[index].not_after_ms);
        if let (false, Some(Message { ask: Request::Acquire { not_after_ms: limit }, .. })) =
            (is_from_queue, message)
        {
            not_after_ms = limit;
        }
        let is_late = not_after_ms.is_some_and(|limit_ms| limit_ms < clock_ms);
        self.flag_if(is_late, LeaseProperty::NoLateGrant);
        let ahead = &self.waiting[..index.unwrap_or(self.waiting.len())];
        let overtakes =
            ahead.iter().any(|waiter| !is_grantee(waiter) && waiter.until_ms >= clock_ms);
        self.flag_if(overtakes, LeaseProperty::FirstComeFirstServed);
        if let Some(index) = index {
            let waiter = self.waiting.remove(index);
            let has_expired = is_from_queue && waiter.until_ms < clock_ms;
            self.flag_if(has_expired, LeaseProperty::NoGrantToExpiredWaiter);
        }
        // A new grant supersedes the client's earlier grants.
        let own = self.grants.iter_mut().filter(|older| older.client == grant.client);
        own.for_each(|older| older.is_released = true);
        self.grants.push(grant);
    }

    pub(super) fn handle_lease_reply(
        &mut self,
        message: Message,
        reply: Option<LeaseReply>,
        is_received: bool,
        space: &LeaseStateSpace,
    ) {
        let Some(reply) = reply else { return };
        self.track_waiter(&message, &reply, space);
        if let LeaseReply::Granted { token, ttl_ms, .. } = &reply {
            let holder = self.lease.holder.as_ref().and_then(|holder| holder.nonce.clone());
            let is_current =
                self.lease.token == token.get() && holder == Some(nonce(message.client));
            self.flag_if(*ttl_ms > 0 && !is_current, LeaseProperty::GrantedMeansHeld);
        }
        let client = &mut self.clients[usize::from(message.client)];
        if !is_received || !client.awaits(&message) {
            return;
        }
        client.may_ask_again = matches!(reply, LeaseReply::Queued { .. });
        match reply {
            LeaseReply::Granted { token, .. } => {
                let is_same_grant =
                    |grant: &Grant| grant.client == message.client && grant.token == token.get();
                let Some(grant) = self.grants.iter().rposition(is_same_grant) else { return };
                client.handle_granted(grant as u8, token.get());
            }
            LeaseReply::Refused { .. } if matches!(message.ask, Request::Acquire { .. }) => {
                client.doing = ClientPhase::Idle;
            }
            LeaseReply::Queued { .. } => {}
            _ => client.end_round(&space.plan),
        }
    }

    /// Tracks waiting clients independently of the authority, which may not keep a queue.
    fn track_waiter(&mut self, message: &Message, reply: &LeaseReply, space: &LeaseStateSpace) {
        let (Some(wait_ticks), Request::Acquire { not_after_ms }) =
            (space.plan.wait_ticks, message.ask)
        else {
            return;
        };
        let Message { client, round, .. } = *message;
        let index =
            self.waiting.iter().position(|waiter| (waiter.client, waiter.round) == (client, round));
        let waits = matches!(reply, LeaseReply::Queued { .. } | LeaseReply::Refused { .. });
        if let (true, None) = (waits, index) {
            let until_ms = self.now_ms + wait_ticks * TICK_MS;
            self.waiting.push(Waiter { client, round, until_ms, not_after_ms });
        }
        if let (LeaseReply::Timeout, Some(index)) = (reply, index) {
            self.waiting.remove(index);
        }
    }

    /// Applies a backward clock jump. If the authority compensates for it, every grant keeps its
    /// remaining time.
    pub(super) fn follow_clock(&mut self, space: &LeaseStateSpace) {
        let by_ms = -TICK_MS.cast_signed();
        let mut authority = LeaseAuthority::restore(Some(self.lease.clone()), space.lease);
        if authority.follow_clock(by_ms) {
            self.lease = authority.record().clone();
            for grant in &mut self.grants {
                grant.ends_at_ms = grant.ends_at_ms.saturating_add_signed(by_ms);
            }
        }
    }

    /// The authority loses its holder, queue and stored responses. The history is reset to match,
    /// so that only token order is still checked against earlier grants.
    pub(super) fn lose_lease(&mut self, space: &LeaseStateSpace) {
        self.n_losses[0] += 1;
        self.lease = LeaseAuthority::after_loss(space.lease, self.n_losses[0].into());
        self.waiting.clear();
        for grant in &mut self.grants {
            grant.is_released = true;
            grant.round = None;
        }
    }
}
