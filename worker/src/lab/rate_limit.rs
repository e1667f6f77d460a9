//! The lab's hourly request limit.
//!
//! Invariant: the count survives eviction. It is stored with each batch of events, so it needs a
//! write of its own only for a report that logs nothing.

use serde::{Deserialize, Serialize};

use crate::lab::instance::LabObject;
use crate::lab::stored_lab::StoredLab;
use crate::runtime::clock::now_ms;
use crate::runtime::settings::next_hour_ms;

/// The requests counted in one hour. Later values compare as greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct HourlyCount {
    pub(super) end_ms: u64,
    pub(super) requests: u64,
}

impl LabObject {
    /// Counts `n` requests in memory. Counting stops above the limit, and so do its writes.
    pub(super) fn count_requests(&self, stored: &mut StoredLab, n: u64) {
        let Some(limit) = self.requests_per_hour.filter(|_| n > 0) else { return };
        let (hour, end_ms) = (&mut stored.metadata.hour, next_hour_ms(now_ms()));
        let before = if hour.end_ms == end_ms { hour.requests } else { 0 };
        if before <= limit {
            *hour = HourlyCount { end_ms, requests: before + n };
        }
    }

    /// When the limit resets, if the lab has exceeded it.
    pub(super) fn rate_limited_until(&self, stored: &StoredLab) -> Option<u64> {
        let HourlyCount { end_ms, requests } = stored.metadata.hour;
        (requests > self.requests_per_hour? && now_ms() < end_ms).then_some(end_ms)
    }
}
