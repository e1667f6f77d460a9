//! Decides whether a Redlock client holds a majority of the locks.

use core::fmt;

use protocol::ids::Label;
use protocol::trace::TraceKind;

use super::Client;

/// The result of requesting a lock from every lock server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The unique value that identifies this attempt.
    pub value: Label,
    /// The number of servers that granted the lock.
    pub n_locked: u64,
    /// The total number of servers.
    pub n_servers: u64,
}

impl Tally {
    /// Whether more than half of the servers granted the lock.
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
    /// Returns a unique value for the next lock attempt.
    pub fn next_lock_value(&mut self) -> Label {
        self.n_locks += 1;
        Label::try_from(self.lock_value(self.n_locks)).unwrap_or_else(|_| self.name.clone())
    }

    fn lock_value(&self, attempt: u64) -> String {
        format!("{}-{attempt}", self.name)
    }

    /// Uses up the next value if this event sends it, as a plain `lock` does by default. A Redlock
    /// attempt sends the same value to every server, and so counts once.
    pub(super) fn count_lock_value(&mut self, event: &TraceKind) {
        let Some(value) = event.request_params().and_then(|it| it.lock_value.as_ref()) else {
            return;
        };
        self.n_locks += u64::from(value.as_str() == self.lock_value(self.n_locks + 1));
    }

    /// Returns whether the client holds the lock, and logs the result.
    ///
    /// As in the Redlock specification, the validity time is the TTL minus the time since
    /// `sent_at_ms`, minus a clock drift allowance of 1% plus 2 ms.
    pub fn check_majority(
        &mut self,
        now_ms: u64,
        tally: &Tally,
        (sent_at_ms, ttl_ms): (u64, u64),
    ) -> bool {
        let Tally { value, n_locked, n_servers } = tally.clone();
        let until_ms = (sent_at_ms + ttl_ms).saturating_sub(ttl_ms / 100 + 2);
        let has_majority = tally.is_majority() && self.monotonic_ms(now_ms) < until_ms;
        let kind = if has_majority {
            TraceKind::MajorityGained { value, n_locked, n_servers, until_ms }
        } else {
            TraceKind::MajorityMissed { value, n_locked, n_servers }
        };
        self.log_event(now_ms, None, kind);
        has_majority
    }
}
