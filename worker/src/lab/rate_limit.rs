//! The lab's hourly request limit, and the check that also applies a guest's limit.
//!
//! Invariant: eviction never lifts an hourly limit that was reached. Viewers have a separate hourly
//! count, so a read-only ID cannot be used to lock out a member. In a guest's lab, viewers count too,
//! or the guest could continue with the read-only ID.

use crate::lab::guest_allowance::guest_limit;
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
        guest_limit(stored)
            .or_else(|| stored.metadata.hour.exceeded_until(self.requests_per_hour?, now_ms()))
    }

    /// Counts a request to the lab itself. Returns the rejection if it exceeds the caller's limit.
    pub(super) fn count_own_request(&self, is_viewer: bool) -> Option<Problem> {
        let until_ms = self.with_lab(|stored| {
            if is_viewer {
                return Ok(guest_limit(stored).or_else(|| self.count_viewer_request(stored)));
            }
            self.count_requests(stored, 1);
            Ok(self.rate_limited_until(stored))
        });
        Some(Problem::RateLimited { until_ms: until_ms.ok()?? })
    }

    /// Returns when the viewers' limit resets, if they have exceeded it.
    fn count_viewer_request(&self, stored: &mut StoredLab) -> Option<u64> {
        let limit = self.requests_per_hour?.saturating_mul(VIEWER_LIMIT_FACTOR);
        stored.unsaved_viewer_requests += 1;
        stored.has_unsaved_limit |= stored.metadata.viewer_hour.add(1, limit, now_ms());
        stored.metadata.viewer_hour.exceeded_until(limit, now_ms())
    }
}
