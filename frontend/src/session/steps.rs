//! Navigation between a lesson's steps, and the behavior of Next.
//!
//! Invariant: only [`Session::next_press`] decides what Next does. The button, the keyboard, a
//! presentation remote and autoplay all use it.

use std::ops::Range;

use leptos::prelude::*;
use lessons::runner::delivery::{held_messages, target_of};
use lessons::script::{Command, ObjectCommand};
use lessons::short::is_short;

use super::outline::{Page, Part};
use super::{CursorTarget, LabError, Mode, Session};
use crate::browser::storage::{self, Progress};

/// The answer recorded when the learner skips a question. It is never a valid option index.
pub(crate) const NO_GUESS: usize = usize::MAX;

/// The effect of pressing Next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Press {
    /// Queue the press until the lab is ready.
    Queue,
    /// A step is running or a press is already queued. Only jump to the latest event.
    Wait,
    /// Jump to the end of the current playback.
    Skip,
    /// Replay this step, which has already run, or show a page after the last step.
    Show(usize),
    /// Open this step and run it, unless it starts with a question or a manual delivery.
    Open(usize),
    /// Run the open step.
    Run,
    /// Scroll the unanswered question into view.
    Ask,
    /// Submit this answer to the visible question.
    Answer(usize),
    /// The part or the lesson is over: continue to whatever follows it.
    Continue,
    /// Undo the experiments, and then open this step.
    Restore(usize),
    /// Do nothing until the error is resolved.
    Stop,
}

impl Session {
    /// What pressing Next would do now.
    pub(crate) fn next_press(self) -> Press {
        let (step, n_steps, n_run) = (self.step.get(), self.n_steps(), self.n_run.get());
        if step > n_steps {
            return if step < self.last_page() { Press::Show(step + 1) } else { Press::Continue };
        }
        // Checked first, so that fast-forwarding does not stop at questions.
        if self.stepping.get() && step >= n_run {
            return Press::Wait;
        }
        let is_in_other_tab = *self.lab_error.read() == Some(LabError::OtherTab);
        if step >= n_run && self.is_off_script() && !is_in_other_tab {
            return Press::Restore(n_run + 1);
        }
        if self.waits_for_answer(step) {
            let picked = self.picked.get().unwrap_or(NO_GUESS);
            return if self.question_shown.get() { Press::Answer(picked) } else { Press::Ask };
        }
        // After these errors, later steps would describe events that did not happen.
        let has_failed = self.lab_error.with(|lab_error| {
            matches!(lab_error, Some(LabError::Expired | LabError::OtherTab | LabError::Failed(_)))
        });
        // The lab is still being created or resumed.
        if !has_failed && self.mode.get() == Mode::Starting {
            return if self.next_queued.get() { Press::Wait } else { Press::Queue };
        }
        if self.is_playing() && !self.autoplay.get() && self.has_more_to_show() {
            return Press::Skip;
        }
        let (next, is_pending) = (step + 1, step > n_run);
        if !is_pending && (next <= n_run || next > n_steps) {
            Press::Show(next)
        } else if has_failed {
            Press::Stop
        } else if is_pending {
            Press::Run
        } else {
            Press::Open(next)
        }
    }

    /// Handles Next. The caller handles [`Press::Ask`] and [`Press::Continue`].
    pub(crate) fn next(self) {
        let press = untrack(|| self.next_press());
        let skips_playback = untrack(|| self.is_playing()) && !self.autoplay.get_untracked();
        match press {
            Press::Ask | Press::Continue | Press::Stop => return,
            Press::Restore(step) => return self.restore(step),
            Press::Queue => return self.next_queued.set(true),
            Press::Answer(option) => return self.answer(option),
            _ if skips_playback => self.skip(),
            _ => {}
        }
        match press {
            Press::Show(step) => {
                self.leave_pause_position();
                let end = untrack(|| self.end_of_step(step.min(self.n_steps())));
                self.open_step(step);
                self.play_to(end);
            }
            Press::Open(step) => {
                self.leave_pause_position();
                self.open_step(step);
                self.follow();
                let is_manual = || self.awaits_manual_delivery(step) && !self.autoplay.get();
                if !untrack(|| self.waits_for_answer(step) || is_manual()) {
                    self.run_step();
                }
            }
            Press::Run => {
                self.leave_pause_position();
                // A fast-forward opens its last step without saving it.
                self.save_progress();
                self.run_step();
            }
            _ => {}
        }
    }

    /// Whether a step has yet to run and starts with a held message that the learner can deliver in
    /// the diagram. Pressing Next also delivers it.
    pub(crate) fn awaits_manual_delivery(self, step: usize) -> bool {
        step > self.n_run.get() && self.initial_delivery(step).is_some()
    }

    /// A step's first command, if it acts on a held message and the step has no question. A short
    /// version never waits for a delivery.
    fn initial_delivery(self, step: usize) -> Option<Command> {
        let id = self.step_ids().get(step.checked_sub(1)?)?.clone();
        let variant = self.variant.get();
        self.engine.with_value(|engine| {
            let step = engine.script.steps.iter().find(|step| step.id == id)?;
            let first = step.lines.iter().find(|line| line.only.includes(&variant))?;
            let is_manual =
                matches!(first.command, Command::Object(_, ObjectCommand::Waiting { .. }))
                    && step.prediction(&variant).is_none()
                    && !is_short(&engine.lesson_slug);
            is_manual.then(|| first.command.clone())
        })
    }

    /// Runs the next step if `command` matches its initial delivery. Returns whether it does.
    pub(super) fn run_step_if_matching(self, command: &Command) -> bool {
        let step = match untrack(|| self.next_press()) {
            Press::Run => self.step.get_untracked(),
            Press::Open(step) => step,
            _ => return false,
        };
        let is_match = untrack(|| {
            let first = self.initial_delivery(step)?;
            let held = self.playback.with(|log| held_messages(log.events()));
            Some(target_of(&held, &first)? == target_of(&held, command)?)
        });
        if is_match != Some(true) {
            return false;
        }
        self.leave_pause_position();
        if step != self.step.get_untracked() {
            self.open_step(step);
        }
        self.run_step();
        true
    }

    /// Whether Next must finish the current playback before it advances.
    ///
    /// True during a step or a replay, and if a decisive event is still to be shown. Other events
    /// between steps, such as alarms and late replies, do not cost an extra press.
    fn has_more_to_show(self) -> bool {
        if self.stepping.get() || matches!(self.cursor_target.get(), CursorTarget::Until(_)) {
            return true;
        }
        let last_step_end = self.engine.with_value(|engine| engine.last_step_end);
        let cursor = self.cursor.get();
        self.playback.with(|log| {
            cursor < log.pause_position(last_step_end)
                || (cursor..log.len()).any(|index| log.is_decisive(index))
        })
    }

    /// Handles a press that was queued before the lab was ready.
    pub(super) fn flush_queued_press(self) {
        if self.next_queued.get_untracked() {
            self.next_queued.set(false);
            self.next();
        }
    }

    /// Marks the open question as visible, so that Next submits the answer.
    pub(crate) fn mark_question_shown(self) {
        self.question_shown.set(true);
    }

    /// Answers the open question. Its step runs now, unless it has run already.
    pub(crate) fn answer(self, option: usize) {
        let step = self.step.get_untracked();
        let Some(question) = untrack(|| self.open_question()) else { return };
        let runs = untrack(|| self.waits_for_answer(step));
        self.save_answer(&question, option);
        self.answers.update(|answers| {
            answers.insert(question, option);
        });
        self.save_position();
        if runs {
            self.run_step();
        }
    }

    /// Saves an answer for the path's results. Skipping a question keeps an earlier answer.
    fn save_answer(self, question: &str, option: usize) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        if slug.is_empty() {
            return;
        }
        let mut saved = storage::answers(&slug);
        if option != NO_GUESS || !saved.contains_key(question) {
            saved.insert(question.to_owned(), option);
            storage::set_answers(&slug, &saved);
        }
    }

    /// Goes back one step, without rerunning anything.
    pub(crate) fn back(self) {
        self.autoplay.set(false);
        let step = self.step.get_untracked();
        match self.outline().filter(|_| untrack(|| self.part()) == Some(Part::Two)) {
            Some(outline) if step == outline.n_shared + 1 => {
                self.show_in_part(Part::One, outline.n_first + 1);
            }
            _ => self.show_step(step.saturating_sub(1)),
        }
    }

    /// Opens a step that has already run, and jumps to its end.
    pub(crate) fn show_step(self, step: usize) {
        if step == 0 && untrack(|| self.part()) == Some(Part::Two) {
            return self.show_in_part(Part::One, 0);
        }
        let n_steps = untrack(|| self.n_steps());
        if step.min(n_steps) > self.n_run.get_untracked() {
            return;
        }
        self.open_step(step.min(untrack(|| self.last_page())));
        self.jump_to_end(untrack(|| self.end_of_step(step.min(n_steps))));
    }

    /// Opens the latest step and follows new events.
    pub(crate) fn show_newest(self) {
        let n_run = self.n_run.get_untracked();
        if self.step.get_untracked() < n_run {
            self.open_step(n_run);
        }
        self.follow();
    }

    /// Jumps to cursor `n_events`, and opens the step that contains it.
    pub(crate) fn show_event(self, n_events: usize) {
        self.autoplay.set(false);
        let n_run = self.n_run.get_untracked();
        // The introduction belongs to Part 1.
        let first = usize::from(untrack(|| self.part()) == Some(Part::Two));
        let step = (first..=n_run).find(|step| untrack(|| self.end_of_step(*step)) >= n_events);
        // An experiment belongs to the page on which it ran.
        let step = step.unwrap_or(untrack(|| self.return_step()));
        if step != self.step.get_untracked() {
            self.open_step(step);
        }
        self.jump(n_events);
    }

    /// The events of the experiment at the cursor, or else those of `step`.
    fn shown_events(self, step: usize) -> Range<usize> {
        let experiment = self.playback.with(|log| Some(log.experiment_at(self.cursor.get())?.1));
        experiment
            .unwrap_or_else(|| self.end_of_step(step.saturating_sub(1))..self.end_of_step(step))
    }

    /// Replays the open step, or the experiment at the cursor, from its first event.
    pub(crate) fn replay_step(self) {
        let events = untrack(|| self.shown_events(self.step.get()));
        self.pace.set(1.0);
        self.jump(events.start);
        self.play_to(events.end);
    }

    pub(super) fn open_step(self, step: usize) {
        self.set_step(step);
        self.clear_rejection();
        self.save_progress();
        self.save_position();
    }

    /// Sets the open step and resets the state of its question.
    pub(super) fn set_step(self, step: usize) {
        self.step.set(step);
        self.picked.set(None);
        self.question_shown.set(false);
    }

    /// Dismisses the notice about a rejected manual command.
    pub(super) fn clear_rejection(self) {
        if self.lab_error.with_untracked(|error| matches!(error, Some(LabError::Rejected(_)))) {
            self.lab_error.set(None);
        }
    }

    /// Saves the open page. A two-part lesson is done only at the takeaways after Part 2.
    fn save_progress(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        if slug.is_empty() {
            return;
        }
        let (page, part, outline) = untrack(|| (self.page(), self.part(), self.outline()));
        if outline.is_none() || part.is_some() {
            let (number, n_total) = untrack(|| self.numbering(self.step.get().min(self.n_steps())));
            let of = n_total + 1;
            let reached = Progress { step: if page == Page::Takeaways { of } else { number }, of };
            let part_two = outline.as_ref().map(|outline| outline.variant(Part::Two));
            if !storage::save_progress(&slug, reached, part_two).is_done() {
                storage::set_current_lesson(&slug);
            }
        }
        if matches!(page, Page::PartTwo | Page::Takeaways) {
            storage::mark_finished(&slug, &self.variant.get_untracked());
        }
    }
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::play;

    #[test]
    fn next_press_matches_each_lesson_state() {
        let text = include_str!("../../../lessons/scripts/the-paused-holder.txt");
        let script = parse(text).expect("a script");
        let variant = script.default_variant().to_owned();
        let full_log = play(script.clone(), &variant);
        let step_start = full_log.events().position(|event| event.kind.step() == Some("wakes"));
        let step_start = step_start.expect("a step with a question");
        let (_, n_before) = script.find_step(&variant, "wakes").expect("the step");
        let mut before = crate::session::empty_playback(&script, &variant);
        full_log.events().take(step_start).cloned().for_each(|event| before.push(event));

        Owner::new().with(|| {
            let session = Session::new("", script);
            let check = |press| assert_eq!(untrack(|| session.next_press()), press);
            check(Press::Queue);
            session.next_queued.set(true);
            check(Press::Wait);
            session.next_queued.set(false);
            session.mode.set(Mode::Simulated);
            check(Press::Open(1));

            // The next step begins with a question.
            session.playback.set(before);
            session.cursor.set(step_start);
            session.set_step(1);
            check(Press::Show(2));
            session.set_step(n_before);
            check(Press::Open(n_before + 1));
            session.stepping.set(true);
            check(Press::Wait);
            session.stepping.set(false);
            session.cursor.set(1);
            session.cursor_target.set(CursorTarget::Until(step_start));
            check(Press::Skip);
            session.cursor.set(step_start);
            session.lab_error.set(Some(LabError::OtherTab));
            check(Press::Stop);
            session.lab_error.set(None);
            session.set_step(n_before + 1);
            check(Press::Ask);
            session.mark_question_shown();
            check(Press::Answer(NO_GUESS));
            session.picked.set(Some(2));
            check(Press::Answer(2));
            session.answers.set([("wakes".to_owned(), 2)].into());
            check(Press::Run);

            let n_steps = untrack(|| session.n_steps());
            session.cursor.set(full_log.len());
            session.playback.set(full_log);
            session.set_step(n_steps);
            check(Press::Show(n_steps + 1));
            session.set_step(n_steps + 1);
            check(Press::Continue);
        });
    }

    #[test]
    fn manual_delivery_runs_the_step_that_starts_with_it() {
        let text = include_str!("../../../lessons/scripts/two-accounts-one-decision.txt");
        let mut script = parse(text).expect("a script");
        let variant = script.default_variant().to_owned();
        let full_log = play(script.clone(), &variant);
        let step_start = full_log.events().position(|event| event.kind.step() == Some("tell"));
        // Make it the last step, to cover that case too.
        let index = script.steps.iter().position(|step| step.id == "tell");
        script.steps.truncate(index.expect("the step") + 1);
        let mut before = crate::session::empty_playback(&script, &variant);
        let n_before = step_start.expect("a step that starts with a delivery");
        full_log.events().take(n_before).cloned().for_each(|event| before.push(event));
        let cast = script.cast.clone();
        let command = |text| lessons::script::parse_command(&cast, text).expect("a command");

        Owner::new().with(|| {
            let session = Session::new("", script);
            session.mode.set(Mode::Simulated);
            session.playback.set(before);
            session.cursor.set(n_before);
            let n_run = session.n_run.get_untracked();
            session.set_step(n_run);
            assert!(untrack(|| session.awaits_manual_delivery(n_run + 1)));
            assert!(!session.run_step_if_matching(&command("drop waiting tx-1 commit to=alice")));
            assert!(!session.run_step_if_matching(&command("deliver tx-1 commit to=bob")));
            assert_eq!(session.step.get_untracked(), n_run, "other commands do not start the step");

            session.next();
            assert_eq!(session.step.get_untracked(), n_run + 1);
            assert!(!session.stepping.get_untracked(), "the step waits for a delivery or Next");
            assert_eq!(untrack(|| session.next_press()), Press::Run);
            assert!(session.run_step_if_matching(&command("deliver tx-1 * to=alice")));
            assert!(session.stepping.get_untracked());
        });
    }
}
