//! The learner's attack on the repair that they have chosen. It changes neither the lab nor the record.

use lessons::lesson::Attempts;

use super::Machine;
use crate::engine::goal::Choice;
use crate::engine::goal::attack::{Attack, Moves};

/// A question has no more options than this.
const OPTIONS_MAX: usize = 4;

impl Machine {
    /// The ID of the attack on an option of the open question, if it has one.
    fn attack_id(&self, option: usize) -> Option<String> {
        let question = self.plan.prediction(self.variant(), self.step())?;
        Some(Attempts::variant(&question.id, option)).filter(|id| self.plan.attacks.contains(id))
    }

    /// The option whose repair is on screen.
    pub fn open_repair(&self) -> Option<usize> {
        self.shown_repair.or(self.working_repair())
    }

    /// Whether a goal or an attack is open, whose moves are then the only faults.
    pub fn is_in_game(&self) -> bool {
        self.is_at_goal() || self.attack().is_some_and(|(_, it)| !it.is_decided)
    }

    /// The attack on screen, with its ID.
    pub fn attack(&self) -> Option<(String, &Attack)> {
        Some((self.attack_id(self.open_repair()?)?, &self.attack))
    }

    /// The ID of the goal or the attack that is being played, and the moves to repeat after a reload.
    pub fn unfinished_play(&self) -> Option<(String, Vec<Choice>)> {
        if let Some((id, attack)) = self.attack().filter(|(_, it)| !it.is_decided) {
            return Some((id, attack.own_moves().unwrap_or_default().to_vec()));
        }
        let (goal, moves) = (self.plan.goal(self.variant(), self.step())?, self.moves().0);
        (!moves.is_empty()).then(|| (goal.id.clone(), moves.to_vec()))
    }

    pub(super) fn show_repair(&mut self, option: Option<usize>) {
        self.shown_repair = option.filter(|_| option != self.working_repair());
        self.attack = option.map_or(Attack::FINISHED, |_| Attack::new(Moves::Own(Vec::new())));
    }

    pub(super) fn restore_attack(&mut self, id: &str, moves: Vec<Choice>) {
        let Some(option) = (0..OPTIONS_MAX).find(|it| self.attack_id(*it).as_deref() == Some(id))
        else {
            return;
        };
        if self.working_repair().is_none() {
            // Another tab may have started the lesson over.
            let question = self.plan.prediction(self.variant(), self.step());
            let is_wrong = question.is_some_and(|it| self.plan.is_wrong_repair(&it.id, option));
            if self.failed_repairs.is_empty() || !is_wrong {
                return;
            }
            self.failed_repairs.retain(|other| *other != option);
            self.failed_repairs.push(option);
        }
        self.show_repair(Some(option));
        self.attack.moves = Moves::Own(moves);
    }
}
