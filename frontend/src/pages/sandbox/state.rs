//! The sandbox's open scenario, and the earlier ones that Undo returns to.
//!
//! Invariant: every change of the scenario is a new [`Version`], whether it comes from a control or
//! from an action that the session has recorded.

use frontend_core::session::machine::{Intent, Runtime};
use frontend_core::what_if::{Outcome, Ready};
use leptos::prelude::*;
use lessons::script::TimedScript;

use super::runtime::RuntimeChoice;
use super::saved::Autosave;
use crate::browser::scroll::scroll_up;
use crate::browser::storage::scenarios;
use crate::session::{LabError, Session};
use crate::sharing::initial_scenario::InitialScenario;

/// Bounds the memory that Undo uses.
const VERSIONS_MAX: usize = 100;

/// The scenario after one of the user's actions.
#[derive(Clone, PartialEq)]
pub(super) struct Version {
    pub(super) scenario: InitialScenario,
    /// Set if the script is what these settings generate, or generated in an earlier release.
    pub(super) ready: Option<Ready>,
    /// If this is a replay, how the run that it changes ended.
    pub(super) before: Option<Outcome>,
    /// Whether it takes the place of the previous version among the saved scenarios.
    is_edit: bool,
}

impl Version {
    /// The replay of a run that ended as `before` says.
    pub(super) fn replay(script: TimedScript, before: Outcome) -> Self {
        Self { before: Some(before), ..Self::of(InitialScenario::at_end(script)) }
    }

    fn of(scenario: InitialScenario) -> Self {
        let ready = Ready::recognize(&scenario.script);
        let step = if ready.is_some() { 1 } else { scenario.step };
        Self { scenario: InitialScenario { step, ..scenario }, ready, before: None, is_edit: false }
    }
}

/// The sandbox's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct SandboxState {
    pub(super) session: Session,
    pub(super) version: RwSignal<Version>,
    /// The script to show, save and share. The session may be running a scaled copy.
    pub(super) script: Memo<TimedScript>,
    pub(super) ready: Memo<Option<Ready>>,
    pub(super) autosave: Autosave,
    pub(super) runtime: RuntimeChoice,
    /// The ID of the selected tab.
    pub(super) tab: RwSignal<&'static str>,
    /// The text of an imported script that failed to parse, for the editor to show.
    pub(super) draft: RwSignal<Option<String>>,
    /// The earlier versions, oldest first.
    history: RwSignal<Vec<Version>>,
}

impl SandboxState {
    pub(super) fn new(opening: InitialScenario) -> Self {
        let session = Session::for_author(opening.script.clone());
        let version = RwSignal::new(Version::of(opening));
        let script = Memo::new(move |_| version.read().scenario.script.clone());
        let sandbox = Self {
            session,
            version,
            script,
            ready: Memo::new(move |_| version.read().ready),
            autosave: Autosave::start(script),
            runtime: RuntimeChoice::new(session),
            tab: RwSignal::new(if scenarios::draft().is_some() { "script" } else { "scene" }),
            draft: RwSignal::new(None),
            history: RwSignal::default(),
        };
        sandbox.show(version.get_untracked(), Intent::Look);
        Effect::new(move |_| {
            session.track_script();
            let (variant, step) = (session.variant.get(), session.step.get());
            untrack(|| sandbox.follow_session(variant, step));
        });
        sandbox
    }

    /// Keeps the position for Undo, and turns a recorded action into a version.
    fn follow_session(self, variant: String, step: usize) {
        let Some(script) = self.runtime.take_recorded() else {
            return self.version.update_untracked(|version| {
                (version.scenario.variant, version.scenario.step) = (variant, step);
            });
        };
        self.remember();
        let scenario = InitialScenario { script, variant, step };
        self.version.set(Version { scenario, ready: None, before: None, is_edit: true });
    }

    fn remember(self) {
        let mut history = self.history.write();
        history.push(self.version.get_untracked());
        if history.len() > VERSIONS_MAX {
            history.remove(0);
        }
    }

    fn show(self, version: Version, intent: Intent) {
        let InitialScenario { script, variant, step } = version.scenario.clone();
        match version.ready {
            Some(_) => self.runtime.run(script, Runtime::Simulator, None),
            None => self.runtime.open(script, &variant, step, intent),
        }
        self.version.set(version);
    }

    /// Switches to a version that is not saved until it changes. The previous one stays in storage if
    /// it was saved.
    pub(super) fn switch_to(self, version: Version) {
        if self.autosave.may_close() {
            self.remember();
            self.autosave.open(&version.scenario.script);
            self.show(version, Intent::Look);
        }
    }

    /// Opens another scenario.
    pub(super) fn open(self, opening: InitialScenario) {
        self.switch_to(Version::of(opening));
        self.tab.set("scene");
        // On a phone the diagram is above the tabs.
        scroll_up();
    }

    /// Shows a ready scenario. If it `continues` a drag, Undo skips the position before it.
    pub(super) fn set_ready(self, ready: Ready, before: Option<Outcome>, continues: bool) {
        let scenario = match ready.script() {
            Ok(script) => InitialScenario::at_end(script),
            Err(problem) => return self.session.lab_error.set(Some(LabError::Rejected(problem))),
        };
        let version = Version { scenario, ready: Some(ready), before, is_edit: false };
        if continues {
            self.autosave.open(&version.scenario.script);
            self.show(version, Intent::Look);
        } else {
            self.switch_to(version);
        }
    }

    /// Replaces this scenario's script and runs its first `step` steps.
    pub(super) fn replace_script(self, script: TimedScript, step: usize) {
        self.remember();
        self.autosave.rewrite(&script);
        let scenario =
            InitialScenario { script, variant: self.session.variant.get_untracked(), step };
        let intent = if step > 0 { Intent::Run } else { Intent::Look };
        self.show(Version { is_edit: true, ..Version::of(scenario) }, intent);
    }

    pub(super) fn can_undo(self) -> bool {
        !self.history.read().is_empty()
    }

    /// A Durable Object cannot be rolled back, so the previous version opens as a preview.
    pub(super) fn undo(self) {
        let is_edit = self.version.read_untracked().is_edit;
        if !untrack(|| self.can_undo()) || !is_edit && !self.autosave.may_close() {
            return;
        }
        let Some(previous) = self.history.write().pop() else { return };
        match is_edit {
            true => self.autosave.revert(&previous.scenario.script, previous.is_edit),
            false => self.autosave.open(&previous.scenario.script),
        }
        self.show(previous, Intent::Look);
    }
}
