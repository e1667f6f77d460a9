//! Performs the machine's effects on the screen and in storage.

use frontend_core::playback::Playback;
use frontend_core::session::end_of_step;
use frontend_core::session::machine::{Effect, Halt, Input, Move, Phase};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use super::jobs::Job;
use super::{LabError, Mode, Session};

/// How long autoplay waits at the end of a step.
const READING_MS: u32 = 1_600;

impl Session {
    pub(super) fn perform_effect(self, effect: Effect) {
        match effect {
            Effect::Save => {
                if let Some(store) = &mut self.shell.write_value().store {
                    store.save(&self.machine.read());
                }
            }
            Effect::SaveAnswer { question, option } => {
                if let Some(store) = &self.shell.read_value().store {
                    store.save_answer(question, option);
                }
            }
            Effect::Clear => self.show_without_lab(self.empty_log(), Mode::Ready),
            Effect::Freeze { variant, n_steps } => self.freeze(&variant, n_steps),
            Effect::Stash(variant) => {
                let kept = (self.playback.get(), self.mode.get());
                self.shell.write_value().stash.insert(variant, kept);
            }
            Effect::ShowStashed => {
                let kept = self.shell.read_value().stash.get(&*self.variant.read()).cloned();
                if let Some((log, mode)) = kept {
                    self.show_without_lab(log, mode);
                }
            }
            Effect::Load(load) => self.start_loading(load),
            Effect::RunStep => self.enqueue(Job::Step),
            Effect::RunAction(id) => self.enqueue(Job::Action(id)),
            Effect::RunMove { choice, is_first } => self.enqueue(Job::Move { choice, is_first }),
            Effect::Cursor(motion) => self.move_cursor(motion),
            Effect::StartTimer => {
                let timer = Timeout::new(READING_MS, move || self.dispatch(Input::Tick));
                self.shell.write_value().timer = Some(timer);
            }
        }
    }

    pub(super) fn empty_log(self) -> Playback {
        Playback::for_script(&self.script(), &self.variant.get_untracked())
    }

    fn leave_lab(self, mode: Mode) {
        self.shell.update_value(|shell| {
            (shell.job_loop, shell.frozen_mode, shell.last_step_end) =
                (None, Some(mode.clone()), 0);
        });
        self.detach(mode);
        if !self.machine.read().is_mid_goal() {
            self.played.set(None);
        }
        self.lab_error.set(None);
        self.pace.set(1.0);
    }

    fn show_without_lab(self, log: Playback, mode: Mode) {
        self.leave_lab(mode);
        self.replace_log(log);
    }

    fn freeze(self, variant: &str, n_steps: usize) {
        let mode = self.shell.read_value().frozen_mode.clone();
        self.leave_lab(mode.unwrap_or(Mode::Recorded));
        let end = end_of_step(&self.playback.read(), &self.script(), variant, n_steps);
        if end < self.playback.read().len() {
            let (kept, cursor) = (self.playback.read().prefix(end), self.cursor.get());
            self.replace_log(kept);
            if cursor < end { self.jump(cursor) } else { self.jump_to_end(end) }
        }
    }

    fn move_cursor(self, motion: Move) {
        let step = self.step.get();
        let is_withheld = self.machine.read().is_asking_again(step);
        let step_end = || self.end_of_step((step - usize::from(is_withheld)).min(self.n_steps()));
        match motion {
            Move::JumpToStepEnd => self.jump_to_end(step_end()),
            Move::PlayToStepEnd => {
                self.leave_pause_position();
                self.play_to(step_end());
            }
            Move::Follow => {
                self.leave_pause_position();
                self.follow();
            }
            Move::Skip => self.skip(),
            Move::Hold => self.jump(self.cursor.get()),
        }
    }

    /// Shows a notice for as long as the machine is halted.
    pub(super) fn report_halt(self, before: &Phase, now: &Phase) {
        let notice = |phase: &Phase| match phase {
            Phase::Halted(Halt::Unavailable(cause)) => Some(LabError::Unavailable(cause.clone())),
            Phase::Halted(Halt::Error(problem)) => Some(LabError::Failed(problem.message.clone())),
            _ => None,
        };
        let (before, now, shown) = (notice(before), notice(now), self.lab_error.get());
        if now.is_some() && now != shown || now.is_none() && before.is_some() && before == shown {
            self.lab_error.set(now);
        }
    }

    /// Dismisses the notice about a rejected manual command.
    pub(super) fn clear_rejection(self) {
        if matches!(*self.lab_error.read_untracked(), Some(LabError::Rejected(_))) {
            self.lab_error.set(None);
        }
    }
}
