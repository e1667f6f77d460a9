//! The state and transitions of the lease challenges.
//!
//! The [interpreter](script::job) decides each request, and the Worker's state machines respond.

use protocol::fence::{
    Claim, FenceInput, FenceRecord, FenceReply, FenceRules, FencedResource, Guard,
};
use protocol::invariant::{Field, Judge as _};
use protocol::lease::{LeaseAuthority, LeaseInput, LeaseRecord, LeaseReply};
use protocol::machine::Fingerprints;
use protocol::object::{Reply, Request};
use protocol::trace::field::stored_column;
use protocol::trace::{JobTurn, ObjectRecord};
use script::job::{Clock, JobRun, Next, Place};
use script::{ClientCommand, GrantRef, Term, client};

use super::{CLIENTS, LEASE, LeaseGame, Move};
use crate::challenge::game::{dollars, valid};
use crate::machine::{step, step_with};

const RUNS: &str = "the tests run every line of a challenge's model";

#[derive(Clone, Default, Hash)]
pub(in crate::challenge) struct State {
    lease: LeaseRecord,
    ledger: FenceRecord,
    ledger_fingerprints: Fingerprints,
    pub(super) clients: Vec<Client>,
    now_ms: u64,
    pub(super) n_expiries: u8,
    pub(super) n_drops: u8,
    /// Whether the ledger's values break the model's rule.
    pub(super) breaks_rule: bool,
    opening_balance: i64,
}

/// A client's job, and what the explanations say about it.
#[derive(Clone, Default, Hash)]
pub(super) struct Client {
    pub(super) job: JobRun,
    /// Whether the job has ended with an error or an early `return`.
    pub(super) has_given_up: bool,
    /// The balance that the client read last.
    read: i64,
    /// What its write added to that balance, once the ledger has applied one.
    pub(super) amount: Option<i64>,
}

impl Client {
    /// Names the client's update: `$20 deposit`.
    pub(super) fn update(&self) -> String {
        let amount = self.amount.unwrap_or(0);
        format!("{} {}", dollars(amount.abs()), if amount < 0 { "charge" } else { "deposit" })
    }
}

/// A client whose update the balance omits, or else includes twice.
pub(super) struct Damage {
    pub(super) client: usize,
    pub(super) is_lost: bool,
}

/// The result of a move.
pub(super) enum Outcome {
    Lease(LeaseReply),
    Ledger(FenceReply),
    /// The ledger sent this response, and the network dropped it.
    Dropped(FenceReply),
    Clock {
        is_valid: bool,
    },
}

impl Outcome {
    /// The outcome's name in scripts: `granted`.
    pub(super) fn kind(&self) -> &'static str {
        match self {
            Self::Lease(reply) => reply.into(),
            Self::Ledger(reply) => reply.into(),
            Self::Dropped(_) => "silence",
            Self::Clock { is_valid: true } => "valid",
            Self::Clock { is_valid: false } => "expired",
        }
    }

    /// What the client gets. A look at the clock has no response.
    fn received(&self) -> Option<client::Outcome> {
        match self {
            Self::Lease(reply) => Some(client::Outcome::Reply(Reply::Lease(reply.clone()))),
            Self::Ledger(reply) => Some(client::Outcome::Reply(Reply::Resource(reply.clone()))),
            Self::Dropped(_) => Some(client::Outcome::Silence),
            Self::Clock { .. } => None,
        }
    }
}

/// A client's move.
pub(super) struct Execution {
    pub(super) client: usize,
    /// Where the client stood before it.
    pub(super) place: Place,
    pub(super) outcome: Outcome,
    pub(super) starts_over: bool,
    /// The looks at the clock that followed, and are [no moves](super::Steps).
    pub(super) n_clock_reads: usize,
}

/// A move and its result.
pub(super) struct Transition {
    /// `None` if the lease expired.
    pub(super) execution: Option<Execution>,
    pub(super) after: State,
}

impl State {
    /// The state in which the ledger has the model's first values.
    pub(super) fn new(game: &LeaseGame) -> Self {
        let mut state =
            Self { clients: vec![Client::default(); game.n_clients()], ..Self::default() };
        // As in a script's setup, the first values are stored before the fence applies.
        let unfenced = FenceRules { guard: Guard::None, ..game.design.fence };
        for command in game.interpreter(0).code.opening_requests().expect(RUNS) {
            game.send(&mut state, command, unfenced);
        }
        Self { opening_balance: state.balance(), ..state }
    }

    /// The client that holds the lease, according to the lease authority.
    pub(super) fn holder(&self) -> Option<usize> {
        let holder = self.lease.holder.as_ref()?;
        CLIENTS.iter().position(|name| *name == holder.name.as_str())
    }

    pub(super) fn balance(&self) -> i64 {
        self.ledger.values.get("balance").map_or(0, |stored| stored.value)
    }

    /// The balance that has each applied update once.
    pub(super) fn expected_balance(&self) -> i64 {
        self.opening_balance + self.clients.iter().filter_map(|client| client.amount).sum::<i64>()
    }

    pub(super) fn damage(&self) -> Option<Damage> {
        let missing = self.expected_balance() - self.balance();
        self.clients.iter().enumerate().find_map(|(client, Client { amount, .. })| {
            let is_lost = *amount == Some(missing);
            (is_lost || *amount == Some(-missing)).then_some(Damage { client, is_lost })
        })
    }

    fn call_ledger(&mut self, rules: FenceRules, input: FenceInput) -> Outcome {
        let output = step_with::<FencedResource>(
            &self.ledger,
            &mut self.ledger_fingerprints,
            rules,
            0,
            input,
        );
        self.ledger = output.record;
        Outcome::Ledger(output.reply.expect("atomic writes respond immediately"))
    }

    fn clock(&self) -> Clock {
        Clock { run_ms: self.now_ms, offset_ms: 0 }
    }
}

impl LeaseGame {
    /// Where the client stands, or `None` if its job has ended.
    pub(super) fn place(&self, state: &State, client: usize) -> Option<Place> {
        self.interpreter(client).place(&state.clients[client].job)
    }

    pub(super) fn transition(&self, before: &State, enabled: Move) -> Transition {
        let mut state = before.clone();
        let (Move::Run(client) | Move::DropResponse(client)) = enabled else {
            (state.n_expiries, state.now_ms) = (state.n_expiries + 1, state.lease.expires_at_ms);
            self.call_lease(&mut state, LeaseInput::Tick);
            return Transition { execution: None, after: state };
        };
        let place = self.place(before, client).expect("an enabled client has a next step");
        let next = self.interpreter(client).next(&before.clients[client].job, before.clock());
        let mut outcome = match next.expect(RUNS) {
            Next::Request(command) => self.send(&mut state, *command, self.design.fence),
            _ => Outcome::Clock { is_valid: true },
        };
        if let Outcome::Ledger(reply) = &outcome {
            self.observe(&mut state, client, reply);
            if matches!(enabled, Move::DropResponse(_)) {
                (state.n_drops, outcome) = (state.n_drops + 1, Outcome::Dropped(reply.clone()));
            }
        }
        let turn = self.advance(&mut state, client, outcome.received());
        if let Outcome::Clock { is_valid } = &mut outcome {
            *is_valid = turn == Some(JobTurn::Continues);
        }
        let mut n_clock_reads = 0;
        while self
            .place(&state, client)
            .is_some_and(|it| self.steps[client].position(it.line).is_none())
        {
            self.advance(&mut state, client, None);
            n_clock_reads += 1;
        }
        let starts_over = turn == Some(JobTurn::Retries);
        let execution = Execution { client, place, outcome, starts_over, n_clock_reads };
        Transition { execution: Some(execution), after: state }
    }

    /// Runs the code after the client's next step. `None` if the client sends its request again.
    fn advance(
        &self,
        state: &mut State,
        client: usize,
        received: Option<client::Outcome>,
    ) -> Option<JobTurn> {
        let (clock, own) = (state.clock(), &mut state.clients[client]);
        let turn = self
            .interpreter(client)
            .advance(&mut own.job, received.as_ref(), clock, &mut None)
            .expect(RUNS)?;
        own.has_given_up = turn.kind == JobTurn::Stops;
        Some(turn.kind)
    }

    /// Notes what a client has read or written, and checks the rule after a write.
    fn observe(&self, state: &mut State, client: usize, reply: &FenceReply) {
        let (balance, own) = (state.balance(), &mut state.clients[client]);
        match reply {
            FenceReply::Value { .. } => own.read = balance,
            FenceReply::Applied { .. } => {
                own.amount = Some(balance - own.read);
                let ledger = ObjectRecord::Resource(state.ledger.clone());
                let values = |(_, key): &Field| stored_column(&ledger, key.as_str());
                state.breaks_rule = !self.interpreter(client).code.holds(self.rule(), &values);
            }
            _ => {}
        }
    }

    fn send(&self, state: &mut State, command: ClientCommand, fence: FenceRules) -> Outcome {
        let request = match command {
            ClientCommand::Send { request, .. } => request,
            ClientCommand::Claim { under: GrantRef { token: Some(token), .. }, .. }
                if let [(false, Term::Number(token))] = token.terms[..] =>
            {
                let token = valid(token.cast_unsigned());
                Request::Claim(Claim { lease: valid(LEASE), token, after_loss: None })
            }
            other => unreachable!("no function sends {other:?}"),
        };
        let input = match request {
            Request::Acquire(acquire) => LeaseInput::Acquire(acquire),
            Request::Renew(renew) => LeaseInput::Renew(renew),
            Request::Release(release) => LeaseInput::Release(release),
            Request::Claim(claim) => return state.call_ledger(fence, FenceInput::Claim(claim)),
            Request::Read(read) => return state.call_ledger(fence, FenceInput::Read(read)),
            Request::Write(write) => return state.call_ledger(fence, FenceInput::Write(write)),
            other => unreachable!("neither a lease nor a resource takes {other:?}"),
        };
        Outcome::Lease(self.call_lease(state, input).expect("every request gets a response"))
    }

    fn call_lease(&self, state: &mut State, input: LeaseInput) -> Option<LeaseReply> {
        let output = step::<LeaseAuthority>(&state.lease, self.design.lease, state.now_ms, input);
        state.lease = output.record;
        output.reply
    }
}
