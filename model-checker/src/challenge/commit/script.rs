//! Converts the moves of a two-phase commit challenge to a script.
//!
//! The script holds every message and suppresses every alarm, so only the learner's moves happen.
//! Each change that the model computed becomes an assertion.

use super::caption::caption;
use super::moves::Route;
use super::moves::{APP, Move};
use super::system::{Event, Transition, UNILATERAL_REASON};
use super::{ACCOUNTS, ALICE, BOB, CommitGame, OnTimeout, State, TRANSACTIONS};
use crate::challenge::game::{Game as _, begin_damage_step};
use crate::replay::{Replay, rule_overrides};

/// How long to wait for a request that changes nothing that a script can observe.
const SETTLE_TIME: &str = "300ms";

fn write_moves(game: &CommitGame, moves: &[Move]) -> (Replay, State) {
    let mut replay = Replay::default();
    declare(&mut replay, game);
    let opening = game.opening();
    write(&mut replay, game, &State::new(game), &opening);
    let mut state = opening.after;
    for (number, next) in (1_usize..).zip(moves) {
        state = write_step(&mut replay, game, &state, number.to_string(), *next);
    }
    (replay, state)
}

/// Adds a step in which Alice times out, if she still can.
pub(super) fn build_completed(game: &CommitGame, moves: &[Move]) -> Replay {
    let ((mut replay, state), timeout) = (write_moves(game, moves), Move::Timeout(ALICE));
    if game.offered(&state).iter().any(|it| matches!(it, Move::Timeout(ALICE)))
        && game.is_enabled(&state, timeout)
    {
        write_step(&mut replay, game, &state, "end".to_owned(), timeout);
    }
    replay
}

pub(super) fn build(game: &CommitGame, moves: &[Move]) -> Replay {
    let (mut replay, state) = write_moves(game, moves);
    let Some(goal) = game.reached_goal(&state) else { return replay };
    begin_damage_step(&mut replay, &game.damage(&state));
    for (account, name) in ACCOUNTS.iter().enumerate() {
        replay.line(format_args!("  expect {name}.balance={}", state.balance(account)));
    }
    replay.line(format_args!("  expect alice.reserved={}", state.account(ALICE).reserved()));
    if let Some(invariant) = goal.invariant() {
        replay.line(format_args!("  expect broken {}", invariant.keyword()));
    }
    replay
}

/// The client that sends a participant's unilateral decisions, as heuristic decisions. It is named
/// for the part of the fix that it stands for.
fn decider(game: &CommitGame) -> &'static str {
    if game.rechecks_on_commit { "Recheck" } else { "Timer" }
}

fn declare(replay: &mut Replay, game: &CommitGame) {
    let transactions = &TRANSACTIONS[..game.amounts.len()];
    let objects = || ACCOUNTS.iter().chain(transactions);
    if game.rechecks_on_commit || game.on_timeout != OnTimeout::AskCoordinator {
        replay.line(format_args!("clients {APP} {}", decider(game)));
    } else {
        replay.line(format_args!("clients {APP}"));
    }
    replay.line(format_args!("account {}", ACCOUNTS.join(" ")));
    replay.line(format_args!("transaction {}", transactions.join(" ")));
    for object in objects() {
        replay.line(format_args!("rules {object} repaired{}", rule_overrides(game.rules)));
    }
    replay.line(format_args!("delivery manual"));
    for object in objects() {
        replay.line(format_args!("alarm {object} suppress"));
    }
    for (account, balance) in ACCOUNTS.iter().zip(game.balances) {
        replay.line(format_args!("{APP} open {account} balance={balance}"));
    }
}

/// Writes a step that plays one move, and returns the state after it.
fn write_step(
    replay: &mut Replay,
    game: &CommitGame,
    before: &State,
    id: String,
    next: Move,
) -> State {
    let transition = game.transition(before, next);
    replay.begin_step(id, &game.choice(before, next).label, &caption(game, &transition));
    write(replay, game, before, &transition);
    transition.after
}

fn write(replay: &mut Replay, game: &CommitGame, before: &State, transition: &Transition<'_>) {
    for event in &transition.events {
        write_event(replay, game, event);
    }
    let (fields_before, fields_after) = (fields(game, before), fields(game, &transition.after));
    for field in fields_after.iter().filter(|field| !fields_before.contains(field)) {
        replay.line(format_args!("  expect {field}"));
    }
    let is_request = matches!(transition.events.first(), Some(Event::Requested(_)));
    if is_request && fields_before == fields_after {
        replay.line(format_args!("  wait {SETTLE_TIME}"));
    }
}

fn write_event(replay: &mut Replay, game: &CommitGame, event: &Event) {
    let first = TRANSACTIONS[0];
    match *event {
        Event::Requested(txn) => {
            let (name, alice, bob) =
                (TRANSACTIONS[txn], game.delta(txn, ALICE), game.delta(txn, BOB));
            replay.line(format_args!(
                "  start {APP} run {name} alice{alice:+} bob{bob:+} within=10min"
            ));
        }
        Event::Released { route: Route { txn, account, kind }, nth, has_failed } => {
            let (txn, account, operation) =
                (TRANSACTIONS[txn], ACCOUNTS[account], kind.operation());
            let (from, to) =
                if kind.is_from_coordinator() { (txn, account) } else { (account, txn) };
            // A call to the coordinator fails only when it is down, which needs no further fault.
            if has_failed && kind.is_from_coordinator() {
                replay.line(format_args!("  unreachable {to} {operation} times=1"));
            }
            let position = if nth > 1 { format!(" nth={nth}") } else { String::new() };
            replay.line(format_args!("  deliver {from} {operation} to={to}{position}"));
        }
        Event::Alarm => replay.line(format_args!("  alarm {first} fire")),
        Event::Crashed => replay.line(format_args!("  crash {first} at now and stay down")),
        Event::Restarted => replay.line(format_args!("  restart {first}")),
        Event::Inquired(account) => replay.line(format_args!("  alarm {} fire", ACCOUNTS[account])),
        Event::DecidedAlone { txn, account, decision } => {
            let (client, txn, account) = (decider(game), TRANSACTIONS[txn], ACCOUNTS[account]);
            replay.line(format_args!(
                "  {client} resolve {account} {txn}={decision} reason=\"{UNILATERAL_REASON}\""
            ));
        }
        Event::Sent(..) | Event::Logged(..) => {}
    }
}

/// The stored values that a script can assert, such as `alice.t1=prepared`.
fn fields(game: &CommitGame, state: &State) -> Vec<String> {
    let mut fields = Vec::new();
    for (txn, name) in TRANSACTIONS[..game.amounts.len()].iter().enumerate() {
        let record = state.coordinator(txn);
        fields.push(format!("{name}.phase={}", record.phase.as_str()));
        fields.push(format!("{name}.fence={}", record.fence));
        for (index, account) in ACCOUNTS.iter().enumerate() {
            let hold = state.hold(txn, index);
            fields.extend(hold.map(|hold| format!("{account}.{name}={}", hold.as_str())));
        }
    }
    for (index, account) in ACCOUNTS.iter().enumerate() {
        fields.push(format!("{account}.balance={}", state.balance(index)));
    }
    fields
}
