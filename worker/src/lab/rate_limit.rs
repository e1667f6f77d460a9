//! The lab's hourly request limit.
//!
//! Invariant: eviction never lifts a limit that was reached. Viewers have a separate count, so a
//! read-only ID cannot be used to lock out the lab's owner.

use crate::lab::instance::LabObject;
use crate::lab::stored_lab::StoredLab;
use crate::problem::Problem;
use crate::runtime::clock::now_ms;

/// The viewers' limit as a multiple of the lab's. A whole room may poll its presenter's lab.
const VIEWER_LIMIT_FACTOR: u64 = 4;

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
