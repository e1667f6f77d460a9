//! Detects an idle page, so that a forgotten tab stops polling.
//!
//! Each poll is a request, and a long poll keeps its Durable Object awake. An idle WebSocket costs
//! nothing, so it stays open.

use std::cell::Cell;

use futures_channel::oneshot::Receiver;
use gloo_timers::callback::Interval;
use leptos::prelude::{ArcRwSignal, GetUntracked as _, Set as _, window_event_listener_untyped};

use crate::browser::clock::uptime_ms;
use crate::notify::Notify;

pub(crate) const MINUTE_MS: f64 = 60_000.0;
/// How long a page polls after the last input or lab event, unless it is in a running workshop.
const TIMEOUT_MS: f64 = 10.0 * MINUTE_MS;
/// Lab events count for this long after the last input. An in-doubt participant would otherwise
/// keep its page awake forever, by querying the coordinator every minute.
const EVENTS_COUNT_FOR_MS: f64 = 60.0 * MINUTE_MS;
const CHECK_INTERVAL_MS: u32 = 15_000;
/// A screen reader may send only `click`.
const INPUT_EVENTS: [&str; 5] = ["pointerdown", "pointermove", "click", "keydown", "wheel"];

#[derive(Default)]
struct Monitor {
    activity: Cell<Activity>,
    is_idle: Cell<bool>,
    changed: Notify,
    is_paused: ArcRwSignal<bool>,
}

thread_local!(static MONITOR: Monitor = Monitor::start());

/// Times are since the page loaded.
#[derive(Clone, Copy, Default)]
struct Activity {
    input_at_ms: f64,
    event_at_ms: f64,
    /// Replaces [`TIMEOUT_MS`] after an input.
    timeout_ms: Option<f64>,
}

impl Activity {
    fn idle_at_ms(self) -> f64 {
        let after_input_ms = self.input_at_ms + self.timeout_ms.unwrap_or(TIMEOUT_MS);
        let after_event_ms = self.event_at_ms + TIMEOUT_MS;
        after_input_ms.max(after_event_ms.min(self.input_at_ms + EVENTS_COUNT_FOR_MS))
    }
}

impl Monitor {
    /// The listeners and the timer last as long as the page.
    fn start() -> Self {
        for name in INPUT_EVENTS {
            window_event_listener_untyped(name, |_| record_input());
        }
        Interval::new(CHECK_INTERVAL_MS, || update(|_| {})).forget();
        Self::default()
    }
}

fn update(change: impl FnOnce(&mut Activity)) {
    MONITOR.with(|monitor| {
        let mut activity = monitor.activity.get();
        change(&mut activity);
        monitor.activity.set(activity);
        let is_idle = uptime_ms() >= activity.idle_at_ms();
        if monitor.is_idle.replace(is_idle) != is_idle {
            set_paused(false);
            monitor.changed.notify_waiters();
        }
    });
}

/// Records the user's input, or an equivalent such as the presenter's next step.
pub(crate) fn record_input() {
    update(|activity| activity.input_at_ms = uptime_ms());
}

pub(super) fn record_lab_event() {
    update(|activity| activity.event_at_ms = uptime_ms());
}

/// Sets how long the page stays active after an input. `None` restores the default.
pub(crate) fn set_timeout(timeout_ms: Option<f64>) {
    update(|activity| activity.timeout_ms = timeout_ms);
}

pub(super) fn is_idle() -> bool {
    MONITOR.with(|monitor| monitor.is_idle.get())
}

/// Completes when the page next becomes idle or active.
pub(super) fn changed() -> Receiver<()> {
    MONITOR.with(|monitor| monitor.changed.notified())
}

/// Whether a connection has stopped polling because the page is idle.
pub(crate) fn is_paused() -> ArcRwSignal<bool> {
    MONITOR.with(|monitor| monitor.is_paused.clone())
}

pub(super) fn set_paused(value: bool) {
    if is_paused().get_untracked() != value {
        is_paused().set(value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lab_events_postpone_the_timeout_for_at_most_an_hour() {
        for (event_at, timeout, idle_at) in [
            (0.0, None, 15.0),
            (12.0, None, 22.0),
            (64.0, None, 65.0),
            (900.0, None, 65.0),
            (12.0, Some(90.0), 95.0),
        ] {
            let activity = Activity {
                input_at_ms: 5.0 * MINUTE_MS,
                event_at_ms: event_at * MINUTE_MS,
                timeout_ms: timeout.map(|minutes| minutes * MINUTE_MS),
            };
            assert_eq!(activity.idle_at_ms(), idle_at * MINUTE_MS, "{event_at} {timeout:?}");
        }
    }
}
