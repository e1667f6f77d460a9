//! The repairs that a learner attacks. Each is a goal's game with a changed program.

use super::race::{self, Race};
use super::retry::Retry;
use super::{Choice, Kind};
use crate::engine::program::{Line, Program};

const A: Choice = Choice::Run(race::A);
const B: Choice = Choice::Run(race::B);

pub(super) fn with_token() -> Program {
    Program { sends_token: true, ..Program::locking() }
}

/// A's charge must erase B's deposit.
pub(super) fn deposit(program: &Program) -> Race {
    Race::new(program, [-5, 20], race::B)
}

/// B's purchase must erase A's.
pub(super) fn purchases(program: &Program) -> Race {
    Race::new(program, [-60, -30], race::A)
}

/// A repair's game, and the moves of Show me, a clicker and a presenter's what-if.
pub(super) fn find(id: &str) -> Option<(Kind, &'static [Choice])> {
    use Choice::{Alarm, Expire, LoseReply, LoseRequest};
    const LATE_WRITE: &[Choice] = &[A, A, Expire, B, B, B, A];
    const EARLY_WRITE: &[Choice] = &[A, A, Expire, B, B, A, B];
    const LOST_REPLY: &[Choice] = &[A, A, A, LoseReply, A];
    let (plain, fenced) = (Program::locking(), Program::locking().fenced());
    let keyed = Program { sends_key: true, ..fenced.clone() };
    Some(match id {
        "stale-write-1" => (deposit(&plain).with_ttl(300_000).into(), LATE_WRITE),
        "stale-write-2" => {
            (deposit(&plain.with(Line::Renew)).into(), &[A, A, A, Expire, B, B, B, B, A])
        }
        "stale-write-3" => (
            deposit(&Program { has_watchdog: true, ..plain }).into(),
            &[A, Alarm, A, Expire, B, B, B, A],
        ),
        "stale-write-4" => (deposit(&with_token()).into(), LATE_WRITE),
        "gap-1" => (purchases(&with_token()).into(), EARLY_WRITE),
        "gap-2" => {
            (purchases(&with_token().with(Line::Read)).into(), &[A, A, A, Expire, B, B, B, A, B])
        }
        "gap-3" => (purchases(&fenced).into(), &[A, A, A, Expire, B, B, B, A]),
        "gap-4" => (purchases(&Program { sleep_ms: 10_000, ..with_token() }).into(), EARLY_WRITE),
        "double-refund-1" => {
            (Retry::new(Program { gives_up: true, ..fenced }).into(), &[A, A, A, LoseRequest, A])
        }
        "double-refund-2" => (Retry::new(Program { draws_key: true, ..keyed }).into(), LOST_REPLY),
        "double-refund-3" => (Retry::new(keyed).into(), LOST_REPLY),
        "lock-free-2" => {
            let unlocked = Program { lines: vec![Line::Read, Line::Write], ..Program::default() };
            (deposit(&unlocked).into(), &[A, Expire, B, B, A])
        }
        "lock-free-3" => (deposit(&Program::adding()).into(), &[Expire, B, A]),
        _ => return None,
    })
}
