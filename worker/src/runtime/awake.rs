//! How long an object is awake. On the free plan that counts beside its requests and rows.
//!
//! An object is awake while anybody waits for it, or it for somebody. Idle, it can sleep, and its
//! time is not paid for.

use core::cell::Cell;

use crate::clock::now_ms;

#[derive(Debug, Default)]
pub(crate) struct Awake {
    n_reasons: Cell<u32>,
    /// Up to here its time is counted, if there is a reason now.
    counted_to_ms: Cell<u64>,
    not_yet_told_ms: Cell<u64>,
}

/// The object stays awake until this is dropped.
pub(crate) struct Reason<'a>(&'a Awake);

impl Awake {
    pub(crate) fn stay(&self) -> Reason<'_> {
        self.count();
        self.n_reasons.update(|n| n + 1);
        Reason(self)
    }

    /// For how long it has been awake since this was last asked, up to now.
    pub(crate) fn take_ms(&self) -> u64 {
        self.count();
        self.not_yet_told_ms.take()
    }

    fn count(&self) {
        let now_ms = now_ms();
        let counted_to_ms = self.counted_to_ms.replace(now_ms);
        if self.n_reasons.get() > 0 {
            self.not_yet_told_ms.update(|ms| ms + now_ms.saturating_sub(counted_to_ms));
        }
    }
}

impl Drop for Reason<'_> {
    fn drop(&mut self) {
        self.0.count();
        self.0.n_reasons.update(|n| n - 1);
    }
}
