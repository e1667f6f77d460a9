//! What the search found about a lease, as a script for real objects.
//!
//! A request counts from when it arrives: in the script each is sent in that moment, with the
//! token and the numbers that it had when it left. Time passes by the clock of the lease, which is
//! set forward, so that nobody has to wait.

use protocol::lease::LeaseRecord;
use protocol::rules::{RuleValue, Rules};

use super::TICK_MS;
use super::client::{Ask, Message};
use super::model::{Contest, Story};
use super::property::Claim;
use super::system::{Action, START_MS, System};
use crate::model::World as _;
use crate::replay::{Replay, Unplayable, capitalized};

/// The script that does this to real objects.
///
/// # Errors
/// Some schedules cannot be played, see [`Unplayable`].
pub fn replay(
    contest: &Contest,
    claims: &[Claim],
    schedule: &[Action],
) -> Result<Replay, Unplayable> {
    if contest.story == Story::Twins {
        return Err(Unplayable::OneName);
    }
    let lab = contest.lab();
    let mut replay = Replay::default();
    setup(&mut replay, contest);
    let mut state = lab.start();
    let mut arrived = Vec::new();
    let is_seen = |action: &&Action| {
        !matches!(action, Action::Send(..) | Action::Renew(_) | Action::Resend(_))
    };
    for (nth, action) in schedule.iter().enumerate() {
        let Some(next) = lab.next(&state, action) else { break };
        let id = (nth + 1).to_string();
        let title = match action {
            Action::Arrive { message, .. } if arrived.contains(message) => {
                format!("Retry: {message}")
            }
            Action::Arrive { message, .. } => message.to_string(),
            _ => capitalized(&action.to_string()),
        };
        match action {
            // On its way: nothing has come of it yet.
            Action::Send(..) | Action::Renew(_) | Action::Resend(_) => {}
            Action::Arrive { message, is_heard } => {
                replay.begin(id, &title, meaning(action));
                arrived.push(*message);
                let who = who(message);
                if let Ask::Acquire { not_after_ms: Some(limit_ms) } = message.ask {
                    let sent = (limit_ms - TICK_MS) as i64 - START_MS as i64;
                    replay.line(format_args!("  clock {who} {}", contest.offset(sent)));
                }
                if !is_heard {
                    replay.line(format_args!("  drop reply to {who}"));
                }
                if next.storing.len() > state.storing.len() {
                    match schedule[nth + 1..].iter().find(is_seen) {
                        // On real objects the second half follows at once.
                        Some(Action::Land { message: landed, .. }) if landed == message => {}
                        // The crash comes by itself, between the two.
                        Some(Action::Crash) => {
                            replay.line(format_args!("  crash ledger at after_persist"));
                        }
                        _ => return Err(Unplayable::BetweenTwoWrites),
                    }
                }
                replay.line(format_args!("  {who} {}", request(contest, message)));
            }
            Action::Land { .. } => {}
            Action::Tick | Action::StepBack => {
                replay.begin(id, &title, meaning(action));
                let offset = contest.offset(next.now_ms as i64 - START_MS as i64);
                replay.line(format_args!("  clock orders {offset}"));
            }
            Action::Alarm => {
                replay.begin(id, &title, meaning(action));
                replay.line(format_args!("  alarm orders fire"));
            }
            Action::Crash => {}
            Action::LoseLease | Action::LoseResource => {
                replay.begin(id, &title, meaning(action));
                let object = if *action == Action::LoseLease { "orders" } else { "ledger" };
                replay.line(format_args!("  crash {object} and lose storage"));
            }
        }
        expect(&mut replay, &state, &next);
        state = next;
    }
    for claim in claims {
        let invariant = match claim {
            Claim::TokensRise => "tokens_rise",
            Claim::EffectsInTokenOrder => "effects_in_token_order",
            Claim::NoOlderEffect => "no_older_effect",
            Claim::NoLostUpdate => "no_lost_update",
            Claim::OneEffectPerWriteId => "one_effect_per_write_id",
            // Seen by the search alone: the log has no line for it.
            _ => continue,
        };
        replay.line(format_args!("  expect broken {invariant}"));
    }
    Ok(replay)
}

impl Contest {
    /// How long a lease lasts on real objects, in minutes. Whoever waits in a queue does so for ten
    /// minutes at most.
    fn lease_min(&self) -> i64 {
        let waits = matches!(self.story, Story::Queue | Story::Return | Story::LockDelay);
        if waits { 6 } else { 60 }
    }

    /// The model's time as an offset of a real clock: `+120min`.
    fn offset(&self, model_ms: i64) -> String {
        // A clock that is behind and set forward is put right, and leaves every lease its time: so it
        // begins ahead where it may be set back.
        let ahead_ms = i64::from(self.times.steps_back) * TICK_MS as i64;
        match (model_ms + ahead_ms) / TICK_MS as i64 * self.lease_min() {
            0 => "0".to_owned(),
            minutes => format!("{minutes:+}min"),
        }
    }
}

fn setup(replay: &mut Replay, contest: &Contest) {
    fn changed<R: Rules>(rules: R) -> String {
        let repaired = R::repaired().entries();
        let changed = rules.entries().into_iter().filter(|entry| !repaired.contains(entry));
        changed
            .map(|(rule, value)| match value {
                RuleValue::Switch(true) => format!(" {rule}=on"),
                RuleValue::Switch(false) => format!(" {rule}=off"),
                RuleValue::Choice(word) => format!(" {rule}={word}"),
            })
            .collect()
    }
    replay.line(format_args!("clients A B\nlease orders\nresource ledger"));
    replay.line(format_args!("rules orders repaired{}", changed(contest.lease)));
    replay.line(format_args!("rules ledger repaired{}", changed(contest.fence)));
    replay.line(format_args!("alarm orders suppress"));
    if contest.times.steps_back > 0 {
        replay.line(format_args!("clock orders {}", contest.offset(0)));
    }
}

fn who(message: &Message) -> &'static str {
    if message.client == 0 { "A" } else { "B" }
}

/// The request with all that it had when it left.
fn request(contest: &Contest, message: &Message) -> String {
    let Message { round, ask, .. } = message;
    let (plan, who) = (contest.lab().plan, who(message));
    let lease_min = contest.lease_min();
    // Whoever waits for the time of one lease still waits when it has just passed.
    let longer_min = lease_min * 3 / 2;
    match ask {
        Ask::Acquire { not_after_ms } => {
            let mut words = format!("acquire orders ttl={lease_min}min request={who}.{round}");
            if plan.wait_ticks.is_some() {
                words += &format!(" wait={longer_min}min");
            }
            if plan.lock_delay_ticks.is_some() {
                words += &format!(" delay={lease_min}min");
            }
            if not_after_ms.is_some() {
                words += &format!(" within={longer_min}min");
            }
            words
        }
        Ask::Renew { token } => format!("renew orders ttl={lease_min}min token={token}"),
        Ask::Claim { token, .. } if plan.n_losses == 0 => format!("claim ledger token={token}"),
        Ask::Claim { token, after_loss } => {
            format!("claim ledger token={token} after-loss={after_loss}")
        }
        Ask::Read { token } => {
            let token = token.map_or("none".to_owned(), |token| token.to_string());
            format!("read ledger {} token={token}", key(contest, message, 0))
        }
        Ask::Write { n, token, based_on } => {
            let value = 1 << super::system::bit(message, *n);
            let key = key(contest, message, *n);
            let is_conditional = plan.reads_first && *n == 0 && based_on.is_some();
            let condition = if is_conditional { " if=read" } else { "" };
            let (id, seq) = (format!("{who}.{round}.{n}"), n + 1);
            format!("write ledger {key}={value} token={token} id={id} seq={seq}{condition}")
        }
        Ask::Release { token } => format!("release orders token={token}"),
    }
}

fn key(contest: &Contest, message: &Message, n: u8) -> &'static str {
    let keys = contest.lab().plan.keys[usize::from(message.client)];
    if keys[usize::from(n)] == 0 { "k1" } else { "k2" }
}

/// How the objects must stand now, where the step has changed them.
fn expect(replay: &mut Replay, before: &System, after: &System) {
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

/// What a step is, for a reader who does it to real objects.
fn meaning(action: &Action) -> &'static str {
    match action {
        Action::Arrive { message, is_heard: false }
            if !matches!(message.ask, Ask::Release { .. }) =>
        {
            "The request arrives. Its response is lost, or arrives after the client has stopped \
             waiting."
        }
        Action::Arrive { message, .. } => match message.ask {
            Ask::Acquire { .. } => "The client's acquire request reaches the lease authority.",
            Ask::Renew { .. } => "The client tries to renew the lease with its fencing token.",
            Ask::Claim { .. } => {
                "The client asks the resource to raise its high-water mark to this token."
            }
            Ask::Read { .. } => "The client reads the stored value.",
            Ask::Write { .. } => {
                "The write carries the token that the client had when it sent the request."
            }
            Ask::Release { .. } => "The client releases the lease.",
        },
        Action::Tick => "The lease authority's clock advances by one TTL.",
        Action::StepBack => "The lease authority's clock jumps back by one TTL.",
        Action::Alarm => "The lease authority's alarm, suspended until now, fires.",
        Action::LoseLease => {
            "The lease authority loses its grants, its token counter and its queue."
        }
        Action::LoseResource => "The resource loses its stored values and its high-water mark.",
        // They have no step of their own.
        Action::Land { .. }
        | Action::Crash
        | Action::Send(..)
        | Action::Renew(_)
        | Action::Resend(_) => "",
    }
}
