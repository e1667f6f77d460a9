//! Lets a long poll wait for another request to the same Durable Object.

use core::cell::RefCell;
use core::pin::pin;
use std::time::Duration;

use futures_channel::oneshot::{Sender, channel};
use futures_util::future::select;
use worker::Delay;

/// The longest a poll may wait. It stays under a proxy timeout of 30 seconds.
pub(crate) const WAIT_MS_MAX: u64 = 25_000;

#[derive(Default)]
pub(crate) struct Wakeup(RefCell<Vec<Sender<()>>>);

impl Wakeup {
    /// Waits for the next [`Self::wake_all`], or until the timeout.
    pub(crate) async fn wait(&self, timeout_ms: u64) {
        let (sender, woken) = channel();
        self.0.borrow_mut().push(sender);
        select(woken, pin!(Delay::from(Duration::from_millis(timeout_ms)))).await;
        self.0.borrow_mut().retain(|waiter| !waiter.is_canceled());
    }

    pub(crate) fn wake_all(&self) {
        for waiter in self.0.take() {
            _ = waiter.send(());
        }
    }
}
