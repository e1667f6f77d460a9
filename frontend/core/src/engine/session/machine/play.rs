//! The learner's attempt at the open goal. Its moves run in place of the step's commands.
//!
//! Invariant: the step counts as reached, and its lab is saved, only after a win. Any other attempt
//! leaves its lab, so the later steps always start from a state that the script expects.

use super::{Autoplay, Demand, Effect, Machine, Phase, Turn};
use crate::engine::goal::{Choice, Standing};

#[derive(Clone, Debug, Default)]
pub(super) struct Play {
    /// Every move, so that a new lab can repeat them.
    moves: Vec<Choice>,
    /// How many of them have finished. Every load repeats those.
    n_done: usize,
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

    /// The moves that have finished without a win, and those that are running or waiting.
    pub fn moves(&self) -> (&[Choice], &[Choice]) {
        self.play.moves.split_at(self.play.n_done)
    }

    /// The ID of the goal that is being played, and the moves to repeat after a reload.
    pub fn unfinished_play(&self) -> Option<(String, Vec<Choice>)> {
        let (goal, moves) = (self.plan.goal(self.variant(), self.step())?, self.moves().0);
        (!moves.is_empty()).then(|| (goal.id.clone(), moves.to_vec()))
    }

    /// Whether a move has started, and none has won.
    pub fn is_mid_goal(&self) -> bool {
        self.play.n_done > 0 || self.phase == Phase::Moving && self.has_queued_move()
    }

    pub(super) fn has_queued_move(&self) -> bool {
        self.play.n_done < self.play.moves.len()
    }

    pub(super) fn queue_move(&mut self, choice: Choice, turn: &Turn) {
        if self.awaits_goal(self.step()) && !self.is_off_script(turn.log) {
            self.autoplay = Autoplay::Off;
            self.resume(Demand::Lab);
            self.play.moves.push(choice);
        }
    }

    pub(super) fn next_move(&self) -> Option<Effect> {
        let (done, queued) = self.moves();
        Some(Effect::RunMove { choice: queued.first()?.clone(), is_first: done.is_empty() })
    }

    pub(super) fn cancel_queued_moves(&mut self) {
        self.play.moves.truncate(self.play.n_done);
    }

    pub(super) fn judge_play(&mut self, standing: Option<Standing>) {
        match standing {
            _ if !self.has_queued_move() => {}
            Some(Standing::Won) => {
                self.play = Play::default();
                self.record.run_mut().n_reached = self.step();
                let goal = self.plan.goal(self.variant(), self.step()).map(|it| it.id.clone());
                self.record.run_mut().won.extend(goal);
            }
            // Undo would seem to do nothing. The first move stays, because it has started the step.
            None if self.play.n_done > 0 => drop(self.play.moves.remove(self.play.n_done)),
            _ => self.play.n_done += 1,
        }
    }

    /// Takes back the latest press. A Durable Object cannot be rolled back, so the simulator shows the
    /// rest until the next move.
    pub(super) fn undo_move(&mut self, turn: &mut Turn) {
        let Play { moves, n_done } = &self.play;
        match moves.len() {
            0 => {}
            n if n > n_done + 1 => drop(self.play.moves.pop()),
            1 => self.end_play(turn),
            n => self.restore_moves(moves[..n - 1].to_vec(), turn),
        }
    }

    pub(super) fn restore_moves(&mut self, moves: Vec<Choice>, turn: &mut Turn) {
        if self.awaits_goal(self.step()) && !moves.is_empty() {
            self.play = Play { n_done: moves.len(), moves };
            self.demand = Demand::Nothing;
            self.load(self.next_load(false), turn);
        }
    }

    pub(super) fn end_play(&mut self, turn: &mut Turn) {
        if self.is_mid_goal() {
            self.freeze(turn.log.n_run.min(self.step() - 1), turn);
        }
        self.play = Play::default();
    }

    pub(super) fn play_again(&mut self, turn: &mut Turn) {
        if self.awaits_goal(self.step()) {
            self.end_play(turn);
            self.resume(Demand::Lab);
        }
    }
}
