//! A signal for a value that loads asynchronously.
//!
//! A lightweight alternative to Leptos resources, whose dependency tracking, server rendering and
//! suspense are not needed here. A view fetches one file, and shows a placeholder until it arrives.

use core::future::Future;

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

/// `None` until the value has loaded.
pub(crate) type Loading<T> = RwSignal<Option<T>>;

/// Spawns `future`, and returns a signal for its result.
pub(crate) fn start_loading<T: Send + Sync + 'static>(
    future: impl Future<Output = T> + 'static,
) -> Loading<T> {
    let signal = RwSignal::new(None);
    load_into(signal, future);
    signal
}

/// Clears `signal`, then spawns `future` to fill it. Also used to retry.
pub(crate) fn load_into<T: Send + Sync + 'static>(
    signal: Loading<T>,
    future: impl Future<Output = T> + 'static,
) {
    signal.set(None);
    spawn_local(async move {
        let value = future.await;
        // The view may have been unmounted.
        signal.try_set(Some(value));
    });
}

/// [`load_into`] for an effect. If the effect runs again first, the result is discarded, so that a
/// slow response cannot replace a newer one.
pub(crate) fn load_latest<T: Send + Sync + 'static>(
    signal: Loading<T>,
    future: impl Future<Output = T> + 'static,
) {
    // Each run of an effect disposes of what the previous run created.
    let this_run = Trigger::new();
    signal.set(None);
    spawn_local(async move {
        let value = future.await;
        if !this_run.is_disposed() {
            signal.try_set(Some(value));
        }
    });
}
