//! Ignores a condition that passes quickly, such as a reconnect.

use gloo_timers::callback::Timeout;
use leptos::prelude::*;

const DELAY_MS: u32 = 3_000;

/// True while `condition` has held without interruption for a few seconds.
pub(super) fn sustained(condition: Memo<bool>) -> Memo<bool> {
    let has_lasted = RwSignal::new(false);
    // The next run drops this run's timer, which cancels it.
    Effect::new(move |_: Option<Option<Timeout>>| {
        has_lasted.set(false);
        condition.get().then(|| Timeout::new(DELAY_MS, move || _ = has_lasted.try_set(true)))
    });
    Memo::new(move |_| condition.get() && has_lasted.get())
}
