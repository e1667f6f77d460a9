//! The repairs that a learner attacks. Each is a goal's game with a changed program.

use super::race::{self, Race};
use super::retry::Retry;
use super::{Choice, Kind};
use crate::engine::program::{
    ACQUIRE, ADD, AWAITED_RELEASE, CLAIM, FENCED_WRITE, KEYED_WRITE, Program, READ, RELEASE, RENEW,
    WRITE,
};

const A: Choice = Choice::Run(race::A);
const B: Choice = Choice::Run(race::B);

pub(super) const PLAIN: &[&str] = &[ACQUIRE, READ, WRITE, RELEASE];
pub(super) const WITH_TOKEN: &[&str] = &[ACQUIRE, READ, FENCED_WRITE, RELEASE];

/// A's charge must erase B's deposit.
pub(super) fn deposit(job: &[&str]) -> Race {
    Race::new(&Program::new(job), [-5, 20], race::B)
}

/// B's purchase must erase A's.
pub(super) fn purchases(job: &[&str]) -> Race {
    Race::new(&Program::new(job), [-60, -30], race::A)
}

/// One lost message must make A pay its refund twice. `write` is the line that pays it.
pub(super) fn refund(write: &str) -> Retry {
    Retry::new(Program::new(&[ACQUIRE, CLAIM, READ, write, AWAITED_RELEASE]))
}

/// The game of a repair whose program is here, and not a job in its lesson's script.
pub(super) fn game(id: &str) -> Option<Kind> {
    Some(match id {
        "stale-write-1" => deposit(PLAIN).with_ttl(300_000).into(),
        "stale-write-2" => deposit(&[ACQUIRE, READ, RENEW, WRITE, RELEASE]).into(),
        "stale-write-3" => deposit(&["acquire lock ttl=30s watchdog", READ, WRITE, RELEASE]).into(),
        "stale-write-4" => deposit(WITH_TOKEN).into(),
        "gap-1" => purchases(WITH_TOKEN).into(),
        "gap-2" => {
            let check = "latest = read ledger balance token=none\nretry if latest != balance";
            purchases(&[ACQUIRE, READ, check, FENCED_WRITE, RELEASE]).into()
        }
        "gap-3" => purchases(&[ACQUIRE, CLAIM, READ, FENCED_WRITE, RELEASE]).into(),
        "gap-4" => purchases(&[ACQUIRE, "sleep 10s", READ, FENCED_WRITE, RELEASE]).into(),
        "double-refund-1" => {
            let acquire = "acquire lock ttl=30s or stop";
            let job = ["on failure stop", acquire, CLAIM, READ, FENCED_WRITE, RELEASE];
            Retry::new(Program::new(&job)).into()
        }
        "double-refund-2" => refund("apply ledger balance+=20 id=random").into(),
        "double-refund-3" => refund(KEYED_WRITE).into(),
        "lock-free-2" => deposit(&[READ, WRITE]).into(),
        "lock-free-3" => deposit(&[ADD]).into(),
        _ => return None,
    })
}

/// The moves of Show me, a clicker and a presenter's what-if.
pub(super) fn moves(id: &str) -> Option<&'static [Choice]> {
    use Choice::{Alarm, Expire, LoseReply, LoseRequest};
    Some(match id {
        "stale-write-1" | "stale-write-4" => &[A, A, Expire, B, B, B, A],
        "stale-write-2" => &[A, A, A, Expire, B, B, B, B, A],
        "stale-write-3" => &[A, Alarm, A, Expire, B, B, B, A],
        "gap-1" | "gap-4" => &[A, A, Expire, B, B, A, B],
        "gap-2" => &[A, A, A, Expire, B, B, B, A, B],
        "gap-3" => &[A, A, A, Expire, B, B, B, A],
        "double-refund-1" => &[A, A, A, LoseRequest, A],
        "double-refund-2" | "double-refund-3" => &[A, A, A, LoseReply, A],
        "lock-free-2" => &[A, Expire, B, B, A],
        "lock-free-3" => &[Expire, B, A],
        "double-charge-1" => &[A, A, A, Expire, B, B, B, B, A],
        "double-charge-2" => &[A, A, A, LoseRequest, A, A, A, A],
        "double-charge-3" => &[A, A, LoseReply, A, A, A, A, A, A],
        "expired-key-1" => &[A, B, B, B, Expire, A],
        "expired-key-2" => &[A, A, B, B, B, B, Expire, A],
        "expired-key-3" => &[A, A, A, A, LoseReply, Expire, A, A, A, A],
        _ => return None,
    })
}
