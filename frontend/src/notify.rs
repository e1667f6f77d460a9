//! Wakes the futures that are waiting for a change, like `tokio::sync::Notify`.
//!
//! Invariant: no wakeup is lost between checking a condition and calling [`Notify::notified`],
//! because all futures run on the page's single thread.

use std::cell::RefCell;

use futures_channel::oneshot::{Receiver, Sender, channel};

/// The waiters for the next notification.
#[derive(Debug, Default)]
pub(crate) struct Notify(RefCell<Vec<Sender<()>>>);

impl Notify {
    /// Completes on the next notification, or when `self` is dropped.
    pub(crate) fn notified(&self) -> Receiver<()> {
        let (sender, receiver) = channel();
        let mut waiters = self.0.borrow_mut();
        waiters.retain(|waiter| !waiter.is_canceled());
        waiters.push(sender);
        receiver
    }

    /// Wakes all current waiters.
    pub(crate) fn notify_waiters(&self) {
        for waiter in self.0.take() {
            // Sending fails only if the waiter was dropped.
            let _ = waiter.send(());
        }
    }
}
