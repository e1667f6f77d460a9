//! The sandbox's document, what the search says about it, and the run that the diagram shows.
//!
//! Everything follows from the text: [`editing`] changes it, and the rest is derived here.
//!
//! Invariant: the text on screen is the document, and is saved after every change, whether or not it
//! parses. The search never changes it.

mod editing;

use frontend_core::documents::{Document, Files, Kind, Part};
use frontend_core::session::machine::Intent;
use frontend_core::what_if::Outcome;
use frontend_core::workbench::findings::{Answer, Findings, Subject, adopted, split_found};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use script::Mistake;
use wasm_bindgen_futures::spawn_local;

use super::runtime::RuntimeChoice;
use crate::browser::documents::{OpenDocument, confirm_unload, library};
use crate::browser::storage::{sandbox_tab, upgrade};
use crate::client::search;
use crate::components::share_dialog::SharedScenario;
use crate::session::Session;
use crate::sharing::initial_scenario::{InitialScenario, parse, save_in_url};
use editing::Undo;

/// Browsers limit how often a page may change its URL.
const URL_DELAY_MS: u32 = 300;

/// The sandbox's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct SandboxState {
    pub(super) session: Session,
    pub(super) runtime: RuntimeChoice,
    pub(super) document: OpenDocument,
    /// Counts the documents that have been opened.
    pub(super) n_opened: RwSignal<usize>,
    /// The document's text as of the last rest in the typing.
    settled: RwSignal<String>,
    pub(super) is_settled: Memo<bool>,
    /// Whether the file is a model, and whether it is or has one.
    pub(super) is_model: Memo<bool>,
    pub(super) has_jobs: Memo<bool>,
    pub(super) variant: RwSignal<String>,
    /// With their lines in their own tab.
    pub(super) mistakes: Memo<Vec<(Part, Mistake)>>,
    pub(super) subject: Memo<Option<Subject>>,
    pub(super) findings: RwSignal<Findings>,
    /// Whether the user wants to see the search's run instead of their own, and whether they do.
    pub(super) prefers_found: RwSignal<bool>,
    pub(super) shows_found: Memo<bool>,
    /// The scenario that the diagram shows.
    pub(super) run: RwSignal<InitialScenario>,
    /// Whether that run belongs to an older text.
    pub(super) is_stale: Memo<bool>,
    /// The text of each replay with a change, and how the run that it changes ended.
    pub(super) replays: RwSignal<Vec<(String, Outcome)>>,
    /// Oldest first.
    history: RwSignal<Vec<Undo>>,
    /// Whether the last action was typing, which Undo takes back as a whole.
    is_typing: StoredValue<bool>,
    /// Dropping it cancels it.
    rest_timer: StoredValue<Option<Timeout>, LocalStorage>,
}

impl SandboxState {
    pub(super) fn new(opening: InitialScenario) -> Self {
        let session = Session::for_author(opening.script.clone());
        let (document, findings) = reopen(&opening);
        let text = document.text;
        let (settled, variant) =
            (RwSignal::new(text.get_untracked()), RwSignal::new(opening.variant.clone()));
        let has_jobs = Memo::new(move |_| script::needs_compiler(&settled.read()));
        // Undo or another tab can also bring up a text with SQL.
        let parsable = move || {
            crate::compiler::track(&settled.read());
            settled.read()
        };
        let subject = Memo::new(move |_| Subject::of(&parsable(), &variant.read()));
        let mistakes = Memo::new(move |_| Files::of(&parsable()).mistakes());
        let (findings, prefers_found) =
            (RwSignal::new(findings), RwSignal::new(opens_on_search(&opening.text)));
        let found_steps =
            Memo::new(move |_| Some(findings.read().steps(subject.read().as_ref()?)?.to_owned()));
        let shows_found = Memo::new(move |_| {
            let has_none = found_steps.read().as_deref() == Some("");
            let is_possible = match subject.read().is_some() {
                true => !(has_none && Files::of(&settled.read()).has_steps()),
                false => has_jobs.get() && !mistakes.read().is_empty(),
            };
            prefers_found.get() && is_possible
        });
        // The script to draw, unless the text has an error or the search has yet to end.
        let wanted = Memo::new(move |_| match shows_found.get() {
            true => Some(subject.read().as_ref()?.with_run(found_steps.read().as_ref()?)),
            false => mistakes.read().is_empty().then(|| Files::of(&settled.read()).script()),
        });
        let is_settled = Memo::new(move |_| *settled.read() == *text.read());
        let run = RwSignal::new(opening);
        let is_drawn = move || wanted.read().as_ref() == Some(&run.read().text);
        let sandbox = Self {
            session,
            runtime: RuntimeChoice::new(session),
            document,
            n_opened: RwSignal::new(0),
            settled,
            is_settled,
            is_model: Memo::new(move |_| Files::of(&text.read()).run.is_some()),
            has_jobs,
            variant,
            mistakes,
            subject,
            findings,
            prefers_found,
            shows_found,
            run,
            replays: RwSignal::default(),
            is_stale: Memo::new(move |_| !is_settled.get() || !is_drawn()),
            history: RwSignal::new(editing::earlier_versions(&document.state.read_untracked())),
            is_typing: StoredValue::new(false),
            rest_timer: StoredValue::new_local(None),
        };
        sandbox.show(sandbox.run.get_untracked(), Intent::Look);
        Effect::new(move |_| {
            session.track_script();
            let step = session.step.get();
            untrack(|| sandbox.follow_session(step));
        });
        Effect::new(move |_| {
            let variant = variant.get();
            wanted.get().into_iter().for_each(|text| untrack(|| sandbox.draw(text, &variant)));
        });
        sandbox.keep_searching();
        sandbox.keep_in_url();
        confirm_unload(move || document.is_at_risk());
        sandbox
    }

    /// Shows another text of the open document in the simulator. The reader keeps their place in their
    /// own steps.
    fn draw(self, text: String, variant: &str) {
        let old = self.run.get();
        let Ok(script) = parse(&text) else { return };
        let variant = script.variant_or_default(variant).to_owned();
        if (&text, &variant) == (&old.text, &old.variant) {
            return;
        }
        let n_steps = script.steps_of(&variant).count();
        let stays = !self.shows_found.get()
            && (1..old.script.steps_of(&old.variant).count()).contains(&old.step);
        let step = if stays { old.step.min(n_steps) } else { n_steps };
        self.show(InitialScenario { text, script, variant, step }, Intent::Look);
    }

    fn show(self, run: InitialScenario, intent: Intent) {
        let InitialScenario { script, variant, step, .. } = run.clone();
        self.runtime.open(script, &variant, step, intent);
        self.set_run(run);
    }

    fn set_run(self, run: InitialScenario) {
        self.run.set(InitialScenario { text: Files::of(&run.text).script(), ..run });
    }

    /// Plays the whole run on screen in a new lab.
    pub(super) fn run_all(self) {
        let mut run = self.run.get_untracked();
        run.step = untrack(|| self.session.n_steps());
        self.show(run.clone(), if run.step > 0 { Intent::Run } else { Intent::Look });
    }

    fn keep_searching(self) {
        let next =
            Memo::new(move |_| self.subject.get().filter(|it| self.findings.read().awaits(it)));
        let request =
            move |subject: &Subject| subject.request(self.findings.read().earlier_failure(subject));
        search::follow(next, request, move |subject, answer| self.receive(subject, answer));
    }

    pub(super) fn receive(self, subject: Subject, answer: Answer) {
        let is_current = self.is_settled.get_untracked()
            && self.subject.read_untracked().as_ref() == Some(&subject);
        // More typing would replace the version that has this result.
        if self.findings.write().receive(subject, answer)
            && is_current
            && self.document.is_saved.get_untracked()
        {
            self.document.keep();
        }
    }

    /// What the search says about the text on screen.
    pub(super) fn answer(self) -> Option<(Subject, Answer)> {
        let subject = self.subject.get()?;
        let answer = self.findings.read().answer(&subject)?.clone();
        Some((subject, answer))
    }

    /// The text in one of the editor's tabs.
    pub(super) fn text_of(self, part: Part) -> String {
        match part {
            Part::Run if self.shows_found.get() => {
                adopted(Files::of(&self.run.read().text).part(part)).to_owned()
            }
            _ => Files::of(&self.document.text.read()).part(part).to_owned(),
        }
    }

    /// What is on screen, for a link or an export. The search's run is linked only beside a model.
    pub(super) fn shared(self) -> SharedScenario {
        let (own, drawn) = (self.document.text.get(), self.run.read().text.clone());
        let is_drawn = !self.is_stale.get() && (self.is_model.get() || !self.shows_found.get());
        let text = if is_drawn && self.shows_found.get() { Files::of(&drawn).text() } else { own };
        SharedScenario {
            text,
            drawn: (!is_drawn).then_some(drawn),
            variant: self.session.variant.get(),
            step: self.session.step.get().min(self.session.n_steps()),
            run: None,
        }
    }

    fn keep_in_url(self) {
        let shared = Memo::new(move |_| self.shared());
        let in_url = RwSignal::new(shared.get_untracked().text);
        let save = move || {
            let SharedScenario { text, variant, step, .. } = shared.get_untracked();
            spawn_local(async move {
                save_in_url(&text, &variant, step).await;
                in_url.try_set(text);
            });
        };
        // Each run of the effect drops the timer of the one before.
        Effect::new(move |_: Option<Option<Timeout>>| {
            shared.track();
            if self.is_typing.get_value() {
                return Some(Timeout::new(URL_DELAY_MS, save));
            }
            save();
            None
        });
        // Opening a link stores nothing, so Back still finds the previous script's text.
        let failure = Memo::new(move |_| self.findings.read().failure.clone());
        let own = Memo::new(move |_| (in_url.get(), self.document.state.get(), failure.get()));
        Effect::watch(move || own.get(), |own, _, _| sandbox_tab::set_open(own.clone()), false);
    }
}

/// Whether a link's text opens on the search's run, and not on steps of the user's.
fn opens_on_search(text: &str) -> bool {
    !Files::of(&split_found(text).0).has_steps()
}

/// The run that the search had found for a link's text.
fn linked_run(opening: &InitialScenario) -> Option<(Subject, String)> {
    let (own, steps) = split_found(&opening.text);
    Subject::of(&own, &opening.variant).zip(steps.map(str::to_owned))
}

/// The document for the script in the URL. After a reload, it is the one that the tab had open.
fn reopen(opening: &InitialScenario) -> (OpenDocument, Findings) {
    let new =
        || (Document::with_text(&library(), Kind::Scenario, split_found(&opening.text).0), None);
    let (mut document, failure) = sandbox_tab::open(&opening.text).unwrap_or_else(new);
    upgrade::adopt_drafts(&mut document, &opening.text);
    (OpenDocument::new(document), Findings::new(linked_run(opening), failure))
}
