//! The run loop, which executes script steps and manual commands.
//!
//! Invariant: one future owns the runner for the lifetime of a lab, and executes jobs in FIFO
//! order.

use std::pin::pin;

use futures_channel::mpsc::{UnboundedReceiver, UnboundedSender, unbounded};
use futures_util::StreamExt as _;
use futures_util::future::{AbortHandle, Either, LocalBoxFuture, abortable, select};
use leptos::prelude::*;
use lessons::runner::{Check, RunError, Runner};
use wasm_bindgen_futures::spawn_local;

use super::outline::Page;
use super::steps::Press;
use super::{LabError, Session, divergence};
use crate::client::live::LabDriver;
use crate::playback::Playback;

/// How long autoplay waits at the end of a step.
const READING_MS: u32 = 1_600;

/// A unit of work for the run loop.
pub(super) enum Job {
    /// Run the open step.
    Step,
    /// Fast-forward through `n` steps, then optionally open the next one.
    Steps { n: usize, open_next: bool },
    /// Run the commands before the first step.
    SetUp,
    /// Run a manual action. A closure keeps its code out of a lesson's first download.
    Action(Action),
}

/// Resolves to `false` if the daily quota has ended the run.
pub(super) type Action = Box<dyn FnOnce(&mut Runner<LabDriver>) -> LocalBoxFuture<'_, bool>>;

/// Why the run loop returned.
#[derive(PartialEq, Eq)]
pub(super) enum RunEnd {
    /// The job queue was closed.
    Closed,
    /// The deployment reached its daily quota.
    QuotaExceeded,
}

/// The receiving end of the job queue.
pub(super) type JobQueue = UnboundedReceiver<Job>;

/// A handle to one lab's run loop. Dropping it aborts the loop, so that pending responses cannot
/// affect the next lab.
pub(super) struct Run {
    jobs: UnboundedSender<Job>,
    end: AbortHandle,
}

impl Drop for Run {
    fn drop(&mut self) {
        self.end.abort();
    }
}

impl Session {
    /// Spawns a run, which must create or resume its lab. Jobs are queued until it is ready.
    pub(super) fn begin_run<F: Future<Output = ()> + 'static>(
        self,
        run: impl FnOnce(JobQueue) -> F,
    ) {
        let (jobs, queue) = unbounded();
        let (run, end) = abortable(run(queue));
        self.engine.update_value(|engine| engine.run = Some(Run { jobs, end }));
        spawn_local(async move {
            // An error only means that the run was aborted.
            let _ = run.await;
        });
    }

    pub(super) fn enqueue(self, job: Job) {
        self.engine.with_value(|engine| {
            if let Some(run) = &engine.run {
                // Sending fails if the run has ended, for example because it found no lab.
                let _ = run.jobs.unbounded_send(job);
            }
        });
    }

    /// Executes queued jobs in order, and listens for responses in between.
    pub(super) async fn run(self, mut runner: Runner<LabDriver>, mut jobs: JobQueue) -> RunEnd {
        while let Some(job) = next_job(&mut runner, &mut jobs).await {
            self.save_position();
            let can_continue = match job {
                Job::Step => self.execute_step(&mut runner).await,
                Job::Steps { n, open_next } => self.execute_steps(&mut runner, n, open_next).await,
                Job::SetUp => self.execute_setup(&mut runner).await,
                Job::Action(action) => action(&mut runner).await,
            };
            if !can_continue {
                return RunEnd::QuotaExceeded;
            }
        }
        RunEnd::Closed
    }

    async fn execute_setup(self, runner: &mut Runner<LabDriver>) -> bool {
        // A setup has no pace of its own to watch.
        self.fast_forward(self.forces_simulator());
        let result = runner.ensure_set_up().await;
        self.fast_forward(false);
        let can_continue = self.end_action(result).await;
        if self.is_recording() {
            self.skip();
        }
        can_continue
    }

    /// Runs the step that is open, in a new lab if this one is off the script or only a preview.
    pub(super) fn run_step(self) {
        if self.stepping.get_untracked() {
            return;
        }
        if untrack(|| self.is_off_script()) || self.end_preview() {
            return self.replay_to(self.step.get_untracked(), true);
        }
        self.stepping.set(true);
        self.pace.set(1.0);
        self.follow();
        self.enqueue(Job::Step);
    }

    async fn execute_step(self, runner: &mut Runner<LabDriver>) -> bool {
        // If the simulator was chosen explicitly, run at full speed and play the events afterward.
        self.fast_forward(self.forces_simulator());
        let result = self.run_checked_step(runner).await;
        self.fast_forward(false);
        if !self.end_step(result).await {
            return false;
        }
        if !untrack(|| self.is_playing()) {
            self.schedule_autoplay();
        }
        true
    }

    async fn execute_steps(
        self,
        runner: &mut Runner<LabDriver>,
        n: usize,
        open_next: bool,
    ) -> bool {
        let mut result = Ok(());
        self.fast_forward(true);
        for _ in 0..n {
            result = self.run_checked_step(runner).await;
            if result.is_err() {
                break;
            }
        }
        self.fast_forward(false);
        if !self.end_step(result).await {
            return false;
        }
        self.skip();
        if open_next {
            // The page after the last step has nothing to run, and Next would leave it.
            if untrack(|| self.page()) == Page::Step {
                self.next();
            }
        } else if self.forces_simulator() {
            // The caller asked for this exact position, so ignore later events.
            self.stop_following();
        }
        true
    }

    /// Runs the next step, and reports the first difference from the script.
    async fn run_checked_step(self, runner: &mut Runner<LabDriver>) -> Result<(), RunError> {
        let step = runner.next_step().cloned();
        let question = step.as_ref().and_then(|step| step.prediction(runner.variant()));
        let expected = question.and_then(|question| self.expected_outcome(question));
        let result = runner.run_step().await;
        let mismatch = match &result {
            Ok(Some(report)) => step.as_ref().and_then(|step| {
                divergence::mismatch(step, report, &self.declarations(), expected.as_deref())
            }),
            // A step that failed before it began is still the next one, and has changed nothing.
            Err(_) if runner.next_step() != step.as_ref() => {
                Some("The step stopped before it finished.".to_owned())
            }
            _ => None,
        };
        if let Some(reason) = mismatch {
            if self.engine.with_value(|engine| engine.answer_key.is_none()) {
                self.lab_error.set(Some(LabError::Unexpected(reason)));
            } else if self.divergence.with_untracked(Option::is_none) {
                self.autoplay.set(false);
                divergence::record(runner, &reason).await;
            }
        }
        let lacks_store = |check: &Check| !check.met && check.found == "no_store";
        if result?.is_some_and(|report| report.checks().any(lacks_store)) {
            self.lab_error.set(Some(LabError::NoStore));
        }
        Ok(())
    }

    pub(super) fn fast_forward(self, enabled: bool) {
        if let Some(driver) = self.driver() {
            driver.set_fast_forward(enabled);
        }
    }

    /// Fetches the step's events and reports any error. Returns `false` if the daily quota ended
    /// the run.
    async fn end_step(self, result: Result<(), RunError>) -> bool {
        self.catch_up().await;
        let n_events = self.playback.with_untracked(Playback::len);
        self.engine.update_value(|engine| engine.last_step_end = n_events);
        self.stepping.set(false);
        self.save_position();
        if result.is_err() && self.is_over_quota() {
            return false;
        }
        if let Err(error) = result {
            self.autoplay.set(false);
            self.lab_error.set(Some(LabError::Failed(error.problem)));
        }
        true
    }

    /// Like [`Self::end_step`], for work whose failure does not stop the run.
    pub(super) async fn end_action(self, result: Result<(), RunError>) -> bool {
        self.catch_up().await;
        match result {
            Ok(()) => self.clear_rejection(),
            Err(_) if self.is_over_quota() => return false,
            Err(error) => self.lab_error.set(Some(LabError::Rejected(error.problem))),
        }
        true
    }

    fn is_over_quota(self) -> bool {
        self.driver().is_some_and(|driver| driver.is_over_quota())
    }

    /// Starts or stops autoplay.
    pub(crate) fn toggle_autoplay(self) {
        let has_steps = untrack(|| self.n_steps()) > 0;
        let autoplay = has_steps && !self.autoplay.get_untracked();
        self.autoplay.set(autoplay);
        if autoplay {
            self.continue_autoplay();
        } else if untrack(|| self.is_playing()) {
            self.jump(self.cursor.get_untracked());
        }
    }

    /// Called when the cursor reaches its target. Schedules the next step during autoplay.
    pub(super) fn schedule_autoplay(self) {
        if self.autoplay.try_get_untracked() == Some(true) && !self.stepping.get_untracked() {
            gloo_timers::callback::Timeout::new(READING_MS, move || self.continue_autoplay())
                .forget();
        }
    }

    fn continue_autoplay(self) {
        if self.autoplay.try_get_untracked() != Some(true) {
            return;
        }
        if self.stepping.get_untracked() || untrack(|| self.is_playing()) {
            return;
        }
        let step = self.step.get_untracked();
        match untrack(|| self.next_press()) {
            // These need the learner's input.
            _ if untrack(|| self.page()) == Page::Compare => self.autoplay.set(false),
            Press::Continue | Press::Ask | Press::Answer(_) => self.autoplay.set(false),
            _ if self.cursor.get_untracked() < untrack(|| self.pause_position_of_step(step)) => {
                self.play_to(untrack(|| self.end_of_step(step)));
            }
            _ => self.next(),
        }
    }
}

/// Waits for the next job, and handles responses in the meantime. A transfer's client may wait for
/// minutes, until the learner delivers the last vote.
async fn next_job(runner: &mut Runner<LabDriver>, jobs: &mut JobQueue) -> Option<Job> {
    loop {
        match select(jobs.next(), pin!(runner.listen())).await {
            Either::Left((job, _)) => return job,
            Either::Right((Ok(()), _)) => {}
            // Stop listening. The next job will report the error.
            Either::Right((Err(_), _)) => break,
        }
    }
    jobs.next().await
}
