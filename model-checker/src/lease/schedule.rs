//! Converts a lease counterexample to a script for Durable Objects.
//!
//! A request has no effect until it is delivered, so the script sends it at that step, with the
//! token and sequence number that it had when it was created. Time passes by advancing the lease
//! authority's clock, so a replay never waits for a TTL.

use protocol::lease::LeaseRecord;

use super::TICK_MS;
use super::client::{Message, Request};
use super::model::{LeaseModel, Workload};
use super::property::LeaseProperty;
use super::system::{Action, LeaseState, START_MS};
use crate::model::Model as _;
use crate::replay::{Replay, Unplayable, capitalized, rule_overrides};

/// Builds the script that replays `schedule`.
///
/// # Errors
/// Returns [`Unplayable`] if a script cannot express the schedule.
pub fn replay(
    model: &LeaseModel,
    invariants: &[LeaseProperty],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    if model.workload == Workload::Twins {
        return Err(Unplayable::OneName);
    }
    let space = model.state_space();
    let mut replay = Replay::default();
    setup(&mut replay, model);
    let mut state = space.start();
    let mut arrived = Vec::new();
    let has_effect = |action: &&Action| {
        !matches!(action, Action::Send(..) | Action::Renew(_) | Action::Resend(_))
    };
    for (nth, action) in schedule.iter().enumerate() {
        let Some(next) = space.next(&state, action) else { break };
        let id = (nth + 1).to_string();
        let title = match action {
            Action::Deliver { message, .. } if arrived.contains(message) => {
                format!("Retry: {message}")
            }
            Action::Deliver { message, .. } => message.to_string(),
            _ => capitalized(&action.to_string()),
        };
        match action {
            // The request has no effect until it is delivered.
            Action::Send(..) | Action::Renew(_) | Action::Resend(_) => {}
            Action::Deliver { message, is_received } => {
                replay.begin_step(id, &title, explanation(action));
                arrived.push(*message);
                let client = client_name(message);
                if let Request::Acquire { not_after_ms: Some(limit_ms) } = message.ask {
                    let sent_ms = (limit_ms - TICK_MS) as i64 - START_MS as i64;
                    replay.line(format_args!("  clock {client} {}", model.offset(sent_ms)));
                }
                if !is_received {
                    replay.line(format_args!("  drop reply to {client}"));
                }
                if next.storing.len() > state.storing.len() {
                    match schedule[nth + 1..].iter().find(has_effect) {
                        // On a Durable Object, the second write follows immediately.
                        Some(Action::Complete { message: landed, .. }) if landed == message => {}
                        // Arm a crash point between the two writes.
                        Some(Action::Crash) => {
                            replay.line(format_args!("  crash ledger at after_persist"));
                        }
                        _ => return Err(Unplayable::BetweenTwoWrites),
                    }
                }
                replay.line(format_args!("  {client} {}", request(model, message)));
            }
            Action::Complete { .. } => {}
            Action::Tick | Action::StepBack => {
                replay.begin_step(id, &title, explanation(action));
                let offset = model.offset(next.now_ms as i64 - START_MS as i64);
                replay.line(format_args!("  clock orders {offset}"));
            }
            Action::Alarm => {
                replay.begin_step(id, &title, explanation(action));
                replay.line(format_args!("  alarm orders fire"));
            }
            Action::Crash => {}
            Action::LoseLease | Action::LoseResource => {
                replay.begin_step(id, &title, explanation(action));
                let object = if *action == Action::LoseLease { "orders" } else { "ledger" };
                replay.line(format_args!("  crash {object} and lose storage"));
            }
        }
        expect_changes(&mut replay, &state, &next);
        state = next;
    }
    for invariant in invariants {
        let name = match invariant {
            LeaseProperty::TokensRise => "tokens_rise",
            LeaseProperty::EffectsInTokenOrder => "effects_in_token_order",
            LeaseProperty::NoOlderEffect => "no_older_effect",
            LeaseProperty::NoLostUpdate => "no_lost_update",
            LeaseProperty::OneEffectPerWriteId => "one_effect_per_write_id",
            // The event log has no check for this invariant.
            _ => continue,
        };
        replay.line(format_args!("  expect broken {name}"));
    }
    Ok(replay)
}

impl LeaseModel {
    /// The TTL used in the replay, in minutes. Shorter for workloads that wait, because a wait is
    /// limited to ten minutes.
    fn ttl_minutes(&self) -> i64 {
        let waits =
            matches!(self.workload, Workload::Queue | Workload::Return | Workload::LockDelay);
        if waits { 6 } else { 60 }
    }

    /// Formats a model time as a clock offset, such as `+120min`.
    fn offset(&self, model_ms: i64) -> String {
        // Advancing a clock that is behind counts as a correction, so leases keep their remaining
        // time. A clock that may jump back therefore starts ahead.
        let ahead_ms = i64::from(self.bounds.clock_jumps) * TICK_MS as i64;
        match (model_ms + ahead_ms) / TICK_MS as i64 * self.ttl_minutes() {
            0 => "0".to_owned(),
            minutes => format!("{minutes:+}min"),
        }
    }
}

fn setup(replay: &mut Replay, model: &LeaseModel) {
    replay.line(format_args!("clients A B\nlease orders\nresource ledger"));
    replay.line(format_args!("rules orders repaired{}", rule_overrides(model.lease)));
    replay.line(format_args!("rules ledger repaired{}", rule_overrides(model.fence)));
    replay.line(format_args!("alarm orders suppress"));
    if model.bounds.clock_jumps > 0 {
        replay.line(format_args!("clock orders {}", model.offset(0)));
    }
}

fn client_name(message: &Message) -> &'static str {
    if message.client == 0 { "A" } else { "B" }
}

/// Formats a request as a script command, with the values that it had when it was created.
fn request(model: &LeaseModel, message: &Message) -> String {
    let Message { round, ask, .. } = message;
    let (plan, client) = (model.state_space().plan, client_name(message));
    let ttl_minutes = model.ttl_minutes();
    // A wait of one tick must still be valid just after one TTL has elapsed.
    let wait_minutes = ttl_minutes * 3 / 2;
    match ask {
        Request::Acquire { not_after_ms } => {
            let mut command =
                format!("acquire orders ttl={ttl_minutes}min request={client}.{round}");
            if plan.wait_ticks.is_some() {
                command += &format!(" wait={wait_minutes}min");
            }
            if plan.lock_delay_ticks.is_some() {
                command += &format!(" delay={ttl_minutes}min");
            }
            if not_after_ms.is_some() {
                command += &format!(" within={wait_minutes}min");
            }
            command
        }
        Request::Renew { token } => format!("renew orders ttl={ttl_minutes}min token={token}"),
        Request::Claim { token, .. } if plan.n_losses == 0 => format!("claim ledger token={token}"),
        Request::Claim { token, after_loss } => {
            format!("claim ledger token={token} after-loss={after_loss}")
        }
        Request::Read { token } => {
            let token = token.map_or("none".to_owned(), |token| token.to_string());
            format!("read ledger {} token={token}", key(model, message, 0))
        }
        Request::Write { n, token, based_on } => {
            let value = 1 << super::system::write_bit(message, *n);
            let key = key(model, message, *n);
            let is_conditional = plan.reads_first && *n == 0 && based_on.is_some();
            let condition = if is_conditional { " if=read" } else { "" };
            let (id, seq) = (format!("{client}.{round}.{n}"), n + 1);
            format!("write ledger {key}={value} token={token} id={id} seq={seq}{condition}")
        }
        Request::Release { token } => format!("release orders token={token}"),
    }
}

fn key(model: &LeaseModel, message: &Message, n: u8) -> &'static str {
    let keys = model.state_space().plan.keys[usize::from(message.client)];
    if keys[usize::from(n)] == 0 { "k1" } else { "k2" }
}

/// Adds `expect` lines for the state that the step changed.
fn expect_changes(replay: &mut Replay, before: &LeaseState, after: &LeaseState) {
    let LeaseRecord { token, holder, .. } = &after.lease;
    if *token != before.lease.token || *holder != before.lease.holder {
        let holder = holder.as_ref().map_or("nothing", |holder| holder.name.as_str());
        replay.line(format_args!("  expect orders.token={token}"));
        replay.line(format_args!("  expect orders.holder={holder}"));
    }
    for (key, stored) in &after.fence.values {
        if before.fence.values.get(key) != Some(stored) {
            replay.line(format_args!("  expect ledger.{key}={}", stored.value));
        }
    }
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
        Action::Tick => "The lock service's clock advances by one TTL.",
        Action::StepBack => "The lock service's clock jumps back by one TTL.",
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
