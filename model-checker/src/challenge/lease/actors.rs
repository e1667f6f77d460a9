//! Each client's code, with its results so far.

use protocol::fence::{FenceReply, Guard};
use protocol::lease::LeaseReply;

use super::system::{Execution, Outcome, State};
use super::{CLIENTS, LeaseGame, Line, Move, Program, WriteOption};
use crate::challenge::game::dollars;
use crate::challenge::{Actor, CodeLine};

/// The handlers below the write of a client that retries.
const RETRY_HANDLERS: [&str; 2] = ["  on timeout: send it again", "  on rejection: start over"];

pub(super) fn describe(game: &LeaseGame, moves: &[Move]) -> Vec<Actor> {
    let mut comments: Vec<Vec<Option<String>>> =
        game.programs.iter().map(|program| vec![None; program.lines.len()]).collect();
    let mut state = State::new(game);
    for next in game.opening.iter().chain(moves) {
        let transition = game.transition(&state, *next);
        state = transition.after;
        if let Some(Execution { client, position, outcome, .. }) = transition.execution {
            // A client that starts over leaves its earlier results behind.
            comments[client][position..].fill(None);
            comments[client][position] = Some(comment(&outcome, &state));
        }
    }
    let actor = |(client, comments): (usize, Vec<Option<String>>)| Actor {
        id: CLIENTS[client].to_owned(),
        name: format!("Client {}", CLIENTS[client]),
        code: code(game, &game.programs[client], state.clients[client].position, comments),
    };
    comments.into_iter().enumerate().map(actor).collect()
}

fn code(
    game: &LeaseGame,
    program: &Program,
    current: Option<usize>,
    comments: Vec<Option<String>>,
) -> Vec<CodeLine> {
    let mut code = Vec::new();
    for (position, (line, comment)) in program.lines.iter().zip(comments).enumerate() {
        let is_current = current == Some(position);
        code.push(CodeLine { text: text(game, program, *line), comment, is_current });
        if *line == Line::Write && program.retries {
            code.extend(RETRY_HANDLERS.map(CodeLine::plain));
        }
    }
    code
}

fn text(game: &LeaseGame, program: &Program, line: Line) -> String {
    let text = match line {
        Line::Acquire => "token = lock.acquire(TTL)",
        Line::Claim => "ledger.claim(token)",
        Line::Read if program.write == WriteOption::Version => "old, v = ledger.read(token)",
        Line::Read if game.fence.fence_reads => "old = ledger.read(token)",
        Line::Read => "old = ledger.read()",
        Line::Reread => "if ledger.read() != old: stop",
        Line::CheckClock => "if lock.expired(): stop",
        Line::Renew if game.added == Some(Line::Renew) => "lock.renew(token)",
        Line::Renew => "token = lock.renew(token)",
        Line::Release => "lock.release(token)",
        Line::Write => {
            let sign = if program.delta < 0 { '-' } else { '+' };
            let token = if game.fence.guard == Guard::None { "" } else { ", token" };
            let option = match program.write {
                WriteOption::Nothing => "",
                WriteOption::Version => ", v",
                WriteOption::SameKey => ", charge.id",
                WriteOption::NewKey => ", uuid()",
            };
            return format!("ledger.write(old {sign} {}{token}{option})", program.delta.abs());
        }
    };
    text.to_owned()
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
