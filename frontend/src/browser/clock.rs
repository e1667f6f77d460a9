//! A monotonic clock in Unix milliseconds.
//!
//! It uses `performance.now()`, because `Date.now()` jumps when the system clock is set. It starts
//! from the server's time when available, so client and server events share a time axis.

use std::cell::Cell;

#[derive(Debug)]
pub(crate) struct Clock {
    base_ms: Cell<f64>,
    /// The page's uptime when the clock was stopped.
    stopped_ms: Cell<Option<f64>>,
}

impl Clock {
    /// Starts from the system clock.
    pub(crate) fn local() -> Self {
        Self::starting_at(js_sys::Date::now() as u64)
    }

    /// Starts from this time, such as one just received from the server.
    pub(crate) fn starting_at(now_ms: u64) -> Self {
        Self { base_ms: Cell::new(now_ms as f64 - uptime_ms()), stopped_ms: Cell::new(None) }
    }

    /// Advances the clock.
    pub(crate) fn skip(&self, ms: u64) {
        self.base_ms.set(self.base_ms.get() + ms as f64);
    }

    /// Stands still, until [`Self::resume`].
    pub(crate) fn stop(&self) {
        self.stopped_ms.update(|stopped_ms| stopped_ms.or(Some(uptime_ms())));
    }

    pub(crate) fn resume(&self) {
        if let Some(stopped_ms) = self.stopped_ms.take() {
            self.base_ms.set(self.base_ms.get() - (uptime_ms() - stopped_ms));
        }
    }

    /// The current Unix time.
    pub(crate) fn now_ms(&self) -> u64 {
        (self.base_ms.get() + self.stopped_ms.get().unwrap_or_else(uptime_ms)) as u64
    }
}

/// The Unix time of the next midnight UTC.
pub(crate) fn next_day_ms() -> u64 {
    const DAY_MS: u64 = 86_400_000;
    (Clock::local().now_ms() / DAY_MS + 1) * DAY_MS
}

/// Formats a Unix time as `HH:MM` in the local time zone.
pub(crate) fn time_of_day(at_ms: u64) -> String {
    let at = js_sys::Date::new(&wasm_bindgen::JsValue::from_f64(at_ms as f64));
    format!("{:02}:{:02}", at.get_hours(), at.get_minutes())
}

/// The time since the page loaded.
pub(crate) fn uptime_ms() -> f64 {
    web_sys::window().and_then(|window| window.performance()).map_or(0.0, |clock| clock.now())
}

/// Formats a Unix time in the browser's time zone, with options for `Intl.DateTimeFormat`.
pub(crate) fn format_date(at_ms: u64, styles: &[(&str, &str)]) -> String {
    let options = js_sys::Object::new();
    for &(part, style) in styles {
        let _ = js_sys::Reflect::set(&options, &part.into(), &style.into());
    }
    let date = js_sys::Date::new(&(at_ms as f64).into());
    date.to_locale_string("en-GB", &options).into()
}
