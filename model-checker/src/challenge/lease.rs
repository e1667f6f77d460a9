//! The lease challenges: a model's clients call a lease authority and a ledger, and a win breaks the
//! model's rule.
//!
//! A move takes a client's next step, including its request and response. Time passes only when the
//! learner lets the lease expire.

mod actors;
mod catalog;
mod clients;
mod miss;
mod script;
mod services;
mod system;

use core::fmt;

use ::script::Script;
use ::script::job::Interpreter;
use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;

use super::game::{Game, budget_note, describe_bounds, dollars};
use super::{Actor, Choice, Error, MoveKind};
use crate::replay::Replay;
pub(super) use catalog::CHALLENGES;
use clients::Steps;
use services::AuthorityCode;
use system::{Damage, State};

/// The names of a model's clients, by index.
const CLIENTS: [&str; 3] = ["A", "B", "C"];
/// The names of a model's objects.
const LEASE: &str = "lock";
const LEDGER: &str = "ledger";

/// A lease challenge, with or without a fix.
pub(super) struct Design {
    /// The TypeScript, which has the clients and the rule.
    model: &'static str,
    lease: LeaseRules,
    fence: FenceRules,
    /// The moves that are played before the learner's first.
    opening: &'static [Move],
    /// The clients that never pause until their lease expires.
    punctual: &'static [usize],
    n_expiries: u8,
    /// How many responses to A's write can be dropped.
    n_drops: u8,
    authority_code: Option<AuthorityCode>,
}

/// A design whose model is compiled.
pub(super) struct LeaseGame {
    design: Design,
    model: Script,
    /// The steps of each client.
    steps: Vec<Steps>,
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

impl LeaseGame {
    /// `flawed` is the same challenge without a fix.
    pub(super) fn new(design: Design, flawed: &Design) -> Result<Self, Error> {
        let parse = |source| ::script::parse(source).map_err(|error| Error::Model(error.problem));
        let model = parse(design.model)?;
        let original = (design.model != flawed.model).then(|| parse(flawed.model)).transpose()?;
        let steps = Steps::of_each(&model, original.as_ref().unwrap_or(&model));
        Ok(Self { design, model, steps })
    }

    fn interpreter(&self, client: usize) -> Interpreter<'_> {
        let variant = self.model.default_variant();
        self.model
            .interpreter(variant, CLIENTS[client])
            .expect("a model names its clients in order")
    }

    fn n_clients(&self) -> usize {
        self.steps.len()
    }

    /// The title of the rule that a win breaks.
    fn rule(&self) -> &str {
        &self.interpreter(0).code.model.rules[0].title
    }

    fn expiry_note(&self, state: &State) -> String {
        match state.holder() {
            _ if state.n_expiries == self.design.n_expiries => "no pauses left".to_owned(),
            None => "no client holds the lease".to_owned(),
            Some(holder) if self.design.punctual.contains(&holder) => {
                format!("{} always finishes in time", CLIENTS[holder])
            }
            Some(_) => match self.design.n_expiries - state.n_expiries {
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
        self.design.opening.iter().fold(State::new(self), |state, next| self.play(&state, *next))
    }

    fn is_unfenced(&self) -> bool {
        self.design.fence.guard == Guard::None
    }

    fn offered(&self, _state: &State) -> Vec<Move> {
        let drop = (self.design.n_drops > 0).then_some(Move::DropResponse(0));
        (0..self.n_clients()).map(Move::Run).chain([Move::Expire]).chain(drop).collect()
    }

    fn is_enabled(&self, state: &State, offered: Move) -> bool {
        match offered {
            Move::Run(client) => !state.clients[client].job.has_ended(),
            Move::DropResponse(client) => {
                state.n_drops < self.design.n_drops
                    && self.place(state, client).is_some_and(|place| place.call == "write")
            }
            Move::Expire => {
                state.n_expiries < self.design.n_expiries
                    && state.holder().is_some_and(|holder| !self.design.punctual.contains(&holder))
            }
        }
    }

    fn play(&self, state: &State, enabled: Move) -> State {
        self.transition(state, enabled).after
    }

    fn is_won(&self, state: &State) -> bool {
        state.breaks_rule
    }

    fn is_finished(&self, state: &State) -> bool {
        state.clients.iter().all(|client| client.job.has_ended())
    }

    fn wrong_damage(&self, state: &State) -> Option<String> {
        miss::wrong_damage(state)
    }

    fn explain_miss(&self, moves: &[Move], states: &[State]) -> Option<String> {
        miss::explain(self, moves, states)
    }

    fn responses(&self, state: &State, enabled: Move) -> Option<Vec<&'static str>> {
        let transition = self.transition(state, enabled);
        let Some(execution) = transition.execution else { return Some(Vec::new()) };
        let has_stopped = transition.after.clients[execution.client].has_given_up;
        (has_stopped || !self.runs_added_line(state, enabled))
            .then(|| vec![execution.outcome.kind()])
    }

    fn runs_added_line(&self, state: &State, enabled: Move) -> bool {
        let Move::Run(client) = enabled else { return false };
        self.place(state, client).is_some_and(|place| self.steps[client].is_added(place.line))
    }

    fn choice(&self, state: &State, offered: Move) -> Choice {
        let (label, actor, note, kind) = match offered {
            Move::Run(client) => {
                let (name, place) = (CLIENTS[client], self.place(state, client));
                let end = if state.clients[client].has_given_up { "gave up" } else { "finished" };
                let note = place.is_none().then(|| end.to_owned());
                let line = place.map(|place| clients::word(place.call).to_owned());
                let kind = MoveKind::Step { client: name.to_owned(), line };
                (format!("Run {name}'s next line"), Some(name.to_owned()), note, kind)
            }
            Move::DropResponse(client) => {
                let label = format!("Run {}'s write and drop the response", CLIENTS[client]);
                let note = budget_note(self.design.n_drops - state.n_drops, self.design.n_drops);
                let (client, from) = (CLIENTS[client].to_owned(), LEDGER.to_owned());
                (label, None, Some(note), MoveKind::DropResponse { client, from })
            }
            Move::Expire => {
                let kind = MoveKind::Pause(state.holder().map(|it| CLIENTS[it].to_owned()));
                ("Let the lease expire".to_owned(), None, Some(self.expiry_note(state)), kind)
            }
        };
        let is_enabled = self.is_enabled(state, offered);
        Choice { id: offered.to_string(), label, actor, is_enabled, note, kind }
    }

    fn actors(&self, moves: &[Move]) -> Vec<Actor> {
        actors::describe(self, moves)
    }

    fn services(&self) -> Vec<Actor> {
        services::describe(&self.design)
    }

    fn replay(&self, moves: &[Move]) -> Replay {
        script::build(self, moves)
    }

    fn completed_replay(&self, moves: &[Move]) -> Replay {
        script::build_completed(self, moves)
    }

    fn damage(&self, state: &State) -> String {
        let Some(Damage { client, is_lost }) = state.damage() else { return String::new() };
        format!(
            "{}'s {} {}: the balance is {}, and should be {}.",
            CLIENTS[client],
            state.clients[client].update(),
            if is_lost { "is lost" } else { "was applied twice" },
            dollars(state.balance()),
            dollars(state.expected_balance())
        )
    }

    fn guarantee(&self, _state: &State) -> String {
        format!("{}.", self.rule())
    }

    fn ledger_harm(&self, state: &State) -> Option<String> {
        let Damage { client, .. } = state.damage().filter(|damage| !damage.is_lost)?;
        Some(format!("{} applied twice", state.clients[client].update()))
    }

    fn bounds(&self) -> String {
        let budgets = [
            (self.design.n_expiries, "lease expiry", "lease expiries"),
            (self.design.n_drops, "dropped response", "dropped responses"),
        ];
        describe_bounds(&format!("{} clients", self.n_clients()), &budgets)
    }
}
