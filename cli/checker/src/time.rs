//! Virtual time.

/// A duration, or the time since the schedule started.
pub(crate) type Millis = i64;

pub(crate) const SECOND: Millis = 1000;
pub(crate) const MINUTE: Millis = 60 * SECOND;

/// How many leftover timers and alarms run after the work is done. They could still undo it.
pub(crate) const IDLE_TASKS: u32 = 4;
pub(crate) const IDLE_WINDOW: Millis = 2 * MINUTE;
/// The longest gap between the end of the work and the audit.
pub(crate) const MAX_IDLE: Millis = IDLE_TASKS as Millis * IDLE_WINDOW;

pub(crate) fn seconds(time: Millis) -> String {
    format!("{} s", time as f64 / SECOND as f64)
}
