//! Explains why a run of a two-phase commit challenge missed the goal.

use protocol::trace::TraceKind;
use protocol::transaction::account::HoldState;
use protocol::transaction::message::{Answer, Message, NoVoteReason, Vote};

use super::caption::message_name;
use super::goal::{in_doubt, split};
use super::moves::Move;
use super::system::Event;
use super::{ALICE, BOB, CommitGame, Goal, NAMES, State, TRANSACTIONS};
use crate::challenge::game::dollars;

/// The damage in `state`, if it is not the damage that the goal asks for.
pub(super) fn wrong_damage(game: &CommitGame, state: &State) -> Option<String> {
    if let Some((committer, _)) = split(game, state) {
        let (damage, other) = (Goal::MoneyCreated.damage(game, state), NAMES[1 - committer]);
        return Some(format!("{damage} The goal is the reverse: only {other} must commit."));
    }
    let stuck = names(in_doubt(state)).filter(|_| state.is_down)?;
    Some(format!("The crash leaves {stuck} in doubt, but it came {}.", crash_moment(state)))
}

/// Explains a run that has no message left.
pub(super) fn explain(game: &CommitGame, moves: &[Move], states: &[State]) -> Option<String> {
    match game.goals[0] {
        Goal::BlockedAfterCommit => Some(no_blocking(states)),
        Goal::Overdraft => no_overdraft(game, states),
        Goal::Stranded { .. } => Some(no_stranding(states.last()?)),
        Goal::MoneyDestroyed | Goal::MoneyCreated => agreement(game, moves, states),
    }
}

fn names(accounts: impl Iterator<Item = usize>) -> Option<String> {
    let names: Vec<_> = accounts.map(|account| NAMES[account]).collect();
    (!names.is_empty()).then(|| names.join(" and "))
}

fn names_in(state: &State, hold: HoldState) -> Option<String> {
    names([ALICE, BOB].into_iter().filter(|account| state.hold(0, *account) == Some(hold)))
}

fn crash_moment(crashed: &State) -> String {
    match names_in(crashed, HoldState::Committed) {
        Some(told) => format!("after {told} had received COMMIT"),
        None => "before the coordinator had both votes, so it never logged COMMIT".to_owned(),
    }
}

fn no_blocking(states: &[State]) -> String {
    match states.iter().find(|state| state.is_down) {
        Some(crashed) => format!("The crash came {}.", crash_moment(crashed)),
        None => "The coordinator stayed up, so its COMMIT reached Alice and Bob.".to_owned(),
    }
}

fn no_overdraft(game: &CommitGame, states: &[State]) -> Option<String> {
    // The first transaction pays Alice.
    let payment = |state: &State, hold| {
        (1..game.amounts.len()).find(|txn| state.hold(*txn, ALICE) == Some(hold))
    };
    let (state, rejected) =
        states.iter().find_map(|state| Some((state, payment(state, HoldState::Aborted)?)))?;
    let label =
        |txn: usize| format!("{}'s {}", TRANSACTIONS[txn], dollars(game.amounts[txn].abs()));
    let cause = match payment(state, HoldState::Committed) {
        Some(paid) => format!("she had already committed {}", label(paid)),
        None => format!("she hadn't committed {} yet", label(0)),
    };
    let balance = dollars(state.balance(ALICE));
    Some(format!(
        "Alice voted no on {}, because her balance was {balance}: {cause}.",
        label(rejected)
    ))
}

fn no_stranding(end: &State) -> String {
    let Some(released) = names_in(end, HoldState::Aborted) else {
        return "Both votes arrived before the timeout, so the coordinator finished only after \
                Alice and Bob had committed."
            .to_owned();
    };
    let stuck = names(in_doubt(end)).map(|name| format!("Only {name} is in doubt. "));
    let stuck = stuck.unwrap_or_default();
    format!("{stuck}{released} got PREPARE before ABORT, so ABORT had a reservation to release.")
}

/// Explains why the participants did not reach opposite outcomes.
fn agreement(game: &CommitGame, moves: &[Move], states: &[State]) -> Option<String> {
    let transitions = moves.iter().zip(states).map(|(next, before)| game.transition(before, *next));
    let events: Vec<_> = transitions.flat_map(|transition| transition.events).collect();
    let mut decisions = events.iter().filter_map(|event| match event {
        Event::Logged(_, TraceKind::DecisionRecorded { decision, .. }) => Some(*decision),
        _ => None,
    });
    let first = decisions.next()?;
    let name = message_name(first);
    if states.last()?.coordinator(0).fence == 1 {
        return Some(format!(
            "The coordinator finished without a second vote, so {name} was the only decision that \
             Alice and Bob could receive."
        ));
    }
    if decisions.all(|later| later == first) {
        let cause =
            events.iter().rev().find_map(no_vote).unwrap_or("Every vote was yes".to_owned());
        return Some(format!("{cause}, and the coordinator logged only {name} in both epochs."));
    }
    let [alice, bob] = [ALICE, BOB].map(|account| first_decision(moves, states, account));
    let second = message_name(first.opposite());
    let outcome = match alice == bob {
        true => format!("both participants followed {alice}"),
        false => format!("Alice followed {alice}, and Bob followed {bob}"),
    };
    let rejecter = events.iter().find_map(|event| match event {
        Event::Sent(route, Message::Ack { answer: Answer::Stale, .. }) => {
            Some(NAMES[route.account])
        }
        _ => None,
    });
    let cause = rejecter.map_or("Each keeps the first decision that it gets".to_owned(), |name| {
        format!("{name} got no PREPARE before epoch 2, so {name} stored 2 and rejected epoch 1")
    });
    Some(format!("The coordinator logged {name} and then {second}, but {outcome}. {cause}."))
}

fn no_vote(event: &Event) -> Option<String> {
    match event {
        Event::Released { route, has_failed: true, .. } => {
            Some(format!("A PREPARE to {} failed", NAMES[route.account]))
        }
        Event::Sent(route, Message::Vote { vote: Vote::No(reason), attempt, .. }) => {
            let cause = match reason {
                NoVoteReason::AlreadyCommitted => "COMMIT",
                NoVoteReason::AlreadyAborted => "ABORT",
                _ => "a message from epoch 2",
            };
            let name = NAMES[route.account];
            Some(format!("{name} voted no in epoch {attempt} after receiving {cause}"))
        }
        _ => None,
    }
}

/// Names the decision that a participant followed.
fn first_decision(moves: &[Move], states: &[State], account: usize) -> String {
    let followed = moves.iter().zip(&states[1..]).find_map(|(next, after)| {
        let Move::Deliver(message) = next else { return None };
        (after.hold(0, account)? != HoldState::Prepared).then_some(message)
    });
    followed.map_or("neither".to_owned(), |message| {
        let decision = message.route.kind.operation().to_ascii_uppercase();
        format!("epoch {}'s {decision}", message.attempt)
    })
}
