//! What views can ask a session. Each query subscribes to what it reads, unless it says otherwise.

use std::sync::Arc;

use frontend_core::playback::Playback;
use frontend_core::session::machine::{CursorState, Press, Role, Runtime};
use frontend_core::session::outline::{Outline, Page, Part};
use frontend_core::session::record::Position;
use frontend_core::session::step_starts;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use script::{Declarations, Predict, Script};

use super::{CursorTarget, Mode, Session};

impl Session {
    /// The current script. Does not subscribe; see [`Self::track_script`].
    pub(crate) fn script(self) -> Arc<Script> {
        self.script.get_untracked()
    }

    /// Subscribes to the script being replaced or extended.
    pub(crate) fn track_script(self) {
        self.script.track();
    }

    /// The script's clients and objects, and the objects that experiments have added. Does not
    /// subscribe.
    pub(crate) fn declarations(self) -> Declarations {
        let declared = self.script.try_with_untracked(|script| script.declarations.clone());
        let mut declared = declared.unwrap_or_default();
        self.playback.try_with_untracked(|log| {
            for node in log.steps().iter().flat_map(|span| &span.involved) {
                if !node.is_client() && !declared.objects.contains(node) {
                    declared.objects.push(node.clone());
                }
            }
        });
        declared
    }

    /// The ids of the steps of the variant, in order.
    pub(crate) fn step_ids(self) -> Vec<String> {
        self.script.read().steps_of(&self.variant.read()).map(|step| step.id.clone()).collect()
    }

    /// The ID of a one-based step. The closing pages count as the last step.
    pub(crate) fn step_id(self, step: usize) -> Option<String> {
        self.step_ids().into_iter().take(step).next_back()
    }

    /// How many steps there are, without the introduction and the debrief.
    pub(crate) fn n_steps(self) -> usize {
        self.script.read().steps_of(&self.variant.read()).count()
    }

    /// The script's `predict` directive for a one-based step.
    pub(crate) fn prediction(self, step: usize) -> Option<Predict> {
        self.track_script();
        let variant = self.variant.get();
        self.machine.read_untracked().plan.prediction(&variant, step).cloned()
    }

    /// The outcome that the right answer to this question predicts.
    pub(crate) fn expected_outcome(self, question: &Predict) -> Option<String> {
        self.shell.read_value().answer_key.get(&question.id).cloned()
    }

    /// The lesson's outline, if it has two parts.
    pub(crate) fn outline(self) -> Option<Outline> {
        self.machine.read_untracked().plan.outline.clone()
    }

    /// The part that the current variant is, if any.
    pub(crate) fn part(self) -> Option<Part> {
        self.outline()?.part(&self.variant.read())
    }

    /// The kind of page that is open.
    pub(crate) fn page(self) -> Page {
        Page::at(self.outline().as_ref(), &self.variant.read(), self.step.get(), self.n_steps())
    }

    /// The page that a step of the open variant stands for, which may be in Part 2.
    pub(crate) fn resolve(self, step: usize) -> Position {
        self.machine.read_untracked().plan.resolve(&Position::new(&self.variant.read(), step))
    }

    /// The action of the step that Next would run now. A press that only opens a question or a held
    /// message has none.
    pub(crate) fn next_action(self, lesson: &Lesson) -> Option<String> {
        let step = match self.next_press() {
            Press::Run => self.step.get(),
            Press::Show(step) | Press::Open(step) | Press::Restore(step)
                if !self.awaits_manual_delivery(step) =>
            {
                step
            }
            _ => return None,
        };
        let Position { variant, step } = self.resolve(step);
        lesson.immediate_action(&self.script(), &variant, step).map(str::to_owned)
    }

    /// Whether the step has finished running.
    pub(crate) fn has_run(self, step: usize) -> bool {
        let n_run = self.n_run.get();
        n_run > step || (n_run == step && !self.stepping.get())
    }

    /// The number that the learner sees for a step, and the lesson's number of steps.
    pub(crate) fn numbering(self, step: usize) -> (usize, usize) {
        let variant = self.variant.get();
        self.machine.read_untracked().plan.numbering(&variant, step)
    }

    /// The cursor, unless a viewer still rests on the previous step's decisive event, before its
    /// reply. Then it is the start of the open step.
    pub(crate) fn cursor_in_step(self) -> usize {
        let (cursor, start) =
            (self.cursor.get(), self.end_of_step(self.step.get().saturating_sub(1)));
        let is_resting = self.is_viewer() && cursor >= self.playback.read().pause_position(start);
        if is_resting { cursor.max(start) } else { cursor }
    }

    /// The cursor at the end of `step`, which is where the next step or an experiment starts.
    pub(crate) fn end_of_step(self, step: usize) -> usize {
        frontend_core::session::end_of_step(
            &self.playback.read(),
            &self.script.read(),
            &self.variant.read(),
            step,
        )
    }

    /// The one-based step that contains the event before `cursor`, or 0 during the setup.
    pub(crate) fn step_at(self, cursor: usize) -> usize {
        let starts = step_starts(&self.playback.read(), &self.script.read(), &self.variant.read());
        starts.partition_point(|start| *start < cursor)
    }

    /// The cursor at which playback pauses at the end of `step`.
    pub(crate) fn pause_position_of_step(self, step: usize) -> usize {
        let end = self.end_of_step(step);
        self.playback.with(|log| log.pause_position(end))
    }

    /// Whether the run diverged from the script in this step or an earlier one.
    pub(crate) fn has_diverged_by(self, step: usize) -> bool {
        self.divergence.with(|found| found.as_ref().is_some_and(|found| found.step <= step))
    }

    /// The number of the open variant's steps that the user has started.
    pub(crate) fn n_reached(self) -> usize {
        let log = self.log_state.get();
        self.machine.read().n_reached(log)
    }

    /// The number of a variant's steps that the user can open.
    pub(crate) fn n_unlocked(self, variant: &str) -> usize {
        self.machine.read().n_unlocked(variant)
    }

    /// The page that shows the lab's latest state, and that [`Self::return_to_script`] opens.
    pub(crate) fn latest_page(self) -> usize {
        self.machine.read().latest_page()
    }

    /// The id of the question before a one-based step. Questions after a divergence are skipped.
    pub(crate) fn question(self, step: usize) -> Option<String> {
        let log = self.log_state.get();
        self.machine.read().question(step, log).map(str::to_owned)
    }

    /// The question of the open step, while it has no answer.
    pub(crate) fn open_question(self) -> Option<String> {
        let (step, log) = (self.step.get(), self.log_state.get());
        self.machine.read().unanswered_question(step, log).map(str::to_owned)
    }

    /// The index of the option that the user chose for a step's question.
    pub(crate) fn answer_at(self, step: usize) -> Option<usize> {
        self.machine.read().answer_at(step)
    }

    /// The wrong repairs that the user has tried for the open question.
    pub(crate) fn failed_repairs(self) -> Vec<usize> {
        self.machine.read().failed_repairs.clone()
    }

    /// The wrong repair that the page explains, and runs if it can.
    pub(crate) fn shown_repair(self) -> Option<usize> {
        self.machine.read().shown_repair
    }

    /// The option that works, once the open step's choice of repair is finished.
    pub(crate) fn working_repair(self) -> Option<usize> {
        self.machine.read().working_repair()
    }

    /// Whether the open step has a repair that the learner writes.
    pub(crate) fn has_editor(self) -> bool {
        self.machine.read().has_editor()
    }

    /// Whether a question must be answered before the step can run.
    pub(crate) fn waits_for_answer(self, step: usize) -> bool {
        let log = self.log_state.get();
        self.machine.read().waits_for_answer(step, log)
    }

    /// Whether a step has yet to run, and starts with a message that the learner can deliver.
    pub(crate) fn awaits_manual_delivery(self, step: usize) -> bool {
        let log = self.log_state.get();
        self.machine.read().awaits_manual_delivery(step, log)
    }

    /// Whether an experiment has changed the lab, or is about to.
    pub(crate) fn is_off_script(self) -> bool {
        let log = self.log_state.get();
        self.machine.read().is_off_script(log)
    }

    /// What pressing Next would do now.
    pub(crate) fn next_press(self) -> Press {
        let (log, cursor) = (self.log_state.get(), self.cursor_state());
        self.machine.read().next_press(log, cursor)
    }

    pub(super) fn cursor_state(self) -> CursorState {
        let cursor = self.cursor.get();
        if !self.is_playing() {
            let is_at_end = cursor >= self.pause_position_of_step(self.step.get());
            return if is_at_end { CursorState::AtRest } else { CursorState::Stopped };
        }
        let last_step_end = self.shell.read_value().last_step_end;
        let is_replay = matches!(self.cursor_target.get(), CursorTarget::Until(_));
        let has_more_to_show = self.playback.with(|log| {
            cursor < log.pause_position(last_step_end)
                || (cursor..log.len()).any(|index| log.is_decisive(index))
        });
        if is_replay || has_more_to_show { CursorState::Playing } else { CursorState::Trailing }
    }

    /// Whether a lab is loading, or a step or an action is running.
    pub(crate) fn is_busy(self) -> bool {
        self.machine.read().is_busy()
    }

    /// Whether a manual action is queued or running.
    pub(crate) fn is_acting(self) -> bool {
        self.machine.read().is_acting()
    }

    /// Whether the user's step or action is waiting for a lab that is being built out of sight.
    pub(crate) fn awaits_lab(self) -> bool {
        self.machine.read().awaits_lab()
    }

    pub(crate) fn is_autoplaying(self) -> bool {
        self.machine.read().is_autoplaying()
    }

    /// Whether [`Self::undo_start_over`] has a record to return to.
    pub(crate) fn has_previous_record(self) -> bool {
        self.machine.read().previous.is_some()
    }

    /// Does not subscribe.
    pub(crate) fn runtime(self) -> Runtime {
        self.machine.read_untracked().runtime
    }

    /// Whether manual commands are recorded into the script.
    pub(crate) fn is_recording(self) -> bool {
        self.machine.read_untracked().role == Role::Author
    }

    /// Whether this page only follows a presenter's run.
    pub(crate) fn is_viewer(self) -> bool {
        self.machine.read_untracked().role == Role::Attendee
    }

    /// The log of Part 1 and where it came from, if this page has all of it. Does not subscribe.
    pub(crate) fn part_one_log(self) -> Option<(Playback, Mode)> {
        let outline = self.outline()?;
        let variant = outline.variant(Part::One);
        let is_whole = self.machine.read_untracked().has_stashed_all_of(variant);
        self.shell.read_value().stash.get(variant).filter(|_| is_whole).cloned()
    }
}
