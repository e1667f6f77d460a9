//! Kubernetes timestamps: RFC 3339 in UTC, in seconds (`Time`) or microseconds (`MicroTime`).

use chrono::{DateTime, Datelike as _, Timelike as _};

/// Formats a `MicroTime`, for example `2026-12-21T10:00:00.123456Z`. Returns `None` if RFC 3339
/// cannot represent it.
pub(super) fn micro_time(seconds: i64, nanos: u32) -> Option<String> {
    let whole = date_and_time(seconds).filter(|_| nanos < 1_000_000_000)?;
    Some(format!("{whole}.{:06}Z", nanos / 1_000))
}

/// Formats a `Time`, for example `2026-12-21T10:00:00Z`.
fn time(seconds: i64) -> Option<String> {
    date_and_time(seconds).map(|whole| whole + "Z")
}

/// Formats Unix milliseconds as a `Time`.
pub(super) fn from_ms(ms: u64) -> Option<String> {
    time(i64::try_from(ms / 1_000).ok()?)
}

fn date_and_time(seconds: i64) -> Option<String> {
    let at = DateTime::from_timestamp(seconds, 0).filter(|at| (0..=9999).contains(&at.year()))?;
    Some(format!("{}T{:02}:{:02}:{:02}", at.date_naive(), at.hour(), at.minute(), at.second()))
}

/// Converts a `Time` to UTC.
pub(super) fn normalize_time(text: &str) -> Option<String> {
    time(DateTime::parse_from_rfc3339(text).ok()?.timestamp())
}

/// Converts a `MicroTime` to UTC. Kubernetes requires exactly six fractional digits.
pub(super) fn normalize_micro_time(text: &str) -> Option<String> {
    let (_, fraction) = text.split_once('T')?.1.split_once('.')?;
    let n_digits = fraction.find(['Z', '+', '-'])?;
    let at = DateTime::parse_from_rfc3339(text).ok().filter(|_| n_digits == 6)?;
    micro_time(at.timestamp(), at.timestamp_subsec_nanos())
}
