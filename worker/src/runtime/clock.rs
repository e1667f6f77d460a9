//! What time it is.

use worker::js_sys::Date;

/// In ms since 1970. A request asks a dozen times; the `worker` crate's own `Date` makes an object of
/// the runtime each time, which takes a fiftieth of an `acquire`.
pub(crate) fn now_ms() -> u64 {
    Date::now() as u64
}
