//! The moves that a state offers, with their preconditions and labels.

use protocol::transaction::Decision;
use protocol::transaction::account::HoldState;
use protocol::transaction::coordinator::Phase;

use super::moves::{APP, Kind, MessageId, Move, Route};
use super::{ACCOUNTS, ALICE, BOB, CommitGame, NAMES, OnTimeout, State, TRANSACTIONS};
use crate::challenge::game::{Game as _, budget_note};
use crate::challenge::{Choice, MoveKind};

pub(super) fn offered(game: &CommitGame, state: &State) -> Vec<Move> {
    let mut moves: Vec<Move> = state.in_flight().map(Move::Deliver).collect();
    let budget = game.budget;
    moves.extend((budget.retries > 0).then_some(Move::Retry));
    if budget.participant_timeouts > 0 {
        moves.extend([ALICE, BOB].map(Move::Timeout));
    }
    moves.extend((budget.vote_timeouts > 0).then_some(Move::VoteTimeout));
    if state.remaining.failures > 0 {
        let prepares = state.in_flight().filter(|message| message.route.kind == Kind::Prepare);
        moves.extend(prepares.map(Move::Fail));
    }
    moves.extend((budget.crashes > 0).then_some(Move::Crash));
    moves.extend(state.is_down.then_some(Move::Restart));
    moves
}

pub(super) fn is_enabled(game: &CommitGame, state: &State, offered: Move) -> bool {
    obstacle(game, state, offered).is_none()
        && budget(game, state, offered).is_none_or(|(n_left, _)| n_left > 0)
}

/// How many more times a limited move can be played, and its limit.
fn budget(game: &CommitGame, state: &State, offered: Move) -> Option<(u8, u8)> {
    let (left, total) = (state.remaining, game.budget);
    match offered {
        Move::Deliver(_) | Move::Restart => None,
        Move::Fail(_) => Some((left.failures, total.failures)),
        Move::Retry => Some((left.retries, total.retries)),
        Move::VoteTimeout => Some((left.vote_timeouts, total.vote_timeouts)),
        Move::Timeout(_) => Some((left.participant_timeouts, total.participant_timeouts)),
        Move::Crash => Some((left.crashes, total.crashes)),
    }
}

/// Why the move can't be played, apart from its budget.
fn obstacle(game: &CommitGame, state: &State, offered: Move) -> Option<&'static str> {
    match offered {
        Move::Timeout(account) if state.hold(0, account) != Some(HoldState::Prepared) => {
            Some("not in doubt")
        }
        Move::Timeout(account)
            if game.on_timeout == OnTimeout::AskPeer && state.hold(0, 1 - account).is_none() =>
        {
            Some("the peer hasn't voted")
        }
        Move::Timeout(_) | Move::Restart => None,
        // Messages wait in the sender's outbox, so none leave or reach a coordinator that is down.
        _ if state.is_down => Some("the coordinator is down"),
        Move::Retry if game.retries_only_aborts && state.outcome != Some(Decision::Abort) => {
            Some("only after an abort")
        }
        Move::VoteTimeout if state.coordinator(0).phase != Phase::Preparing => {
            Some("voting is over")
        }
        _ => None,
    }
}

pub(super) fn choice(game: &CommitGame, state: &State, offered: Move) -> Choice {
    let (label, actor) = match offered {
        Move::Deliver(message) => {
            let Route { txn, account, kind } = message.route;
            let recipient =
                if kind.is_from_coordinator() { ACCOUNTS[account] } else { TRANSACTIONS[txn] };
            (format!("Deliver {}", describe(game, state, message)), Some(recipient))
        }
        Move::Fail(message) => (format!("Fail {}", describe(game, state, message)), None),
        Move::Retry => ("Send the request again".to_owned(), Some(APP)),
        Move::VoteTimeout => ("Let the vote time out".to_owned(), None),
        Move::Timeout(account) => {
            (format!("Let {} time out", NAMES[account]), Some(ACCOUNTS[account]))
        }
        Move::Crash => ("Crash the coordinator".to_owned(), None),
        Move::Restart => ("Restart the coordinator".to_owned(), None),
    };
    let note = match (budget(game, state, offered), obstacle(game, state, offered)) {
        (Some((n_left @ 0, n_total)), _) | (Some((n_left, n_total)), None) => {
            Some(budget_note(n_left, n_total))
        }
        (_, obstacle) => obstacle.map(str::to_owned),
    };
    Choice {
        id: offered.to_string(),
        label,
        actor: actor.map(str::to_owned),
        is_enabled: is_enabled(game, state, offered),
        note,
        kind: move_kind(state, offered),
    }
}

fn move_kind(state: &State, offered: Move) -> MoveKind {
    match offered {
        Move::Deliver(message) | Move::Fail(message) => {
            let Route { txn, account, kind } = message.route;
            let (txn, account) = (TRANSACTIONS[txn].to_owned(), ACCOUNTS[account].to_owned());
            let (from, to) =
                if kind.is_from_coordinator() { (txn, account) } else { (account, txn) };
            let earlier = state.in_flight().take_while(|other| *other != message);
            MoveKind::Message {
                from,
                to,
                operation: kind.operation().to_owned(),
                n_earlier: earlier.filter(|other| other.route == message.route).count(),
                fails: matches!(offered, Move::Fail(_)),
            }
        }
        Move::Crash => MoveKind::Crash(TRANSACTIONS[0].to_owned()),
        Move::Restart => MoveKind::Restart(TRANSACTIONS[0].to_owned()),
        Move::VoteTimeout => MoveKind::TimeOut(TRANSACTIONS[0].to_owned()),
        Move::Timeout(account) => MoveKind::TimeOut(ACCOUNTS[account].to_owned()),
        Move::Retry => MoveKind::Retry(APP.to_owned()),
    }
}

/// Names a message: `PREPARE to Bob`. Adds its transaction and its attempt where they matter.
fn describe(game: &CommitGame, state: &State, message: MessageId) -> String {
    let Route { txn, account, kind } = message.route;
    let (name, operation) = (NAMES[account], kind.operation().to_ascii_uppercase());
    let text = match kind {
        Kind::Vote => format!("{name}'s vote"),
        _ if game.has_one_transaction() => format!("{operation} to {name}"),
        _ => format!("{}'s {operation} to {name}", TRANSACTIONS[txn]),
    };
    let has_retried = state.remaining.retries < game.budget.retries;
    let has_twin = state.in_flight().any(|other| other.route == message.route && other != message);
    // Each retry starts one attempt and one epoch, so their numbers are equal.
    let noun = if game.has_epochs() { "epoch" } else { "attempt" };
    if has_retried || has_twin { format!("{text} ({noun} {})", message.attempt) } else { text }
}
