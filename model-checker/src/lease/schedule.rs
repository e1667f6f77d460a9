//! Converts a lease counterexample to a script for Durable Objects.
//!
//! A request has no effect until it is delivered, so the script sends it at that step, with the
//! token and sequence number that it had when it was created. The script holds time, so a replay
//! never waits for a TTL.

use protocol::lease::LeaseRecord;

use super::TICK_MS;
use super::client::{Message, Request};
use super::deposits::{self, Deposits};
use super::model::{LeaseModel, Workload};
use super::property::LeaseProperty;
use super::system::{Action, LeaseState};
use crate::model::Model as _;
use crate::replay::{Replay, Unplayable, capitalized, rule_overrides};

/// The TTL in a replay, in seconds. It is one tick of the model's clock.
const TTL_S: i64 = 30;
/// Added to a wait or a deadline, which in the model is still valid at the moment that it ends.
const SLACK_S: i64 = TTL_S / 2;

/// Builds the script that replays `schedule`.
///
/// # Errors
/// Returns [`Unplayable`] if a script cannot express the schedule.
pub fn replay(
    model: &LeaseModel,
    invariants: &[LeaseProperty],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    let mut writer = Writer::new(model);
    for (nth, action) in schedule.iter().enumerate() {
        let Some(next) = model.next(&writer.state, action) else { break };
        let later = schedule[nth + 1..].iter().filter(|action| has_effect(action));
        writer.write_step((nth + 1).to_string(), action, &next, later)?;
        writer.advance(action, next);
    }
    writer.replay.expect_broken(invariants);
    Ok(writer.replay)
}

/// A request has no effect until it is delivered.
fn has_effect(action: &Action) -> bool {
    !matches!(action, Action::Send(..) | Action::Renew(_) | Action::Resend(_))
}

/// Writes the script while it steps through the schedule.
struct Writer<'a> {
    model: &'a LeaseModel,
    replay: Replay,
    state: LeaseState,
    arrived: Vec<Message>,
    /// The latest token that each client has received, which its commands send by default.
    tokens: [u64; 2],
    deposits: Deposits,
    /// The ticks that the next request spends in flight, and that therefore have no step.
    n_ticks_in_flight: i64,
}

impl<'a> Writer<'a> {
    fn new(model: &'a LeaseModel) -> Self {
        let mut replay = Replay::default();
        replay.line(format_args!("time held\nclients A B\nlease orders\nresource ledger"));
        replay.line(format_args!("rules orders repaired{}", rule_overrides(model.lease)));
        replay.line(format_args!("alarm orders suppress"));
        // Each key that a client reads has an opening balance. It belongs to no grant, so the fence
        // is off while it is stored.
        replay.line(format_args!("rules ledger repaired guard=none"));
        let keys = model.state_space().plan.keys;
        for index in (0..2).filter(|index| keys.iter().any(|keys| keys[0] == *index)) {
            let (key, dollars) = (deposits::key(index), deposits::OPENING_BALANCE);
            replay.line(format_args!("A write ledger {key}={dollars} token=none"));
        }
        replay.line(format_args!("rules ledger repaired{}", rule_overrides(model.fence)));
        Self {
            model,
            replay,
            state: model.start(),
            arrived: Vec::new(),
            tokens: [0; 2],
            deposits: Deposits::new(keys),
            n_ticks_in_flight: 0,
        }
    }

    /// `later` has the rest of the schedule's actions that have an effect.
    fn write_step<'b>(
        &mut self,
        id: String,
        action: &Action,
        next: &LeaseState,
        mut later: impl Iterator<Item = &'b Action>,
    ) -> Result<(), Unplayable> {
        let command = match action {
            Action::Deliver { message, is_received } => {
                // A write that is not atomic has a second half.
                let crashes = next.storing.len() > self.state.storing.len()
                    && match later.next() {
                        // On a Durable Object, the second write follows immediately.
                        Some(Action::Complete { message: own, .. }) if own == message => false,
                        Some(Action::Crash) => true,
                        _ => return Err(Unplayable::BetweenTwoWrites),
                    };
                self.replay.begin_step(id, &self.title(message, crashes), explanation(action));
                if crashes {
                    self.replay.line(format_args!("  crash ledger at after_persist"));
                }
                self.write_request(message, *is_received);
                return Ok(());
            }
            Action::Tick if self.delays_request(later) => {
                self.n_ticks_in_flight += 1;
                return Ok(());
            }
            Action::Tick => format!("wait {TTL_S}s"),
            Action::StepBack => format!("clock orders -{}s", i64::from(next.n_steps_back) * TTL_S),
            Action::Alarm => "alarm orders fire".to_owned(),
            Action::LoseLease => "crash orders and lose storage".to_owned(),
            Action::LoseResource => "crash ledger and lose storage".to_owned(),
            Action::Complete { .. }
            | Action::Crash
            | Action::Send(..)
            | Action::Renew(_)
            | Action::Resend(_) => return Ok(()),
        };
        self.replay.begin_step(id, &capitalized(&action.to_string()), explanation(action));
        self.replay.line(format_args!("  {command}"));
        Ok(())
    }

    /// Whether the tick that comes before `later` is part of the delay that makes a request late.
    fn delays_request<'b>(&self, later: impl Iterator<Item = &'b Action>) -> bool {
        let mut arrival_ms = self.state.now_ms + TICK_MS;
        for action in later {
            match action {
                Action::Tick => arrival_ms += TICK_MS,
                Action::Deliver {
                    message: Message { ask: Request::Acquire { not_after_ms: Some(limit_ms) }, .. },
                    // A client can have only one fault, so its response must not be lost too.
                    is_received: true,
                } => return *limit_ms < arrival_ms && *limit_ms <= self.state.now_ms + TICK_MS,
                _ => break,
            }
        }
        false
    }

    fn title(&self, message: &Message, crashes: bool) -> String {
        let retry = if self.arrived.contains(message) { "Retry: " } else { "" };
        let ending = match message.ask {
            _ if crashes => ", and the resource crashes before it stores the value",
            _ if self.n_ticks_in_flight > 0 => ", and the request arrives after its deadline",
            _ => "",
        };
        format!("{retry}{message}{ending}")
    }

    fn write_request(&mut self, message: &Message, is_received: bool) {
        let client = client_name(message);
        let delay_s = std::mem::take(&mut self.n_ticks_in_flight) * TTL_S;
        if delay_s > 0 {
            self.replay.line(format_args!("  delay request from {client} {delay_s}s"));
        }
        // No client waits for the response to its release.
        if !is_received && !matches!(message.ask, Request::Release { .. }) {
            self.replay.line(format_args!("  drop reply to {client}"));
        }
        let mut command = self.command(message);
        let mut behind_s = 0;
        if let Request::Acquire { not_after_ms: Some(limit_ms) } = message.ask {
            // The client's clock has not stepped back with the lock service's.
            let n_ticks = (limit_ms.cast_signed() - self.state.now_ms.cast_signed())
                / TICK_MS.cast_signed()
                - i64::from(self.state.n_steps_back);
            let within_s = n_ticks * TTL_S + delay_s;
            // Only a clock that is behind can give a request a deadline in the past.
            behind_s = (-within_s).max(0);
            command += &format!(" within={}s", within_s.max(0) + SLACK_S);
        }
        if behind_s > 0 {
            self.replay.line(format_args!("  clock {client} -{behind_s}s"));
        }
        self.replay.line(format_args!("  {client} {command}"));
        if behind_s > 0 {
            self.replay.line(format_args!("  clock {client} 0"));
        }
    }

    /// Whether the request comes from the second process with the holder name A.
    fn is_from_twin(&self, message: &Message) -> bool {
        self.model.workload == Workload::Twins && message.client == 1
    }

    /// Formats a request as a command, with the values that it had when it was created.
    fn command(&self, message: &Message) -> String {
        let (plan, client) = (self.model.state_space().plan, client_name(message));
        let key = |n: u8| deposits::key(plan.keys[usize::from(message.client)][usize::from(n)]);
        let id = format!("{client}.{}", message.round);
        // A command without a number still makes sense when the script runs under other rules.
        let with = |token: u64| match token == self.tokens[usize::from(message.client)] {
            true => String::new(),
            false => format!(" token={token}"),
        };
        match message.ask {
            Request::Acquire { .. } if self.is_from_twin(message) => {
                format!("send acquire orders holder=A nonce=B-1 ttl_ms={TTL_S}000 request_id={id}")
            }
            Request::Acquire { .. } => {
                let mut command = format!("acquire orders ttl={TTL_S}s request={id}");
                if plan.wait_ticks.is_some() {
                    command += &format!(" wait={}s", TTL_S + SLACK_S);
                }
                if plan.lock_delay_ticks.is_some() {
                    command += &format!(" delay={TTL_S}s");
                }
                command
            }
            Request::Renew { token } => format!("renew orders ttl={TTL_S}s{}", with(token)),
            Request::Claim { token, .. } if plan.n_losses == 0 => {
                format!("claim ledger{}", with(token))
            }
            Request::Claim { token, after_loss } => {
                format!("claim ledger{} after-loss={after_loss}", with(token))
            }
            Request::Read { token } => {
                format!("read ledger {}{}", key(0), token.map_or(" token=none".to_owned(), with))
            }
            Request::Write { n, token, based_on } => {
                let (key, dollars, token) = (key(n), self.deposits.value(message, n), with(token));
                let is_conditional = plan.reads_first && n == 0 && based_on.is_some();
                let condition = if is_conditional { " if=read" } else { "" };
                format!("write ledger {key}={dollars}{token} id={id}.{n} seq={}{condition}", n + 1)
            }
            Request::Release { token } => format!("release orders{}", with(token)),
        }
    }

    /// Moves on to the state after `action`, and adds `expect` lines for what it changed.
    fn advance(&mut self, action: &Action, next: LeaseState) {
        let before = std::mem::replace(&mut self.state, next);
        if let Action::Deliver { message, .. } = action {
            self.arrived.push(*message);
            let client = usize::from(message.client);
            let token = self.state.clients[client].token;
            if token > 0 && !self.is_from_twin(message) {
                self.tokens[client] = token;
            }
        }
        self.deposits.observe(action, &before, &self.state);
        let LeaseRecord { token, holder, .. } = &self.state.lease;
        if *token != before.lease.token || *holder != before.lease.holder {
            let holder = holder.as_ref().map_or("nothing", |holder| holder.name.as_str());
            self.replay.line(format_args!("  expect orders.token={token}"));
            self.replay.line(format_args!("  expect orders.holder={holder}"));
        }
        if let Some((key, dollars)) = self.deposits.latest_write() {
            self.replay.line(format_args!("  expect ledger.{key}={dollars}"));
        }
    }
}

fn client_name(message: &Message) -> &'static str {
    if message.client == 0 { "A" } else { "B" }
}

/// Explains a step to the user who replays it.
fn explanation(action: &Action) -> &'static str {
    match action {
        Action::Deliver { message, is_received: false }
            if !matches!(message.ask, Request::Release { .. }) =>
        {
            "The request arrives. Its response is lost, or arrives after the client has stopped \
             waiting."
        }
        Action::Deliver { message, .. } => match message.ask {
            Request::Acquire { .. } => "The client's acquire request reaches the lock service.",
            Request::Renew { .. } => "The client tries to renew the lease with its fencing token.",
            Request::Claim { .. } => {
                "The client asks the resource to raise its high-water mark to this token."
            }
            Request::Read { .. } => "The client reads the stored value.",
            Request::Write { .. } => {
                "The write carries the token that the client had when it sent the request."
            }
            Request::Release { .. } => "The client releases the lease.",
        },
        Action::Tick => "Every clock advances by one TTL, which is 30 seconds.",
        Action::StepBack => "The lock service's clock steps back by one TTL.",
        Action::Alarm => "The lock service's alarm, suspended until now, fires.",
        Action::LoseLease => "The lock service loses its grants, its token counter and its queue.",
        Action::LoseResource => "The resource loses its stored values and its high-water mark.",
        // These actions have no step in the script.
        Action::Complete { .. }
        | Action::Crash
        | Action::Send(..)
        | Action::Renew(_)
        | Action::Resend(_) => "",
    }
}
