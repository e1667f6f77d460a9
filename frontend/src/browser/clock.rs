//! The page's clock: ms since 1970, and it never runs backwards.
//!
//! `Date.now()` jumps when the machine's clock is set; `performance.now()` does not. The
//! base is the server's own time when there is one, so that what clients report and what
//! objects report lie on one axis.

use std::cell::Cell;

/// A clock that never jumps.
#[derive(Debug)]
pub(crate) struct Clock {
    base_ms: Cell<f64>,
}

impl Clock {
    /// By this machine.
    pub(crate) fn local() -> Self {
        Self { base_ms: Cell::new(js_sys::Date::now() - uptime_ms()) }
    }

    /// By a server that has just said that it is `now_ms`.
    pub(crate) fn of_server(now_ms: u64) -> Self {
        Self { base_ms: Cell::new(now_ms as f64 - uptime_ms()) }
    }

    /// Lets so much time have passed.
    pub(crate) fn skip(&self, ms: u64) {
        self.base_ms.set(self.base_ms.get() + ms as f64);
    }

    /// Now, in ms since 1970.
    pub(crate) fn now_ms(&self) -> u64 {
        (self.base_ms.get() + uptime_ms()) as u64
    }
}

/// When the next day begins in UTC, in ms since 1970.
pub(crate) fn next_day_ms() -> u64 {
    const DAY_MS: u64 = 86_400_000;
    (Clock::local().now_ms() / DAY_MS + 1) * DAY_MS
}

/// A point in time as a clock on the reader's wall shows it.
pub(crate) fn time_of_day(at_ms: u64) -> String {
    let at = js_sys::Date::new(&wasm_bindgen::JsValue::from_f64(at_ms as f64));
    format!("{:02}:{:02}", at.get_hours(), at.get_minutes())
}

/// Ms since the page was opened.
pub(crate) fn uptime_ms() -> f64 {
    web_sys::window().and_then(|window| window.performance()).map_or(0.0, |clock| clock.now())
}
