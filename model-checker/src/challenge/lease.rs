//! The lease challenges' model: clients run short programs against a lease authority and a ledger.
//!
//! A move runs one line, including its request and response. Time passes only when the learner lets
//! the lease expire, and then it advances by one TTL.

mod actors;
mod catalog;
mod miss;
mod script;
mod services;
mod system;

use core::fmt;

use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;

use super::game::{Game, budget_note, describe_bounds, dollars};
use super::{Actor, Choice, MoveKind};
use crate::replay::Replay;
pub(super) use catalog::CHALLENGES;
use services::AuthorityCode;
use system::State;

/// The client names, by index.
const CLIENTS: [&str; 3] = ["A", "B", "C"];
const LEASE: &str = "ledger-lock";
const OPENING_BALANCE: i64 = 100;

/// A lease challenge, with or without a fix.
pub(super) struct LeaseGame {
    lease: LeaseRules,
    fence: FenceRules,
    ttl_minutes: u64,
    programs: Vec<Program>,
    /// The line that the fix added to the programs.
    added: Option<Line>,
    /// The moves that are played before the learner's first.
    opening: &'static [Move],
    n_expiries: u8,
    n_drops: u8,
    goal: Goal,
    authority_code: Option<AuthorityCode>,
}

/// A client's code. A rejected request stops the client, unless it retries.
struct Program {
    lines: Vec<Line>,
    /// What the client adds to the balance.
    delta: i64,
    /// Whether the client can pause until its lease expires.
    can_pause: bool,
    /// Whether the client resends a write after a timeout, and starts over after a rejection.
    retries: bool,
    write: WriteOption,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Line {
    /// Repeats until the lease is granted.
    Acquire,
    Claim,
    Read,
    /// Reads again, and stops if the balance has changed.
    Reread,
    /// Stops if the lease has expired by the client's clock.
    CheckClock,
    Renew,
    Write,
    Release,
}

impl Line {
    fn word(self) -> &'static str {
        match self {
            Self::Acquire => "acquire",
            Self::Claim => "claim",
            Self::Read => "read",
            Self::Reread | Self::CheckClock => "check",
            Self::Renew => "renew",
            Self::Write => "write",
            Self::Release => "release",
        }
    }
}

/// What a write carries besides the value and the token.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WriteOption {
    Nothing,
    /// The version that the client read (compare-and-swap).
    Version,
    /// One idempotency key for all attempts.
    SameKey,
    /// A new idempotency key for each attempt.
    NewKey,
}

#[derive(Clone, Copy)]
enum Goal {
    /// The balance omits an update that the ledger applied.
    LoseAnyUpdate,
    /// The balance omits this client's update, which the ledger applied.
    LoseUpdateOf(usize),
    /// The balance includes an update twice.
    RepeatUpdate,
}

/// A move. Each number is a client's index.
#[derive(Clone, Copy)]
pub(super) enum Move {
    Run(usize),
    /// Runs the client's write, and drops the response.
    DropResponse(usize),
    Expire,
}

impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run(client) => f.write_str(&CLIENTS[*client].to_ascii_lowercase()),
            Self::DropResponse(client) => write!(f, "drop-{}", Self::Run(*client)),
            Self::Expire => f.write_str("expire"),
        }
    }
}

impl Program {
    /// Names the client's update: `$20 deposit`.
    fn update(&self) -> String {
        let kind = if self.delta < 0 { "charge" } else { "deposit" };
        format!("{} {kind}", dollars(self.delta.abs()))
    }
}

impl LeaseGame {
    /// The line that the client runs next, or `None` if it has ended.
    fn next_line(&self, state: &State, client: usize) -> Option<Line> {
        self.programs[client].lines.get(state.clients[client].position?).copied()
    }

    /// The client whose update is lost or repeated, as the goal requires.
    fn victim(&self, state: &State) -> Option<usize> {
        let is_lost = |client: usize| state.has_lost_update(client);
        (0..self.programs.len()).find(|client| match self.goal {
            Goal::LoseAnyUpdate => is_lost(*client),
            Goal::LoseUpdateOf(victim) => *client == victim && is_lost(victim),
            Goal::RepeatUpdate => state.updates[*client] > 1,
        })
    }

    fn expiry_note(&self, state: &State) -> String {
        match state.holder() {
            _ if state.n_expiries == self.n_expiries => "no pauses left".to_owned(),
            None => "no client holds the lease".to_owned(),
            Some(holder) if !self.programs[holder].can_pause => {
                format!("{} always finishes in time", CLIENTS[holder])
            }
            Some(_) => match self.n_expiries - state.n_expiries {
                1 => "1 pause left".to_owned(),
                n_left => format!("{n_left} pauses left"),
            },
        }
    }
}

impl Game for LeaseGame {
    type State = State;
    type Move = Move;

    fn start(&self) -> State {
        self.opening.iter().fold(State::new(self), |state, next| self.play(&state, *next))
    }

    fn is_unfenced(&self) -> bool {
        self.fence.guard == Guard::None
    }

    fn offered(&self, _state: &State) -> Vec<Move> {
        let clients = 0..self.programs.len();
        let retrying = clients.clone().filter(|client| self.programs[*client].retries);
        let drops = retrying.map(Move::DropResponse);
        clients.map(Move::Run).chain([Move::Expire]).chain(drops).collect()
    }

    fn is_enabled(&self, state: &State, offered: Move) -> bool {
        match offered {
            Move::Run(client) => self.next_line(state, client).is_some(),
            Move::DropResponse(client) => {
                state.n_drops < self.n_drops && self.next_line(state, client) == Some(Line::Write)
            }
            Move::Expire => {
                state.n_expiries < self.n_expiries
                    && state.holder().is_some_and(|holder| self.programs[holder].can_pause)
            }
        }
    }

    fn play(&self, state: &State, enabled: Move) -> State {
        self.transition(state, enabled).after
    }

    fn is_won(&self, state: &State) -> bool {
        self.victim(state).is_some()
    }

    fn is_finished(&self, state: &State) -> bool {
        (0..self.programs.len()).all(|client| self.next_line(state, client).is_none())
    }

    fn wrong_damage(&self, state: &State) -> Option<String> {
        miss::wrong_damage(self, state)
    }

    fn explain_miss(&self, moves: &[Move], states: &[State]) -> Option<String> {
        miss::explain(self, moves, states)
    }

    fn responses(&self, state: &State, enabled: Move) -> Option<Vec<&'static str>> {
        let transition = self.transition(state, enabled);
        let Some(execution) = transition.execution else { return Some(Vec::new()) };
        let has_stopped = transition.after.clients[execution.client].position.is_none();
        (has_stopped || self.added != Some(execution.line)).then(|| vec![execution.outcome.kind()])
    }

    fn runs_added_line(&self, state: &State, enabled: Move) -> bool {
        matches!(enabled, Move::Run(client) if self.next_line(state, client) == self.added)
    }

    fn choice(&self, state: &State, offered: Move) -> Choice {
        let (label, actor, note) = match offered {
            Move::Run(client) => {
                let name = CLIENTS[client];
                let has_ended = self.next_line(state, client).is_none();
                let end =
                    if state.clients[client].position.is_some() { "finished" } else { "gave up" };
                let note = has_ended.then(|| end.to_owned());
                (format!("Run {name}'s next line"), Some(name.to_owned()), note)
            }
            Move::DropResponse(client) => {
                let label = format!("Run {}'s write and drop the response", CLIENTS[client]);
                (label, None, Some(budget_note(self.n_drops - state.n_drops, self.n_drops)))
            }
            Move::Expire => {
                ("Let the lease expire".to_owned(), None, Some(self.expiry_note(state)))
            }
        };
        let is_enabled = self.is_enabled(state, offered);
        let kind = match offered {
            Move::Run(client) => MoveKind::Step {
                client: CLIENTS[client].to_owned(),
                line: self.next_line(state, client).map(|line| line.word().to_owned()),
            },
            Move::Expire => MoveKind::Pause(state.holder().map(|it| CLIENTS[it].to_owned())),
            Move::DropResponse(_) => MoveKind::Other,
        };
        Choice { id: offered.to_string(), label, actor, is_enabled, note, kind }
    }

    fn actors(&self, moves: &[Move]) -> Vec<Actor> {
        actors::describe(self, moves)
    }

    fn services(&self) -> Vec<Actor> {
        services::describe(self)
    }

    fn replay(&self, moves: &[Move]) -> Replay {
        script::build(self, moves)
    }

    fn completed_replay(&self, moves: &[Move]) -> Replay {
        script::build_completed(self, moves)
    }

    fn damage(&self, state: &State) -> String {
        let Some(victim) = self.victim(state) else { return String::new() };
        let written = self.programs.iter().zip(state.has_written).filter(|(_, has)| *has);
        let expected = OPENING_BALANCE + written.map(|(program, _)| program.delta).sum::<i64>();
        let fate = if state.updates[victim] == 0 { "is lost" } else { "was applied twice" };
        format!(
            "{}'s {} {fate}: the balance is {}, and should be {}.",
            CLIENTS[victim],
            self.programs[victim].update(),
            dollars(state.balance()),
            dollars(expected)
        )
    }

    fn guarantee(&self, _state: &State) -> String {
        match self.goal {
            Goal::LoseAnyUpdate => "No update is lost.".to_owned(),
            Goal::LoseUpdateOf(victim) => format!("{}'s update isn't lost.", CLIENTS[victim]),
            Goal::RepeatUpdate => "No update is applied twice.".to_owned(),
        }
    }

    fn ledger_harm(&self, state: &State) -> Option<String> {
        let victim = self.victim(state).filter(|_| matches!(self.goal, Goal::RepeatUpdate))?;
        Some(format!("{} applied twice", self.programs[victim].update()))
    }

    fn bounds(&self) -> String {
        let budgets = [
            (self.n_expiries, "lease expiry", "lease expiries"),
            (self.n_drops, "dropped response", "dropped responses"),
        ];
        describe_bounds(&format!("{} clients", self.programs.len()), &budgets)
    }
}
