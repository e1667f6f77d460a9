//! Where one is in a lesson, and what the next press of "Next" does.
//!
//! Invariant: [`Session::next_press`] alone decides that. The button, the keys, a clicker and the
//! session itself ask it.

use leptos::prelude::*;
use lessons::runner::delivery::{meant, waiting};
use lessons::script::{Command, ObjectAct};

use super::{Heading, LabError, Mode, Session};
use crate::browser::storage::{self, Progress};

/// Whoever would not guess has chosen what is no option.
pub(crate) const NO_GUESS: usize = usize::MAX;

/// What the next press does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Press {
    /// It is kept until there is a lab.
    Keep,
    /// A step runs. What there is of it is shown at once.
    Wait,
    /// What is still being shown is shown to its end, at once.
    Skip,
    /// This step of the recording is shown, or what is said after the last one.
    Show(usize),
    /// This step is opened, and runs unless a question comes first, or a letter that is the
    /// reader's to deliver.
    Open(usize),
    /// The open step runs.
    Run,
    /// The open question has to be answered: it comes into sight.
    Ask,
    /// It was in sight, and gets this answer.
    Answer(usize),
    /// There is no further step: on to what comes after the lesson.
    GoOn,
    /// Nothing. What went wrong has to be dealt with first.
    Stop,
}

impl Session {
    /// What the next press does, as things are now.
    pub(crate) fn next_press(self) -> Press {
        let (step, n_steps, n_run) = (self.step.get(), self.n_steps(), self.n_run.get());
        if step > n_steps {
            return Press::GoOn;
        }
        // Several may run one after the other: their questions are not asked again.
        if self.stepping.get() && step >= n_run {
            return Press::Wait;
        }
        if self.waits_for_answer(step) {
            let picked = self.picked.get().unwrap_or(NO_GUESS);
            return if self.offered.get() { Press::Answer(picked) } else { Press::Ask };
        }
        // What follows would be about things that did not happen.
        let is_over = self.lab_error.with(|lab_error| {
            matches!(lab_error, Some(LabError::Expired | LabError::Elsewhere | LabError::Failed(_)))
        });
        // The lab is still being made or found again.
        if !is_over && self.mode.get() == Mode::Starting {
            return if self.pressed.get() { Press::Wait } else { Press::Keep };
        }
        if self.is_walking() && !self.playing.get() && self.has_more_to_show() {
            return Press::Skip;
        }
        let (next, waits) = (step + 1, step > n_run);
        if !waits && (next <= n_run || next > n_steps) {
            Press::Show(next)
        } else if is_over {
            Press::Stop
        } else if waits {
            Press::Run
        } else {
            Press::Open(next)
        }
    }

    /// Does what the next press does, as far as that is a matter of the run.
    pub(crate) fn next(self) {
        let press = untrack(|| self.next_press());
        let is_hurried = untrack(|| self.is_walking()) && !self.playing.get_untracked();
        match press {
            Press::Ask | Press::GoOn | Press::Stop => return,
            Press::Keep => return self.pressed.set(true),
            Press::Answer(option) => return self.answer(option),
            _ if is_hurried => self.skip(),
            _ => {}
        }
        match press {
            Press::Show(step) => {
                self.leave_rest();
                let end = untrack(|| self.end_of_step(step.min(self.n_steps())));
                self.open_step(step);
                self.walk_to(end);
            }
            Press::Open(step) => {
                self.leave_rest();
                self.open_step(step);
                self.follow();
                let is_for_hand = || self.waits_for_hand(step) && !self.playing.get();
                if !untrack(|| self.waits_for_answer(step) || is_for_hand()) {
                    self.run_step();
                }
            }
            Press::Run => {
                self.leave_rest();
                self.run_step();
            }
            _ => {}
        }
    }

    /// Whether a step begins with a letter that the reader can deliver in the picture. The next
    /// press does it as well.
    pub(crate) fn waits_for_hand(self, step: usize) -> bool {
        step > self.n_run.get() && self.first_by_hand(step).is_some()
    }

    /// What a step does first, if that is something with a letter, and no question comes before it.
    fn first_by_hand(self, step: usize) -> Option<Command> {
        let id = self.step_ids().get(step.checked_sub(1)?)?.clone();
        let variant = self.variant.get();
        self.engine.with_value(|engine| {
            let step = engine.script.steps.iter().find(|step| step.id == id)?;
            let first = step.lines.iter().find(|line| line.only.includes(&variant))?;
            let is_by_hand = matches!(first.command, Command::Object(_, ObjectAct::Waiting { .. }))
                && step.prediction(&variant).is_none();
            is_by_hand.then(|| first.command.clone())
        })
    }

    /// Runs the next step if somebody has just done by hand what it begins with; false if not.
    pub(super) fn take_up(self, command: &Command) -> bool {
        let step = match untrack(|| self.next_press()) {
            Press::Run => self.step.get_untracked(),
            Press::Open(step) => step,
            _ => return false,
        };
        let is_meant = untrack(|| {
            let first = self.first_by_hand(step)?;
            let all = self.playback.with(|log| waiting(log.events()));
            Some(meant(&all, &first)? == meant(&all, command)?)
        });
        if is_meant != Some(true) {
            return false;
        }
        self.leave_rest();
        if step != self.step.get_untracked() {
            self.open_step(step);
        }
        self.run_step();
        true
    }

    /// Whether what is still to be walked has to be seen before anything else begins: a step
    /// to its end, a replay, and what decides. What else happens between two steps, an alarm
    /// or a late reply, does not cost the reader a press.
    fn has_more_to_show(self) -> bool {
        if self.stepping.get() || matches!(self.heading.get(), Heading::Until(_)) {
            return true;
        }
        let told = self.engine.with_value(|engine| engine.told);
        let cursor = self.cursor.get();
        self.playback.with(|log| {
            cursor < log.rest(told) || (cursor..log.len()).any(|index| log.is_decisive(index))
        })
    }

    /// What was asked for while there was no lab yet.
    pub(super) fn take_press(self) {
        if self.pressed.get_untracked() {
            self.pressed.set(false);
            self.next();
        }
    }

    /// The open question has come into sight: the next press answers it.
    pub(crate) fn offer_question(self) {
        self.offered.set(true);
    }

    /// Answers the open question. Its step runs now, unless it has run already.
    pub(crate) fn answer(self, option: usize) {
        let step = self.step.get_untracked();
        let Some(question) = untrack(|| self.open_question()) else { return };
        let runs = untrack(|| self.waits_for_answer(step));
        self.answers.update(|answers| {
            answers.insert(question, option);
        });
        self.keep_place();
        if runs {
            self.run_step();
        }
    }

    /// One stop back, in the recording.
    pub(crate) fn back(self) {
        self.playing.set(false);
        let step = self.step.get_untracked();
        self.show_step(step.saturating_sub(1));
    }

    /// Opens a step that has been run, with everything up to its end.
    pub(crate) fn show_step(self, step: usize) {
        let n_steps = untrack(|| self.n_steps());
        let reachable = self.n_run.get_untracked();
        let step = if step > n_steps && reachable == n_steps { n_steps + 1 } else { step };
        if step > reachable && step != n_steps + 1 {
            return;
        }
        self.open_step(step);
        self.jump_to_end(untrack(|| self.end_of_step(step.min(n_steps))));
    }

    /// To the newest event, and the step that is going on.
    pub(crate) fn show_newest(self) {
        let n_run = self.n_run.get_untracked();
        if self.step.get_untracked() < n_run {
            self.open_step(n_run);
        }
        self.follow();
    }

    /// Shows this event; the prose follows to its step.
    pub(crate) fn show_event(self, n_events: usize) {
        self.playing.set(false);
        let n_run = self.n_run.get_untracked();
        let step = (0..=n_run).find(|step| untrack(|| self.end_of_step(*step)) >= n_events);
        let step = step.unwrap_or(n_run);
        if step != self.step.get_untracked() {
            self.open_step(step);
        }
        self.jump(n_events);
    }

    /// Shows the open step once more, from its first event.
    pub(crate) fn show_again(self) {
        let step = self.step.get_untracked();
        let start = untrack(|| self.end_of_step(step.saturating_sub(1)));
        self.jump(start);
        self.walk_to(untrack(|| self.end_of_step(step)));
    }

    fn open_step(self, step: usize) {
        self.set_step(step);
        self.forget_refusal();
        self.save_progress();
        self.keep_place();
    }

    /// Turns to a step, whose question nobody has looked at yet.
    pub(super) fn set_step(self, step: usize) {
        self.step.set(step);
        self.picked.set(None);
        self.offered.set(false);
    }

    /// What was not possible is no longer what was asked for last.
    pub(super) fn forget_refusal(self) {
        if self.lab_error.with_untracked(|t| matches!(t, Some(LabError::Refused(_)))) {
            self.lab_error.set(None);
        }
    }

    fn save_progress(self) {
        let of = untrack(|| self.n_steps()) + 1;
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        if slug.is_empty() {
            return;
        }
        let step = self.step.get_untracked();
        storage::save_progress(&slug, Progress { step, of });
        if step == of {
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
    fn what_the_next_press_does_at_every_stop_of_a_lesson() {
        let text = include_str!("../../../lessons/scripts/the-paused-holder.txt");
        let script = parse(text).expect("a script");
        let variant = script.default_variant().to_owned();
        let whole = play(script.clone(), &variant);
        let asked = whole.events().position(|event| event.kind.step() == Some("wakes"));
        let asked = asked.expect("a step with a question");
        let mut before = crate::session::log(&script, &variant);
        whole.events().take(asked).cloned().for_each(|event| before.push(event));

        Owner::new().with(|| {
            let session = Session::new("", script);
            let check = |press| assert_eq!(untrack(|| session.next_press()), press);
            check(Press::Keep);
            session.pressed.set(true);
            check(Press::Wait);
            session.pressed.set(false);
            session.mode.set(Mode::Simulated);
            check(Press::Open(1));

            // Three steps have run, and the fourth begins with a question.
            session.playback.set(before);
            session.cursor.set(asked);
            session.set_step(1);
            check(Press::Show(2));
            session.set_step(3);
            check(Press::Open(4));
            session.stepping.set(true);
            check(Press::Wait);
            session.stepping.set(false);
            session.cursor.set(1);
            session.heading.set(Heading::Until(asked));
            check(Press::Skip);
            session.cursor.set(asked);
            session.lab_error.set(Some(LabError::Elsewhere));
            check(Press::Stop);
            session.lab_error.set(None);
            session.set_step(4);
            check(Press::Ask);
            session.offer_question();
            check(Press::Answer(NO_GUESS));
            session.picked.set(Some(2));
            check(Press::Answer(2));
            session.answers.set([("wakes".to_owned(), 2)].into());
            check(Press::Run);

            let n_steps = untrack(|| session.n_steps());
            session.cursor.set(whole.len());
            session.playback.set(whole);
            session.set_step(n_steps);
            check(Press::Show(n_steps + 1));
            session.set_step(n_steps + 1);
            check(Press::GoOn);
        });
    }

    #[test]
    fn a_letter_delivered_by_hand_is_the_step_that_begins_with_it() {
        let text = include_str!("../../../lessons/scripts/two-accounts-one-decision.txt");
        let mut script = parse(text).expect("a script");
        let variant = script.default_variant().to_owned();
        let whole = play(script.clone(), &variant);
        let asked = whole.events().position(|event| event.kind.step() == Some("tell"));
        // Also where no other step comes after it.
        let tell = script.steps.iter().position(|step| step.id == "tell");
        script.steps.truncate(tell.expect("its step") + 1);
        let mut before = crate::session::log(&script, &variant);
        let n_before = asked.expect("a step that begins with a letter");
        whole.events().take(n_before).cloned().for_each(|event| before.push(event));
        let cast = script.cast.clone();
        let command = |text| lessons::script::parse_command(&cast, text).expect("a command");

        Owner::new().with(|| {
            let session = Session::new("", script);
            session.mode.set(Mode::Simulated);
            session.playback.set(before);
            session.cursor.set(n_before);
            let n_run = session.n_run.get_untracked();
            session.set_step(n_run);
            assert!(untrack(|| session.waits_for_hand(n_run + 1)));
            assert!(!session.take_up(&command("drop waiting rent commit to=alice")));
            assert!(!session.take_up(&command("deliver rent commit to=bob")));
            assert_eq!(session.step.get_untracked(), n_run, "another letter is no beginning");

            session.next();
            assert_eq!(session.step.get_untracked(), n_run + 1);
            assert!(!session.stepping.get_untracked(), "it waits for a hand, or for Next");
            assert_eq!(untrack(|| session.next_press()), Press::Run);
            assert!(session.take_up(&command("deliver rent * to=alice")));
            assert!(session.stepping.get_untracked());
        });
    }
}
