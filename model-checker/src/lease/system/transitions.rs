//! Lists the enabled actions of a state, and applies them.

use protocol::fence::{Claim as ClaimRequest, FenceInput, FenceRecord, Read};
use protocol::ids::{Count, TtlMs};
use protocol::lease::{LeaseAuthority, LeaseInput, LeaseRecord, Release, Renew};
use protocol::machine::Machine as _;

use super::inputs::{fencing_token, key, label, lease_name, nonce};
use super::{Action, LeaseState, LeaseStateSpace, START_MS};
use crate::lease::TICK_MS;
use crate::lease::client::{Client, ClientPhase, Message, Request};
use crate::lease::property::LeaseProperty;
use crate::model::Model;

impl Model for LeaseStateSpace {
    type State = LeaseState;
    type Action = Action;
    type Property = LeaseProperty;
    type Tables = ();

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
            self.push_deliveries(state, &message, &mut actions, |is_received| Action::Deliver {
                message,
                is_received,
            });
        }
        for message in state.storing.iter().copied() {
            self.push_deliveries(state, &message, &mut actions, |is_received| Action::Complete {
                message,
                is_received,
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
            Action::Deliver { message, is_received } => {
                let index = state.network.iter().position(|other| *other == message)?;
                state.network.remove(index);
                state.deliver(message, is_received, self);
            }
            Action::Complete { message, is_received } => {
                let index = state.storing.iter().position(|other| *other == message)?;
                state.storing.remove(index);
                let input = FenceInput::StorePayload(self.write(&message)?);
                state.step_fence(message, input, is_received, self);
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
                state.flag_if(is_due, LeaseProperty::NoAlarmLoop);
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

    fn property_bits(state: &LeaseState) -> u32 {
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
}

impl LeaseState {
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

    fn deliver(&mut self, message: Message, is_received: bool, space: &LeaseStateSpace) {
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
            self.handle_lease_reply(message, output.reply, is_received, space);
        }
        if let Some(input) = fence {
            self.step_fence(message, input, is_received, space);
        }
    }
}
