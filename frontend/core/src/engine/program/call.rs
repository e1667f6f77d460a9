//! Interprets a program, one request at a time.

use protocol::hash::fnv1a_32;
use protocol::ids::{NodeId, ObjectKind};
use script::client::Outcome;
use script::duration_text;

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
    pub(crate) reads_with_token: bool,
    /// Numbers the idempotency key of an acquire, so that a retry gets the grant whose response was
    /// lost. Each release increments it.
    pub(crate) acquire_number: Option<u32>,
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
}

/// A request's result, as far as it decides the next line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// It succeeded, or was recognized as a duplicate.
    Accepted,
    Rejected,
    /// It may or may not have taken effect.
    Missing,
}

impl From<&Outcome> for Response {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Reply(reply) if reply.code().is_success() => Self::Accepted,
            Outcome::Reply(_) => Self::Rejected,
            _ => Self::Missing,
        }
    }
}

/// One operation, such as a deposit of $20, through all of its attempts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    program: Program,
    target: Target,
    client: String,
    amount: i64,
    /// The idempotency key, if the program sends one.
    id: String,
    position: usize,
    /// Whether the call starts over after its release.
    has_failed: bool,
}

impl Call {
    pub fn new(program: Program, target: Target, client: &str, amount: i64, id: &str) -> Self {
        let id = if program.draws_key { drawn_key(id) } else { id.to_owned() };
        let client = client.to_owned();
        Self { program, target, client, amount, id, position: 0, has_failed: false }
    }

    /// Skips the lines before `line`, which the client has already run.
    pub(crate) fn starting_at(self, line: Line) -> Self {
        Self { position: self.program.lines.partition_point(|other| *other < line), ..self }
    }

    /// Whether every line before `line` has succeeded in this attempt.
    pub(crate) fn has_reached(&self, line: Line) -> bool {
        !self.has_failed && self.line().is_none_or(|next| next >= line)
    }

    pub(crate) fn program(&self) -> &Program {
        &self.program
    }

    pub(crate) fn set_ttl(&mut self, ttl_ms: u64) {
        self.target.ttl_ms = ttl_ms;
    }

    /// The index of the next line.
    pub fn position(&self) -> usize {
        self.position
    }

    /// The next line, or `None` once the call has returned.
    pub fn line(&self) -> Option<Line> {
        self.program.lines.get(self.position).copied()
    }

    /// Whether the next line checks the value that the previous one has read.
    pub(crate) fn is_rereading(&self) -> bool {
        self.line() == Some(Line::Read) && self.program.position(Line::Read) < Some(self.position)
    }

    /// The sleep before the next line, as a script command.
    pub(crate) fn sleep(&self) -> Option<String> {
        let ms = self.program.sleep_ms;
        (ms > 0 && self.line() == Some(Line::Read)).then(|| format!("wait {ms}ms"))
    }

    /// The next line's request, as a script command.
    pub fn request(&self) -> Option<String> {
        self.line().map(|line| self.command(line))
    }

    /// The watchdog's request. Its timer runs from the grant to the release.
    pub fn renewal(&self) -> Option<String> {
        let is_running = self.program.has_watchdog && self.position > 0 && self.line().is_some();
        is_running.then(|| self.command(Line::Renew))
    }

    /// Takes the response to [`Self::request`], and moves to the next line.
    pub fn receive(&mut self, response: Response) {
        let Some(line) = self.line() else { return };
        if let (Line::Release, Some(number)) = (line, &mut self.target.options.acquire_number) {
            *number += 1;
        }
        self.position = match (line, response) {
            (Line::Release, _) if std::mem::take(&mut self.has_failed) => 0,
            (Line::Release, Response::Missing) if self.program.fails_with_release => 0,
            (Line::Release, _) | (_, Response::Accepted) => self.position + 1,
            (Line::Acquire, _) => self.position,
            (_, Response::Missing) if line.updates() && self.program.resends => self.position,
            _ => {
                let release = self.program.position(Line::Release);
                self.has_failed = release.is_some();
                release.unwrap_or(0)
            }
        };
        if self.position == 0 && self.program.gives_up {
            self.position = self.program.lines.len();
        } else if self.position == 0 && self.program.draws_key {
            self.id = drawn_key(&self.id);
        }
    }

    /// The request of `line`, as a script command.
    pub(crate) fn command(&self, line: Line) -> String {
        let Self { program, target, client, amount, id, .. } = self;
        let (store, key, ttl) = (target.store.name(), &target.key, duration_text(target.ttl_ms));
        let lock = target.lock.as_ref().map_or("", NodeId::name);
        let kind = target.lock.as_ref().and_then(NodeId::object_kind);
        let is_server = kind == Some(ObjectKind::Server);
        // A script's client sends the token of its lease unless it is told not to.
        let no_token = if kind == Some(ObjectKind::Lease) { " token=none" } else { "" };
        let options = target.options;
        let token = if options.names_lease { &format!(" lease={lock}") } else { "" };
        let grant = options.acquire_number.map_or(String::new(), |n| format!(" request={id}-{n}"));
        let epoch = options.map_epoch.map_or(String::new(), |epoch| format!(" epoch={epoch}"));
        let id = if program.sends_key { format!(" id={id}") } else { String::new() };
        // An attempt that starts over computes another value, so its key must name the operation.
        let names_operation = program.sends_key && !program.resends && !program.sends_version;
        let request = match line {
            Line::Acquire if is_server => format!("lock {lock} ttl={ttl}"),
            Line::Acquire => format!("acquire {lock} ttl={ttl}{grant}"),
            Line::Claim => format!("claim {store}{token}"),
            Line::Read if options.reads_with_token => format!("read {store} {key}{token}"),
            Line::Read => format!("read {store} {key}{no_token}"),
            Line::Renew => format!("renew {lock} ttl={ttl}"),
            Line::Write if !names_operation => {
                let token = if program.sends_token { token } else { no_token };
                let version = if program.sends_version { " if=read" } else { "" };
                let value = match options.read_value {
                    Some(read) => (read + amount).to_string(),
                    None => format!("{client}.{key}{amount:+}"),
                };
                format!("write {store} {key}={value}{token}{id}{version}")
            }
            Line::Write | Line::Add => format!("apply {store} {key}+={amount}{epoch}{id}"),
            Line::Release if is_server => format!("unlock {lock}"),
            Line::Release => format!("release {lock}"),
        };
        format!("{client} {request}")
    }
}

/// Stands for a random ID. It is a hash, so that a run can be repeated.
fn drawn_key(previous: &str) -> String {
    format!("r{:04x}", fnv1a_32(previous.bytes()) >> 16)
}
