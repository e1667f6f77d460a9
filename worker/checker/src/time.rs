//! Virtual time.

/// A duration, or the time since the schedule started.
pub(crate) type Millis = i64;

pub(crate) const SECOND: Millis = 1000;
pub(crate) const MINUTE: Millis = 60 * SECOND;

pub(crate) fn seconds(time: Millis) -> String {
    format!("{} s", time as f64 / SECOND as f64)
}
