//! Converts the moves of a lease challenge to a script, with a caption for each step.
//!
//! The script has the challenge's model, so its clients run the same functions. It holds time, so no
//! step waits for a TTL. Every response that the challenge computed becomes an assertion.

use protocol::fence::FenceReply;
use protocol::lease::LeaseReply;

use super::system::{Client, Execution, Outcome, State, Transition};
use super::{CLIENTS, LEASE, LEDGER, LeaseGame, Move};
use crate::challenge::game::{Game as _, begin_damage_step, dollars};
use crate::replay::{Replay, rule_overrides};

fn write_moves(game: &LeaseGame, moves: &[Move]) -> ScriptWriter {
    let mut writer =
        ScriptWriter { replay: Replay::default(), state: State::new(game), paused: Vec::new() };
    writer.declare(game);
    for next in game.design.opening {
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
        replay.line(format_args!("  expect {LEDGER}.balance={}", state.balance()));
        replay.line(format_args!("  expect broken stated_rules"));
        if state.damage().is_some_and(|damage| damage.is_lost) {
            replay.line(format_args!("  expect broken no_lost_update"));
        }
    }
    replay
}

/// Adds a step in which the holder finishes, and then each other client.
pub(super) fn build_completed(game: &LeaseGame, moves: &[Move]) -> Replay {
    let mut writer = write_moves(game, moves);
    let (mut state, mut runs, mut caption) = (writer.state.clone(), Vec::new(), String::new());
    for client in state.holder().into_iter().chain(0..game.n_clients()) {
        // Enough to be rejected at the last line, and to run once more.
        for _ in 0..2 * game.steps[client].all.len() {
            let begins = state.clients[client].has_given_up;
            if begins {
                state.clients[client] = Client::default();
                caption += &format!("{} was rejected, so its job runs again. ", CLIENTS[client]);
            }
            if game.is_enabled(&state, Move::Run(client)) {
                let transition = game.transition(&state, Move::Run(client));
                state = transition.after.clone();
                runs.push((begins.then_some(client), transition));
            }
        }
    }
    caption += &format!("The final balance is {}.", dollars(state.balance()));
    writer.replay.begin_step("end".to_owned(), "The clients finish", &caption);
    for (beginner, transition) in runs {
        if let Some(client) = beginner {
            let function = game.interpreter(client).name();
            writer.replay.line(format_args!("  {} begin {function}", CLIENTS[client]));
        }
        writer.write(transition);
    }
    writer.replay
}

struct ScriptWriter {
    replay: Replay,
    state: State,
    /// The clients that haven't run since their lease expired.
    paused: Vec<usize>,
}

impl ScriptWriter {
    fn declare(&mut self, LeaseGame { design, .. }: &LeaseGame) {
        self.replay.line(format_args!("model\n{}end model\n", design.model));
        self.replay.line(format_args!("rules {LEASE} repaired{}", rule_overrides(design.lease)));
        self.replay.line(format_args!("rules {LEDGER} repaired{}", rule_overrides(design.fence)));
    }

    fn write(&mut self, transition: Transition) {
        match &transition.execution {
            Some(execution) => self.write_line(execution),
            None => self.write_expiry(),
        }
        let balance = transition.after.balance();
        if balance != self.state.balance() {
            self.replay.line(format_args!("  expect {LEDGER}.balance={balance}"));
        }
        self.state = transition.after;
    }

    fn write_expiry(&mut self) {
        if let Some(holder) = self.state.holder() {
            self.replay.line(format_args!("  pause {}", CLIENTS[holder]));
            self.paused.push(holder);
        }
        self.replay.line(format_args!("  wait until {LEASE}.holder=nothing"));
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
        let next = format!("{name} next # {}", execution.place.call);
        let result = expected(&execution.outcome);
        if matches!(execution.outcome, Outcome::Clock { .. }) {
            // A function's look at the clock has no row in the diagram, and no result to assert.
            self.replay.line(format_args!("  {name} check {LEASE}\n    -> {result}\n  {next}"));
        } else {
            self.replay.line(format_args!("  {next}\n    -> {result}"));
        }
        for _ in 0..execution.n_clock_reads {
            self.replay.line(format_args!("  {name} next # clock"));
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
    let Some(Execution { client, place, outcome, starts_over, .. }) = &transition.execution else {
        let holder = CLIENTS[before.holder().unwrap_or_default()];
        return format!("{holder} pauses, and its lease expires. {holder} isn't notified.");
    };
    let name = CLIENTS[*client];
    let result = match outcome {
        Outcome::Lease(reply) => lease_caption(before, *client, place.call, reply),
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
    if after.clients[*client].has_given_up {
        format!("{result} {name} gives up.")
    } else if *starts_over {
        format!("{result} {name} starts over.")
    } else {
        result
    }
}

fn lease_caption(before: &State, client: usize, call: &str, reply: &LeaseReply) -> String {
    let name = CLIENTS[client];
    match (reply, before.holder()) {
        (LeaseReply::Granted { token, .. }, _) if call == "renew" => {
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
        _ if call == "renew" => format!("{name}'s renewal is rejected: its grant has ended."),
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
