//! One run of a script in one lab: the ground state of a lesson's page.
//!
//! To the lab that is watched ([`crate::client::lab_view`]) it adds the script, the open step and the
//! answers given. Everything that is drawn is derived from that.
//!
//! Invariant: nothing else writes these signals.

mod recording;
pub(crate) mod divergence;
pub(crate) mod open;
mod run;
pub(crate) mod steps;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::rc::Rc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script::{Cast, Predict, Script};

use crate::browser::storage::{self, Place};
use crate::playback::Playback;

pub(crate) use crate::client::lab_view::{Heading, LabError, LabView, Mode};
use divergence::{AnswerKey, Divergence};
use run::Run;

/// A handle to a run; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Session {
    /// The lab.
    pub(crate) lab_view: LabView,
    /// A step of the script is under way.
    pub(crate) stepping: RwSignal<bool>,
    /// The reader asked for the next step before there was a lab.
    pub(crate) pressed: RwSignal<bool>,
    /// The open step: 0 is the introduction, one more than there are steps the debrief.
    pub(crate) step: RwSignal<usize>,
    /// Steps follow one another by themselves.
    pub(crate) playing: RwSignal<bool>,
    /// The option chosen, by question.
    pub(crate) answers: RwSignal<BTreeMap<String, usize>>,
    /// The option that is marked at the open question, and not chosen yet.
    pub(crate) picked: RwSignal<Option<usize>>,
    /// The open question has been brought into sight: the next press answers it.
    offered: RwSignal<bool>,
    /// The variant of the script.
    pub(crate) variant: RwSignal<String>,
    /// Steps that have been run, by the log.
    pub(crate) n_run: Memo<usize>,
    /// Where the run first differed from the lesson's script, according to the log.
    pub(crate) divergence: Memo<Option<Divergence>>,
    /// The place in the run that was left for this one.
    pub(crate) before: RwSignal<Option<Place>>,
    /// Another script, or one that has grown: told whenever it is so.
    pub(crate) rewritten: Trigger,
    engine: StoredValue<Engine, LocalStorage>,
}

impl Deref for Session {
    type Target = LabView;

    fn deref(&self) -> &LabView {
        &self.lab_view
    }
}

impl From<Session> for LabView {
    fn from(session: Session) -> Self {
        session.lab_view
    }
}

/// What moves a run; none of it is shown.
#[derive(Default)]
struct Engine {
    slug: String,
    script: Rc<Script>,
    /// The run in the lab that there is now, or will be.
    run: Option<Run>,
    /// How many events there were when the last step had ended.
    told: usize,
    /// Somebody else runs it, and this page follows.
    is_led: bool,
    /// What is done by hand is written into the script.
    keeps_deeds: bool,
    /// Set if the script belongs to a lesson.
    answer_key: Option<AnswerKey>,
    /// The variant that is the lesson's Part 2.
    part_two: Option<String>,
}

impl Session {
    /// A run of this script; `slug` is where its place is kept, empty for nowhere.
    pub(crate) fn new(slug: &str, script: Script) -> Self {
        let lab_view = LabView::new(log(&script, script.default_variant()));
        let variant = RwSignal::new(script.default_variant().to_owned());
        let script = Rc::new(script);
        let engine = Engine { slug: slug.to_owned(), script, ..Engine::default() };
        let engine = StoredValue::new_local(engine);
        let rewritten = Trigger::new();
        let n_run = Memo::new(move |_| {
            rewritten.track();
            let ids = engine.with_value(|engine| step_ids(&engine.script, &variant.read()));
            lab_view.playback.with(|log| steps_in(log, &ids).len())
        });
        let divergence = Memo::new(move |_| {
            let ids = engine.with_value(|engine| step_ids(&engine.script, &variant.read()));
            lab_view.playback.with(|log| divergence::find(log.events(), &steps_in(log, &ids)))
        });
        let session = Self {
            lab_view,
            stepping: RwSignal::new(false),
            pressed: RwSignal::new(false),
            step: RwSignal::new(0),
            playing: RwSignal::new(false),
            answers: RwSignal::new(BTreeMap::new()),
            picked: RwSignal::new(None),
            offered: RwSignal::new(false),
            variant,
            n_run,
            divergence,
            before: RwSignal::new(None),
            rewritten,
            engine,
        };
        lab_view.on_arrival(move || session.arrived());
        session
    }

    /// A run of a lesson's script, which is checked against the lesson's answers.
    pub(crate) fn for_lesson(slug: &str, script: Script, lesson: &Lesson) -> Self {
        let session = Self::new(slug, script);
        session.engine.update_value(|engine| {
            engine.answer_key = Some(divergence::answer_key(lesson));
            engine.part_two = lesson.then.as_ref().map(|then| then.variant.clone());
        });
        session
    }

    /// Whether the current variant is the lesson's Part 2.
    pub(crate) fn is_part_two(self) -> bool {
        let variant = self.variant.get();
        self.engine.with_value(|engine| engine.part_two == Some(variant))
    }

    /// Whether the run diverged from the script in this step or an earlier one.
    pub(crate) fn has_diverged_by(self, step: usize) -> bool {
        self.divergence.with(|found| found.as_ref().is_some_and(|found| found.step <= step))
    }

    /// The outcome that the right answer to this question predicts.
    pub(crate) fn expected_outcome(self, question: &Predict) -> Option<String> {
        self.engine.with_value(|engine| engine.answer_key.as_ref()?.get(&question.id).cloned())
    }

    /// The ids of the steps of the variant, in order.
    pub(crate) fn step_ids(self) -> Vec<String> {
        self.rewritten.track();
        let variant = self.variant.get();
        self.engine.with_value(|engine| step_ids(&engine.script, &variant))
    }

    /// How many steps there are, without the introduction and the debrief.
    pub(crate) fn n_steps(self) -> usize {
        self.step_ids().len()
    }

    /// How many events there were when this many steps had been run.
    pub(crate) fn end_of_step(self, step: usize) -> usize {
        let ids = self.step_ids();
        self.playback.with(|log| {
            let starts = steps_in(log, &ids);
            starts.get(step).copied().unwrap_or(log.len())
        })
    }

    /// How many events are shown when the cursor has come to rest at the end of a step.
    pub(crate) fn rest_of_step(self, step: usize) -> usize {
        let end = self.end_of_step(step);
        self.playback.with(|log| log.rest(end))
    }

    /// The question before a step, from 1. Questions after a divergence are skipped.
    pub(crate) fn question(self, step: usize) -> Option<String> {
        let question = self.asked(step)?.id;
        let is_open =
            !self.has_diverged_by(step - 1) || self.answers.read().contains_key(&question);
        is_open.then_some(question)
    }

    /// What the script asks before a step, and by what it is answered.
    pub(crate) fn asked(self, step: usize) -> Option<Predict> {
        let id = self.step_ids().get(step.checked_sub(1)?)?.clone();
        let variant = self.variant.get();
        self.engine.with_value(|engine| {
            let found = engine.script.steps.iter().find(|step| step.id == id)?;
            found.prediction(&variant).cloned()
        })
    }

    /// The question of the open step, while it has no answer.
    pub(crate) fn open_question(self) -> Option<String> {
        let question = self.question(self.step.get())?;
        (!self.answers.read().contains_key(&question)).then_some(question)
    }

    /// Whether a question must be answered before the step can run.
    pub(crate) fn waits_for_answer(self, step: usize) -> bool {
        step > self.n_run.get()
            && self.question(step).is_some_and(|id| !self.answers.read().contains_key(&id))
    }

    /// What is run.
    pub(crate) fn script(self) -> Rc<Script> {
        self.engine.with_value(|engine| Rc::clone(&engine.script))
    }

    /// Who and what takes part.
    pub(crate) fn cast(self) -> Cast {
        self.engine.try_with_value(|engine| engine.script.cast.clone()).unwrap_or_default()
    }

    /// Keeps the place, so that a reload resumes here.
    fn keep_place(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        if let (false, Some(place)) = (slug.is_empty(), self.place()) {
            storage::set_place(&slug, &place);
        }
    }

    /// Where the run is; nothing without a lab that others can reach.
    fn place(self) -> Option<Place> {
        let Mode::Live(lab) = self.mode.get_untracked() else { return None };
        Some(Place {
            lab,
            variant: self.variant.get_untracked(),
            step: self.step.get_untracked(),
            answers: self.answers.get_untracked(),
            running: self.stepping.get_untracked(),
        })
    }

    /// Says so when the lesson goes on in another tab. What is done here would be done to the same
    /// lab a second time.
    pub(crate) fn heed_other_tabs(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        let handle = window_event_listener(leptos::ev::storage, move |_| {
            let kept = storage::place(&slug);
            if kept.is_some() && self.place().is_some() && kept != self.place() {
                self.lab_error.set(Some(LabError::Elsewhere));
            }
        });
        on_cleanup(move || handle.remove());
    }
}

/// An empty log of this variant. Who and what is set up in it is on the stage from the beginning.
pub(crate) fn log(script: &Script, variant: &str) -> Playback {
    Playback::new(script.preset(variant))
        .with_clients(&script.cast.clients)
        .with_objects(script.staged(variant))
        .with_rules(script.set_up(variant))
        .with_machines(script.machines_of(variant))
}

fn step_ids(script: &Script, variant: &str) -> Vec<String> {
    script.steps_of(variant).map(|step| step.id.clone()).collect()
}

/// The positions of the notes with which steps begin, in the order of the steps.
fn steps_in(log: &Playback, ids: &[String]) -> Vec<usize> {
    let mut starts = Vec::new();
    for (position, event) in log.events().enumerate() {
        if let Some(id) = event.kind.step()
            && ids.get(starts.len()).is_some_and(|next| next == id)
        {
            starts.push(position);
        }
    }
    starts
}
