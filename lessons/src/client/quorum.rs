//! What a client makes of the answers of several lock servers.

use core::fmt;

use protocol::ids::Label;
use protocol::trace::TraceKind;

use super::Client;

/// How many lock servers gave a client their lock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// What the client made up for these locks.
    pub value: Label,
    /// How many gave theirs.
    pub n_locked: u64,
    /// How many were asked.
    pub n_servers: u64,
}

impl Tally {
    /// Whether these are more than half.
    pub fn is_majority(&self) -> bool {
        self.n_locked * 2 > self.n_servers
    }
}

impl fmt::Display for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {} locks", self.n_locked, self.n_servers)
    }
}

impl Client {
    /// Names the next locks: nobody else has this value.
    pub fn next_lock_value(&mut self) -> Label {
        self.n_locks += 1;
        let value = format!("{}-{}", self.name, self.n_locks);
        Label::try_from(value).unwrap_or_else(|_| self.name.clone())
    }

    /// Counts the locks that it asked for at that time, for so long. Whether it believes that it
    /// holds the lock.
    ///
    /// What the answers took is gone from the time that it has, and so is what the clocks may
    /// drift apart meanwhile: one part in a hundred, and 2 ms, as in the description of Redlock.
    pub fn count(&mut self, now_ms: u64, tally: &Tally, (asked_at_ms, ttl_ms): (u64, u64)) -> bool {
        let Tally { value, n_locked, n_servers } = tally.clone();
        let until_ms = (asked_at_ms + ttl_ms).saturating_sub(ttl_ms / 100 + 2);
        let has_majority = tally.is_majority() && now_ms < until_ms;
        let kind = if has_majority {
            TraceKind::MajorityGained { value, n_locked, n_servers, until_ms }
        } else {
            TraceKind::MajorityMissed { value, n_locked, n_servers }
        };
        self.push(now_ms, None, kind);
        has_majority
    }
}
