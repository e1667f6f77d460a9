//! A step's question, and its answers.
//!
//! Invariant: a wrong repair leaves its question open, but only the first choice is recorded.

use super::{Effect, Intent, LogState, Machine, Move, Role, Turn};
use crate::engine::session::record::NO_GUESS;

impl Machine {
    /// The ID of the question before a step. Questions after a divergence are skipped.
    pub fn question(&self, step: usize, log: LogState) -> Option<&str> {
        let id = &self.plan.prediction(self.variant(), step)?.id;
        let is_skipped = log.diverged_at.is_some_and(|diverged_at| diverged_at < step);
        (!is_skipped || self.record.run().answers.contains_key(id)).then_some(id)
    }

    pub fn unanswered_question(&self, step: usize, log: LogState) -> Option<&str> {
        self.question(step, log).filter(|_| self.answer_at(step).is_none())
    }

    /// The index of the option that the user chose for a step's question.
    pub fn answer_at(&self, step: usize) -> Option<usize> {
        let id = &self.plan.prediction(self.variant(), step)?.id;
        self.record.run().answers.get(id).copied().filter(|_| !self.is_reopened(step))
    }

    pub fn is_asking_again(&self, step: usize) -> bool {
        self.is_asked_again && step == self.step()
    }

    /// Whether a question must be answered before the step can run.
    pub fn waits_for_answer(&self, step: usize, log: LogState) -> bool {
        (step > self.n_reached(log) || self.is_reopened(step))
            && self.unanswered_question(step, log).is_some()
    }

    /// Whether a step's question is open although it has an answer.
    fn is_reopened(&self, step: usize) -> bool {
        step == self.step() && (self.is_asked_again || !self.failed_repairs.is_empty())
    }

    /// The option that works, once a learner has finished the open step's choice of repair.
    pub fn working_repair(&self) -> Option<usize> {
        self.answer_at(self.step()).filter(|_| self.role == Role::Learner)?;
        self.plan.repairs.get(&self.plan.prediction(self.variant(), self.step())?.id).copied()
    }

    /// Whether the open step has a repair that the learner writes.
    pub fn has_editor(&self) -> bool {
        let question = self.plan.prediction(self.variant(), self.step());
        self.role == Role::Learner && question.is_some_and(|it| self.plan.editors.contains(&it.id))
    }

    pub(super) fn show_repair(&mut self, option: Option<usize>) {
        self.shown_repair = option.filter(|_| option != self.working_repair());
    }

    /// A room moves on after its vote.
    fn must_choose_again(&self, question: &str, option: usize) -> bool {
        self.role == Role::Learner && self.plan.is_wrong_repair(question, option)
    }

    /// Takes the open question's state from the record alone.
    pub(super) fn reset_question(&mut self) {
        (self.is_question_shown, self.is_asked_again) = (false, false);
        self.show_repair(None);
        let (run, step) = (self.record.run(), self.step());
        let unsolved = self.plan.prediction(self.variant(), step).filter(|_| step > run.n_reached);
        let answer = unsolved.and_then(|question| run.answers.get_key_value(&question.id));
        let failed = answer.filter(|(question, option)| self.must_choose_again(question, **option));
        self.failed_repairs = failed.map(|(_, option)| *option).into_iter().collect();
    }

    pub(super) fn ask_again(&mut self, turn: &mut Turn) {
        self.failed_repairs.clear();
        self.show_repair(None);
        self.is_asked_again = self.answer_at(self.step()).is_some();
        turn.effects.push(Effect::Cursor(Move::JumpToStepEnd));
    }

    /// The question's step runs now, unless it has run already or the answer is a wrong repair.
    pub(super) fn answer(&mut self, option: usize, turn: &mut Turn) {
        let Some(question) = self.unanswered_question(self.step(), turn.log) else { return };
        let (has_failed, question) =
            (self.must_choose_again(question, option), question.to_owned());
        if self.failed_repairs.is_empty() {
            self.record_answer(question, option, turn);
        }
        self.shown_repair = has_failed.then_some(option);
        if has_failed {
            return self.failed_repairs.push(option);
        }
        self.failed_repairs.clear();
        self.go_to(self.at(self.step()), Intent::Continue, turn);
    }

    fn record_answer(&mut self, question: String, option: usize, turn: &mut Turn) {
        // Skipping a question keeps an earlier answer.
        if option != NO_GUESS || !self.is_asked_again {
            self.record.run_mut().answers.insert(question.clone(), option);
        }
        if std::mem::take(&mut self.is_asked_again) {
            turn.effects.push(Effect::Cursor(Move::PlayToStepEnd));
        }
        turn.effects.push(Effect::SaveAnswer { question, option });
    }
}
