//! Virtual time.

/// A duration, or the time since the schedule started.
pub(crate) type Millis = i64;

pub(crate) const SECOND: Millis = 1000;
pub(crate) const MINUTE: Millis = 60 * SECOND;
pub(crate) const HOUR: Millis = 60 * MINUTE;
pub(crate) const DAY: Millis = 24 * HOUR;

/// The latest that a message can be.
pub(crate) const MAX_DELAY: Millis = 30 * MINUTE;
/// The contracts allow retries for 90 minutes. The last minute is left for handling the request.
pub(crate) const RETRY_WINDOW: Millis = 89 * MINUTE;

/// Formats a duration: exactly below two minutes, and otherwise in its two largest units.
pub(crate) fn duration(time: Millis) -> String {
    let (large, small) = match time {
        _ if time < 2 * MINUTE => return format!("{} s", time as f64 / SECOND as f64),
        _ if time < 2 * HOUR => ((MINUTE, "min"), (SECOND, "s")),
        _ if time < 2 * DAY => ((HOUR, "h"), (MINUTE, "min")),
        _ => ((DAY, "days"), (HOUR, "h")),
    };
    match time % large.0 / small.0 {
        0 => format!("{} {}", time / large.0, large.1),
        rest => format!("{} {} {rest} {}", time / large.0, large.1, small.1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_durations_use_large_units() {
        let texts = [100, 90_500, 89 * MINUTE, 25 * HOUR + MINUTE, 2_728_740_300].map(duration);
        assert_eq!(texts, ["0.1 s", "90.5 s", "89 min", "25 h 1 min", "31 days 13 h"]);
    }
}
