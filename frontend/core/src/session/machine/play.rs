//! The learner's attempt at the open goal. Its moves run in place of the step's commands.
//!
//! Invariant: the step counts as reached, and its lab is saved, only after a win. Any other attempt
//! leaves its lab, so the later steps always start from a state that the script expects.

use super::{Autoplay, Demand, Effect, Machine, Turn};
use crate::goal::{Choice, Standing};

#[derive(Clone, Debug, Default)]
pub(super) struct Play {
    /// Every move, so that a new lab can repeat them.
    moves: Vec<Choice>,
    /// How many of them have started in the lab on screen.
    n_started: usize,
}

impl Machine {
    /// Whether a step is a goal that has been neither won nor shown.
    pub fn awaits_goal(&self, step: usize) -> bool {
        step > self.record.run().n_reached && self.plan.goal(self.variant(), step).is_some()
    }

    /// Whether the lab is at an open goal, whose moves are then the only faults.
    pub fn is_at_goal(&self) -> bool {
        self.awaits_goal(self.latest_page())
    }

    /// Whether the lab on screen has moves that have not led to a win.
    pub fn is_mid_goal(&self) -> bool {
        self.play.as_ref().is_some_and(|play| play.n_started > 0)
    }

    pub(super) fn has_queued_move(&self) -> bool {
        self.play.as_ref().is_some_and(|play| play.n_started < play.moves.len())
    }

    pub(super) fn queue_move(&mut self, choice: Choice, turn: &Turn) {
        if self.awaits_goal(self.step()) && !self.is_off_script(turn.log) {
            self.autoplay = Autoplay::Off;
            self.resume(Demand::Lab);
            self.play.get_or_insert_default().moves.push(choice);
        }
    }

    pub(super) fn take_move(&mut self) -> Option<Effect> {
        let play = self.play.as_mut()?;
        let choice = play.moves.get(play.n_started)?.clone();
        play.n_started += 1;
        Some(Effect::RunMove { choice, is_first: play.n_started == 1 })
    }

    pub(super) fn requeue_moves(&mut self) {
        self.play.iter_mut().for_each(|play| play.n_started = 0);
    }

    pub(super) fn judge_play(&mut self, standing: Standing) {
        if standing == Standing::Won && self.play.take().is_some() {
            self.record.run_mut().n_reached = self.step();
        }
    }

    pub(super) fn end_play(&mut self, turn: &mut Turn) {
        if self.is_mid_goal() {
            self.leave_lab(turn);
        }
        self.play = None;
    }

    pub(super) fn play_again(&mut self, turn: &mut Turn) {
        if self.awaits_goal(self.step()) {
            self.end_play(turn);
            self.resume(Demand::Lab);
        }
    }
}
