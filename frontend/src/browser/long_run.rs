//! Cuts long work on the page's thread into slices, between which the page can draw.
//!
//! Work that lasts long enough to be noticed publishes its progress, and stops on request.

use std::cell::Cell;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;

use super::clock::uptime_ms;

/// How long the work may keep the page's thread.
const SLICE_MS: f64 = 100.0;
/// The progress of shorter work would only flash.
const QUIET_MS: f64 = 700.0;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Activity {
    Simulating,
    Importing,
    Exporting,
}

/// Work that has run for long enough to be noticed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct LongRun {
    pub(crate) activity: Activity,
    pub(crate) n_events: usize,
    /// The page sets this to stop it.
    pub(crate) is_canceled: bool,
}

/// The user pressed Cancel.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Canceled;

/// This page's long runs, oldest first.
pub(crate) fn long_runs() -> ArcRwSignal<Vec<LongRun>> {
    thread_local!(static LONG_RUNS: ArcRwSignal<Vec<LongRun>> = ArcRwSignal::default());
    LONG_RUNS.with(Clone::clone)
}

/// The time slices of one piece of work. Dropping this removes its progress.
pub(crate) struct Slices {
    activity: Activity,
    /// In the page's uptime, as is the end of the slice.
    began_ms: f64,
    end_ms: Cell<f64>,
}

impl Slices {
    pub(crate) fn new(activity: Activity) -> Self {
        let began_ms = uptime_ms();
        Self { activity, began_ms, end_ms: Cell::new(began_ms + SLICE_MS) }
    }

    pub(crate) fn is_used_up(&self) -> bool {
        uptime_ms() >= self.end_ms.get()
    }

    pub(crate) fn is_canceled(&self) -> bool {
        let is_own = |run: &LongRun| run.activity == self.activity && run.is_canceled;
        long_runs().read_untracked().iter().any(is_own)
    }

    /// Begins the next slice, with `n_events` done so far.
    pub(crate) fn begin_next(&self, n_events: usize) {
        if uptime_ms() - self.began_ms > QUIET_MS {
            let activity = self.activity;
            long_runs().update(|runs| match runs.iter_mut().find(|run| run.activity == activity) {
                Some(run) => run.n_events = n_events,
                None => runs.push(LongRun { activity, n_events, is_canceled: false }),
            });
        }
        self.end_ms.set(uptime_ms() + SLICE_MS);
    }

    /// Lets the page draw, if the slice is used up.
    pub(crate) async fn pause(&self, n_events: usize) -> Result<(), Canceled> {
        if !self.is_used_up() {
            return Ok(());
        }
        TimeoutFuture::new(0).await;
        self.begin_next(n_events);
        if self.is_canceled() { Err(Canceled) } else { Ok(()) }
    }
}

impl Drop for Slices {
    fn drop(&mut self) {
        long_runs().maybe_update(|runs| {
            runs.extract_if(.., |run| run.activity == self.activity).count() > 0
        });
    }
}
