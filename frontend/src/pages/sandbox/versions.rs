//! The open document's earlier versions, each with its verdict. One of them is compared with the text on
//! screen.
//!
//! A verdict is never stored. Each version is searched again, so the list can't outlive a fix to the search.

use frontend_core::documents::{Files, Version};
use frontend_core::playback::Tone;
use frontend_core::simulation::Preview;
use frontend_core::stage::Change;
use frontend_core::what_if;
use frontend_core::workbench::findings::{Answer, Subject};
use frontend_core::workbench::{printout, verdict};
use leptos::prelude::*;

use super::SandboxState;
use crate::browser::clock::format_date;
use crate::browser::documents::library;
use crate::client::search;
use crate::components::diagram::Diagram;
use crate::components::diagram::observe::StillSize;
use crate::components::keys::Dialog;

/// The list searches this many versions at first, and as many more on request.
const PAGE: usize = 8;

pub(super) fn button(sandbox: SandboxState) -> AnyView {
    let open = RwSignal::new(false);
    view! {
        <button class="link-button" type="button" aria-haspopup="dialog" on:click=move |_| open.set(true)>"Versions"</button>
        <Dialog title="Earlier versions" open wide=true>
            {move || open.get().then(|| untrack(|| content(sandbox, open)))}
        </Dialog>
    }
    .into_any()
}

#[derive(Clone, Copy)]
struct Versions {
    sandbox: SandboxState,
    /// Newest first.
    all: StoredValue<Vec<Version>>,
    answers: RwSignal<Vec<(Subject, Answer)>>,
}

fn content(sandbox: SandboxState, open: RwSignal<bool>) -> AnyView {
    let (document, now) = (sandbox.document.state.get(), sandbox.document.text.get());
    let mut all = document.id().map(|id| library().versions(id)).unwrap_or_default();
    all.retain(|version| version.text != now);
    let n_versions = all.len();
    if n_versions == 0 {
        return view! { <p>"This scenario has no earlier version. Each edit that changes the verdict saves one."</p> }.into_any();
    }
    let versions = Versions { sandbox, all: StoredValue::new(all), answers: RwSignal::default() };
    let (selected, n_listed) = (RwSignal::new(0), RwSignal::new(PAGE.min(n_versions)));
    let next = Memo::new(move |_| {
        let mut subjects = [selected.get()]
            .into_iter()
            .chain(0..n_listed.get())
            .filter_map(|it| versions.subject(it));
        subjects.find(|subject| versions.answer(subject).is_none())
    });
    search::follow(
        next,
        |subject| subject.request(None),
        move |subject, answer| {
            versions.answers.maybe_update(|all| {
                answer.is_final().then(|| all.push((subject, answer))).is_some()
            });
        },
    );
    let item = move |index: usize| {
        let result = Memo::new(move |_| versions.result(index));
        view! {
            <li>
                <button type="button" aria-pressed=move || (selected.get() == index).to_string() on:click=move |_| selected.set(index)>
                    <b data-tone=move || result.read().0.class()>{move || result.get().1}</b> " "
                    <span class="small soft">{versions.date(index)}</span>
                </button>
            </li>
        }
    };
    let restore = move |_| {
        sandbox.replace_text(versions.text(selected.get_untracked()));
        open.set(false);
    };
    let earlier_run = Memo::new(move |_| versions.run(selected.get()));
    let current_run = (!sandbox.is_stale.get()).then(|| sandbox.run.get().text);
    view! {
        <div class="versions">
            <div>
                <ul aria-label="Versions"><For each=move || 0..n_listed.get() key=|index| *index children=item /></ul>
                <button class="link-button" type="button" hidden=move || n_listed.get() == n_versions on:click=move |_| n_listed.update(|n| *n = n_versions.min(*n + PAGE))>"Show older versions"</button>
            </div>
            <div>
                <h3>"Changes since that version"</h3>
                {move || changes(&versions.text(selected.get()), &now)}
                <button class="button small primary" type="button" on:click=restore>"Restore that version"</button>
            </div>
            <div class="version-runs">
                <section><h3>"That version's run"</h3>{move || diagram(sandbox, earlier_run.get())}</section>
                <section><h3>"The run now"</h3>{diagram(sandbox, current_run)}</section>
            </div>
        </div>
    }
    .into_any()
}

impl Versions {
    fn text(self, index: usize) -> String {
        self.all.read_value()[index].text.clone()
    }

    fn date(self, index: usize) -> Option<String> {
        let at_ms = self.all.read_value()[index].at_ms;
        (at_ms > 0).then(|| format_date(at_ms, &[("dateStyle", "medium"), ("timeStyle", "medium")]))
    }

    fn subject(self, index: usize) -> Option<Subject> {
        Subject::of(&self.text(index), &self.sandbox.variant.read_untracked())
    }

    fn answer(self, subject: &Subject) -> Option<Answer> {
        self.answers.read().iter().find(|(own, _)| own == subject).map(|(_, answer)| answer.clone())
    }

    fn result(self, index: usize) -> (Tone, String) {
        let Some(subject) = self.subject(index) else {
            let run = printout::preview(&self.text(index), &self.sandbox.variant.read_untracked());
            let outcome = run.map(|run| what_if::outcome(&run.log));
            return outcome
                .map_or((Tone::Warning, "Has an error".to_owned()), |it| (it.tone, it.text));
        };
        let report = self.answer(&subject).map(|answer| verdict::of_answer(&subject, &answer));
        report.map_or((Tone::Plain, "Searching…".to_owned()), |it| (it.tone, it.headline))
    }

    /// The script of the search's run, or else the version itself.
    fn run(self, index: usize) -> Option<String> {
        let Some(subject) = self.subject(index) else { return Some(self.text(index)) };
        Some(subject.with_run(self.answer(&subject)?.steps()))
    }
}

fn changes(before: &str, after: &str) -> AnyView {
    let line = |(change, text): (Option<Change>, String)| match change {
        Some(Change::Added) => view! { <ins>"+ " {text}</ins> }.into_any(),
        Some(Change::Removed) => view! { <del>"− " {text}</del> }.into_any(),
        None => view! { <span>"  " {text}</span> }.into_any(),
    };
    let [before, after] =
        [before, after].map(Files::of).map(|it| [it.file, it.run.unwrap_or_default()].concat());
    let lines = printout::diff(&before, &after).into_iter().map(line).collect_view();
    view! { <pre class="version-diff mono" translate="no" tabindex="0" role="group" aria-label="Changes">{lines}</pre> }.into_any()
}

fn diagram(sandbox: SandboxState, script: Option<String>) -> AnyView {
    let run = script.and_then(|text| printout::preview(&text, &sandbox.variant.read_untracked()));
    let Some(Preview { log, snapshot, caption }) = run else {
        return view! { <p class="soft">"There is no run to draw yet."</p> }.into_any();
    };
    let (playback, snapshot, caption) =
        (Signal::stored(log), Signal::stored(snapshot), Signal::stored(Some(caption)));
    // The width is only a first guess, until the diagram has measured itself.
    let still = StillSize(520.0, None);
    view! { <leptos::context::Provider value=still><div class="break-diagram"><Diagram playback snapshot caption /></div></leptos::context::Provider> }.into_any()
}
