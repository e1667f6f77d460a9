//! The five lease challenges and their fixes.

use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::Rules as _;

use super::{AuthorityCode, Goal, LeaseGame, Line, Move, Program, WriteOption};
use crate::challenge::game::Definition;

pub(in crate::challenge) static CHALLENGES: [Definition<LeaseGame>; 5] = [
    Definition {
        slug: "lose-an-update",
        flawed: no_fence,
        fixes: &[
            ("longer-ttl", |game| game.ttl_minutes *= 2),
            ("check-clock", |game| game.insert(Line::CheckClock, Line::Write)),
            ("fence", |game| game.fence.guard = Guard::AtLeast),
        ],
    },
    Definition {
        slug: "get-past-the-fence",
        flawed: fenced_writes,
        fixes: &[
            ("strict", |game| game.fence.guard = Guard::Strict),
            ("claim", |game| game.insert(Line::Claim, Line::Read)),
            ("renew", |game| game.insert(Line::Renew, Line::Write)),
            ("reread", |game| game.insert(Line::Reread, Line::Write)),
        ],
    },
    Definition {
        slug: "renew-your-way-in",
        flawed: renewal_acquires,
        fixes: &[
            ("prove-grant", |game| game.lease.renew_proves_grant = true),
            ("claim", |game| game.insert_for(0, Line::Claim, Line::Write)),
            ("check-clock", |game| game.insert_for(0, Line::CheckClock, Line::Renew)),
        ],
    },
    Definition {
        slug: "reuse-a-token",
        flawed: counter_is_deleted,
        fixes: &[
            ("check-clock", |game| game.insert_for(0, Line::CheckClock, Line::Release)),
            ("renew", |game| game.insert(Line::Renew, Line::Write)),
            ("keep-counter", |game| game.lease.keep_token = true),
        ],
    },
    Definition {
        slug: "charge-twice",
        flawed: retries_without_a_key,
        fixes: &[
            ("compare-and-swap", |game| {
                game.fence.check_version = true;
                game.programs[0].write = WriteOption::Version;
            }),
            ("same-key", |game| {
                game.fence.remember_write_ids = true;
                game.programs[0].write = WriteOption::SameKey;
            }),
            ("new-key", |game| {
                game.fence.remember_write_ids = true;
                game.programs[0].write = WriteOption::NewKey;
            }),
        ],
    },
];

/// A starts with the lease. If B could go first, the flaw of the next challenge would defeat the
/// fence that fixes this one.
fn no_fence() -> LeaseGame {
    let mut game = fenced_writes();
    game.fence.guard = Guard::None;
    game.opening = &[Move::Run(0)];
    game.goal = Goal::LoseUpdateOf(1);
    game
}

fn fenced_writes() -> LeaseGame {
    LeaseGame {
        lease: LeaseRules::repaired(),
        fence: FenceRules {
            guard: Guard::AtLeast,
            fence_reads: false,
            remember_write_ids: false,
            check_version: false,
            ..FenceRules::repaired()
        },
        ttl_minutes: 30,
        programs: vec![writer(-5), writer(20)],
        added: None,
        opening: &[],
        n_expiries: 1,
        n_drops: 0,
        goal: Goal::LoseAnyUpdate,
        authority_code: None,
    }
}

fn fenced_reads_and_writes() -> LeaseGame {
    let mut game = fenced_writes();
    game.fence.fence_reads = true;
    game
}

fn renewal_acquires() -> LeaseGame {
    let mut game = fenced_reads_and_writes();
    game.lease.renew_proves_grant = false;
    game.authority_code = Some(AuthorityCode::Renewal);
    game.lease.holder_has_nonce = false;
    game.programs[0].lines =
        vec![Line::Acquire, Line::Read, Line::Renew, Line::Write, Line::Release];
    game
}

fn counter_is_deleted() -> LeaseGame {
    let mut game = fenced_reads_and_writes();
    game.lease.keep_token = false;
    game.authority_code = Some(AuthorityCode::Release);
    let reader = Program { lines: vec![Line::Acquire, Line::Read, Line::Release], ..writer(0) };
    let punctual = |delta| Program { can_pause: false, ..writer(delta) };
    game.programs = vec![reader, punctual(20), punctual(-5)];
    game
}

fn retries_without_a_key() -> LeaseGame {
    let mut game = fenced_reads_and_writes();
    // A client that starts over may still hold the lease.
    game.lease.holder_has_nonce = false;
    game.programs[0] = Program { retries: true, ..writer(-30) };
    game.n_drops = 1;
    game.goal = Goal::RepeatUpdate;
    game
}

/// A read-modify-write under the lease.
fn writer(delta: i64) -> Program {
    let lines = vec![Line::Acquire, Line::Read, Line::Write, Line::Release];
    Program { lines, delta, can_pause: true, retries: false, write: WriteOption::Nothing }
}

impl LeaseGame {
    /// Adds `line` to every program that has the line `before`.
    fn insert(&mut self, line: Line, before: Line) {
        for client in 0..self.programs.len() {
            self.insert_for(client, line, before);
        }
    }

    fn insert_for(&mut self, client: usize, line: Line, before: Line) {
        let lines = &mut self.programs[client].lines;
        if let Some(index) = lines.iter().position(|other| *other == before) {
            lines.insert(index, line);
            self.added = Some(line);
        }
    }
}
