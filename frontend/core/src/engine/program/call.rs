//! Runs a program against a lab's objects, one script command at a time.

use protocol::hash::fnv1a_32;
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use script::job::Response;
use script::{ClientCommand, GrantRef, JobAction, JobRequest, Term, Value, duration_text};

use super::interpreter::Place;
use super::{Line, Program};

/// The objects that a program runs against.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// A lease or a lock server.
    lock: Option<NodeId>,
    ttl_ms: u64,
    /// A resource or a shard.
    store: NodeId,
    key: String,
    options: Options,
}

/// What a lab's objects or its script need in a request, beyond the program's lines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Options {
    /// Whether a token comes with the name of its lease, because the script has several.
    pub(crate) names_lease: bool,
    /// The value that the client reads, if no expression can refer to that read.
    pub(crate) read_value: Option<i64>,
    pub(crate) map_epoch: Option<u64>,
}

impl Target {
    pub fn new(store: NodeId, key: &str) -> Self {
        Self { lock: None, ttl_ms: 0, store, key: key.to_owned(), options: Options::default() }
    }

    pub fn with_lock(self, lock: NodeId, ttl_ms: u64) -> Self {
        Self { lock: Some(lock), ttl_ms, ..self }
    }

    pub(crate) fn with_options(self, options: Options) -> Self {
        Self { options, ..self }
    }

    /// A program's request, sent to these objects.
    fn address(&self, mut command: ClientCommand) -> Option<String> {
        use ClientCommand::{Acquire, Apply, Claim, Read, Release, Renew, Write};
        let name = |node: &NodeId| Name::try_from(node.name()).ok();
        let (store, lock) = (name(&self.store)?, self.lock.as_ref().and_then(name));
        let is_server =
            self.lock.as_ref().and_then(NodeId::object_kind) == Some(ObjectKind::Server);
        let name_lease = |grant: &mut GrantRef| {
            grant.lease =
                lock.clone().filter(|_| self.options.names_lease && grant.token.is_none());
        };
        let own_key = self.key.as_str().try_into().ok();
        match &mut command {
            Acquire { .. } if is_server => {
                return Some(format!("lock {} ttl={}", lock?, duration_text(self.ttl_ms)));
            }
            Release { .. } if is_server => return Some(format!("unlock {}", lock?)),
            Acquire { lease, ttl_ms, .. } | Renew { lease, ttl_ms, .. } => {
                (*lease, *ttl_ms) = (lock?, self.ttl_ms.try_into().ok()?);
            }
            Release { lease, .. } => *lease = lock?,
            Claim { object, under, .. } => {
                *object = self.store.clone();
                name_lease(under);
            }
            Read { resource, key, under } => {
                (*resource, *key) = (store, own_key?);
                under.iter_mut().for_each(name_lease);
            }
            Write { resource, key, under, .. } => {
                (*resource, *key) = (store, own_key?);
                name_lease(under);
            }
            Apply { object, key, map_epoch, .. } => {
                (*object, *key, *map_epoch) = (store, own_key?, self.options.map_epoch);
            }
            _ => return None,
        }
        Some(command.to_string())
    }
}

/// One operation, such as a deposit of $20, through all of its attempts. It has no clock and does no
/// I/O, so its caller decides when each client runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    program: Program,
    target: Target,
    client: Label,
    amount: i64,
    /// The idempotency key that `id=me` stands for.
    id: Label,
    state: Place,
}

impl Call {
    pub fn new(program: Program, target: Target, client: &str, amount: i64, id: &str) -> Self {
        let [client, id] = [client, id].map(|text| text.try_into().expect("a valid label"));
        Self { program, target, client, amount, id, state: Place::default() }
    }

    /// Skips the lines before `line`, which the client has already run.
    pub(crate) fn starting_at(mut self, line: Line) -> Self {
        while self.line().is_some_and(|next| next < line) {
            let skipped = self.program.job.lines[self.state.line].request();
            let acquired = skipped.and_then(JobRequest::acquires);
            self.state.locks.extend(acquired.map(|(lock, _)| lock.clone()));
            self.state.line += 1;
        }
        self
    }

    /// Whether this attempt has failed, and only has its `finally` lines left.
    pub(crate) fn has_failed(&self) -> bool {
        self.state.will_retry
    }

    /// Whether every line before `line` has succeeded in this attempt.
    pub(crate) fn has_reached(&self, line: Line) -> bool {
        !self.has_failed() && self.line().is_none_or(|next| next >= line)
    }

    pub(crate) fn program(&self) -> &Program {
        &self.program
    }

    pub(crate) fn set_ttl(&mut self, ttl_ms: u64) {
        self.target.ttl_ms = ttl_ms;
    }

    /// The index of the next request among the program's lines.
    pub fn position(&self) -> usize {
        self.program.job.lines[..self.state.line].iter().filter(|it| it.request().is_some()).count()
    }

    /// The next request's line, or `None` once the call has returned.
    pub fn line(&self) -> Option<Line> {
        self.program.lines.get(self.position()).copied()
    }

    /// Whether the next line checks the value that the previous one has read.
    pub(crate) fn is_rereading(&self) -> bool {
        self.line() == Some(Line::Read) && self.program.position(Line::Read) < Some(self.position())
    }

    /// Ends the sleep that the client is in, if any, and returns it as a script command.
    pub(crate) fn wake(&mut self) -> Option<String> {
        let JobAction::Sleep(ms) = self.program.job.lines.get(self.state.line)?.action else {
            return None;
        };
        self.receive(Response::Accepted);
        Some(format!("wait {ms}ms"))
    }

    /// The next line's request, as a script command.
    pub fn request(&self) -> Option<String> {
        let mut command = self.program.job.lines.get(self.state.line)?.request()?.command.clone();
        command.values_mut().into_iter().for_each(|sum| *sum = self.resolve(sum));
        if let Some(key) = command.idempotency_key_mut() {
            *key = if key.as_str() == "random" { self.random_key() } else { self.id.clone() };
        }
        Some(format!("{} {}", self.client, self.target.address(command)?))
    }

    /// Stands for an ID that is new in each attempt. It is a hash, so that a run can be repeated.
    fn random_key(&self) -> Label {
        let hash = fnv1a_32(format!("{} {}", self.state.n_retries, self.id).into_bytes());
        Label::try_from(format!("r{:06x}", hash >> 8)).unwrap_or_else(|_| self.id.clone())
    }

    /// A program's sum with this call's amount, and with `balance` as `A.balance`.
    fn resolve(&self, sum: &Value) -> Value {
        let amount = Value::from(self.amount);
        let read = Label::try_from(self.target.key.as_str()).ok();
        match (&sum.terms[..], self.target.options.read_value, read) {
            ([(_, Term::Variable(_)), _], Some(value), _) => (value + self.amount).into(),
            ([(_, Term::Variable(_)), _], None, Some(key)) => Value {
                terms: [vec![(false, Term::Read(self.client.clone(), key))], amount.terms].concat(),
            },
            // `token=none`
            ([(_, Term::Number(0))], ..) => sum.clone(),
            _ => amount,
        }
    }

    /// The watchdog's request. Its timer runs from the grant to the release.
    pub fn renewal(&self) -> Option<String> {
        let mut watched = self.program.job.watched_leases();
        watched.find(|(lease, _)| self.state.locks.contains(lease))?;
        let (lock, ttl) = (self.target.lock.as_ref()?.name(), duration_text(self.target.ttl_ms));
        Some(format!("{} renew {lock} ttl={ttl}", self.client))
    }

    /// Takes the response to [`Self::request`], and moves to the next line.
    pub fn receive(&mut self, response: Response) {
        self.receive_value(response, 0);
    }

    /// Like [`Self::receive`], with the value that a condition of the program needs.
    pub(crate) fn receive_value(&mut self, response: Response, value: i64) {
        self.state.receive(&self.program.job, response, value);
    }
}
