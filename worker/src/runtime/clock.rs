//! The wall clock.

use worker::js_sys::Date;

/// The time in Unix milliseconds. The `worker` crate's `Date` allocates a JavaScript object per
/// call, which adds about 2% to an `acquire`.
pub(crate) fn now_ms() -> u64 {
    Date::now() as u64
}
