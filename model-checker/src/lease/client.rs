//! The clients of the lease model: their plans, requests and local state.
//!
//! A client never checks whether its lease has expired. It acts on its last response, however old.
//! That covers the worst effect of a process pause, so pauses need no action of their own. Message
//! loss needs none either, because it is equivalent to a message that is never delivered.

use super::TICK_MS;

/// The two clients' behavior, and the bounds on time and faults.
#[derive(Clone, Copy, Debug)]
pub struct Plan {
    /// The holder names. Equal names model a process and its restarted replacement.
    pub names: [&'static str; 2],
    /// How many times each client requests the lease.
    pub n_rounds: u8,
    /// The keys that each client writes under one grant, in order. It reads the first one.
    pub keys: [&'static [u8]; 2],
    /// Claim the resource before reading.
    pub claims: bool,
    /// Read before acquiring the lease, and base the write on that read.
    pub reads_first: bool,
    /// Attach sequence numbers to the writes under a grant.
    pub numbers_writes: bool,
    /// Renewals under one grant, between reading and writing.
    pub n_renewals: u8,
    /// Release the lease after the last write.
    pub releases: bool,
    /// How long a client is willing to wait in the queue.
    pub wait_ticks: Option<u64>,
    /// The lock delay: how long other clients are kept out after a grant expires.
    pub lock_delay_ticks: Option<u64>,
    /// The deadline for granting a request, relative to when it is sent.
    pub not_after_ticks: Option<u64>,
    /// The maximum number of clock ticks.
    pub n_ticks: u8,
    /// The maximum number of one-tick backward jumps of the authority's clock.
    pub n_steps_back: u8,
    /// The maximum number of retries that no response asked for: client timeouts or network
    /// duplicates.
    pub n_resends: u8,
    /// The maximum number of resource crashes.
    pub n_crashes: u8,
    /// The maximum number of storage losses at the lease authority or the resource.
    pub n_losses: u8,
}

impl Plan {
    /// Each client acquires the lease once, claims, reads, writes one key and releases. One request
    /// may be retried.
    pub fn simple() -> Self {
        Self {
            names: ["A", "B"],
            n_rounds: 1,
            keys: [&[0], &[0]],
            claims: true,
            reads_first: false,
            numbers_writes: true,
            n_renewals: 0,
            releases: true,
            wait_ticks: None,
            lock_delay_ticks: None,
            not_after_ticks: None,
            n_ticks: 2,
            n_steps_back: 0,
            n_resends: 1,
            n_crashes: 0,
            n_losses: 0,
        }
    }
}

/// A request to the lease authority or the resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Request {
    Acquire { not_after_ms: Option<u64> },
    Renew { token: u64 },
    Claim { token: u64, after_loss: u64 },
    Read { token: Option<u64> },
    Write { n: u8, token: u64, based_on: Option<u64> },
    Release { token: u64 },
}

/// A request in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Message {
    /// The sender's index.
    pub client: u8,
    /// The sender's round.
    pub round: u8,
    /// The sender's grant, as an index into the history of all grants.
    pub grant: u8,
    /// The request.
    pub ask: Request,
}

/// A client's position in its workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClientPhase {
    /// Has no lease and no pending request.
    Idle,
    /// Believes that it holds the lease, and has no pending request.
    Holding,
    /// Has completed its writes.
    Written,
    /// Awaits the response to an acquire request.
    Acquiring,
    /// Awaits the response to a renewal.
    Renewing,
    /// Awaits the response to a claim.
    Claiming,
    /// Awaits the response to a read.
    Reading,
    /// Awaits the responses to the writes whose bits are set.
    Writing(u8),
    /// Has finished its last round.
    Gone,
}

/// A client's local state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    pub id: u8,
    pub round: u8,
    /// The current phase.
    pub doing: ClientPhase,
    /// The grant that the client believes it holds, as an index into the history of all grants.
    pub grant: u8,
    /// That grant's fencing token, or 0 without a grant.
    pub token: u64,
    pub has_claimed: bool,
    /// The version that the client read.
    pub version_read: Option<u64>,
    pub n_renewals: u8,
    /// The last response (queued, or a sequence gap) asked for a retry. That retry does not count
    /// toward [`Plan::n_resends`].
    pub may_ask_again: bool,
    /// The number of the resource's storage losses that the client knew of when it requested its
    /// grant.
    pub n_losses_heard: u64,
}

impl Client {
    pub fn new(id: u8) -> Self {
        Self {
            id,
            round: 0,
            doing: ClientPhase::Idle,
            grant: 0,
            token: 0,
            has_claimed: false,
            version_read: None,
            n_renewals: 0,
            may_ask_again: false,
            n_losses_heard: 0,
        }
    }

    fn message(&self, ask: Request) -> Message {
        Message { client: self.id, round: self.round, grant: self.grant, ask }
    }

    fn acquire(&self, plan: &Plan, now_ms: u64) -> Message {
        let not_after_ms = plan.not_after_ticks.map(|ticks| now_ms + ticks * TICK_MS);
        self.message(Request::Acquire { not_after_ms })
    }

    fn claim(&self) -> Message {
        self.message(Request::Claim { token: self.token, after_loss: self.n_losses_heard })
    }

    /// Builds a read, which carries the token if the client has a grant.
    fn read(&self) -> Message {
        self.message(Request::Read { token: self.has_grant().then_some(self.token) })
    }

    fn has_grant(&self) -> bool {
        self.token > 0
    }

    fn write(&self, n: u8) -> Message {
        self.message(Request::Write { n, token: self.token, based_on: self.version_read })
    }

    /// Returns the requests that the client sends next, and its phase after sending them.
    pub fn next(&self, plan: &Plan, now_ms: u64) -> Option<(Vec<Message>, ClientPhase)> {
        match self.doing {
            ClientPhase::Idle if plan.reads_first && self.version_read.is_none() => {
                Some((vec![self.read()], ClientPhase::Reading))
            }
            ClientPhase::Idle => Some((vec![self.acquire(plan, now_ms)], ClientPhase::Acquiring)),
            ClientPhase::Holding if plan.claims && !self.has_claimed => {
                Some((vec![self.claim()], ClientPhase::Claiming))
            }
            ClientPhase::Holding if self.version_read.is_none() => {
                Some((vec![self.read()], ClientPhase::Reading))
            }
            ClientPhase::Holding => {
                let n_writes = plan.keys[usize::from(self.id)].len() as u8;
                let writes = (0..n_writes).map(|n| self.write(n)).collect();
                Some((writes, ClientPhase::Writing((1 << n_writes) - 1)))
            }
            ClientPhase::Written if plan.releases => Some((
                vec![self.message(Request::Release { token: self.token })],
                ClientPhase::Gone,
            )),
            _ => None,
        }
    }

    /// Returns the renewal that the client may send between its read and its writes.
    pub fn renewal(&self, plan: &Plan) -> Option<Message> {
        let can_renew = self.doing == ClientPhase::Holding
            && self.version_read.is_some()
            && self.n_renewals < plan.n_renewals;
        can_renew.then(|| self.message(Request::Renew { token: self.token }))
    }

    /// Returns the requests that await a response.
    pub fn pending_requests(&self, plan: &Plan, now_ms: u64) -> Vec<Message> {
        let token = self.token;
        match self.doing {
            ClientPhase::Acquiring => vec![self.acquire(plan, now_ms)],
            ClientPhase::Renewing => vec![self.message(Request::Renew { token })],
            ClientPhase::Claiming => vec![self.claim()],
            ClientPhase::Reading => vec![self.read()],
            ClientPhase::Writing(bits) => {
                (0..2).filter(|n| bits & (1 << n) != 0).map(|n| self.write(n)).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Whether the client awaits the response to `message`.
    pub fn awaits(&self, message: &Message) -> bool {
        self.round == message.round
            && match message.ask {
                Request::Acquire { .. } => self.doing == ClientPhase::Acquiring,
                Request::Renew { .. } => self.doing == ClientPhase::Renewing,
                Request::Claim { token, .. } => {
                    self.doing == ClientPhase::Claiming && token == self.token
                }
                Request::Read { .. } => self.doing == ClientPhase::Reading,
                Request::Write { n, .. } => {
                    matches!(self.doing, ClientPhase::Writing(bits) if bits & (1 << n) != 0)
                }
                Request::Release { .. } => false,
            }
    }

    /// Handles a grant or a renewal. A renewal may carry a new token, which needs a new claim.
    pub fn handle_granted(&mut self, grant: u8, token: u64) {
        if self.token != token || self.grant != grant {
            self.has_claimed = false;
        }
        self.grant = grant;
        self.token = token;
        self.doing = ClientPhase::Holding;
    }

    /// Handles the response to a read.
    pub fn handle_value(&mut self, version: u64) {
        self.version_read = Some(version);
        self.doing = if self.has_grant() { ClientPhase::Holding } else { ClientPhase::Idle };
    }

    /// Handles the acknowledgment of write `n`.
    pub fn handle_written(&mut self, n: u8, plan: &Plan) {
        let ClientPhase::Writing(bits) = self.doing else { return };
        let pending = bits & !(1 << n);
        self.doing =
            if pending == 0 { ClientPhase::Written } else { ClientPhase::Writing(pending) };
        if pending == 0 && !plan.releases {
            self.end_round(plan);
        }
    }

    /// Forgets the grant and starts the next round, if any remains.
    pub fn end_round(&mut self, plan: &Plan) {
        let round = self.round + 1;
        let doing = if round < plan.n_rounds { ClientPhase::Idle } else { ClientPhase::Gone };
        let n_losses_heard = self.n_losses_heard;
        *self = Self { round, doing, n_losses_heard, ..Self::new(self.id) };
    }
}
