//! The lock's holder, and the time that it has left.

use script::client::renewal_period_ms;

use crate::engine::running::Actor;

#[derive(Clone, Copy, Debug, Default)]
pub(in crate::engine::running) struct Lock {
    /// According to the lock service.
    pub holder: Option<Actor>,
    /// What is left of the holder's TTL.
    pub left_ms: u64,
    /// The time until the holder's watchdog fires, if it has one.
    pub timer_ms: u64,
    /// The lines that have run since that timer was set.
    pub n_unrenewed: usize,
    /// Whether the holder is still in a pause that has lasted its time.
    pub is_pause_over: bool,
}

impl Lock {
    pub(super) fn granted(holder: Actor, ttl_ms: u64) -> Self {
        let mut lock = Self { holder: Some(holder), left_ms: ttl_ms, ..Self::default() };
        lock.set_timer(ttl_ms);
        lock
    }

    pub(super) fn set_timer(&mut self, ttl_ms: u64) {
        (self.timer_ms, self.n_unrenewed) = (renewal_period_ms(ttl_ms), 0);
    }

    /// Lets less time pass than the holder has left.
    pub(super) fn spend(&mut self, ms: u64) {
        self.left_ms -= ms;
        self.timer_ms = self.timer_ms.saturating_sub(ms);
    }
}
