//! The sandbox's open scenario, and the earlier ones that Undo returns to.
//!
//! Invariant: every change of the scenario is a new [`Version`], whether it comes from a control or
//! from an action that the session has recorded.

use frontend_core::session::machine::Intent;
use frontend_core::what_if::Outcome;
use leptos::prelude::*;
use lessons::script::{ScriptError, TimedScript, parse_timed};

use super::history::{History, Typed};
use super::runtime::RuntimeChoice;
use super::saved::Autosave;
use crate::browser::scroll;
use crate::browser::storage::scenarios;
use crate::session::Session;
use crate::sharing::initial_scenario::{InitialScenario, without_predictions};

/// How much of a script runs at once.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Extent {
    Setup,
    AllSteps,
}

/// The scenario after one of the user's actions.
#[derive(Clone, PartialEq)]
pub(super) struct Version {
    pub(super) scenario: InitialScenario,
    /// If this is a replay, how the run that it changes ended.
    pub(super) before: Option<Outcome>,
    /// Whether it takes the place of the previous version among the saved scenarios.
    is_edit: bool,
    /// The recorded lines that it has added to the draft.
    appended: Option<String>,
}

impl Version {
    /// The replay of a run that ended as `before` says.
    pub(super) fn replay(script: TimedScript, before: Outcome) -> Self {
        Self { before: Some(before), ..Self::of(InitialScenario::at_end(script)) }
    }

    fn of(scenario: InitialScenario) -> Self {
        Self { scenario, before: None, is_edit: false, appended: None }
    }
}

/// The sandbox's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct SandboxState {
    pub(super) session: Session,
    pub(super) version: RwSignal<Version>,
    pub(super) script: Memo<TimedScript>,
    pub(super) autosave: Autosave,
    pub(super) runtime: RuntimeChoice,
    /// The editor's text, once the user has typed in it. It outlasts a run, because the script has no
    /// comments.
    pub(super) draft: RwSignal<Option<String>>,
    /// Whether the draft says something that the script doesn't.
    pub(super) has_changes: Memo<bool>,
    /// Why the draft was rejected.
    pub(super) problem: RwSignal<Option<ScriptError>>,
    /// Notifies when the user opens another scenario.
    pub(super) opened: Trigger,
    /// The command line's text.
    pub(super) command: RwSignal<String>,
    /// The example that last filled the command line, and that Undo need not bring back.
    example: StoredValue<String>,
    history: RwSignal<History<Version>>,
}

impl SandboxState {
    pub(super) fn new(opening: InitialScenario) -> Self {
        let session = Session::for_author(opening.script.clone());
        let version = RwSignal::new(Version::of(opening));
        let script = Memo::new(move |_| version.read().scenario.script.clone());
        let text = script.read_untracked().to_string();
        let draft = RwSignal::new(scenarios::draft(&text));
        let history = RwSignal::new(History::new(scenarios::replaced_drafts(&text)));
        Effect::new(move |_| scenarios::set_replaced_drafts(&history.read().drafts()));
        let differs = move |text: &String| {
            parse_draft(text).ok().map(|it| it.to_string()) != Some(script.read().to_string())
        };
        let sandbox = Self {
            session,
            version,
            script,
            autosave: Autosave::start(script),
            runtime: RuntimeChoice::new(session),
            draft,
            has_changes: Memo::new(move |_| draft.read().as_ref().is_some_and(differs)),
            problem: RwSignal::new(None),
            opened: Trigger::new(),
            command: RwSignal::default(),
            example: StoredValue::default(),
            history,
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
        let (before, after) = (self.script.read_untracked().to_string(), script.to_string());
        let appended = after.strip_prefix(&before).map(str::to_owned);
        let replaced = match &appended {
            Some(lines) => {
                if let Some(draft) = &mut *self.draft.write() {
                    draft.extend((!draft.ends_with('\n')).then_some('\n'));
                    draft.push_str(lines);
                }
                None
            }
            // A draft has no known place for a new declaration.
            None => self.take_draft(),
        };
        self.remember(replaced);
        let scenario = InitialScenario { script, variant, step };
        self.version.set(Version { is_edit: true, appended, ..Version::of(scenario) });
    }

    /// Returns the editor to the script, and gives the text that it had.
    fn take_draft(self) -> Option<String> {
        self.problem.set(None);
        self.draft.write().take()
    }

    pub(super) fn discard_draft(self) {
        if let draft @ Some(_) = self.take_draft() {
            self.history.write().push(None, Typed { draft, command: None });
        }
    }

    /// Puts an imported script that has an error in the editor.
    pub(super) fn open_draft(self, text: String) {
        self.discard_draft();
        self.problem.set(parse_timed(&text).err());
        self.draft.set(Some(text));
    }

    pub(super) fn fill_command(self, example: String) {
        if let command @ Some(_) = self.typed().command {
            self.history.write().push(None, Typed { command, draft: None });
        }
        self.example.set_value(example.clone());
        self.command.set(example);
    }

    fn typed(self) -> Typed {
        let is_typed = |text: &String| !text.is_empty() && *text != *self.example.read_value();
        let command = Some(self.command.get_untracked()).filter(is_typed);
        Typed { draft: self.draft.get_untracked(), command }
    }

    fn remember(self, draft: Option<String>) {
        self.history
            .write()
            .push(Some(self.version.get_untracked()), Typed { draft, command: None });
    }

    fn show(self, version: Version, intent: Intent) {
        let InitialScenario { script, variant, step } = version.scenario.clone();
        self.runtime.open(script, &variant, step, intent);
        self.version.set(version);
    }

    /// Switches to a version that is not saved until it changes. The previous one stays in storage if
    /// it was saved.
    pub(super) fn switch_to(self, version: Version) {
        if self.autosave.may_close() {
            self.remember(self.take_draft());
            self.autosave.open(&version.scenario.script);
            self.show(version, Intent::Look);
        }
    }

    /// Opens another scenario.
    pub(super) fn open(self, opening: InitialScenario) {
        self.switch_to(Version::of(opening));
        self.opened.notify();
        scroll::scroll_up();
    }

    /// Makes the editor's text this scenario's script and runs it, or reports why it can't.
    pub(super) fn run_text(self, extent: Extent) {
        let text = self.draft.get_untracked();
        let script = match text.as_deref().map(parse_draft) {
            None => self.script.get_untracked(),
            Some(Ok(script)) => script,
            Some(Err(error)) => return self.problem.set(Some(error)),
        };
        self.problem.set(None);
        self.remember(None);
        self.autosave.rewrite(&script);
        let variant = self.session.variant.get_untracked();
        let step = if extent == Extent::AllSteps { script.steps_of(&variant).count() } else { 0 };
        let scenario = InitialScenario { script, variant, step };
        let intent = if step > 0 { Intent::Run } else { Intent::Look };
        self.show(Version { is_edit: true, ..Version::of(scenario) }, intent);
    }

    pub(super) fn can_undo(self) -> bool {
        !self.history.read().is_empty()
    }

    /// A Durable Object cannot be rolled back, so the previous version opens as a preview.
    pub(super) fn undo(self) {
        let is_edit = self.version.read_untracked().is_edit;
        let closes = !is_edit && self.history.read_untracked().changes_version();
        if closes && !self.autosave.may_close() {
            return;
        }
        let Some((previous, typed)) = self.history.write().pop(self.typed()) else { return };
        if typed.draft.is_some() {
            self.problem.set(None);
            self.draft.set(typed.draft);
        }
        if let Some(command) = typed.command {
            self.command.set(command);
        }
        let Some(previous) = previous else { return };
        if let (Some(lines), Some(draft)) =
            (&self.version.read_untracked().appended, &mut *self.draft.write())
        {
            draft.truncate(draft.strip_suffix(lines.as_str()).map_or(draft.len(), str::len));
        }
        match is_edit {
            true => self.autosave.revert(&previous.scenario.script, previous.is_edit),
            false => self.autosave.open(&previous.scenario.script),
        }
        self.show(previous, Intent::Look);
    }
}

fn parse_draft(text: &str) -> Result<TimedScript, ScriptError> {
    parse_timed(text).map(without_predictions)
}
