//! Searches the editor's jobs in a Web Worker, and puts a failing run into the script.

use frontend_core::job::report::of_search;
use frontend_core::playback::Tone;
use frontend_core::stage::{Control, Report, Scene};
use frontend_core::wording::capitalize;
use leptos::prelude::*;
use script::search::{Progress, Request, Status};
use script::{Script, needs_compiler, with_steps};

use super::SandboxState;
use crate::client::searcher::Searcher;
use crate::components::stage::Stage;
use crate::components::stage::report::report_with_id;
use crate::sharing::initial_scenario::parse;

#[derive(Clone, Copy, PartialEq)]
enum Press {
    Search,
    Cancel,
}

#[derive(Clone, Copy)]
struct Search {
    sandbox: SandboxState,
    /// The variant and the script that the report is about, without its steps.
    subject: RwSignal<Option<(String, String)>>,
    report: RwSignal<Report>,
    /// Dropping it cancels the search.
    searcher: RwSignal<Option<Searcher>, LocalStorage>,
}

/// What a search depends on.
fn subject_of(text: &str, variant: &str) -> Option<(String, String)> {
    let script = Script { steps: Vec::new(), ..parse(text).ok()? };
    Some((searched_variant(&script, variant), script.to_string()))
}

/// The editor's script may lack the variant that ran last.
fn searched_variant(script: &Script, open: &str) -> String {
    let is_known = script.variants.iter().any(|it| it.id == open);
    if is_known { open } else { script.default_variant() }.to_owned()
}

/// The button that searches, and the search's result.
pub(super) fn card(sandbox: SandboxState) -> AnyView {
    let (subject, report) = (RwSignal::new(None), RwSignal::default());
    let search = Search { sandbox, subject, report, searcher: RwSignal::new_local(None) };
    let current = Memo::new(move |_| {
        subject_of(&sandbox.document.text.read(), &sandbox.session.variant.read())
    });
    // A result is about the job that was searched, so an edit withdraws it.
    Effect::new(move |_| {
        if subject.read().is_some() && *subject.read() != *current.read() {
            search.end(Report::default());
        }
    });
    let scene = move || {
        let control = match search.searcher.read().is_some() {
            true => Control::new("Cancel", Press::Cancel),
            false => Control::new("Search for a failure", Press::Search).primary_if(true),
        };
        let report = Report { text: String::new(), ..report.get() };
        let report = if search.searcher.read().is_some() { report } else { search.report.get() };
        Scene { report, ..Scene::of_controls(vec![control]) }
    };
    let stage = Stage::new(scene, move |press| match press {
        Press::Search => search.start(),
        Press::Cancel => search.end(Report::new(
            Tone::Plain,
            "",
            "The search was canceled, so it has no verdict.",
        )),
    });
    let is_hidden = move || !needs_compiler(&sandbox.document.text.read());
    // The count changes too often for a screen reader, so it is outside the report's status.
    let count = move || {
        search.searcher.read().is_some().then(|| view! { <p>{report.read().text.clone()}</p> })
    };
    let card = report_with_id(stage, ("search", "Search"), count.into_any());
    view! { <div class="advice job-search" data-testid="job-search" hidden=is_hidden>{card}</div> }
        .into_any()
}

impl Search {
    fn start(self) {
        let text = self.sandbox.document.text.get_untracked();
        let script = match parse(&text) {
            Ok(script) => script,
            Err(error) => return self.sandbox.problem.set(Some(error)),
        };
        self.sandbox.problem.set(None);
        let variant = searched_variant(&script, &self.sandbox.session.variant.get_untracked());
        self.subject.set(subject_of(&text, &variant));
        let request =
            Request { script: text, variant: variant.clone(), models: script.compiled_models() };
        let request = serde_json::to_string(&request).unwrap_or_default();
        let started = Searcher::start(move |message| {
            let result = message.and_then(|text| {
                protocol::json::from_str::<Result<Progress, String>>(&text)
                    .map_err(|it| it.to_string())?
            });
            // The Web Worker's callback can't drop itself while it runs.
            let (script, variant) = (script.clone(), variant.clone());
            wasm_bindgen_futures::spawn_local(
                async move { self.receive(&script, &variant, result) },
            );
        });
        match started {
            Ok(searcher) => {
                searcher.send(request);
                self.searcher.set(Some(searcher));
                self.report.set(Report::new(Tone::Plain, "Searching…", ""));
            }
            Err(problem) => self.fail(&problem),
        }
    }

    fn receive(self, script: &Script, variant: &str, result: Result<Progress, String>) {
        if self.searcher.try_with_untracked(Option::is_none).unwrap_or(true) {
            return;
        }
        let progress = match result {
            Ok(progress) => progress,
            Err(problem) => return self.fail(&problem),
        };
        let report = of_search(script, variant, &progress);
        if progress.status == Status::Searching {
            return self.report.set(report);
        }
        self.end(report);
        let text = self.sandbox.document.text.get_untracked();
        let has_own_steps = parse(&text).is_ok_and(|it| !it.has_only_found_steps());
        if !has_own_steps || !progress.steps.is_empty() {
            self.sandbox.play_found(with_steps(&text, &progress.steps), has_own_steps);
        }
    }

    fn fail(self, problem: &str) {
        let text = format!("{}.", capitalize(problem.trim_end_matches('.')));
        self.end(Report::new(Tone::Warning, "The search can't run.", text));
    }

    fn end(self, report: Report) {
        self.searcher.set(None);
        self.report.set(report);
    }
}
