//! Each client's functions, with their results so far.

use std::collections::BTreeMap;

use protocol::fence::FenceReply;
use protocol::lease::LeaseReply;

use super::system::{Execution, Outcome, State};
use super::{CLIENTS, LeaseGame, Move};
use crate::challenge::game::dollars;
use crate::challenge::{Actor, CodeLine};

pub(super) fn describe(game: &LeaseGame, moves: &[Move]) -> Vec<Actor> {
    // Each client's results, by line.
    let mut comments = vec![BTreeMap::new(); game.n_clients()];
    let mut state = State::new(game);
    for next in game.design.opening.iter().chain(moves) {
        let transition = game.transition(&state, *next);
        state = transition.after;
        if let Some(Execution { client, place, outcome, .. }) = transition.execution {
            // A client that starts over leaves its earlier results behind.
            comments[client].retain(|line, _| *line < place.line);
            comments[client].insert(place.line, comment(&outcome, &state));
        }
    }
    let actor = |(client, mut comments): (usize, BTreeMap<usize, String>)| {
        let current = game.place(&state, client).map(|place| place.line);
        let line = |(index, text): (usize, &str)| CodeLine {
            text: text.to_owned(),
            comment: comments.remove(&index),
            is_current: current == Some(index),
        };
        let listing = game.interpreter(client).listing().into_iter();
        Actor {
            id: CLIENTS[client].to_owned(),
            name: format!("Client {}", CLIENTS[client]),
            code: listing.filter(|(_, text)| !text.is_empty()).map(line).collect(),
            is_typescript: true,
        }
    };
    comments.into_iter().enumerate().map(actor).collect()
}

fn comment(outcome: &Outcome, after: &State) -> String {
    let word = match outcome {
        Outcome::Lease(LeaseReply::Granted { token, .. }) => return token.to_string(),
        Outcome::Lease(LeaseReply::Refused { holder, .. }) => return format!("{holder} has it"),
        Outcome::Ledger(FenceReply::Value { .. } | FenceReply::Applied { .. }) => {
            return dollars(after.balance());
        }
        Outcome::Lease(LeaseReply::Released) | Outcome::Ledger(FenceReply::Claimed { .. }) => "ok",
        Outcome::Ledger(FenceReply::Duplicate { .. }) => "duplicate",
        Outcome::Lease(_) | Outcome::Ledger(_) => "rejected",
        Outcome::Dropped(_) => "timeout",
        Outcome::Clock { is_valid: true } => "not yet",
        Outcome::Clock { is_valid: false } => "expired",
    };
    word.to_owned()
}
