//! The sandbox's one verdict: the text's errors, or else the search's result, or else how its run ends.

use frontend_core::documents::{Files, Part};
use frontend_core::explain::caption;
use frontend_core::playback::{Snapshot, Tone};
use frontend_core::stage::{Control, Report, Scene};
use frontend_core::what_if::rules::Replay;
use frontend_core::wording::count;
use frontend_core::workbench::findings::{Answer, Subject};
use frontend_core::workbench::{printout, verdict};
use leptos::prelude::*;
use lessons::scenarios::MODELS;
use script::Mistake;
use wasm_bindgen_futures::spawn_local;

use super::editor::Editor;
use super::{SandboxState, ending, run_choice};
use crate::browser::clipboard;
use crate::components::inline_code::with_code;
use crate::components::stage::report::report;
use crate::components::stage::{Stage, view};
use crate::sharing::file;
use crate::sharing::initial_scenario::InitialScenario;

/// A syntax error can cause many more.
const MISTAKES_LISTED: usize = 3;

#[derive(Clone, PartialEq)]
pub(super) enum Press {
    Cancel,
    SearchAgain,
    /// Replaces an example by this file.
    Fix(&'static str),
    Replay(Box<Replay>),
    AddLine(String),
}

pub(super) fn card(sandbox: SandboxState, editor: Editor, title: Signal<String>) -> AnyView {
    let ending = ending::scene(sandbox);
    // An error in the user's own steps doesn't keep the code from being searched.
    let mistakes =
        Memo::new(move |_| match sandbox.subject.read().is_some() && sandbox.shows_found.get() {
            true => Vec::new(),
            false => sandbox.mistakes.get(),
        });
    let scene = move || match (mistakes.read().len(), sandbox.subject.get()) {
        (0, None) => ending.get(),
        (0, Some(subject)) => of_search(sandbox, &subject),
        (n, _) => {
            let report = Report::new(Tone::Warning, count(n, "error"), "");
            Scene { report, ..Scene::of_controls(Vec::new()) }
        }
    };
    let stage = Stage::new(scene, move |press| perform(sandbox, editor, press));
    let item = move |(part, Mistake { line, n_before, message, .. }): (Part, Mistake)| {
        let place = format!("Line {line}{}", if part == Part::Run { " of the steps" } else { "" });
        view! {
            <li>
                <button class="link-button" type="button" on:click=move |_| editor.go_to(part, line, n_before)>{place}</button>
                ": " {with_code(&message)}
            </li>
        }
    };
    // The count changes too often for a screen reader, so it is outside the report's status.
    let progress = move || {
        let (subject, answer) = sandbox.answer().filter(|(_, answer)| !answer.is_final())?;
        Some(view! { <p>{verdict::of_answer(&subject, &answer).text}</p> })
    };
    let more = view! {
        <ul class="mistakes" data-testid="script-problem" aria-live="polite">
            {move || mistakes.get().into_iter().take(MISTAKES_LISTED).map(item).collect_view()}
        </ul>
        {progress}
        {markdown_button(sandbox, title)}
        {run_choice::view(sandbox)}
    };
    view! { <div class="verdict" data-testid="sandbox-verdict">{report(stage, more.into_any())}</div> }
        .into_any()
}

fn of_search(sandbox: SandboxState, subject: &Subject) -> Scene<Press> {
    let findings = sandbox.findings.read();
    let Some(answer) = findings.answer(subject).filter(|it| it.is_final()) else {
        // Most searches end before their first report of progress.
        let cancel = findings.answer(subject).map(|_| Control::new("Cancel", Press::Cancel));
        return Scene {
            report: Report::new(Tone::Plain, "Searching…", ""),
            ..Scene::of_controls(Vec::from_iter(cancel))
        };
    };
    let mut report =
        match sandbox.shows_found.get() && findings.steps(subject) == Some(answer.steps()) {
            true => verdict::beside_its_run(subject, answer),
            false => verdict::beside_other_run(subject, answer, &sandbox.session.playback.read()),
        };
    let fix = MODELS.iter().find(|it| it.broken == subject.file);
    if fix.is_some() && report.text.is_empty() {
        report.note.insert_str(
            0,
            "Edit the code to fix it: a search tries every order of events as you type. ",
        );
    }
    let control = match answer {
        Answer::Progress(_) => fix.map(|it| Control::new("Apply a fix", Press::Fix(it.fixed))),
        Answer::Failed(_) | Answer::Canceled => {
            Some(Control::new("Search again", Press::SearchAgain))
        }
    };
    Scene { report, ..Scene::of_controls(Vec::from_iter(control)) }
}

/// The caption at the end of the search's run, which doesn't repeat the verdict above it.
pub(super) fn last_caption(sandbox: SandboxState, snapshot: &Snapshot) -> Option<String> {
    let session = sandbox.session;
    if !sandbox.shows_found.get() || session.step_at(snapshot.cursor) < session.n_steps() {
        return None;
    }
    caption::cause_of_run(&session.playback.read(), &snapshot.emphasis.names)
}

fn perform(sandbox: SandboxState, editor: Editor, press: Press) {
    view::show(view::Subject::Report);
    match press {
        Press::Cancel => {
            sandbox
                .subject
                .get_untracked()
                .into_iter()
                .for_each(|it| sandbox.receive(it, Answer::Canceled));
        }
        Press::SearchAgain => sandbox.findings.write().forget_answer(),
        Press::Fix(file) => sandbox.replace_file(file),
        Press::Replay(replay) => {
            let Replay { script, before } = *replay;
            let replay = InitialScenario::at_end(script);
            sandbox.replays.write().push((replay.text.clone(), before));
            sandbox.open(replay);
        }
        Press::AddLine(line) => {
            let text = sandbox.document.text.get_untracked();
            let file = format!("{}\n{line}\n", Files::of(&text).file.trim_end());
            sandbox.replace_file(&file);
            editor.go_to(Part::File, file.lines().count(), line.chars().count());
        }
    }
}

/// A page on plain HTTP has no clipboard, so it downloads the text instead.
fn markdown_button(sandbox: SandboxState, title: Signal<String>) -> AnyView {
    const COPY: &str = "Copy as Markdown";
    let result = Memo::new(move |_| {
        sandbox.answer().filter(|(_, it)| it.is_final() && it.progress().is_some())
    });
    let label = RwSignal::new(COPY);
    Effect::watch(move || result.track(), move |(), _, _| label.set(COPY), false);
    let copy = move |_| {
        let Some((subject, answer)) = result.get_untracked() else { return };
        let (title, findings) = (title.get_untracked(), sandbox.findings.read_untracked());
        let text =
            printout::markdown(&title, &subject, &answer, findings.earlier_failure(&subject));
        let copying = clipboard::write(&text);
        spawn_local(async move {
            let is_copied = copying.await;
            if !is_copied {
                file::save(
                    &format!("{}.md", file::slugify(&title)),
                    "text/markdown",
                    text.as_bytes(),
                );
            }
            label.try_set(if is_copied { "Copied" } else { "Downloaded" });
        });
    };
    view! { <button class="link-button verdict-copy" type="button" aria-live="polite" hidden=move || result.read().is_none() on:click=copy>{label}</button> }.into_any()
}
