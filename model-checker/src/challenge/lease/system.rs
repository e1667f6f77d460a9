//! The state and transitions of the lease challenges.

use protocol::fence::{
    Claim, FenceInput, FenceRecord, FenceReply, FencedResource, Read, Stored, Write,
};
use protocol::lease::{
    Acquire, LeaseAuthority, LeaseInput, LeaseRecord, LeaseReply, Release, Renew,
};

use super::{CLIENTS, LEASE, LeaseGame, Line, Move, OPENING_BALANCE, WriteOption};
use crate::challenge::game::valid;
use crate::machine::step;

const KEY: &str = "balance";

/// How many times a balance includes each client's update.
type Updates = [u8; CLIENTS.len()];

#[derive(Clone, Hash)]
pub(in crate::challenge) struct State {
    lease: LeaseRecord,
    ledger: FenceRecord,
    pub(super) clients: Vec<Client>,
    pub(super) n_expiries: u8,
    pub(super) n_drops: u8,
    /// The updates in the ledger's balance.
    pub(super) updates: Updates,
    /// Whether the ledger has applied a write from each client.
    pub(super) has_written: [bool; CLIENTS.len()],
}

/// A client's local variables.
#[derive(Clone, Default, Hash)]
pub(super) struct Client {
    /// The index of the next line. `None` if the client gave up.
    pub(super) position: Option<usize>,
    pub(super) token: u64,
    /// The number of expiries before the client's latest grant or renewal.
    granted_at: u8,
    pub(super) balance: i64,
    version: u64,
    /// The updates in the balance that the client read.
    updates: Updates,
    n_writes: u8,
}

/// The result of a line.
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
}

/// A line that a client ran.
pub(super) struct Execution {
    pub(super) client: usize,
    pub(super) position: usize,
    pub(super) line: Line,
    pub(super) outcome: Outcome,
}

/// A move and its result.
pub(super) struct Transition {
    /// `None` if the lease expired.
    pub(super) execution: Option<Execution>,
    pub(super) after: State,
}

impl State {
    pub(super) fn new(game: &LeaseGame) -> Self {
        let mut ledger = FenceRecord::default();
        let opening = Stored { value: OPENING_BALANCE, token: 0, version: 1 };
        ledger.values.insert(KEY.to_owned(), opening);
        Self {
            lease: LeaseRecord::default(),
            ledger,
            clients: vec![Client { position: Some(0), ..Client::default() }; game.programs.len()],
            n_expiries: 0,
            n_drops: 0,
            updates: Updates::default(),
            has_written: Default::default(),
        }
    }

    /// The client that holds the lease, according to the lease authority.
    pub(super) fn holder(&self) -> Option<usize> {
        let holder = self.lease.holder.as_ref()?;
        CLIENTS.iter().position(|name| *name == holder.name.as_str())
    }

    pub(super) fn balance(&self) -> i64 {
        self.ledger.values.get(KEY).map_or(0, |stored| stored.value)
    }

    /// Whether the balance omits an update that the ledger applied for this client.
    pub(super) fn has_lost_update(&self, client: usize) -> bool {
        self.has_written[client] && self.updates[client] == 0
    }

    /// Whether a whole TTL has passed since the client's latest grant or renewal.
    pub(super) fn has_expired(&self, client: usize) -> bool {
        self.clients[client].granted_at < self.n_expiries
    }
}

impl LeaseGame {
    pub(super) fn transition(&self, before: &State, enabled: Move) -> Transition {
        let mut state = before.clone();
        let (Move::Run(client) | Move::DropResponse(client)) = enabled else {
            state.n_expiries += 1;
            self.call_lease(&mut state, LeaseInput::Tick);
            return Transition { execution: None, after: state };
        };
        let position = state.clients[client].position.expect("an enabled client has a next line");
        let line = self.programs[client].lines[position];
        let outcome = match (self.run_line(&mut state, client, line), enabled) {
            (Outcome::Ledger(reply), Move::DropResponse(_)) => {
                state.n_drops += 1;
                Outcome::Dropped(reply)
            }
            (outcome, _) => outcome,
        };
        let execution = Execution { client, position, line, outcome };
        state.clients[client].position = self.next_position(before, &execution);
        let local = &mut state.clients[client];
        match execution.outcome {
            Outcome::Lease(LeaseReply::Granted { token, .. }) => {
                (local.token, local.granted_at) = (token.get(), state.n_expiries);
            }
            Outcome::Ledger(FenceReply::Value { value, version, .. }) => {
                (local.balance, local.version) = (value.unwrap_or(0), version);
                local.updates = state.updates;
            }
            _ => {}
        }
        Transition { execution: Some(execution), after: state }
    }

    /// The idempotency key of the client's next write.
    pub(super) fn write_id(&self, state: &State, client: usize) -> Option<String> {
        match self.programs[client].write {
            WriteOption::Nothing | WriteOption::Version => None,
            WriteOption::SameKey => Some("key-1".to_owned()),
            WriteOption::NewKey => Some(format!("key-{}", state.clients[client].n_writes + 1)),
        }
    }

    /// The program's control flow.
    fn next_position(&self, before: &State, execution: &Execution) -> Option<usize> {
        let Execution { client, position, line, outcome } = execution;
        let has_succeeded = match (line, outcome) {
            (_, Outcome::Dropped(_))
            | (Line::Acquire, Outcome::Lease(LeaseReply::Refused { .. })) => {
                return Some(*position);
            }
            (Line::Release, _) => true,
            (Line::Reread, Outcome::Ledger(FenceReply::Value { value, .. })) => {
                *value == Some(before.clients[*client].balance)
            }
            (_, Outcome::Lease(reply)) => matches!(reply, LeaseReply::Granted { .. }),
            (_, Outcome::Ledger(reply)) => matches!(
                reply,
                FenceReply::Claimed { .. }
                    | FenceReply::Value { .. }
                    | FenceReply::Applied { .. }
                    | FenceReply::Duplicate { .. }
            ),
            (_, Outcome::Clock { is_valid }) => *is_valid,
        };
        if has_succeeded { Some(position + 1) } else { self.programs[*client].retries.then_some(0) }
    }

    fn run_line(&self, state: &mut State, client: usize, line: Line) -> Outcome {
        let (holder, token) = (valid(CLIENTS[client]), valid(state.clients[client].token));
        let ttl_ms = valid(self.ttl_ms());
        let request = match line {
            Line::Acquire => LeaseInput::Acquire(Acquire {
                holder,
                nonce: None,
                ttl_ms,
                request_id: None,
                wait_ms: None,
                not_after_ms: None,
                lock_delay_ms: None,
            }),
            Line::Renew => {
                LeaseInput::Renew(Renew { holder, nonce: None, token, ttl_ms, request_id: None })
            }
            Line::Release => LeaseInput::Release(Release { token }),
            Line::CheckClock => return Outcome::Clock { is_valid: !state.has_expired(client) },
            Line::Claim => {
                let claim = Claim { lease: valid(LEASE), token, after_loss: None };
                return Outcome::Ledger(self.call_ledger(state, FenceInput::Claim(claim)));
            }
            Line::Read | Line::Reread => {
                let (lease, token) = self.fence.fence_reads.then(|| (valid(LEASE), token)).unzip();
                let read = Read { lease, token, key: valid(KEY) };
                return Outcome::Ledger(self.call_ledger(state, FenceInput::Read(read)));
            }
            Line::Write => return Outcome::Ledger(self.write(state, client)),
        };
        Outcome::Lease(self.call_lease(state, request).expect("every request gets a response"))
    }

    fn write(&self, state: &mut State, client: usize) -> FenceReply {
        let (program, local) = (&self.programs[client], &state.clients[client]);
        let write = Write {
            write_id: self.write_id(state, client).map(valid),
            if_version: (program.write == WriteOption::Version).then(|| valid(local.version)),
            ..Write::new(
                valid(LEASE),
                valid(local.token),
                valid(KEY),
                valid(local.balance + program.delta),
            )
        };
        state.clients[client].n_writes += 1;
        let reply = self.call_ledger(state, FenceInput::Write(write));
        if matches!(reply, FenceReply::Applied { .. }) {
            state.updates = state.clients[client].updates;
            state.updates[client] += 1;
            state.has_written[client] = true;
        }
        reply
    }

    fn ttl_ms(&self) -> u64 {
        self.ttl_minutes * 60_000
    }

    fn call_lease(&self, state: &mut State, input: LeaseInput) -> Option<LeaseReply> {
        let now_ms = u64::from(state.n_expiries) * self.ttl_ms();
        let output = step::<LeaseAuthority>(&state.lease, self.lease, now_ms, input);
        state.lease = output.record;
        output.reply
    }

    fn call_ledger(&self, state: &mut State, input: FenceInput) -> FenceReply {
        let output = step::<FencedResource>(&state.ledger, self.fence, 0, input);
        state.ledger = output.record;
        output.reply.expect("atomic writes respond immediately")
    }
}
