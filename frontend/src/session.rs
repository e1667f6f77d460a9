//! One run of a script in one lab: the source of truth for a lesson's page.
//!
//! A session extends a [`LabView`] with the script, the open step and the learner's answers.
//! Everything that the page renders is derived from these.
//!
//! Invariant: nothing else writes these signals.

mod recording;
pub(crate) mod divergence;
mod manual;
mod off_script;
pub(crate) mod open;
pub(crate) mod outline;
mod parts;
mod run;
pub(crate) mod steps;

use std::collections::BTreeMap;
use std::ops::Deref;
use std::rc::Rc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::runner::Runner;
use lessons::script::{Declarations, Predict, Script};
use protocol::hash::fnv1a_32;

use crate::browser::storage::{self, Place};
use crate::client::live::LabDriver;
use crate::playback::Playback;

pub(crate) use crate::client::lab_view::{CursorTarget, LabError, LabView, Mode};
use divergence::{AnswerKey, Divergence};
use outline::Outline;
use parts::OtherPart;
use run::Run;

/// A handle to a run; cheap to copy.
#[derive(Clone, Copy)]
pub(crate) struct Session {
    pub(crate) lab_view: LabView,
    /// Whether a step is running.
    pub(crate) stepping: RwSignal<bool>,
    /// The number of manual actions that are queued or running.
    n_actions: RwSignal<usize>,
    /// Whether the learner pressed Next before the lab was ready.
    pub(crate) next_queued: RwSignal<bool>,
    /// The open step: 0 is the introduction, and [`outline`] lists what follows the last step.
    pub(crate) step: RwSignal<usize>,
    /// Whether steps advance automatically.
    pub(crate) autoplay: RwSignal<bool>,
    /// The index of the chosen option, by question id.
    pub(crate) answers: RwSignal<BTreeMap<String, usize>>,
    /// The option that is selected for the open question but not submitted yet.
    pub(crate) picked: RwSignal<Option<usize>>,
    /// Whether the open question has been scrolled into view, so that Next submits the answer.
    question_shown: RwSignal<bool>,
    /// The variant of the script.
    pub(crate) variant: RwSignal<String>,
    /// The number of steps that have started, according to the log.
    pub(crate) n_run: Memo<usize>,
    /// Where the run first differed from the lesson's script, according to the log.
    pub(crate) divergence: Memo<Option<Divergence>>,
    /// The position in the previous run, kept so that starting over can be undone.
    pub(crate) previous_run: RwSignal<Option<Place>>,
    /// Notified when the script is replaced or extended.
    pub(crate) script_changed: Trigger,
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

/// The session's non-reactive state.
#[derive(Default)]
struct Engine {
    slug: String,
    /// The lesson's slug, also in a room, where `slug` is empty.
    lesson_slug: String,
    script: Rc<Script>,
    /// The run loop of the current lab, which may still be starting.
    run: Option<Run>,
    /// The log's length when the last step ended.
    last_step_end: usize,
    /// Whether this page only follows a presenter's run.
    is_viewer: bool,
    /// Set if manual commands are appended to the script. A pointer keeps the code that titles the
    /// recorded steps out of a lesson's download.
    start_recording: Option<fn(&mut Runner<LabDriver>)>,
    /// Whether the simulator only previews the script, and the first action creates a live lab.
    is_preview: bool,
    /// Set if the script belongs to a lesson.
    answer_key: Option<AnswerKey>,
    /// Set if the lesson has two parts.
    outline: Option<Outline>,
    other_part: Option<OtherPart>,
    /// A hash of the lesson's script. A saved lab can only be resumed with the script that it ran.
    digest: u32,
}

impl Session {
    /// Creates a session. Progress is saved under `slug`, unless it is empty.
    pub(crate) fn new(slug: &str, script: Script) -> Self {
        let lab_view = LabView::new(empty_playback(&script, script.default_variant()));
        let variant = RwSignal::new(script.default_variant().to_owned());
        let script = Rc::new(script);
        let engine = Engine { slug: slug.to_owned(), script, ..Engine::default() };
        let engine = StoredValue::new_local(engine);
        let script_changed = Trigger::new();
        let n_run = Memo::new(move |_| {
            script_changed.track();
            let ids = engine.with_value(|engine| step_ids(&engine.script, &variant.read()));
            lab_view.playback.with(|log| step_starts(log, &ids).len())
        });
        let divergence = Memo::new(move |_| {
            let ids = engine.with_value(|engine| step_ids(&engine.script, &variant.read()));
            lab_view.playback.with(|log| divergence::find(log.events(), &step_starts(log, &ids)))
        });
        let session = Self {
            lab_view,
            stepping: RwSignal::new(false),
            n_actions: RwSignal::new(0),
            next_queued: RwSignal::new(false),
            step: RwSignal::new(0),
            autoplay: RwSignal::new(false),
            answers: RwSignal::new(BTreeMap::new()),
            picked: RwSignal::new(None),
            question_shown: RwSignal::new(false),
            variant,
            n_run,
            divergence,
            previous_run: RwSignal::new(None),
            script_changed,
            engine,
        };
        lab_view.on_arrival(move || session.schedule_autoplay());
        session
    }

    /// A run of a lesson's script, which is checked against the lesson's answers.
    pub(crate) fn for_lesson(slug: &str, script: Script, lesson: &Lesson) -> Self {
        let session = Self::new(slug, script);
        session.engine.update_value(|engine| {
            engine.lesson_slug.clone_from(&lesson.entry.slug);
            engine.answer_key = Some(divergence::answer_key(lesson));
            engine.outline = Outline::of(lesson, &engine.script);
            engine.digest = fnv1a_32(lesson.script.bytes());
        });
        session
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
        self.script_changed.track();
        let variant = self.variant.get();
        self.engine.with_value(|engine| step_ids(&engine.script, &variant))
    }

    /// The ID of a one-based step. The closing pages count as the last step.
    pub(crate) fn step_id(self, step: usize) -> Option<String> {
        self.step_ids().into_iter().take(step).next_back()
    }

    /// How many steps there are, without the introduction and the debrief.
    pub(crate) fn n_steps(self) -> usize {
        self.step_ids().len()
    }

    /// The cursor at the end of `step`, which is where the next step or an experiment starts.
    pub(crate) fn end_of_step(self, step: usize) -> usize {
        let ids = self.step_ids();
        self.playback.with(|log| {
            let starts = step_starts(log, &ids);
            starts.get(step).copied().or(log.off_script_start()).unwrap_or(log.len())
        })
    }

    /// The one-based step that contains the event before `cursor`, or 0 during the setup.
    pub(crate) fn step_at(self, cursor: usize) -> usize {
        let ids = self.step_ids();
        self.playback.with(|log| step_starts(log, &ids).partition_point(|start| *start < cursor))
    }

    /// The cursor at which playback pauses at the end of `step`.
    pub(crate) fn pause_position_of_step(self, step: usize) -> usize {
        let end = self.end_of_step(step);
        self.playback.with(|log| log.pause_position(end))
    }

    /// The id of the question before a one-based step. Questions after a divergence are skipped.
    pub(crate) fn question(self, step: usize) -> Option<String> {
        let question = self.prediction(step)?.id;
        let is_open =
            !self.has_diverged_by(step - 1) || self.answers.read().contains_key(&question);
        is_open.then_some(question)
    }

    /// The script's `predict` directive for a one-based step.
    pub(crate) fn prediction(self, step: usize) -> Option<Predict> {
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

    /// The current script.
    pub(crate) fn script(self) -> Rc<Script> {
        self.engine.with_value(|engine| Rc::clone(&engine.script))
    }

    /// The script's clients and objects, and the objects that experiments have added.
    pub(crate) fn declarations(self) -> Declarations {
        let declared = self.engine.try_with_value(|engine| engine.script.cast.clone());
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

    /// Saves the position to local storage, so that a reload resumes here.
    fn save_position(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        if let (false, Some(place)) = (slug.is_empty(), self.position()) {
            storage::set_place(&slug, &place);
        }
    }

    /// The run's position, or `None` unless the lab is on a server.
    fn position(self) -> Option<Place> {
        let place = self.place();
        (!place.lab.is_empty()).then_some(place)
    }

    /// The run's position. Its `lab` is empty unless the lab is on a server.
    fn place(self) -> Place {
        Place {
            lab: match self.mode.get_untracked() {
                Mode::Live(lab) => lab,
                _ => String::new(),
            },
            variant: self.variant.get_untracked(),
            step: self.step.get_untracked(),
            answers: self.answers.get_untracked(),
            running: self.stepping.get_untracked(),
            digest: self.engine.with_value(|engine| engine.digest),
            step_ids: untrack(|| self.step_ids()),
        }
    }

    /// Reports an error if another tab advances the lesson. Both tabs share one lab, so continuing
    /// here would run the same steps twice.
    pub(crate) fn detect_other_tabs(self) {
        let slug = self.engine.with_value(|engine| engine.slug.clone());
        let handle = window_event_listener(leptos::ev::storage, move |_| {
            let saved = storage::place(&slug);
            if saved.is_some() && self.position().is_some() && saved != self.position() {
                self.lab_error.set(Some(LabError::OtherTab));
            }
        });
        on_cleanup(move || handle.remove());
    }
}

/// Creates an empty log whose initial snapshot has the variant's clients, objects and rules.
pub(crate) fn empty_playback(script: &Script, variant: &str) -> Playback {
    Playback::new(script.preset(variant))
        .with_clients(&script.cast.clients)
        .with_objects(script.initial_objects(variant))
        .with_rules(script.initial_rules(variant))
        .with_host_groups(script.machines_of(variant))
}

fn step_ids(script: &Script, variant: &str) -> Vec<String> {
    script.steps_of(variant).map(|step| step.id.clone()).collect()
}

/// The index of each step's marker event, in step order.
fn step_starts(log: &Playback, ids: &[String]) -> Vec<usize> {
    let mut starts = Vec::new();
    for span in log.steps() {
        if ids.get(starts.len()) == Some(&span.id) {
            starts.push(span.start);
        }
    }
    starts
}
