//! Every change to the sandbox's text, and the earlier states that Undo returns to.

use frontend_core::documents::{
    Document, DocumentId, Edit, Files, Fork, Kind, Library, NotSaved, Part, VERSIONS_MAX,
};
use frontend_core::session::machine::Intent;
use frontend_core::workbench::findings::{Findings, adopted, split_found};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use script::compiler::lacks_sql;
use script::{Script, Step, amend};
use wasm_bindgen_futures::spawn_local;

use super::{SandboxState, linked_run, opens_on_search};
use crate::browser::documents::library;
use crate::compiler;
use crate::sharing::initial_scenario::InitialScenario;

/// How long the typing must rest before the text is checked and searched.
const REST_MS: u32 = 40;

/// What an action has replaced.
pub(super) enum Undo {
    /// The open document's text.
    Text(String),
    /// Another document, with the run that was on screen.
    Document(Box<(Document, InitialScenario)>),
}

impl SandboxState {
    /// Takes what is now in one of the editor's tabs.
    pub(in crate::pages::sandbox) fn input(self, part: Part, text: &str) {
        let is_typing = Edit::between(&untrack(|| self.text_of(part)), text) != Edit::Whole;
        let replaces_own = part == Part::Run && untrack(|| self.hides_own_steps());
        let input = |document: &mut Document, library: &Library<'_>| match part {
            Part::File => document.input(library, text.to_owned()),
            Part::Run => {
                replaces_own.then(|| document.detach(library, Fork::Copy));
                document.input_run(library, text)
            }
        };
        if is_typing && self.is_typing.get_value() && !replaces_own {
            self.document.save(input);
        } else {
            self.edit(input);
        }
        self.is_typing.set_value(is_typing);
        if part == Part::Run {
            self.prefers_found.set(false);
        }
        let rest =
            move || self.with_sql(self.document.text.get_untracked(), move |_| self.settle());
        self.rest_timer.set_value(Some(Timeout::new(REST_MS, rest)));
    }

    /// Passes on a text at once, or else after loading the parser for its SQL, if the page is still open.
    pub(in crate::pages::sandbox) fn with_sql(
        self,
        text: String,
        then: impl FnOnce(String) + 'static,
    ) {
        if !lacks_sql(&text) {
            return then(text);
        }
        spawn_local(async move {
            compiler::load_for(&text).await;
            if !self.settled.is_disposed() {
                then(text);
            }
        });
    }

    fn hides_own_steps(self) -> bool {
        self.shows_found.get() && Files::of(&self.document.text.read()).has_steps()
    }

    /// After a change to the code, the search's run comes to the front, and after any other the user's.
    fn settle(self) {
        let text = self.document.text.get_untracked();
        if text != *self.settled.read_untracked() {
            let before = self.subject.get_untracked();
            self.settled.set(text);
            let subject = self.subject.get_untracked();
            let is_model = self.is_model.get_untracked();
            if subject != before {
                self.prefers_found.set(true);
            } else if subject.is_some() && !is_model {
                self.prefers_found.set(false);
            }
        }
    }

    /// Changes the file for the user, and keeps any run beside it.
    pub(in crate::pages::sandbox) fn replace_file(self, file: &str) {
        let text = Files { file, ..Files::of(&self.document.text.read_untracked()) }.text();
        self.replace_text(text);
    }

    /// Makes `text` the document's next version.
    pub(in crate::pages::sandbox) fn replace_text(self, text: String) {
        self.edit(|document, library| document.write(library, text, Edit::Whole));
        self.settle();
    }

    /// Keeps the position, and adds a recorded action to the text. If that would replace steps that the
    /// user has written, or put the search's steps into their script, it does so in a copy.
    pub(super) fn follow_session(self, step: usize) {
        let Some(script) = self.runtime.take_recorded() else {
            return self.run.update_untracked(|run| run.step = step);
        };
        let (before, own) = (self.run.get(), self.document.text.get());
        let (own, shows_found, is_stale) =
            (Files::of(&own), self.shows_found.get(), self.is_stale.get());
        let amended = |text: &str| amend(text, &before.script, &script);
        let recorded = amended(&if shows_found { before.text.clone() } else { own.script() });
        let on_screen = match own.run.and(Files::of(&recorded).run) {
            Some(run) => Files { run: Some(adopted(run)), ..own }.text(),
            None => recorded.clone(),
        };
        let is_copy = match shows_found {
            true => own.has_steps() || own.run.is_none() && !before.script.steps.is_empty(),
            false => !extends(&script, &before.script),
        };
        let text = if is_stale { amended(&before.text) } else { on_screen.clone() };
        self.edit(|document, library| {
            is_copy.then(|| document.detach(library, Fork::Copy));
            document.write(library, on_screen, Edit::Whole)
        });
        self.settle();
        self.prefers_found.set(false);
        self.set_run(InitialScenario { text, script, variant: before.variant, step });
    }

    /// Makes a change that Undo takes back.
    fn edit(self, change: impl FnOnce(&mut Document, &Library<'_>) -> Result<(), NotSaved>) {
        let before = self.document.state.get_untracked();
        self.document.save(change);
        let is_same =
            before.id().is_none_or(|id| self.document.state.read_untracked().id() == Some(id));
        self.remember(match is_same {
            true => Undo::Text(before.text().to_owned()),
            false => Undo::Document(Box::new((before, self.run.get_untracked()))),
        });
    }

    fn remember(self, undo: Undo) {
        self.is_typing.set_value(false);
        let mut history = self.history.write();
        history.push(undo);
        if history.len() > VERSIONS_MAX {
            history.remove(0);
        }
    }

    /// Whether the open document may be closed. Asks the user if that would lose an edit.
    fn may_close(self) -> bool {
        !self.document.is_at_risk()
            || window().confirm_with_message("This scenario is not saved. Discard it?") == Ok(true)
    }

    /// Returns false if the user prefers to keep the open document.
    fn switch(self, document: Document, run: InitialScenario) -> bool {
        let may_close = self.may_close();
        if may_close {
            let left = (self.document.state.get_untracked(), self.run.get_untracked());
            self.remember(Undo::Document(Box::new(left)));
            self.bring_up(document, run);
        }
        may_close
    }

    fn bring_up(self, document: Document, run: InitialScenario) {
        self.settled.set(document.text().to_owned());
        self.document.open(document);
        self.variant.set(run.variant.clone());
        self.findings.set(Findings::new(linked_run(&run), None));
        self.prefers_found.set(opens_on_search(&run.text));
        *self.n_opened.write() += 1;
        self.show(run, Intent::Look);
    }

    /// Opens an example, a file, a copy or a replay. It is not saved until it changes.
    pub(in crate::pages::sandbox) fn open(self, opening: InitialScenario) {
        let text = Files::of(&split_found(&opening.text).0).text();
        self.switch(Document::with_text(&library(), Kind::Scenario, text), opening);
    }

    /// Opens a saved scenario, and makes `text` its latest version.
    pub(in crate::pages::sandbox) fn open_saved(self, id: DocumentId, text: String) {
        let opening = InitialScenario::from_text(text).at_last_step();
        let text = opening.text.clone();
        if self.switch(Document::with_id(&library(), id, String::new()), opening) {
            self.document
                .save(|document, library| document.write(library, text.clone(), Edit::Whole));
            self.settled.set(text);
        }
    }

    pub(in crate::pages::sandbox) fn can_undo(self) -> bool {
        !self.history.read().is_empty()
    }

    /// What it takes back stays among the document's versions. A Durable Object cannot be rolled back,
    /// so an earlier run is simulated.
    pub(in crate::pages::sandbox) fn undo(self) {
        let closes = matches!(self.history.read_untracked().last(), Some(Undo::Document(..)));
        if closes && !self.may_close() {
            return;
        }
        self.is_typing.set_value(false);
        let undo = self.history.write().pop();
        match undo {
            None => {}
            Some(Undo::Document(left)) => self.bring_up(left.0, left.1),
            // Ctrl+Z may have taken that typing back already.
            Some(Undo::Text(text)) if text == *self.document.text.read_untracked() => self.undo(),
            Some(Undo::Text(text)) => {
                self.document.save(|document, library| document.write(library, text, Edit::Whole));
                self.settle();
            }
        }
    }
}

/// After a reload, Undo continues through the saved versions.
pub(super) fn earlier_versions(document: &Document) -> Vec<Undo> {
    let versions = document.id().map(|id| library().versions(id)).unwrap_or_default();
    let earlier =
        versions.into_iter().skip_while(|version| version.text != document.text()).skip(1);
    let mut history: Vec<_> = earlier.map(|version| Undo::Text(version.text)).collect();
    history.reverse();
    history
}

/// Whether `script` keeps every step of `base`. Acting in the middle of a scenario drops its later
/// steps, which the original must keep.
fn extends(script: &Script, base: &Script) -> bool {
    let is_kept =
        |(old, new): (&Step, &Step)| old.id == new.id && old.lines.len() <= new.lines.len();
    base.steps.len() <= script.steps.len() && base.steps.iter().zip(&script.steps).all(is_kept)
}
