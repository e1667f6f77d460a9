//! The behavior of Next, and autoplay.
//!
//! Invariant: only [`Machine::next_press`] decides what Next does. The button, the keyboard, a
//! presentation remote and autoplay all use it.

use super::{
    Autoplay, CursorState, Demand, Effect, Halt, Intent, LogState, Machine, Move, Phase, Turn,
};
use crate::engine::session::record::NO_GUESS;

/// The effect of pressing Next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Press {
    /// A step is running, or is waiting for its lab. Only jump to the latest event.
    Wait,
    /// Jump to the end of the current playback.
    Skip,
    /// Replay this step, which has already run, or show what follows the last step.
    Show(usize),
    /// Open this step and run it, unless it starts with a question or a manual delivery.
    Open(usize),
    /// Run the open step as scripted.
    Run,
    /// Scroll the unanswered question into view.
    Ask,
    /// Answer the visible question.
    Answer,
    /// The lesson is over: continue to whatever follows it.
    Continue,
    /// Undo the experiments, and then open this step.
    Restore(usize),
    /// Continue in a new lab, because this one is unavailable.
    Retry,
    /// Do nothing until the error is resolved.
    Stop,
}

impl Machine {
    /// What pressing Next would do now.
    pub fn next_press(&self, log: LogState, cursor: CursorState) -> Press {
        let (step, n_steps, n_reached) = (self.step(), self.n_steps(), self.n_reached(log));
        if step > n_steps {
            let is_last = step >= self.plan.last_page(self.variant());
            return if is_last { Press::Continue } else { Press::Show(step + 1) };
        }
        if step >= n_reached {
            if self.demand == Demand::Step {
                return Press::Wait;
            }
            if self.is_off_script(log) {
                return Press::Restore(n_reached + 1);
            }
        }
        if self.waits_for_answer(step, log) {
            return if self.is_question_shown { Press::Answer } else { Press::Ask };
        }
        if cursor == CursorState::Playing
            && !self.awaits_goal(step)
            && self.working_repair().is_none()
            && !self.is_autoplaying()
            && !self.is_loading()
        {
            return Press::Skip;
        }
        let can_recover = matches!(self.phase, Phase::Halted(Halt::Unavailable(_)));
        // After an error, later steps would describe events that did not happen.
        let is_stuck = matches!(self.phase, Phase::Halted(_)) && !can_recover;
        match step {
            _ if step < n_reached => Press::Show(step + 1),
            _ if can_recover && log.n_run < n_reached => Press::Retry,
            _ if is_stuck && log.n_run < n_steps => Press::Stop,
            _ if step > n_reached => Press::Run,
            _ if step == n_steps => Press::Show(step + 1),
            _ => Press::Open(step + 1),
        }
    }

    fn is_loading(&self) -> bool {
        matches!(self.phase, Phase::Loading(_))
    }

    /// The caller handles [`Press::Ask`] and [`Press::Continue`].
    pub(super) fn next(&mut self, turn: &mut Turn) {
        let press = self.next_press(turn.log, turn.cursor);
        match press {
            Press::Ask | Press::Continue | Press::Stop => return,
            Press::Retry => return self.retry(turn),
            Press::Answer => return self.answer(NO_GUESS, turn),
            Press::Restore(_) => {
                self.cancel_requests(turn);
                self.discard_lab(turn);
            }
            _ if turn.cursor.is_moving() && !self.is_autoplaying() => {
                turn.effects.push(Effect::Cursor(Move::Skip))
            }
            _ => {}
        }
        let (step, motion) = match press {
            Press::Show(step) if self.plan.resolve(&self.at(step)).variant != self.variant() => {
                return self.start_part_two(turn);
            }
            Press::Show(step) => (step, Move::PlayToStepEnd),
            Press::Open(step) => (step, Move::Follow),
            Press::Restore(step) => (step, Move::JumpToStepEnd),
            Press::Run => return self.run_step(self.step(), turn),
            _ => return,
        };
        self.go_to(self.at(step), Intent::Continue, turn);
        turn.effects.push(Effect::Cursor(motion));
    }

    pub(super) fn toggle_autoplay(&mut self, turn: &mut Turn) {
        if self.is_autoplaying() || self.n_steps() == 0 {
            self.autoplay = Autoplay::Off;
            if turn.cursor.is_moving() {
                turn.effects.push(Effect::Cursor(Move::Hold));
            }
        } else {
            self.autoplay = Autoplay::Reading;
            self.tick(turn);
        }
    }

    /// Gives the user time to read the open step before autoplay moves on.
    pub(super) fn start_reading(&mut self, turn: &mut Turn) {
        if self.autoplay == Autoplay::Playing && !self.is_busy() && !turn.cursor.is_moving() {
            self.autoplay = Autoplay::Reading;
            turn.effects.push(Effect::StartTimer);
        }
    }

    /// Ignores a timer that was set before autoplay was last stopped.
    pub(super) fn tick(&mut self, turn: &mut Turn) {
        if self.autoplay != Autoplay::Reading {
            return;
        }
        self.autoplay = Autoplay::Playing;
        if self.is_busy() || turn.cursor.is_moving() {
            return;
        }
        match self.next_press(turn.log, turn.cursor) {
            // These need the learner's input.
            Press::Continue | Press::Ask | Press::Answer | Press::Retry | Press::Stop => {
                self.autoplay = Autoplay::Off;
            }
            _ if turn.cursor == CursorState::Stopped => {
                turn.effects.push(Effect::Cursor(Move::PlayToStepEnd));
            }
            _ => self.next(turn),
        }
    }
}
