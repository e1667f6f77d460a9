//! The sandbox's script editor.

use leptos::html::Textarea;
use leptos::prelude::*;
use lessons::script::{ScriptError, parse_timed};

use super::saved::confirm_unload;
use super::{SandboxState, reference};
use crate::browser::storage::scenarios;
use crate::sharing::initial_scenario::without_predictions;

/// The Script tab.
#[component]
pub(super) fn Editor(sandbox: SandboxState) -> impl IntoView {
    let current_text = Memo::new(move |_| sandbox.script.read().to_string());
    let draft = scenarios::draft();
    let is_changed = RwSignal::new(draft.is_some());
    let text = RwSignal::new(draft.unwrap_or_default());
    let is_unsaved = RwSignal::new(false);
    Effect::new(move |_| {
        let draft = is_changed.get().then(|| text.get());
        is_unsaved.set(!scenarios::set_draft(draft.as_deref()) && draft.is_some());
    });
    confirm_unload(move || is_unsaved.get_untracked());
    let problem = RwSignal::new(None::<ScriptError>);
    let field = NodeRef::<Textarea>::new();
    // Show newly recorded actions, unless the editor has unapplied changes.
    Effect::new(move |_| {
        let current_text = current_text.get();
        if !is_changed.get() {
            text.set(current_text);
            problem.set(None);
        }
    });
    let play = move |to_end: bool| match parse_timed(&text.get_untracked()) {
        Ok(script) => {
            let script = without_predictions(script);
            let n_steps = script.steps_of(&sandbox.session.variant.get_untracked()).count();
            is_changed.set(false);
            problem.set(None);
            sandbox.replace_script(script, if to_end { n_steps } else { 0 });
        }
        Err(error) => {
            if let Some(field) = field.get_untracked() {
                select_line(&field, error.line);
            }
            problem.set(Some(error));
        }
    };
    Effect::new(move |_| {
        if let Some(draft) = sandbox.draft.get() {
            sandbox.draft.set(None);
            text.set(draft);
            is_changed.set(true);
            // Parsing fails again, which shows the error at its line.
            play(false);
        }
    });
    let numbers = move || {
        let error_line = problem.read().as_ref().map(|error| error.line);
        let n_lines = text.read().split('\n').count();
        let number = |n: usize| view! { <i class:wrong=error_line == Some(n)>{n}</i> };
        (1..=n_lines).map(number).collect_view()
    };
    view! {
        <div class="editor">
            <div class="editor-numbers mono" aria-hidden="true">{numbers}</div>
            <textarea
                class="mono"
                aria-label="Scenario script"
                data-testid="script"
                spellcheck="false"
                autocapitalize="off"
                wrap="off"
                // Leave space for the error, which appears below its line, even the last one.
                rows=move || text.read().split('\n').count() + if problem.read().is_some() { 4 } else { 1 }
                aria-invalid=move || problem.read().is_some().to_string()
                node_ref=field
                prop:value=move || text.get()
                on:input=move |event| {
                    text.set(event_target_value(&event));
                    is_changed.set(true);
                }
            ></textarea>
            {move || {
                problem
                    .get()
                    .map(|error| {
                        view! {
                            <p
                                class="editor-problem"
                                role="alert"
                                data-testid="script-problem"
                                style=format!("--line:{}", error.line)
                            >
                                <b>{format!("Line {}: ", error.line)}</b>
                                {error.problem}
                            </p>
                        }
                    })
            }}
        </div>
        <Show when=move || is_unsaved.get()>
            <p class="card" role="alert">
                "This browser's storage is full or disabled, so a reload would lose your changes. Copy them first."
            </p>
        </Show>
        <div class="actions editor-actions">
            <button class="button primary" type="button" data-testid="play-script" on:click=move |_| play(false)>
                "Step through"
            </button>
            <button class="button" type="button" data-testid="play-all" on:click=move |_| play(true)>"Run all"</button>
            <Show when=move || is_changed.get()>
                <button class="button" type="button" on:click=move |_| is_changed.set(false)>
                    "Discard changes"
                </button>
            </Show>
        </div>
        <p class="small soft">"Running a script reformats it, and removes its comments and "<code>"predict"</code>" lines."</p>
        <details class="reference">
            <summary>"Script reference"</summary>
            {reference::entries(|_| true)}
        </details>
    }
}

/// Selects a line, counting from 1, and focuses the field.
fn select_line(field: &web_sys::HtmlTextAreaElement, line: usize) {
    // Selection offsets are in UTF-16 code units.
    let text = field.value();
    let length = |line: &str| u32::try_from(line.encode_utf16().count()).unwrap_or(0);
    let lines: Vec<&str> = text.split('\n').collect();
    let start: u32 = lines.iter().take(line - 1).map(|line| length(line) + 1).sum();
    let end = start + lines.get(line - 1).map_or(0, |line| length(line));
    let _ = field.focus();
    let _ = field.set_selection_range(start, end);
}
