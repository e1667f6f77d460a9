//! Measures how long a Durable Object is awake, which counts against the duration quota.
//!
//! An object is awake while it handles a request or awaits a call. Idle time is not billed.

use core::cell::Cell;

use crate::runtime::clock::now_ms;

#[derive(Debug, Default)]
pub(crate) struct AwakeTimer {
    n_guards: Cell<u32>,
    /// The time up to which duration has been accumulated.
    counted_to_ms: Cell<u64>,
    unreported_ms: Cell<u64>,
}

/// Time accumulates while at least one guard exists.
pub(crate) struct AwakeGuard<'a>(&'a AwakeTimer);

impl AwakeTimer {
    pub(crate) fn guard(&self) -> AwakeGuard<'_> {
        self.count();
        self.n_guards.update(|n| n + 1);
        AwakeGuard(self)
    }

    /// Returns the awake time since the last call.
    pub(crate) fn take_ms(&self) -> u64 {
        self.count();
        self.unreported_ms.take()
    }

    fn count(&self) {
        let now_ms = now_ms();
        let counted_to_ms = self.counted_to_ms.replace(now_ms);
        if self.n_guards.get() > 0 {
            self.unreported_ms.update(|ms| ms + now_ms.saturating_sub(counted_to_ms));
        }
    }
}

impl Drop for AwakeGuard<'_> {
    fn drop(&mut self) {
        self.0.count();
        self.0.n_guards.update(|n| n - 1);
    }
}
