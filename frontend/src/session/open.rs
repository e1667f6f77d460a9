//! Starts a run in a new lab, resumes a saved run, or follows a presenter's run.

use std::rc::Rc;

use leptos::prelude::*;
use lessons::former_names;
use lessons::runner::Runner;
use protocol::trace::TraceEvent;

use super::outline::Part;
use super::run::{Job, JobQueue, RunEnd};
use super::{LabError, Mode, Session};
use crate::browser::storage::{self, Place};
use crate::client::live::LabDriver;

/// Options for starting a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Start {
    /// The variant to run, or `None` to keep the current one.
    pub(crate) variant: Option<String>,
    /// The number of steps to fast-forward through.
    pub(crate) up_to: usize,
    /// Whether to open the next step after fast-forwarding.
    pub(crate) open_next: bool,
}

impl Session {
    /// Resumes the saved run, or starts a new one. If the script has changed since the run was
    /// saved, its log no longer matches the steps, so a new lab fast-forwards to the saved step.
    pub(crate) fn resume_or_start(self) {
        let (slug, digest) = self.engine.with_value(|engine| (engine.slug.clone(), engine.digest));
        match storage::place(&slug).filter(|place| !place.lab.is_empty()) {
            Some(place) if place.digest == digest => self.reopen(place),
            Some(place) => self.rerun_to(self.in_current_script(place)),
            None => self.start(Start::default()),
        }
    }

    /// Renumbers the step of a position that was saved with an earlier script.
    fn in_current_script(self, place: Place) -> Place {
        let slug = self.engine.with_value(|engine| engine.lesson_slug.clone());
        let saved = Some(place.step_ids.clone()).filter(|ids| !ids.is_empty());
        let Some(former) = saved.or_else(|| former_names::former_steps(&slug, &place.variant))
        else {
            return place;
        };
        let current = super::step_ids(&self.script(), &place.variant);
        Place { step: former_names::current_position(place.step, &former, &current), ..place }
    }

    /// Whether `log` has other steps than this lesson's script. A room saves no digest to compare.
    fn is_from_earlier_script(self, log: &[TraceEvent]) -> bool {
        let slug = self.engine.with_value(|engine| engine.lesson_slug.clone());
        let current = untrack(|| self.step_ids());
        let script = self.script();
        let is_scripted = |id: &&str| {
            let is_removed =
                former_names::current_step(former_names::lesson_with(&slug, id), id) != *id;
            is_removed || script.steps.iter().any(|step| step.id == *id)
        };
        let mut logged = log.iter().filter_map(|event| event.kind.step()).filter(is_scripted);
        let is_lesson = self.engine.with_value(|engine| engine.answer_key.is_some());
        let mut expected = current.iter();
        is_lesson && logged.any(|id| expected.next().is_none_or(|next| next != id))
    }

    /// Resumes a run, and shows its step while the lab connects.
    pub(super) fn reopen(self, place: Place) {
        self.resume_from(place.clone());
        self.stepping.set(place.step > 0);
        self.answers.set(place.answers);
        self.set_step(place.step);
    }

    /// Fast-forwards a new lab to a position, and keeps its answers.
    pub(super) fn rerun_to(self, Place { variant, step, answers, .. }: Place) {
        let is_known = self.script().variants.iter().any(|known| known.id == variant);
        let step = if is_known || variant.is_empty() { step } else { 0 };
        let up_to = step.saturating_sub(1);
        self.start(Start { variant: Some(variant), up_to, open_next: step > 0 });
        self.answers.set(answers);
    }

    /// Starts at a step of a variant, fast-forwarding through the earlier steps. Starts at the
    /// introduction if there is no such step.
    pub(crate) fn start_at(self, variant: &str, step: &str) {
        let script = self.script();
        let step = self.engine.with_value(|engine| former_names::current_step(&engine.slug, step));
        self.start(match script.find_step(variant, step) {
            Some((variant, up_to)) => {
                Start { variant: Some(variant.to_owned()), up_to, open_next: true }
            }
            None => Start { variant: Some(variant.to_owned()), ..Start::default() },
        });
    }

    /// Starts in a new lab, and discards the current log. Does nothing for a viewer.
    pub(crate) fn start(self, mut start: Start) {
        if self.is_viewer() {
            return;
        }
        self.reset(start.variant.as_deref());
        if start.open_next {
            start.up_to = start.up_to.min(untrack(|| self.last_page()) - 1);
        }
        self.begin_run(|jobs| self.run_in_fresh_lab(jobs));
        self.enqueue(Job::SetUp);
        if start.up_to > 0 || start.open_next {
            // Open the target step now, so that the earlier steps do not flash by.
            self.stepping.set(true);
            self.set_step(start.up_to + usize::from(start.open_next));
            self.enqueue(Job::Steps { n: start.up_to, open_next: start.open_next });
        }
    }

    /// Makes this session follow a presenter. It no longer starts runs of its own.
    pub(crate) fn become_viewer(self) {
        self.engine.update_value(|engine| engine.is_viewer = true);
    }

    pub(crate) fn is_viewer(self) -> bool {
        self.engine.with_value(|engine| engine.is_viewer)
    }

    /// Opens `step` and plays to cursor `until`, or follows new events if it is `None`.
    pub(crate) fn sync_to(self, step: usize, until: Option<usize>) {
        if self.step.get_untracked() != step {
            self.set_step(step);
        }
        match until {
            Some(n) => self.play_to(n),
            None => self.follow(),
        }
    }

    async fn run_in_fresh_lab(self, jobs: JobQueue) {
        let Some(driver) = self.create_and_attach(self.generation()).await else { return };
        let variant = self.variant.get_untracked();
        let mut runner = Runner::with_variant((*self.script()).clone(), &variant, driver);
        if let Some(start_recording) = self.engine.with_value(|engine| engine.start_recording) {
            start_recording(&mut runner);
        }
        self.save_position();
        self.flush_queued_press();
        self.run_with_fallback(runner, jobs).await;
    }

    /// Runs the script. If the daily quota ends the run, replays it in the simulator and continues.
    async fn run_with_fallback(self, runner: Runner<LabDriver>, jobs: JobQueue) {
        if self.run(runner, jobs).await == RunEnd::QuotaExceeded {
            let step = self.step.get_untracked();
            self.replay_to(step, true);
        }
    }

    /// Resumes a run from a saved position.
    pub(crate) fn resume_from(self, position: Place) {
        self.reset(Some(&position.variant));
        self.begin_run(|jobs| self.resume(position, jobs));
    }

    async fn resume(self, position: Place, jobs: JobQueue) {
        let connected = LabDriver::connect(&position.lab).await;
        self.stepping.set(false);
        let driver = match connected {
            Ok((driver, _)) => Rc::new(driver),
            Err(error) if error.is_gone() => {
                self.next_queued.set(false);
                self.set_step(0);
                self.lab_error.set(Some(LabError::Expired));
                self.answers.set(position.answers);
                return;
            }
            // The server is unreachable. Restarting falls back to the simulator.
            Err(_) => return self.restart(),
        };
        let log = driver.log().after(0);
        if log.len() <= 1 {
            // The page was closed before the lab was set up.
            return self.rerun_to(position);
        }
        if position.digest == 0 && self.is_from_earlier_script(&log) {
            return self.rerun_to(self.in_current_script(position));
        }
        // The learner may have answered the open question while the lab was connecting.
        let mut answers = position.answers;
        answers.append(&mut self.answers.get_untracked());
        self.answers.set(answers);
        self.attach(Rc::clone(&driver), Mode::Live(position.lab));
        if position.running && position.step > self.n_run.get_untracked() {
            // The page was closed while it was still fast-forwarding to this step.
            return self.rerun_to(Place { step: position.step, ..self.place() });
        }
        self.restore_step(position.step, position.running);
        let runner = Runner::restore((*self.script()).clone(), driver, &log);
        self.save_position();
        self.flush_queued_press();
        self.run_with_fallback(runner, jobs).await;
    }

    /// Reopens the saved step and jumps to its end.
    fn restore_step(self, step: usize, was_running: bool) {
        let n_run = self.n_run.get_untracked();
        let has_ended = n_run == untrack(|| self.n_steps());
        let step = step.min(if has_ended { untrack(|| self.last_page()) } else { n_run + 1 });
        self.set_step(step);
        if step < n_run {
            self.jump_to_end(untrack(|| self.end_of_step(step)));
        } else {
            self.jump_to_end(usize::MAX);
        }
        if was_running && step == n_run && step > 0 {
            self.lab_error.set(Some(LabError::Interrupted(step)));
        }
    }

    /// Restarts in a new lab. [`Self::undo_start_over`] returns to the previous run.
    pub(crate) fn start_over(self) {
        let (slug, digest) = self.engine.with_value(|engine| (engine.slug.clone(), engine.digest));
        // In a room, a lesson has no saved position.
        let is_lesson = self.engine.with_value(|engine| engine.answer_key.is_some());
        let current = || self.position().filter(|_| is_lesson);
        let previous = storage::place(&slug)
            .or_else(current)
            .filter(|place| place.step > 0 && place.digest == digest);
        self.restart();
        self.previous_run.set(previous);
    }

    /// Returns to the introduction in a new lab. Part 2 restarts as Part 1, which is what the
    /// introduction describes; any other variant stays selected.
    pub(crate) fn restart(self) {
        self.forget_other_part();
        let is_part_two = untrack(|| self.part()) == Some(Part::Two);
        let variant = is_part_two.then(|| self.script().default_variant().to_owned());
        self.start(Start { variant, ..Start::default() });
    }

    /// Fast-forwards a new lab to this step, and keeps the answers to earlier questions.
    pub(crate) fn rerun_from(self, step: usize) {
        let earlier: Vec<_> =
            untrack(|| (1..step).filter_map(|step| self.prediction(step)).collect());
        let mut answers = self.answers.get_untracked();
        answers.retain(|id, _| earlier.iter().any(|question| question.id == *id));
        self.start(Start { variant: None, up_to: step.saturating_sub(1), open_next: true });
        self.answers.set(answers);
    }

    /// Returns to the run that [`Self::start_over`] replaced.
    pub(crate) fn undo_start_over(self) {
        let previous = self.previous_run.get_untracked();
        self.previous_run.set(None);
        if let Some(position) = previous {
            self.reopen(position);
        }
    }

    /// Reruns the script in a new lab, fast-forwarding through the first `up_to` steps.
    pub(crate) fn run_again(self, up_to: usize) {
        self.start(Start { variant: None, up_to, ..Start::default() });
    }

    /// Clears the lab, the log and the progress.
    pub(crate) fn reset(self, variant: Option<&str>) {
        self.engine.update_value(|engine| {
            engine.run = None;
            engine.last_step_end = 0;
            let known =
                engine.script.variants.iter().any(|known| Some(known.id.as_str()) == variant);
            if let Some(variant) = variant.filter(|_| known) {
                self.variant.set(variant.to_owned());
            }
        });
        let empty = super::empty_playback(&self.script(), &self.variant.get_untracked());
        self.lab_view.reset(empty);
        self.set_step(0);
        self.stepping.set(false);
        self.n_actions.set(0);
        self.pace.set(1.0);
        self.next_queued.set(false);
        self.autoplay.set(false);
        self.answers.set(Default::default());
    }
}
