//! Returns a run to its script after the learner's experiments.
//!
//! Invariant: no scripted step runs in a lab that an experiment has changed. A Durable Object cannot
//! be rolled back, so returning replays the script in a new lab.

use leptos::prelude::*;

use super::Session;
use super::open::Start;
use super::steps::NO_GUESS;

impl Session {
    /// Whether an experiment has changed the lab, or is about to. A recording has no script to leave.
    pub(crate) fn is_off_script(self) -> bool {
        !self.is_recording()
            && (self.is_acting() || self.playback.read().off_script_start().is_some())
    }

    /// The page that [`Self::return_to_script`] restores.
    pub(crate) fn return_step(self) -> usize {
        self.step.get().max(self.n_run.get())
    }

    /// Restores the lab as it was before the first experiment.
    pub(crate) fn return_to_script(self) {
        self.restore(untrack(|| self.return_step()));
    }

    /// Opens `step` in a new lab, and runs it if Next would.
    pub(super) fn restore(self, step: usize) {
        self.replay_to(step, !untrack(|| self.awaits_manual_delivery(step)));
    }

    /// The number of steps that have run, or that a fast-forward is about to run.
    pub(crate) fn n_reached(self) -> usize {
        match self.stepping.get() {
            true => self.return_step().min(self.n_steps()),
            false => self.n_run.get(),
        }
    }

    /// How a new lab gets to `step`. If that step has not run, it runs only if `may_run` is set.
    pub(crate) fn replay_plan(self, step: usize, may_run: bool) -> Start {
        let is_pending = step > self.n_run.get() && step <= self.n_steps();
        let up_to = step.min(self.n_steps()) - usize::from(is_pending);
        Start { variant: None, up_to, open_next: is_pending && may_run }
    }

    /// Replays the script in a new lab, opens `step`, and keeps the answers.
    pub(super) fn replay_to(self, step: usize, may_run: bool) {
        let (mut answers, autoplay) = (self.answers.get_untracked(), self.autoplay.get_untracked());
        let start = untrack(|| self.replay_plan(step, may_run));
        // A presenter's reload forgets the answers, and a room must not vote on this step again.
        if let Some(question) = untrack(|| self.prediction(step)).filter(|_| step <= start.up_to) {
            answers.entry(question.id).or_insert(NO_GUESS);
        }
        self.start(start);
        self.answers.set(answers);
        self.autoplay.set(autoplay);
        self.open_step(step);
    }
}
