//! Whether anybody uses the lab, and how much it may ask for in an hour.
//!
//! Invariant: nobody is waited for in vain. Objects of a lab that nobody uses take their alarms
//! back, and whoever comes again wakes them first.

use worker::console_warn;

use crate::clock::now_ms;
use crate::lab::stored_lab::StoredLab;
use crate::lab::terms::next_hour_ms;
use crate::problem::Problem;
use crate::usage;

use super::LabObject;

impl LabObject {
    /// Counts requests, and says whether that was enough for this hour. A lab that is busy stays in
    /// memory, so there the count is safe.
    pub(super) fn spend(&self, n: u64) -> bool {
        let end_ms = next_hour_ms(now_ms());
        let (hour, before) = self.hour.get();
        let spent = if hour == end_ms { before + n } else { n };
        self.hour.set((end_ms, spent));
        spent > self.requests_per_hour
    }

    /// Whether nobody is there: then its objects need not ring.
    pub(super) fn is_at_rest(&self, stored: &StoredLab) -> bool {
        now_ms() > stored.about.active_at_ms + self.rest_ms
            && self.state.get_websockets().is_empty()
    }

    /// Somebody uses the lab. After a rest its objects are woken first, so that a coordinator
    /// that still owes somebody its decision goes on.
    pub(super) async fn arrive(&self) -> Result<(), Problem> {
        let rested = self.with_lab(|stored| {
            let was_at_rest = self.is_at_rest(stored);
            stored.touch(&self.state, now_ms(), self.touch_every_ms)?;
            if !was_at_rest {
                return Ok(None);
            }
            // This alarm may have been lost with the rest of a day that was used up.
            stored.write_alarm(&self.state, stored.about.active_at_ms + self.idle_ms)?;
            Ok(Some((stored.about.lab.clone(), stored.under_way())))
        })?;
        let Some((lab, nodes)) = rested else { return Ok(()) };
        for (node, heard) in self.call_objects(&lab, &nodes, "wake").await {
            if !heard.is_ok() {
                console_warn!("{node} was not woken: {heard:?}");
            }
        }
        Ok(())
    }

    /// Adds what the lab has used to what the copy has used today.
    pub(super) fn count(&self, stored: &mut StoredLab) -> Result<(), Problem> {
        let used = stored.about.count();
        stored.write_about(&self.state, None)?;
        self.state.wait_until(usage::add(self.env.clone(), used));
        Ok(())
    }
}
