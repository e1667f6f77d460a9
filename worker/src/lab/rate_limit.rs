//! The lab's hourly request limit.
//!
//! Invariant: eviction never lifts a limit that was reached. Viewers have a separate count, so a
//! read-only ID cannot be used to lock out the lab's owner.

use serde::{Deserialize, Serialize};

use crate::lab::instance::LabObject;
use crate::lab::stored_lab::StoredLab;
use crate::problem::Problem;
use crate::runtime::clock::now_ms;
use crate::runtime::settings::next_hour_ms;

/// The viewers' limit as a multiple of the lab's. A whole room may poll its presenter's lab.
const VIEWER_LIMIT_FACTOR: u64 = 4;

/// The requests counted in one hour. Later values compare as greater.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct HourlyCount {
    pub(super) end_ms: u64,
    pub(super) requests: u64,
}

impl HourlyCount {
    /// Adds `n` requests, and returns whether they took the count over the limit.
    fn add(&mut self, n: u64, limit: u64, now_ms: u64) -> bool {
        let end_ms = next_hour_ms(now_ms);
        let before = if self.end_ms == end_ms { self.requests } else { 0 };
        *self = Self { end_ms, requests: before + n };
        before <= limit && self.requests > limit
    }

    fn exceeded_until(self, limit: u64, now_ms: u64) -> Option<u64> {
        (self.requests > limit && now_ms < self.end_ms).then_some(self.end_ms)
    }
}

impl LabObject {
    /// Counts `n` requests in memory.
    pub(super) fn count_requests(&self, stored: &mut StoredLab, n: u64) {
        if let Some(limit) = self.requests_per_hour {
            stored.has_unsaved_limit |= stored.metadata.hour.add(n, limit, now_ms());
        }
    }

    /// When the limit resets, if the lab has exceeded it.
    pub(super) fn rate_limited_until(&self, stored: &StoredLab) -> Option<u64> {
        stored.metadata.hour.exceeded_until(self.requests_per_hour?, now_ms())
    }

    /// Counts a request to the lab itself. Returns the rejection if it exceeds the caller's limit.
    pub(super) fn count_own_request(&self, is_viewer: bool) -> Option<Problem> {
        let viewer_limit = self.requests_per_hour?.saturating_mul(VIEWER_LIMIT_FACTOR);
        let until_ms = self.with_lab(|stored| {
            if !is_viewer {
                self.count_requests(stored, 1);
                return Ok(self.rate_limited_until(stored));
            }
            stored.unsaved_viewer_requests += 1;
            stored.has_unsaved_limit |= stored.metadata.viewer_hour.add(1, viewer_limit, now_ms());
            Ok(stored.metadata.viewer_hour.exceeded_until(viewer_limit, now_ms()))
        });
        Some(Problem::RateLimited { until_ms: until_ms.ok()?? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_limit_is_crossed_once_and_resets_on_the_hour() {
        let mut count = HourlyCount::default();
        assert_eq!([5, 1, 1].map(|n| count.add(n, 5, 0)), [false, true, false]);
        assert_eq!(count.exceeded_until(5, 3_599_999), Some(3_600_000));
        assert_eq!(count.exceeded_until(5, 3_600_000), None);
        assert!(!count.add(5, 5, 3_600_000));
        assert_eq!(count.exceeded_until(5, 3_600_000), None);
    }
}
