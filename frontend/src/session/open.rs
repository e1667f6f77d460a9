//! Opening a lab for a run: a fresh one, the one of the last visit, or the page's own.

use std::rc::Rc;

use leptos::prelude::*;
use lessons::runner::Runner;
use lessons::script::Command;

use super::run::{Deeds, RunEnd};
use super::{LabError, Mode, Session};
use crate::browser::storage::{self, Place};
use crate::client::live::LabDriver;

/// How a run begins.
#[derive(Clone, Debug, Default)]
pub(crate) struct Start {
    /// In this variant; nothing for the one that is set.
    pub(crate) variant: Option<String>,
    /// Run this many steps at once, as in a run that was left there.
    pub(crate) up_to: usize,
    /// Then open the next one.
    pub(crate) and_on: bool,
}

impl Session {
    /// Goes on where the last visit stopped, or begins.
    pub(crate) fn resume_or_start(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        match storage::place(&slug).filter(|place| !place.lab.is_empty()) {
            Some(place) => self.resume_place(place),
            None => self.start(Start::default()),
        }
    }

    /// Begins with this step of a variant; those before it are run at once. At the beginning of
    /// the lesson if it has no such step.
    pub(crate) fn start_at(self, variant: &str, step: &str) {
        let script = self.script();
        self.start(match script.find_step(variant, step) {
            Some((variant, up_to)) => {
                Start { variant: Some(variant.to_owned()), up_to, and_on: true }
            }
            None => Start { variant: Some(variant.to_owned()), ..Start::default() },
        });
    }

    /// Begins in a fresh lab; what was recorded before is gone from the page.
    pub(crate) fn start(self, start: Start) {
        if self.engine.with_value(|engine| engine.is_led) {
            return;
        }
        self.reset(start.variant.as_deref());
        if start.up_to > 0 {
            // That page is open from the beginning, and not each one before it for a moment.
            self.stepping.set(true);
            self.set_step(start.up_to + usize::from(start.and_on));
        }
        self.begin_run(|deeds| self.run_in_fresh_lab(start, deeds));
    }

    /// From now on this page follows somebody else's run, and begins none.
    pub(crate) fn be_led(self) {
        self.engine.update_value(|engine| engine.is_led = true);
    }

    /// Shows somebody else's lab, all that has happened in it at once. What has been answered stays:
    /// it is about the run that is shown, and not about this page's.
    pub(crate) fn look_on(self, variant: &str, driver: LabDriver, view: String) {
        let answers = self.answers.get_untracked();
        self.reset(Some(variant));
        self.answers.set(answers);
        self.attach(Rc::new(driver), Mode::Live(view));
        self.skip();
    }

    /// Shows this step, and walks to where its picture is heading.
    pub(crate) fn look_at(self, step: usize, until: Option<usize>) {
        if self.step.get_untracked() != step {
            self.set_step(step);
        }
        match until {
            Some(n) => self.walk_to(n),
            None => self.follow(),
        }
    }

    async fn run_in_fresh_lab(self, start: Start, deeds: Deeds) {
        let Some(driver) = self.make_lab(self.generation()).await else { return };
        let variant = self.variant.get_untracked();
        let mut runner = Runner::with_variant((*self.script()).clone(), &variant, driver);
        if self.engine.with_value(|engine| engine.keeps_deeds) {
            runner.keep_deeds();
        }
        self.keep_place();
        // The cast is on the stage before the first step.
        self.perform(Command::Wait(0));
        self.run_up_to(start.up_to, start.and_on);
        self.take_press();
        self.run_with_fallback(runner, deeds).await;
    }

    /// Runs the script. If the daily quota ends the run, replays it in the simulator and continues.
    async fn run_with_fallback(self, runner: Runner<LabDriver>, deeds: Deeds) {
        if self.run(runner, deeds).await == RunEnd::QuotaExceeded {
            let (step, answers) = (self.step.get_untracked(), self.answers.get_untracked());
            self.start(Start { up_to: step.saturating_sub(1), and_on: true, ..Start::default() });
            self.answers.set(answers);
        }
    }

    /// Goes on in a lab that was left.
    pub(crate) fn resume_place(self, place: Place) {
        self.reset(Some(&place.variant));
        self.begin_run(|deeds| self.resume(place, deeds));
    }

    async fn resume(self, place: Place, deeds: Deeds) {
        let driver = match LabDriver::reach(&place.lab).await {
            Ok((driver, _)) => Rc::new(driver),
            Err(error) if error.is_gone() => {
                self.pressed.set(false);
                self.lab_error.set(Some(LabError::Expired));
                self.answers.set(place.answers);
                return;
            }
            // No server: the lab is out of reach, so the page plays by itself.
            Err(_) => return self.restart(),
        };
        let log = driver.log().after(0);
        if log.len() <= 1 {
            // Left before it was set up.
            return self.start(Start { variant: Some(place.variant), ..Start::default() });
        }
        self.answers.set(place.answers);
        self.attach(Rc::clone(&driver), Mode::Live(place.lab));
        self.show_place(place.step, place.running);
        let runner = Runner::restore((*self.script()).clone(), driver, &log);
        self.keep_place();
        self.take_press();
        self.run_with_fallback(runner, deeds).await;
    }

    /// Shows the step that was open, with everything up to its end.
    fn show_place(self, step: usize, was_running: bool) {
        let n_run = self.n_run.get_untracked();
        // The page may have gone while steps were still being run for the one that was open.
        let step = step.min(untrack(|| self.n_steps()) + 1).min(n_run + 1);
        self.set_step(step);
        if step < n_run {
            self.jump_to_end(untrack(|| self.end_of_step(step)));
        } else {
            self.jump_to_end(usize::MAX);
        }
        if was_running && step == n_run && step > 0 {
            self.lab_error.set(Some(LabError::CutOff(step)));
        }
    }

    /// Begins anew in a fresh lab. The run so far can be taken up again.
    pub(crate) fn start_over(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        // In a room, a lesson has no saved place.
        let is_lesson = self.engine.with_value(|engine| engine.answer_key.is_some());
        let current = || self.place().filter(|_| is_lesson);
        let before = storage::place(&slug).or_else(current).filter(|place| place.step > 0);
        self.restart();
        self.before.set(before);
    }

    /// Returns to the introduction in a new lab. Part 2 restarts as Part 1, which is what the
    /// introduction describes; any other variant stays selected.
    pub(crate) fn restart(self) {
        let is_part_two = untrack(|| self.is_part_two());
        let variant = is_part_two.then(|| self.script().default_variant().to_owned());
        self.start(Start { variant, ..Start::default() });
    }

    /// Fast-forwards a new lab to this step, and keeps the answers to earlier questions.
    pub(crate) fn rerun_from(self, step: usize) {
        let earlier: Vec<_> = untrack(|| (1..step).filter_map(|step| self.asked(step)).collect());
        let mut answers = self.answers.get_untracked();
        answers.retain(|id, _| earlier.iter().any(|question| question.id == *id));
        self.start(Start { variant: None, up_to: step.saturating_sub(1), and_on: true });
        self.answers.set(answers);
    }

    /// Goes back to the run that was left for a new one.
    pub(crate) fn take_back(self) {
        let before = self.before.get_untracked();
        self.before.set(None);
        if let Some(place) = before {
            self.resume_place(place);
        }
    }

    /// The same script from the beginning, or up to a step, in a fresh lab.
    pub(crate) fn run_again(self, up_to: usize) {
        self.start(Start { variant: None, up_to, ..Start::default() });
    }

    /// Forgets the lab, the log and how far the run was.
    fn reset(self, variant: Option<&str>) {
        self.engine.update_value(|engine| {
            engine.run = None;
            engine.told = 0;
            let known = engine.script.variants.iter().any(|one| Some(one.id.as_str()) == variant);
            if let Some(variant) = variant.filter(|_| known) {
                self.variant.set(variant.to_owned());
            }
        });
        let empty = super::log(&self.script(), &self.variant.get_untracked());
        self.lab_view.reset(empty);
        self.set_step(0);
        self.stepping.set(false);
        self.pressed.set(false);
        self.playing.set(false);
        self.answers.set(Default::default());
    }
}
