//! A client's program: a job that updates a balance.
//!
//! Every program is written for a deposit of $20, under the lease `lock`, to the resource `ledger` or
//! the shard `wallet`. A [`Call`] runs one line by line, and puts its own
//! objects, TTL and amount into each request.
//!
//! Invariant: a program's listing and its requests are views of the same job.

mod call;
mod interpreter;
mod listing;

use std::sync::Arc;

use protocol::trace::Verb;
use script::{ClientCommand, Job, JobRequest, OnFailure};

pub(crate) use call::Options;
pub use call::{Call, Target};

const DECLARATIONS: &str = "clients A\nlease lock\nresource ledger\nshard wallet";

// The lines that most programs share.
pub(crate) const ACQUIRE: &str = "acquire lock ttl=30s";
pub(crate) const CLAIM: &str = "claim ledger";
pub(crate) const READ: &str = "read ledger balance token=none";
pub(crate) const RENEW: &str = "renew lock ttl=30s";
pub(crate) const WRITE: &str = "write ledger balance=balance+20 token=none";
pub(crate) const FENCED_WRITE: &str = "write ledger balance=balance+20";
/// An attempt that starts over computes another value, so its idempotency key must name the operation.
pub(crate) const KEYED_WRITE: &str = "apply ledger balance+=20 id=me";
pub(crate) const ADD: &str = "apply wallet balance+=20";
pub(crate) const RELEASE: &str = "finally release lock";
/// A release that times out fails the call, as an `await` in a `finally` block does.
pub(crate) const AWAITED_RELEASE: &str = "finally release lock or retry";

/// The TTL of a lock on held time, as in the lessons' scripts.
pub(crate) const TTL_MS: u64 = 30_000;
/// A pause that outlasts that TTL.
pub(crate) const PAUSE_MS: u64 = 40_000;

/// What a request does in a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Line {
    /// Repeats until the lock is granted.
    Acquire,
    Claim,
    Read,
    /// Fails unless the client still holds the lock.
    Renew,
    /// Writes what the client has read, plus its amount.
    Write,
    /// Sends the amount itself, for a shard to add.
    Add,
    /// Also runs after a failure, like a `finally` block.
    Release,
}

impl Line {
    /// The line that sends this operation.
    pub(crate) fn sending(operation: &Verb) -> Option<Self> {
        Some(match operation {
            Verb::Acquire | Verb::Lock => Self::Acquire,
            Verb::Claim => Self::Claim,
            Verb::Read => Self::Read,
            Verb::Renew => Self::Renew,
            Verb::Write => Self::Write,
            Verb::Apply => Self::Add,
            Verb::Release | Verb::Unlock => Self::Release,
            _ => return None,
        })
    }

    /// The method that a listing calls on this line.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Acquire => "acquire",
            Self::Claim => "claim",
            Self::Read => "read",
            Self::Renew => "renew",
            Self::Write => "write",
            Self::Add => "add",
            Self::Release => "release",
        }
    }

    /// Whether the line changes the balance.
    pub fn updates(self) -> bool {
        matches!(self, Self::Write | Self::Add)
    }
}

/// A job that adds an amount to a balance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    job: Arc<Job>,
    /// One for each of the job's requests.
    pub lines: Vec<Line>,
}

impl Program {
    /// Parses the lines of one of our own jobs.
    pub(crate) fn new(lines: &[&str]) -> Self {
        Self::parse(&lines.join("\n")).expect("a valid job")
    }

    fn parse(lines: &str) -> Option<Self> {
        let job =
            script::parse(&format!("{DECLARATIONS}\njob deposit\n{lines}")).ok()?.jobs.pop()?;
        let lines = job.requests().map(|request| match &request.command {
            ClientCommand::Apply { object, .. } if object.as_str() == "ledger" => Some(Line::Write),
            _ => Line::sending(&request.verb.into()),
        });
        Some(Self { lines: lines.collect::<Option<_>>()?, job: Arc::new(job) })
    }

    /// The job's requests, sleeps and conditions, as text.
    pub(crate) fn text(&self) -> String {
        self.job.lines.iter().fold(String::new(), |text, line| text + &line.text + "\n")
    }

    fn update(&self) -> Option<&JobRequest> {
        self.job.requests().nth(self.lines.iter().rposition(|line| line.updates())?)
    }

    /// Whether the write carries the lock's fencing token.
    pub fn sends_token(&self) -> bool {
        match self.update().map(|update| &update.command) {
            Some(ClientCommand::Write { under, .. }) => under.token.is_none(),
            _ => self.lines.contains(&Line::Write),
        }
    }

    /// Whether the write is a compare-and-swap.
    pub fn sends_version(&self) -> bool {
        let command = self.update().map(|update| &update.command);
        matches!(command, Some(ClientCommand::Write { is_conditional: true, .. }))
    }

    /// Whether the update carries an idempotency key.
    pub fn sends_key(&self) -> bool {
        use ClientCommand::{Apply, Write};
        let command = self.update().map(|update| &update.command);
        matches!(command, Some(Write { id: Some(_), .. } | Apply { id: Some(_), .. }))
    }

    /// Whether an update without a response is sent again as it is, instead of starting over.
    pub fn resends(&self) -> bool {
        self.update().is_some_and(|update| update.on_failure == Some(OnFailure::Resend))
    }

    /// Whether a timer in the client's process renews the lock.
    pub fn has_watchdog(&self) -> bool {
        self.job.watched_leases().next().is_some()
    }

    /// Whether a failure ends the call, instead of starting it over.
    pub fn gives_up(&self) -> bool {
        self.job.gives_up
    }

    /// Whether a value that the client reads can decide its next line.
    pub(crate) fn has_condition(&self) -> bool {
        self.job.lines.iter().any(|line| line.condition.is_some())
    }

    pub fn position(&self, line: Line) -> Option<usize> {
        self.lines.iter().position(|other| *other == line)
    }
}

#[cfg(test)]
mod tests;
