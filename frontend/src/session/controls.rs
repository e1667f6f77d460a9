//! What pages can tell a session to do. Most controls are one [`Input`].

use std::ops::Range;

use frontend_core::session::machine::{Input, Intent, Runtime};
use frontend_core::session::outline::Part;
use frontend_core::session::plan::Plan;
use frontend_core::session::record::{Position, Record};
use leptos::prelude::*;
use script::Script;

use super::Session;

impl Session {
    /// Discards what is on screen, and opens a record. An unknown variant means the default one.
    pub(crate) fn open(self, record: Record, runtime: Runtime, intent: Intent) {
        let plan = self.machine.read_untracked().plan.clone();
        self.dispatch(Input::Open { plan, runtime, record, intent });
    }

    /// Like [`Self::open`], with another script.
    pub(crate) fn open_script(
        self,
        script: Script,
        record: Record,
        runtime: Runtime,
        intent: Intent,
    ) {
        self.dispatch(Input::Open { plan: Plan::of_scenario(script), runtime, record, intent });
    }

    /// Opens the step that a link names, or the variant's introduction if there is no such step.
    pub(crate) fn follow_link(self, variant: &str, step: &str) {
        let target = self.machine.read_untracked().plan.linked(variant, step);
        self.dispatch(Input::Jump(target));
    }

    /// Opens a variant's introduction.
    pub(crate) fn choose_variant(self, variant: &str) {
        self.dispatch(Input::Jump(Position::new(variant, 0)));
    }

    /// Opens another variant: Part 2 at its first step, and others at the introduction.
    pub(crate) fn run_variant(self, variant: &str) {
        match self.outline() {
            Some(outline) if outline.variant(Part::Two) == variant => self.start_part_two(),
            _ => self.choose_variant(variant),
        }
    }

    /// Opens the first step that Part 2 does not share with Part 1.
    pub(crate) fn start_part_two(self) {
        self.dispatch(Input::StartPartTwo);
    }

    /// Handles Next. The caller handles `Press::Ask` and `Press::Continue`, and submits an option
    /// that the user has picked.
    pub(crate) fn next(self) {
        self.dispatch(Input::Next);
    }

    pub(crate) fn back(self) {
        self.dispatch(Input::Back);
    }

    /// Opens a page that the user has reached, at the end of its events.
    pub(crate) fn show_page(self, variant: &str, step: usize) {
        self.dispatch(Input::Show(Position::new(variant, step)));
    }

    /// Like [`Self::show_page`], in the open variant.
    pub(crate) fn show_step(self, step: usize) {
        self.show_page(&self.variant.get_untracked(), step);
    }

    /// Opens the step that the learner knows by this number, if they have reached it.
    pub(crate) fn show_numbered_step(self, number: usize) {
        match self.outline().filter(|_| untrack(|| self.part()).is_some()) {
            Some(outline) if number <= outline.n_total => {
                let (part, step) = outline.locate(number);
                self.show_page(outline.variant(part), step);
            }
            Some(_) => {}
            None => self.show_step(number),
        }
    }

    /// Opens the latest step and follows new events.
    pub(crate) fn show_latest(self) {
        self.dispatch(Input::ShowLatest);
    }

    /// Shows the state that a fault would act on, without replaying what leads to it.
    pub(crate) fn prepare_fault(self) {
        let was_replay = untrack(|| self.is_replay());
        self.dispatch(Input::PrepareFault);
        if was_replay {
            self.skip();
        }
    }

    /// Jumps to cursor `n_events`, and opens the step that contains it.
    pub(crate) fn show_event(self, n_events: usize) {
        let step = untrack(|| {
            // The introduction belongs to Part 1.
            let first = usize::from(self.part() == Some(Part::Two));
            let step = (first..=self.n_run.get()).find(|step| self.end_of_step(*step) >= n_events);
            // An experiment belongs to the page on which it ran.
            step.unwrap_or(self.latest_page())
        });
        self.show_step(step);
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

    /// Marks the open question as visible, so that Next submits the answer.
    pub(crate) fn mark_question_shown(self) {
        self.dispatch(Input::ShowQuestion);
    }

    /// Lets the user answer the open step's question once more.
    pub(crate) fn ask_again(self) {
        self.dispatch(Input::AskAgain);
    }

    /// Answers the open question. Its step runs now, unless it has run already.
    pub(crate) fn answer(self, option: usize) {
        self.dispatch(Input::Answer(option));
        self.picked.set(None);
    }

    /// Shows the run of the wrong repair at this index, or else the lab again.
    pub(crate) fn show_repair(self, option: Option<usize>) {
        self.dispatch(Input::ShowRepair(option));
    }

    pub(crate) fn toggle_autoplay(self) {
        self.dispatch(Input::ToggleAutoplay);
    }

    /// Shows the run as it was before the first experiment.
    pub(crate) fn return_to_script(self) {
        self.dispatch(Input::Return);
    }

    /// Reruns the script from this step, in a new lab.
    pub(crate) fn rerun_from(self, step: usize) {
        self.dispatch(Input::Rewind(step));
    }

    /// Continues in a new lab.
    pub(crate) fn retry(self) {
        self.dispatch(Input::Retry);
    }

    /// Continues in a new lab of this runtime.
    pub(crate) fn set_runtime(self, runtime: Runtime) {
        self.dispatch(Input::SetRuntime(runtime));
    }

    /// Clears the record. [`Self::undo_start_over`] restores it.
    pub(crate) fn start_over(self) {
        self.dispatch(Input::StartOver);
    }

    pub(crate) fn undo_start_over(self) {
        self.dispatch(Input::UndoStartOver);
    }
}
