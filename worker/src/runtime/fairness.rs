//! Taking turns under load.
//!
//! The local runtime looks for callers and timers only when nothing is left to do. Under load a
//! few quick callers, and the work that goes on after their answers, would keep everybody else
//! out for seconds, and who was not looked for that long was hung up on. A timer comes after
//! that look. So one is set now and then, and when it is long in coming, new work waits for one
//! too: requests, and the calls of objects to one another, which a burst leaves behind.

use core::cell::Cell;
use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::LocalBoxFuture;
use worker::Delay;

use crate::clock::now_ms;

/// The runtime must have had nothing to do this often, in ms, or whoever calls is made to wait.
const IDLE_EVERY_MS: u64 = 100;

thread_local! {
    static IDLE_AT_MS: Cell<u64> = const { Cell::new(0) };
    /// Since when a timer is out.
    static LOOKING_SINCE_MS: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Waits for the turn of new work, if it has to. Now and then somebody looks whether the runtime
/// has nothing to do; `beside` keeps that going beside the work.
pub(crate) async fn take(beside: impl FnOnce(LocalBoxFuture<'static, ()>)) {
    let now_ms = now_ms();
    match LOOKING_SINCE_MS.get() {
        Some(since_ms) if now_ms > since_ms + IDLE_EVERY_MS => idle().await,
        None if now_ms > IDLE_AT_MS.get() + IDLE_EVERY_MS => {
            LOOKING_SINCE_MS.set(Some(now_ms));
            beside(idle().boxed_local());
        }
        _ => {}
    }
}

/// Waits until the runtime has had nothing to do.
async fn idle() {
    Delay::from(Duration::ZERO).await;
    IDLE_AT_MS.set(now_ms());
    LOOKING_SINCE_MS.set(None);
}
