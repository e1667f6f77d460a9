//! A client's program: the few lines with which it updates a balance.
//!
//! A [`Call`] is the interpreter. It gives the next request as a script command, and takes the
//! response. It has no clock and does no I/O, so its caller decides when each client runs.
//!
//! Invariant: a program's listing and its requests are views of the same value.

mod call;
mod lesson;
mod listing;
pub mod markers;

pub(crate) use call::Options;
pub use call::{Call, Response, Target};

/// The TTL of a lock on held time, as in the lessons' scripts.
pub(crate) const TTL_MS: u64 = 30_000;
/// A pause that outlasts that TTL.
pub(crate) const PAUSE_MS: u64 = 40_000;

/// One request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Line {
    /// Repeats until the lock is granted.
    Acquire,
    Claim,
    /// A second one fails if the value has changed.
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

/// A function that adds an amount to a balance. If a request fails, the client releases its lock and
/// starts over.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Program {
    pub lines: Vec<Line>,
    /// Whether the write carries the lock's fencing token.
    pub sends_token: bool,
    /// Whether the write is a compare-and-swap.
    pub sends_version: bool,
    /// Whether the update carries an idempotency key.
    pub sends_key: bool,
    /// Whether an update without a response is sent again as it is, instead of starting over.
    pub resends: bool,
    /// Whether a release that times out fails the call, as an `await` in a `finally` block does.
    pub fails_with_release: bool,
    /// Whether a timer in the client's process renews the lock.
    pub has_watchdog: bool,
    /// Whether each attempt draws a new idempotency key.
    pub draws_key: bool,
    /// Whether a failure ends the call, instead of starting it over.
    pub gives_up: bool,
    /// How long the client sleeps before it reads.
    pub sleep_ms: u64,
}

impl Program {
    /// Lock, read, write, release.
    pub fn locking() -> Self {
        let lines = vec![Line::Acquire, Line::Read, Line::Write, Line::Release];
        Self { lines, ..Self::default() }
    }

    /// Leaves the read and the write to one Durable Object.
    pub fn adding() -> Self {
        Self { lines: vec![Line::Add], ..Self::default() }
    }

    /// Adds `line` at its place in the order of [`Line`].
    pub fn with(mut self, line: Line) -> Self {
        self.lines.insert(self.lines.partition_point(|other| *other < line), line);
        self
    }

    /// Claims before the read, and writes with the token.
    pub fn fenced(self) -> Self {
        Self { sends_token: true, ..self.with(Line::Claim) }
    }

    pub fn position(&self, line: Line) -> Option<usize> {
        self.lines.iter().position(|other| *other == line)
    }
}

#[cfg(test)]
mod tests;
