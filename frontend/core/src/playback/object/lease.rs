//! A lease's state. Times are Unix milliseconds, corrected for the authority's clock skew.

use protocol::ids::Label;
use protocol::lease::LeaseRecord;
use protocol::trace::TraceKind;

/// A lease's holder, expiry and wait queue.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lease {
    /// The holder in the authority's record, whose grant may have expired since.
    pub holder: Option<Label>,
    /// The highest token granted.
    pub token: u64,
    /// When the grant ends.
    pub expires_at_ms: u64,
    /// The TTL of the grant or its latest renewal.
    pub ttl_ms: u64,
    /// The end of the lock-delay that follows an expiry. No grants are made until then.
    pub delayed_until_ms: Option<u64>,
    /// The waiting clients, in FIFO order.
    pub waiters: Vec<Label>,
}

impl Lease {
    /// The holder at `now_ms`. Accounts for an expiry that has not been persisted yet.
    pub(crate) fn holder_at(&self, now_ms: u64) -> Option<&Label> {
        self.holder.as_ref().filter(|_| now_ms < self.expires_at_ms)
    }

    /// `offset_before_ms` is the authority's clock offset before this event.
    pub(super) fn apply(&mut self, event: &TraceKind, offset_before_ms: i64) {
        match event {
            TraceKind::LeaseGranted { ttl_ms, .. } => self.ttl_ms = *ttl_ms,
            TraceKind::LeaseRenewed { expires_at_ms, clock_ms, .. } => {
                self.ttl_ms = expires_at_ms.saturating_sub(*clock_ms);
            }
            TraceKind::ClockSet { offset_ms } => {
                let moved_ms = offset_ms - offset_before_ms;
                self.expires_at_ms = self.expires_at_ms.saturating_add_signed(-moved_ms);
            }
            _ => {}
        }
    }

    /// Copies the record, converting its times from the authority's clock to real time.
    pub(super) fn restore(&mut self, record: &LeaseRecord, clock_offset_ms: i64) {
        self.holder = record.holder.as_ref().map(|holder| holder.name.clone());
        self.token = record.token;
        self.expires_at_ms = record.expires_at_ms.saturating_add_signed(-clock_offset_ms);
        let delay = record.lock_delay.as_ref();
        self.delayed_until_ms =
            delay.map(|delay| delay.until_ms.saturating_add_signed(-clock_offset_ms));
        self.waiters = record.waiters.iter().map(|waiter| waiter.holder.name.clone()).collect();
    }
}
