//! Converts the moves of a lease challenge to a script, with a caption for each step.
//!
//! A lease expires by advancing the lease authority's clock, so no step waits for a TTL. Every
//! response that the model computed becomes an assertion.

use protocol::fence::{FenceReply, FenceRules, Guard};
use protocol::lease::LeaseReply;

use super::system::{Execution, Outcome, State, Transition};
use super::{CLIENTS, Goal, LEASE, LeaseGame, Line, Move, OPENING_BALANCE, WriteOption};
use crate::challenge::game::{Game as _, begin_damage_step, dollars};
use crate::replay::{Replay, rule_overrides};

fn write_moves<'a>(game: &'a LeaseGame, moves: &[Move]) -> ScriptWriter<'a> {
    let mut writer = ScriptWriter {
        game,
        replay: Replay::default(),
        state: State::new(game),
        paused: Vec::new(),
    };
    writer.declare();
    for next in game.opening {
        writer.write(game.transition(&writer.state, *next));
    }
    for (number, next) in (1_usize..).zip(moves) {
        let transition = game.transition(&writer.state, *next);
        let label = game.choice(&writer.state, *next).label;
        writer.replay.begin_step(number.to_string(), &label, &caption(&writer.state, &transition));
        writer.write(transition);
    }
    writer
}

pub(super) fn build(game: &LeaseGame, moves: &[Move]) -> Replay {
    let ScriptWriter { mut replay, state, .. } = write_moves(game, moves);
    if game.is_won(&state) {
        begin_damage_step(&mut replay, &game.damage(&state));
        replay.line(format_args!("  expect ledger.balance={}", state.balance()));
        // The event log can't recognize a repeated update that has no idempotency key.
        if !matches!(game.goal, Goal::RepeatUpdate) {
            replay.line(format_args!("  expect broken no_lost_update"));
        }
    }
    replay
}

/// Adds a step in which the holder finishes, and then each other client.
pub(super) fn build_completed(game: &LeaseGame, moves: &[Move]) -> Replay {
    let mut writer = write_moves(game, moves);
    let (mut state, mut transitions, mut caption) =
        (writer.state.clone(), Vec::new(), String::new());
    for client in state.holder().into_iter().chain(0..game.programs.len()) {
        // Enough to be rejected at the last line, and to run once more.
        for _ in 0..2 * game.programs[client].lines.len() {
            if state.clients[client].position.is_none() {
                state.clients[client].position = Some(0);
                caption += &format!("{} was rejected, so its job runs again. ", CLIENTS[client]);
            }
            if game.is_enabled(&state, Move::Run(client)) {
                let transition = game.transition(&state, Move::Run(client));
                state = transition.after.clone();
                transitions.push(transition);
            }
        }
    }
    caption += &format!("The final balance is {}.", dollars(state.balance()));
    writer.replay.begin_step("end".to_owned(), "The clients finish", &caption);
    transitions.into_iter().for_each(|transition| writer.write(transition));
    writer.replay
}

struct ScriptWriter<'a> {
    game: &'a LeaseGame,
    replay: Replay,
    state: State,
    /// The clients that haven't run since their lease expired.
    paused: Vec<usize>,
}

impl ScriptWriter<'_> {
    fn declare(&mut self) {
        let Self { game, replay, .. } = self;
        replay.line(format_args!("clients {}", CLIENTS[..game.programs.len()].join(" ")));
        replay.line(format_args!("lease {LEASE}\nresource ledger"));
        replay.line(format_args!("rules {LEASE} repaired{}", rule_overrides(game.lease)));
        // The opening balance is written with token 0, which a strict fence would reject.
        let is_strict = game.fence.guard == Guard::Strict;
        let guard = if is_strict { Guard::AtLeast } else { game.fence.guard };
        let overrides = rule_overrides(FenceRules { guard, ..game.fence });
        replay.line(format_args!("rules ledger repaired{overrides}"));
        replay.line(format_args!("A write ledger balance={OPENING_BALANCE} token=0"));
        if is_strict {
            replay.line(format_args!("rules ledger guard=strict"));
        }
    }

    fn write(&mut self, transition: Transition) {
        match &transition.execution {
            Some(execution) => self.write_line(execution),
            None => self.write_expiry(&transition.after),
        }
        let balance = transition.after.balance();
        if balance != self.state.balance() {
            self.replay.line(format_args!("  expect ledger.balance={balance}"));
        }
        self.state = transition.after;
    }

    fn write_expiry(&mut self, after: &State) {
        let Self { game, replay, state, paused } = self;
        let minutes = u64::from(after.n_expiries) * game.ttl_minutes;
        for (name, program) in CLIENTS.iter().zip(&game.programs) {
            if program.lines.contains(&Line::CheckClock) {
                replay.line(format_args!("  clock {name} +{minutes}min"));
            }
        }
        if let Some(holder) = state.holder() {
            replay.line(format_args!("  pause {}", CLIENTS[holder]));
            paused.push(holder);
        }
        replay.line(format_args!("  clock {LEASE} +{minutes}min"));
        replay.line(format_args!("  wait until {LEASE}.holder=nothing"));
    }

    fn write_line(&mut self, execution: &Execution) {
        let name = CLIENTS[execution.client];
        if self.paused.contains(&execution.client) {
            self.paused.retain(|client| *client != execution.client);
            self.replay.line(format_args!("  resume {name}"));
        }
        if matches!(execution.outcome, Outcome::Dropped(_)) {
            self.replay.line(format_args!("  drop reply to {name}"));
        }
        let command = self.command(execution.client, execution.line);
        self.replay
            .line(format_args!("  {name} {command}\n    -> {}", expected(&execution.outcome)));
    }

    fn command(&self, client: usize, line: Line) -> String {
        let (game, ttl) = (self.game, self.game.ttl_minutes);
        match line {
            Line::Acquire => format!("acquire {LEASE} ttl={ttl}min"),
            Line::Renew => format!("renew {LEASE} ttl={ttl}min"),
            Line::Release => format!("release {LEASE}"),
            Line::CheckClock => format!("check {LEASE}"),
            Line::Claim => "claim ledger".to_owned(),
            Line::Read | Line::Reread if game.fence.fence_reads => "read ledger balance".to_owned(),
            Line::Read | Line::Reread => "read ledger balance token=none".to_owned(),
            Line::Write => {
                let (name, program) = (CLIENTS[client], &game.programs[client]);
                let option = match game.write_id(&self.state, client) {
                    Some(id) => format!(" id={id}"),
                    None if program.write == WriteOption::Version => " if=read".to_owned(),
                    None => String::new(),
                };
                format!("write ledger balance={name}.balance{:+}{option}", program.delta)
            }
        }
    }
}

/// Formats an outcome as an assertion: `granted token=1`.
fn expected(outcome: &Outcome) -> String {
    match outcome {
        Outcome::Lease(LeaseReply::Granted { token, .. }) => format!("granted token={token}"),
        Outcome::Ledger(FenceReply::Value { value: Some(value), .. }) => {
            format!("value value={value}")
        }
        _ => outcome.kind().to_owned(),
    }
}

fn caption(before: &State, transition: &Transition) -> String {
    let after = &transition.after;
    let Some(Execution { client, position, line, outcome }) = &transition.execution else {
        let holder = CLIENTS[before.holder().unwrap_or_default()];
        return format!("{holder} pauses, and its lease expires. {holder} isn't notified.");
    };
    let name = CLIENTS[*client];
    let result = match outcome {
        Outcome::Lease(reply) => lease_caption(before, *client, *line, reply),
        Outcome::Ledger(reply) => ledger_caption(after, *client, reply),
        Outcome::Dropped(reply) => {
            format!("{} The response is lost.", ledger_caption(after, *client, reply))
        }
        Outcome::Clock { is_valid: true } => {
            format!("{name} checks its clock: the lease is valid.")
        }
        Outcome::Clock { is_valid: false } => {
            format!("{name} checks its clock: the lease has expired.")
        }
    };
    match after.clients[*client].position {
        None => format!("{result} {name} gives up."),
        Some(0) if *position > 0 => format!("{result} {name} starts over."),
        Some(_) => result,
    }
}

fn lease_caption(before: &State, client: usize, line: Line, reply: &LeaseReply) -> String {
    let name = CLIENTS[client];
    match (reply, before.holder()) {
        (LeaseReply::Granted { token, .. }, _) if line == Line::Renew => {
            format!("{name}'s renewal succeeds, with token {token}.")
        }
        (LeaseReply::Granted { token, .. }, _) => {
            format!("{name} is granted the lease with token {token}.")
        }
        (LeaseReply::Refused { holder, .. }, _) => {
            format!("{name} can't have the lease while {holder} holds it.")
        }
        (LeaseReply::Released, Some(holder)) if holder != client => {
            format!("{name}'s old token matches, so {name} releases {}'s lease.", CLIENTS[holder])
        }
        (LeaseReply::Released, _) => format!("{name} releases the lease."),
        _ if line == Line::Renew => format!("{name}'s renewal is rejected: its grant has ended."),
        _ => format!("{name}'s release has no effect: its grant has ended."),
    }
}

fn ledger_caption(after: &State, client: usize, reply: &FenceReply) -> String {
    let (name, balance) = (CLIENTS[client], dollars(after.balance()));
    match reply {
        FenceReply::Value { .. } => format!("{name} reads a balance of {balance}."),
        FenceReply::Applied { .. } => format!("{name} writes a balance of {balance}."),
        FenceReply::Claimed { token } => {
            format!("{name} claims the ledger, which now rejects tokens below {token}.")
        }
        FenceReply::Duplicate { .. } => {
            format!("The ledger recognizes {name}'s key, and returns the original result.")
        }
        FenceReply::Fenced { presented, high_water_mark } => format!(
            "The ledger rejects {name}'s token {presented}: it has seen token {high_water_mark}."
        ),
        FenceReply::Changed { .. } => {
            format!("The ledger rejects {name}'s write: the version has changed.")
        }
        _ => format!("The ledger rejects {name}'s request."),
    }
}
