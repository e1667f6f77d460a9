//! Skips simulated time to the next deadline, in slices between which the page can draw.
//!
//! Invariant: a fast-forward costs what its events cost, however much time it skips. One that takes
//! long reports its progress, and stops on request.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;

use frontend_core::wording::thousands;
use gloo_timers::callback::Timeout;

use crate::browser::long_run::{Activity, Slices};

/// The most events that timers can log during one command. Alarms that retry never stop by themselves.
const TIMER_EVENTS_MAX: u64 = 20_000;

/// What the lab does while all of its tasks wait.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Next {
    SkipTo(u64),
    /// Returns to the event loop, until the next slice.
    Yield,
    /// Nothing is scheduled, so only the user can continue the run.
    End,
}

pub(super) struct FastForward {
    slices: Slices,
    /// The log's length after the latest command.
    n_events_at_command: Cell<u64>,
    /// The wake-up times of the tasks that sleep.
    wakes_ms: RefCell<BTreeSet<u64>>,
    resume: RefCell<Option<Timeout>>,
}

impl FastForward {
    pub(super) fn new(n_events: u64) -> Self {
        Self {
            slices: Slices::new(Activity::Simulating),
            n_events_at_command: Cell::new(n_events),
            wakes_ms: RefCell::default(),
            resume: RefCell::default(),
        }
    }

    pub(super) fn note_command(&self, n_events: u64) {
        self.n_events_at_command.set(n_events);
    }

    pub(super) fn wake_at(&self, at_ms: u64) {
        self.wakes_ms.borrow_mut().insert(at_ms);
    }

    /// `due_ms` is the simulator's next event. After a yield, `on_resume` must call [`Self::resume`].
    pub(super) fn next(
        &self,
        due_ms: Option<u64>,
        n_events: u64,
        on_resume: impl FnOnce() + 'static,
    ) -> Next {
        if !self.slices.is_used_up() && self.problem(n_events).is_none() {
            return take_next_ms(&mut self.wakes_ms.borrow_mut(), due_ms)
                .map_or(Next::End, Next::SkipTo);
        }
        self.resume.borrow_mut().get_or_insert_with(|| Timeout::new(0, on_resume));
        Next::Yield
    }

    /// Begins the next slice.
    pub(super) fn resume(&self, n_events: u64) {
        self.resume.take();
        self.slices.begin_next(n_events as usize);
    }

    /// Why the run must stop, if it must.
    pub(super) fn problem(&self, n_events: u64) -> Option<String> {
        if self.slices.is_canceled() {
            return Some("You canceled it.".to_owned());
        }
        (n_events - self.n_events_at_command.get() > TIMER_EVENTS_MAX).then(|| {
            format!(
                "Alarms logged more than {} events during one command, which is the simulator's \
                 limit. Wait for less time, or first end what they keep retrying.",
                thousands(TIMER_EVENTS_MAX as usize)
            )
        })
    }
}

/// The time of the earliest wake-up or event. Removes the wake-ups up to that time.
///
/// The clock keeps running during fast-forward, so a wake-up may already be in the past. It still
/// comes first: its task has not run yet, and the next event may be a lease's expiry an hour away.
fn take_next_ms(wakes_ms: &mut BTreeSet<u64>, due_ms: Option<u64>) -> Option<u64> {
    let next_ms = [wakes_ms.first().copied(), due_ms].into_iter().flatten().min()?;
    *wakes_ms = wakes_ms.split_off(&(next_ms + 1));
    Some(next_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_forward_stops_at_every_wake_up_before_a_later_event() {
        let (mut wakes_ms, expiry_ms) = (BTreeSet::from([24, 48]), Some(3_600_000));
        let stops = [(); 3].map(|()| take_next_ms(&mut wakes_ms, expiry_ms));
        assert_eq!(stops, [Some(24), Some(48), expiry_ms]);
    }
}
