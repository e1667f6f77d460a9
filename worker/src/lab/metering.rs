//! Persists a lab's usage, and adds it to the deployment's daily total.
//!
//! The counters are stored with each batch of events, so most requests need no write of their own.

use std::rc::Rc;

use worker::console_warn;

use crate::lab::instance::LabObject;
use crate::lab::stored_lab::{Metadata, StoredLab};
use crate::problem::Problem;
use crate::runtime::clock::now_ms;
use crate::storage::guest_reservations;
use crate::storage::usage::{self, Audience, Usage, is_batch_due};

/// A lab adds its usage to the daily total after this many requests, rows or seconds awake.
const FLUSH_REQUESTS: u64 = 100;
/// The threshold when no limit or budget is set, and the total is only informational.
const FLUSH_REQUESTS_UNMETERED: u64 = 500;
/// A lab without WebSockets adds any remainder after this time. Others do when a socket closes,
/// except a guest's lab, whose reservation would expire first.
const FLUSH_DELAY_MS: u64 = 60_000;

impl LabObject {
    /// Adds one request, and the awake time so far, to the lab's usage.
    pub(super) fn meter(&self) {
        self.n_handled.update(|n| n + 1);
        if let Ok(mut memory) = self.restored()
            && let Some(stored) = memory.as_mut()
        {
            let awake_ms = self.awake.take_ms();
            stored.metadata.used += Usage { requests: 1, awake_ms, ..Usage::default() };
        }
    }

    /// Adds the usage of the lab's objects, which also counts toward the hourly limit.
    pub(super) fn add_usage(&self, stored: &mut StoredLab, usage: Usage) {
        stored.metadata.used += usage;
        self.count_requests(stored, usage.requests);
    }

    /// Counts requests that the objects do not report themselves.
    pub(super) fn count_object_requests(&self, n: u64) {
        _ = self.with_lab(|stored| {
            self.add_usage(stored, Usage::of_requests(n));
            Ok(())
        });
    }

    /// Saves the counters after a request, if that is due. A failure does not fail the request.
    pub(super) fn save_usage(&self) {
        match self.with_lab(|stored| self.write_usage_if_due(stored)) {
            Ok(()) | Err(Problem::UnknownLab) => {}
            Err(problem) => console_warn!("could not save the lab's usage: {problem:?}"),
        }
    }

    fn write_usage_if_due(&self, stored: &mut StoredLab) -> Result<(), Problem> {
        let threshold = if self.is_metered { FLUSH_REQUESTS } else { FLUSH_REQUESTS_UNMETERED };
        if stored.metadata.used.since(stored.metadata.counted).against_budget() >= threshold {
            return self.flush_usage(stored);
        }
        if !self.is_metered {
            return Ok(());
        }
        let needs_alarm = || {
            stored.metadata.audience == Audience::Guests || self.state.get_websockets().is_empty()
        };
        if stored.metadata.flush_at_ms <= now_ms() && needs_alarm() {
            let at_ms = now_ms() + FLUSH_DELAY_MS.min(self.touch_every_ms);
            stored.metadata.flush_at_ms = at_ms;
            return stored.write_metadata(&self.state, Some(at_ms));
        }
        if stored.has_unsaved_limit || is_batch_due(stored.unsaved_requests(), self.n_handled.get())
        {
            stored.write_metadata(&self.state, None)?;
        }
        Ok(())
    }

    /// Adds the lab's new usage to the deployment's daily total.
    pub(super) fn flush_usage(&self, stored: &mut StoredLab) -> Result<(), Problem> {
        let used = stored.metadata.take_uncounted();
        stored.write_metadata(&self.state, None)?;
        self.add_to_daily_total(&stored.metadata, used);
        Ok(())
    }

    /// Runs in the background. For a guest's lab, it also reduces or releases the reservation.
    pub(super) fn add_to_daily_total(&self, metadata: &Metadata, used: Usage) {
        let env = self.env.clone();
        if metadata.audience == Audience::Members {
            return self.state.wait_until(usage::add(env, Audience::Members, used));
        }
        let (lab, is_deleted) = (metadata.lab.clone(), metadata.forgotten);
        let lock = Rc::clone(&self.reservation_lock);
        self.state.wait_until(async move {
            let _guard = lock.lock().await;
            match is_deleted {
                true => guest_reservations::release(&env, &lab, used).await,
                false => guest_reservations::spend(&env, &lab, used).await,
            }
        });
    }
}
