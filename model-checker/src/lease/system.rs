//! The lease model's states and transitions: a lease authority, a fenced resource, two clients and
//! the network. The authority and the resource are the Worker's state machines, restored from their
//! durable records at each step.
//!
//! Requests can be delivered in any order, at any time, or never. The alarm can fire arbitrarily
//! late. [`Action`] lists the transitions.

use std::fmt;

use protocol::fence::{
    Claim as ClaimRequest, FenceInput, FenceRecord, FenceReply, FenceRules, FencedResource, Read,
    Write,
};
use protocol::ids::{Count, FencingToken, Label, Name, TimestampMs, TtlMs, Value, WaitMs};
use protocol::lease::{
    Acquire, LeaseAuthority, LeaseInput, LeaseRecord, LeaseReply, LeaseRules, Release, Renew,
};
use protocol::machine::Machine;
use protocol::trace::{GrantedBy, TraceKind};

use super::TICK_MS;
use super::client::{Client, ClientPhase, Message, Plan, Request};
use super::property::LeaseProperty;
use crate::machine::{StepOutput, step};
use crate::model::{Property as _, World};

/// The clock's initial value.
pub(super) const START_MS: u64 = 1_000;

/// The state space of a client plan under a set of rules.
#[derive(Clone, Copy, Debug)]
pub struct LeaseStateSpace {
    /// The clients' behavior and the fault bounds.
    pub plan: Plan,
    /// The lease authority's rules.
    pub lease: LeaseRules,
    /// The resource's rules.
    pub fence: FenceRules,
}

/// An entry in the history of grants.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Grant {
    pub client: u8,
    /// The round whose request produced the grant. `None` if a renewal produced it, or if the
    /// authority has since lost its storage.
    pub round: Option<u8>,
    pub token: u64,
    pub ends_at_ms: u64,
    pub is_released: bool,
    /// The number of writes applied under this grant.
    pub n_applied: u8,
}

/// A client that is waiting for the lease.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Waiter {
    pub client: u8,
    pub round: u8,
    pub until_ms: u64,
    pub not_after_ms: Option<u64>,
}

/// The global state of the lease model.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LeaseState {
    // Durable state.
    pub lease: LeaseRecord,
    pub fence: FenceRecord,
    /// Volatile state of the resource: writes that were admitted but whose value is not yet stored.
    pub storing: Vec<Message>,
    pub clients: [Client; 2],
    pub network: Vec<Message>,
    pub now_ms: u64,
    // How much of each bound has been used.
    pub n_ticks: u8,
    pub n_steps_back: u8,
    pub n_resends: u8,
    pub n_crashes: u8,
    /// Storage losses at the lease authority and at the resource, in that order.
    pub n_losses: [u8; 2],
    // History variables, used to check the properties.
    pub grants: Vec<Grant>,
    pub waiting: Vec<Waiter>,
    /// The index of the newest grant that has accessed the resource.
    pub newest_begun: Option<u8>,
    /// One bit for each write that has been applied.
    pub applied: u16,
    /// The client that last wrote each key.
    pub last_writer: [Option<u8>; 2],
    property_bits: u32,
}

/// A transition of the lease model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// A client in the given phase sends its next request.
    Send(u8, ClientPhase),
    /// A client sends a renewal.
    Renew(u8),
    /// A client retries a pending request.
    Resend(Message),
    /// A request is delivered. `is_heard` is whether the client receives the response.
    Arrive { message: Message, is_heard: bool },
    /// The resource stores an admitted write's value: the second half of a non-atomic write.
    Land { message: Message, is_heard: bool },
    /// The clock advances by one TTL.
    Tick,
    /// The authority's clock jumps back by one TTL.
    StepBack,
    /// The authority's alarm fires.
    Alarm,
    /// The resource crashes between the two halves of a write.
    Crash,
    /// The lease authority loses its storage.
    LoseLease,
    /// The resource loses its storage.
    LoseResource,
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |client: u8| if client == 0 { "A" } else { "B" };
        let suffix = |is_heard: bool| if is_heard { "" } else { " (response not received)" };
        match self {
            Self::Send(client, ClientPhase::Idle) => write!(f, "{} sends a request", name(*client)),
            Self::Send(client, ClientPhase::Written) => {
                write!(f, "{} sends a release", name(*client))
            }
            Self::Send(client, _) => write!(f, "{} sends its next request", name(*client)),
            Self::Renew(client) => write!(f, "{} sends a renewal", name(*client)),
            Self::Resend(message) => write!(f, "retry sent: {message}"),
            Self::Arrive { message, is_heard } => {
                write!(f, "delivered: {message}{}", suffix(*is_heard))
            }
            Self::Land { message, is_heard } => {
                write!(f, "persisted: {message}{}", suffix(*is_heard))
            }
            Self::Tick => f.write_str("one TTL elapses"),
            Self::StepBack => f.write_str("the clock jumps back"),
            Self::Alarm => f.write_str("the alarm fires"),
            Self::Crash => f.write_str("the resource crashes"),
            Self::LoseLease => f.write_str("the lease authority loses its storage"),
            Self::LoseResource => f.write_str("the resource loses its storage"),
        }
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = if self.client == 0 { "A" } else { "B" };
        match self.ask {
            Request::Acquire { .. } => write!(f, "{name} requests the lease"),
            Request::Renew { token } => write!(f, "{name} renews with token {token}"),
            Request::Claim { token, .. } => write!(f, "{name} claims with token {token}"),
            Request::Read { token: Some(token) } => write!(f, "{name} reads with token {token}"),
            Request::Read { token: None } => write!(f, "{name} reads without a token"),
            Request::Write { n, token, .. } => {
                write!(f, "{name} writes with token {token} (write {})", n + 1)
            }
            Request::Release { token } => write!(f, "{name} releases with token {token}"),
        }
    }
}

fn label(text: &str) -> Label {
    text.try_into().expect("a valid label")
}

fn fencing_token(token: u64) -> FencingToken {
    token.try_into().expect("a valid token")
}

fn nonce(client: u8) -> Label {
    label(if client == 0 { "a" } else { "b" })
}

fn key(index: u8) -> Label {
    label(if index == 0 { "k1" } else { "k2" })
}

fn lease_name() -> Name {
    "orders".try_into().expect("a valid name")
}

impl World for LeaseStateSpace {
    type State = LeaseState;
    type Action = Action;
    type Claim = LeaseProperty;

    fn start(&self) -> LeaseState {
        LeaseState {
            lease: LeaseRecord::default(),
            fence: FenceRecord::default(),
            storing: Vec::new(),
            clients: [Client::new(0), Client::new(1)],
            network: Vec::new(),
            now_ms: START_MS,
            n_ticks: 0,
            n_steps_back: 0,
            n_resends: 0,
            n_crashes: 0,
            n_losses: [0; 2],
            grants: Vec::new(),
            waiting: Vec::new(),
            newest_begun: None,
            applied: 0,
            last_writer: [None; 2],
            property_bits: 0,
        }
    }

    fn actions(&self, state: &LeaseState) -> Vec<Action> {
        let mut actions = Vec::new();
        for client in &state.clients {
            self.client_actions(state, client, &mut actions);
        }
        let mut last = None;
        for message in &state.network {
            if last.replace(*message) == Some(*message) {
                continue;
            }
            let message = *message;
            self.push_deliveries(state, &message, &mut actions, |is_heard| Action::Arrive {
                message,
                is_heard,
            });
        }
        for message in state.storing.iter().copied() {
            self.push_deliveries(state, &message, &mut actions, |is_heard| Action::Land {
                message,
                is_heard,
            });
        }
        if state.n_ticks < self.plan.n_ticks {
            actions.push(Action::Tick);
        }
        if state.n_steps_back < self.plan.n_steps_back {
            actions.push(Action::StepBack);
        }
        let authority = LeaseAuthority::restore(Some(state.lease.clone()), self.lease);
        if authority.next_deadline().is_some_and(|deadline_ms| deadline_ms <= state.now_ms) {
            actions.push(Action::Alarm);
        }
        if !state.storing.is_empty() && state.n_crashes < self.plan.n_crashes {
            actions.push(Action::Crash);
        }
        if state.n_losses.iter().sum::<u8>() < self.plan.n_losses {
            // Skip an object that has stored nothing.
            if state.lease != LeaseRecord::default() {
                actions.push(Action::LoseLease);
            }
            if state.fence != FenceRecord::default() {
                actions.push(Action::LoseResource);
            }
        }
        actions
    }

    fn next(&self, last: &LeaseState, action: &Action) -> Option<LeaseState> {
        let mut state = last.clone();
        state.property_bits = 0;
        match *action {
            Action::Send(id, _) => state.send(id, self),
            Action::Renew(id) => {
                let client = &mut state.clients[usize::from(id)];
                let message = client.renewal(&self.plan)?;
                client.n_renewals += 1;
                client.doing = ClientPhase::Renewing;
                state.enqueue(message);
            }
            Action::Resend(message) => {
                let client = &mut state.clients[usize::from(message.client)];
                if !std::mem::take(&mut client.may_ask_again) {
                    state.n_resends += 1;
                }
                state.enqueue(message);
            }
            Action::Arrive { message, is_heard } => {
                let index = state.network.iter().position(|other| *other == message)?;
                state.network.remove(index);
                state.deliver(message, is_heard, self);
            }
            Action::Land { message, is_heard } => {
                let index = state.storing.iter().position(|other| *other == message)?;
                state.storing.remove(index);
                let input = FenceInput::StorePayload(self.write(&message)?);
                state.step_fence(message, input, is_heard, self);
            }
            Action::Tick => {
                state.now_ms += TICK_MS;
                state.n_ticks += 1;
            }
            Action::StepBack => {
                state.now_ms -= TICK_MS;
                state.n_steps_back += 1;
                state.follow_clock(self);
            }
            Action::Alarm => {
                let output = state.step_lease(None, LeaseInput::Tick, self);
                let is_due = output.next_deadline.is_some_and(|at_ms| at_ms <= state.now_ms);
                state.flag_if(is_due, LeaseProperty::AlarmRests);
            }
            Action::Crash => {
                state.n_crashes += 1;
                state.storing.clear();
                state.flag_if(true, LeaseProperty::AllOrNothing);
            }
            Action::LoseLease => state.lose_lease(self),
            Action::LoseResource => state.lose_resource(self),
        }
        Some(state)
    }

    fn told_bits(state: &LeaseState) -> u32 {
        state.property_bits
    }
}

impl LeaseStateSpace {
    fn client_actions(&self, state: &LeaseState, client: &Client, actions: &mut Vec<Action>) {
        if client.next(&self.plan, state.now_ms).is_some() {
            actions.push(Action::Send(client.id, client.doing));
        }
        if client.renewal(&self.plan).is_some() {
            actions.push(Action::Renew(client.id));
        }
        let can_retry = state.n_resends < self.plan.n_resends;
        for message in client.pending_requests(&self.plan, state.now_ms) {
            let is_in_flight = state.network.contains(&message);
            if can_retry || client.may_ask_again && !is_in_flight {
                actions.push(Action::Resend(message));
            }
        }
    }

    /// Adds the variants of a delivery in which the response is received or lost.
    ///
    /// If the client does not await the response, the two are equivalent. A lost response matters
    /// only if the request can be retried, because the model already includes a client that never
    /// acts on a response.
    fn push_deliveries(
        &self,
        state: &LeaseState,
        message: &Message,
        actions: &mut Vec<Action>,
        action: impl Fn(bool) -> Action,
    ) {
        let is_awaited = state.clients[usize::from(message.client)].awaits(message);
        if is_awaited {
            actions.push(action(true));
        }
        if !is_awaited || state.n_resends < self.plan.n_resends {
            actions.push(action(false));
        }
    }

    fn acquire(&self, message: &Message, not_after_ms: Option<u64>) -> Acquire {
        let Message { client, round, .. } = *message;
        let wait_ms = self.plan.wait_ticks.map(|ticks| ticks * TICK_MS);
        let lock_delay_ms = self.plan.lock_delay_ticks.map(|ticks| ticks * TICK_MS);
        Acquire {
            holder: label(self.plan.names[usize::from(client)]),
            nonce: Some(nonce(client)),
            ttl_ms: TtlMs::try_from(TICK_MS).expect("a valid ttl"),
            request_id: Some(label(&format!("{}.{round}", nonce(client)))),
            wait_ms: wait_ms.map(|ms| WaitMs::try_from(ms).expect("a valid wait")),
            not_after_ms: not_after_ms.map(|ms| TimestampMs::try_from(ms).expect("a valid time")),
            lock_delay_ms: lock_delay_ms.map(|ms| WaitMs::try_from(ms).expect("a valid delay")),
        }
    }

    fn write(&self, message: &Message) -> Option<Write> {
        let Request::Write { n, token, based_on } = message.ask else { return None };
        let Message { client, round, .. } = *message;
        let value = i64::from(1 << write_bit(message, n));
        Some(Write {
            lease: lease_name(),
            token: fencing_token(token),
            key: key(self.plan.keys[usize::from(client)][usize::from(n)]),
            value: Value::try_from(value).expect("a valid value"),
            write_id: Some(label(&format!("{}.{round}.{n}", nonce(client)))),
            seq: self
                .plan
                .numbers_writes
                .then(|| Count::try_from(u64::from(n) + 1).expect("a valid seq")),
            // Only the first write is conditional, because it changes the version.
            if_version: based_on
                .filter(|_| self.plan.reads_first && n == 0)
                .map(|version| Count::try_from(version).expect("a valid version")),
        })
    }
}

/// Returns the bit index of write `n` in [`LeaseState::applied`].
pub(super) fn write_bit(message: &Message, n: u8) -> u8 {
    (message.client * 4 + message.round) * 2 + n
}

impl LeaseState {
    /// Records that the current step violated or reached `property`, if `condition` is true.
    fn flag_if(&mut self, condition: bool, property: LeaseProperty) {
        self.property_bits |= if condition { property.bit() } else { 0 };
    }

    /// Adds a message to the network, which stays sorted so that equivalent states hash equally.
    fn enqueue(&mut self, message: Message) {
        let index = self.network.partition_point(|other| *other < message);
        self.network.insert(index, message);
    }

    fn send(&mut self, id: u8, space: &LeaseStateSpace) {
        let client = &mut self.clients[usize::from(id)];
        let Some((messages, doing)) = client.next(&space.plan, self.now_ms) else { return };
        client.may_ask_again = false;
        if doing == ClientPhase::Gone {
            client.end_round(&space.plan);
        } else {
            client.doing = doing;
        }
        messages.into_iter().for_each(|message| self.enqueue(message));
    }

    fn deliver(&mut self, message: Message, is_heard: bool, space: &LeaseStateSpace) {
        let lease = |input| (Some(input), None);
        let fence = |input| (None, Some(input));
        let holder = || label(space.plan.names[usize::from(message.client)]);
        let (lease, fence) = match message.ask {
            Request::Acquire { not_after_ms } => {
                lease(LeaseInput::Acquire(space.acquire(&message, not_after_ms)))
            }
            Request::Renew { token } => lease(LeaseInput::Renew(Renew {
                holder: holder(),
                nonce: Some(nonce(message.client)),
                token: fencing_token(token),
                ttl_ms: TtlMs::try_from(TICK_MS).expect("a valid ttl"),
                request_id: None,
            })),
            Request::Release { token } => {
                lease(LeaseInput::Release(Release { token: fencing_token(token) }))
            }
            Request::Claim { token, after_loss } => fence(FenceInput::Claim(ClaimRequest {
                lease: lease_name(),
                token: fencing_token(token),
                after_loss: (after_loss > 0)
                    .then(|| Count::try_from(after_loss).expect("a small number")),
            })),
            Request::Read { token } => fence(FenceInput::Read(Read {
                lease: Some(lease_name()),
                token: token.map(fencing_token),
                key: key(space.plan.keys[usize::from(message.client)][0]),
            })),
            Request::Write { .. } => (None, space.write(&message).map(FenceInput::Write)),
        };
        if let Some(input) = lease {
            let output = self.step_lease(Some(message), input, space);
            self.handle_lease_reply(message, output.reply, is_heard, space);
        }
        if let Some(input) = fence {
            self.step_fence(message, input, is_heard, space);
        }
    }

    /// Applies a backward clock jump. If the authority compensates for it, every grant keeps its
    /// remaining time.
    fn follow_clock(&mut self, space: &LeaseStateSpace) {
        let by_ms = -TICK_MS.cast_signed();
        let mut authority = LeaseAuthority::restore(Some(self.lease.clone()), space.lease);
        if authority.follow_clock(by_ms) {
            self.lease = authority.record().clone();
            for grant in &mut self.grants {
                grant.ends_at_ms = grant.ends_at_ms.saturating_add_signed(by_ms);
            }
        }
    }

    // ---- Storage loss --------------------------------------------------------------

    /// The authority loses its holder, queue and stored responses. The history is reset to match,
    /// so that only token order is still checked against earlier grants.
    fn lose_lease(&mut self, space: &LeaseStateSpace) {
        self.n_losses[0] += 1;
        self.lease = LeaseAuthority::after_loss(space.lease, self.n_losses[0].into());
        self.waiting.clear();
        for grant in &mut self.grants {
            grant.is_released = true;
            grant.round = None;
        }
    }

    /// The resource loses its values, and the history forgets the writes that stored them.
    fn lose_resource(&mut self, space: &LeaseStateSpace) {
        self.n_losses[1] += 1;
        self.fence = FencedResource::after_loss(space.fence, self.n_losses[1].into());
        self.storing.clear();
        self.applied = 0;
        self.last_writer = [None; 2];
        for grant in &mut self.grants {
            grant.n_applied = 0;
        }
    }

    // ---- Lease authority -----------------------------------------------------------

    fn step_lease(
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
            self.flag_if(has_expired, LeaseProperty::NoGrantToTheGone);
        }
        // A new grant supersedes the client's earlier grants.
        let own = self.grants.iter_mut().filter(|older| older.client == grant.client);
        own.for_each(|older| older.is_released = true);
        self.grants.push(grant);
    }

    fn handle_lease_reply(
        &mut self,
        message: Message,
        reply: Option<LeaseReply>,
        is_heard: bool,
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
        if !is_heard || !client.awaits(&message) {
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

    // ---- Resource ------------------------------------------------------------------

    fn step_fence(
        &mut self,
        message: Message,
        input: FenceInput,
        is_heard: bool,
        space: &LeaseStateSpace,
    ) {
        let output = step::<FencedResource>(&self.fence, space.fence, self.now_ms, input);
        let before = std::mem::replace(&mut self.fence, output.record);
        for event in &output.events {
            self.observe_fence(message, event, &before);
        }
        if output.has_deferred_write {
            let index = self.storing.partition_point(|other| *other < message);
            self.storing.insert(index, message);
        }
        if let Some(reply) = output.reply {
            self.handle_fence_reply(message, &reply, is_heard, space);
        }
    }

    fn observe_fence(&mut self, message: Message, event: &TraceKind, before: &FenceRecord) {
        let is_stale = self.newest_begun > Some(message.grant);
        match event {
            TraceKind::Claimed { .. } | TraceKind::WriteAdmitted { .. } => {}
            // A read without a token belongs to no grant.
            TraceKind::ValueRead { token: None, .. } => return,
            TraceKind::ValueRead { .. } => self.flag_if(is_stale, LeaseProperty::NoOlderRead),
            TraceKind::WriteApplied { .. } => {
                self.flag_if(is_stale, LeaseProperty::NoOlderEffect);
                self.observe_effect(message, event, before);
            }
            TraceKind::WriteRefused { outcome, .. } => {
                self.flag_if(outcome == "fenced", LeaseProperty::Fenced);
                self.flag_if(outcome == "gap", LeaseProperty::Gap);
                return;
            }
            TraceKind::WriteRepeated { .. } => return self.flag_if(true, LeaseProperty::Duplicate),
            TraceKind::ReadRefused { .. } => return self.flag_if(true, LeaseProperty::ReadFenced),
            _ => return,
        }
        self.newest_begun = self.newest_begun.max(Some(message.grant));
    }

    fn observe_effect(&mut self, message: Message, event: &TraceKind, before: &FenceRecord) {
        let (
            TraceKind::WriteApplied { key: written_key, token, .. },
            Request::Write { n, based_on, .. },
        ) = (event, message.ask)
        else {
            return;
        };
        let index = usize::from(*written_key == key(1));
        let stored = before.values.get(written_key.as_str());
        let is_lower = stored.is_some_and(|stored| stored.token > token.get());
        self.flag_if(is_lower, LeaseProperty::EffectsInTokenOrder);

        let applied_bit = 1 << write_bit(&message, n);
        let is_duplicate = self.applied & applied_bit != 0;
        self.flag_if(is_duplicate, LeaseProperty::OneEffectPerWriteId);
        self.applied |= applied_bit;

        let is_other_writer =
            self.last_writer[index].is_some_and(|writer| writer != message.client);
        let is_unread = n == 0 && stored.map(|stored| stored.version) > based_on;
        self.flag_if(is_other_writer && is_unread && !is_duplicate, LeaseProperty::NoLostUpdate);
        self.last_writer[index] = Some(message.client);

        let grant = &mut self.grants[usize::from(message.grant)];
        let is_next = grant.n_applied == n;
        grant.n_applied += u8::from(!is_duplicate);
        self.flag_if(!is_next && !is_duplicate, LeaseProperty::WritesInSequence);
        let other_has_written =
            self.grants.iter().any(|other| other.client != message.client && other.n_applied > 0);
        self.flag_if(other_has_written, LeaseProperty::BothWrite);
    }

    fn handle_fence_reply(
        &mut self,
        message: Message,
        reply: &FenceReply,
        is_heard: bool,
        space: &LeaseStateSpace,
    ) {
        let client = &mut self.clients[usize::from(message.client)];
        if !is_heard || !client.awaits(&message) {
            return;
        }
        client.may_ask_again = matches!(reply, FenceReply::Gap { .. });
        match (reply, message.ask) {
            (FenceReply::Claimed { .. }, _) => {
                client.has_claimed = true;
                client.doing = ClientPhase::Holding;
            }
            (FenceReply::Value { version, .. }, _) => {
                client.handle_value(*version);
            }
            (
                FenceReply::Applied { .. } | FenceReply::Duplicate { .. },
                Request::Write { n, .. },
            ) => {
                client.handle_written(n, &space.plan);
                return;
            }
            (FenceReply::Gap { .. }, _) => {}
            (FenceReply::StorageLost { n_losses }, _) => {
                client.n_losses_heard = *n_losses;
                client.end_round(&space.plan);
            }
            _ => client.end_round(&space.plan),
        }
        if let Request::Write { n, .. } = message.ask {
            let is_applied = self.applied & (1 << write_bit(&message, n)) != 0;
            self.flag_if(is_applied, LeaseProperty::OutcomeLearnt);
        }
    }
}

// Deprecated aliases of released names.

/// The former name of [`LeaseStateSpace`].
#[deprecated(note = "renamed to `LeaseStateSpace`")]
pub type Lab = LeaseStateSpace;

/// The former name of [`Waiter`].
#[deprecated(note = "renamed to `Waiter`")]
pub type Waiting = Waiter;

/// The former name of [`LeaseState`].
#[deprecated(note = "renamed to `LeaseState`")]
pub type System = LeaseState;
