//! A script, the user's progress through it, and the lab that shows it.
//!
//! [`Machine`] decides everything. A [`Session`] is its Leptos shell: it turns what the user does
//! into inputs ([`controls`]), performs the effects ([`effects`], [`jobs`]), and offers the state to
//! views ([`queries`]).
//!
//! Invariant: the machine changes only in [`Session::dispatch`].

mod controls;
mod effects;
mod goal;
mod jobs;
mod manual;
mod queries;
pub(crate) mod staging;
mod store;

use std::collections::{BTreeMap, VecDeque};
use std::ops::Deref;
use std::sync::Arc;

use frontend_core::goal::Board;
use frontend_core::playback::Playback;
use frontend_core::recovery::Failure;
use frontend_core::session::divergence::{self, AnswerKey, Divergence};
use frontend_core::session::machine::{Input, LogState, Machine, Role};
use frontend_core::session::plan::Plan;
use frontend_core::session::step_starts;
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use script::Script;
use script::runner::Runner;

use crate::client::live::LabDriver;
use crate::client::socket::ConnectionState;

pub(crate) use crate::client::lab_view::{CursorTarget, LabError, LabView, Mode};
use jobs::{JobLoop, Work};
use store::Store;

/// A cheap, copyable handle.
#[derive(Clone, Copy)]
pub(crate) struct Session {
    pub(crate) lab_view: LabView,
    /// The open step: 0 is the introduction, and the outline lists what follows the last step.
    pub(crate) step: Memo<usize>,
    /// The variant of the script.
    pub(crate) variant: Memo<String>,
    /// Whether the log on screen may end in the middle of a step.
    pub(crate) stepping: Memo<bool>,
    /// The number of steps that have started, according to the log on screen.
    pub(crate) n_run: Memo<usize>,
    /// Where the run first differed from the lesson's script, according to the log on screen.
    pub(crate) divergence: Memo<Option<Divergence>>,
    /// The option that is selected for the open question but not submitted yet.
    pub(crate) picked: RwSignal<Option<usize>>,
    /// The ID and the board of the goal that was last played in the lab on screen.
    played: RwSignal<Option<(String, Board)>>,
    /// The ID of the latest action, if it was pressed during another job.
    deferred: RwSignal<Option<usize>>,
    games: RwSignal<Option<goal::Games>>,
    script: Memo<Arc<Script>>,
    log_state: Memo<LogState>,
    machine: RwSignal<Machine>,
    shell: StoredValue<Shell, LocalStorage>,
}

/// The context of a page whose session records the user's actions in its script.
#[derive(Clone, Copy)]
pub(crate) struct Recorder(pub(crate) Session);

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

/// What the effects need, and the machine must not hold.
#[derive(Default)]
struct Shell {
    /// The input that is being handled, and those that its effects have caused.
    inbox: VecDeque<Input>,
    /// Set if the record is saved in this browser.
    store: Option<Store>,
    answer_key: AnswerKey,
    job_loop: Option<JobLoop>,
    /// The work of each action, by its ID.
    actions: Vec<Work>,
    /// The mode of the log on screen, once its lab has been left.
    frozen_mode: Option<Mode>,
    /// The kept logs and their modes, by variant.
    stash: BTreeMap<String, (Playback, Mode)>,
    /// The log's length when the last step ended.
    last_step_end: usize,
    timer: Option<Timeout>,
    /// Set for an author. A pointer keeps the code that records steps out of a lesson's download.
    start_recording: Option<fn(&mut Runner<LabDriver>)>,
}

impl Session {
    /// Creates a session for a scenario. Nothing is shown until [`Self::open`].
    pub(crate) fn new(role: Role, script: Script) -> Self {
        Self::with_plan(role, Plan::of_scenario(script))
    }

    /// Creates a session whose actions are recorded into its script.
    pub(crate) fn for_author(script: Script) -> Self {
        let session = Self::new(Role::Author, script);
        session.shell.write_value().start_recording = Some(Runner::start_recording);
        provide_context(Recorder(session));
        session
    }

    /// Creates a session whose runs are checked against the lesson's answers.
    pub(crate) fn for_lesson(role: Role, plan: Plan, lesson: &Lesson) -> Self {
        let session = Self::with_plan(role, plan);
        session.shell.write_value().answer_key = divergence::answer_key(lesson);
        session
    }

    fn with_plan(role: Role, plan: Plan) -> Self {
        let lab_view =
            LabView::new(Playback::for_script(&plan.script, plan.script.default_variant()));
        if matches!(role, Role::Presenter | Role::Attendee) {
            lab_view.keep_reconnecting();
        }
        let machine = RwSignal::new(Machine::new(role, plan));
        let script = Memo::new(move |_| Arc::clone(&machine.read().plan.script));
        let variant = Memo::new(move |_| machine.read().variant().to_owned());
        let starts = move |log: &Playback| step_starts(log, &script.read(), &variant.read());
        let n_run = Memo::new(move |_| starts(&lab_view.playback.read()).len());
        let divergence = Memo::new(move |_| {
            lab_view.playback.with(|log| divergence::find(log.events(), &starts(log)))
        });
        let log_state = Memo::new(move |_| LogState {
            n_run: n_run.get(),
            is_off_script: lab_view.playback.read().off_script_start().is_some(),
            diverged_at: divergence.read().as_ref().map(|found| found.step),
        });
        let session = Self {
            lab_view,
            step: Memo::new(move |_| machine.read().step()),
            variant,
            stepping: Memo::new(move |_| machine.read().is_stepping()),
            n_run,
            divergence,
            picked: RwSignal::new(None),
            played: RwSignal::new(None),
            deferred: RwSignal::new(None),
            games: RwSignal::new(None),
            script,
            log_state,
            machine,
            shell: StoredValue::new_local(Shell::default()),
        };
        lab_view.on_arrival(move || {
            if machine.read_untracked().is_autoplaying() {
                session.dispatch(Input::Arrived);
            }
        });
        Effect::new(move |_| {
            if lab_view.connection.get() == ConnectionState::Gone {
                session.dispatch(Input::Failed(Failure::Unusable("The lab has expired.".into())));
            }
        });
        session
    }

    /// Handles an input. One that an effect causes waits until the other effects are done.
    fn dispatch(self, input: Input) {
        let is_nested = self.shell.try_update_value(|shell| {
            let is_nested = !shell.inbox.is_empty();
            // A page that was in the back/forward cache has missed the other tabs' events.
            if let (false, Some(store)) = (is_nested, &mut shell.store) {
                let changed = store.take_change(&self.machine.read_untracked().plan);
                shell.inbox.extend(changed.map(Input::RecordChanged));
            }
            shell.inbox.push_back(input);
            is_nested
        });
        // The page may have been unmounted.
        if is_nested != Some(false) {
            return;
        }
        while let Some(input) = self.shell.with_value(|shell| shell.inbox.front().cloned()) {
            untrack(|| self.handle(input));
            self.shell.write_value().inbox.pop_front();
        }
    }

    fn handle(self, input: Input) {
        let (log, cursor) = (self.log_state.get(), self.cursor_state());
        let state = || self.machine.with(|now| (now.record.position.clone(), now.phase.clone()));
        let (position, phase) = state();
        let play = || self.machine.read().unfinished_play();
        let before = play();
        let effects = self.machine.write().handle(input, log, cursor);
        if play() != before {
            self.save_moves();
        }
        effects.into_iter().for_each(|effect| self.perform_effect(effect));
        let (new_position, new_phase) = state();
        if new_position != position {
            self.picked.set(None);
            self.clear_rejection();
        }
        self.report_halt(&phase, &new_phase);
    }
}
