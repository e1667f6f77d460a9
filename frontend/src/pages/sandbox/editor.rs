//! The sandbox's script editor.

use leptos::html::{Div, P, Textarea};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use super::SandboxState;
use crate::browser::focus::without_scrolling;
use crate::browser::screen::watch_size;
use crate::browser::scroll::after_paint;

#[component]
pub(super) fn Editor(sandbox: SandboxState) -> impl IntoView {
    let current_text = Memo::new(move |_| sandbox.script.read().to_string());
    let SandboxState { document, problem, has_changes, .. } = sandbox;
    let text = document.text;
    let (field, message) = (NodeRef::<Textarea>::new(), NodeRef::<P>::new());
    let has_no_steps = move || {
        !has_changes.get() && sandbox.script.with(|it| it.steps.is_empty() && it.models.is_empty())
    };
    Effect::new(move |_| {
        if let (Some(error), Some(field), Some(message)) =
            (problem.get(), field.get(), message.get())
        {
            select_line(&field, error.line);
            message.scroll_into_view_with_bool(false);
        }
    });
    let frame = NodeRef::<Div>::new();
    Effect::watch(
        move || sandbox.line_added.track(),
        move |(), _, _| {
            after_paint(move || {
                if let (Some(field), Some(frame)) =
                    (field.try_get_untracked().flatten(), frame.try_get_untracked().flatten())
                {
                    select_line(&field, field.value().trim_end().lines().count());
                    frame.set_scroll_top(frame.scroll_height());
                }
            });
        },
        false,
    );
    // The page is mounted behind its prerendered text, where the frame has no size and can't scroll.
    let is_shown = RwSignal::new(false);
    Effect::new(move |_| {
        frame.get().inspect(|frame| watch_size(frame, move |_, height| is_shown.set(height > 0.0)));
    });
    let shown = Memo::new(move |_| {
        is_shown.get().then(|| (current_text.get(), sandbox.script.read().title.clone()))
    });
    // A recorded action adds its lines at the end. Another scenario opens below its declarations.
    Effect::watch(
        move || shown.get(),
        move |now, before, _| {
            let (Some((text, title)), before) = (now, before.and_then(Option::as_ref)) else {
                return;
            };
            // A job stays in view, because its steps only say whose turn it is.
            let has_grown = !script::needs_compiler(text)
                && before.is_some_and(|(before, _)| text.starts_with(before.as_str()));
            let is_new = before.is_none_or(|(_, before)| title != before);
            after_paint(move || match frame.try_get_untracked().flatten() {
                Some(frame) if has_grown => frame.set_scroll_top(frame.scroll_height()),
                Some(frame) if is_new => frame.set_scroll_top(first_step_top(&frame).unwrap_or(0)),
                _ => {}
            });
        },
        true,
    );
    let discard = move |_| {
        sandbox.discard_changes();
        field.get_untracked().inspect(|field| without_scrolling(field));
    };
    let numbers = move || {
        let error_line = problem.read().as_ref().map(|error| error.line);
        let n_lines = text.read().split('\n').count();
        let number = |n: usize| view! { <i class:wrong=error_line == Some(n)>{n}</i> };
        (1..=n_lines).map(number).collect_view()
    };
    view! {
        <div class="editor" node_ref=frame>
            <div class="editor-numbers mono" aria-hidden="true">{numbers}</div>
            <pre class="mono" aria-hidden="true" translate="no">{move || text.read().split('\n').map(highlighted).collect_view()}</pre>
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
                on:input=move |event| sandbox.input(event_target_value(&event))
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
                                node_ref=message
                                style=format!("--line:{}", error.line)
                            >
                                <b>{format!("Line {}: ", error.line)}</b>
                                {error.problem}
                            </p>
                        }
                    })
            }}
        </div>
        <p class="soft editor-note">
            <span hidden=move || !has_no_steps()>"This script is only a setup. Type its steps, or use the tabs below."</span>
            <span hidden=move || !has_changes.get()>
                "Your changes haven't run yet. "
                <button class="link-button" type="button" hidden=move || *text.read() == sandbox.run.read().scenario.text on:click=discard>"Discard changes"</button>
            </span>
            <span data-testid="saved" hidden=move || !document.is_saved.get()>"Saved"</span>
            {move || match script::needs_compiler(&text.read()) {
                true => view! { <a href="/docs/jobs" target="_blank">"How to write a job"</a> },
                false => view! { <a href="/docs/script-language" target="_blank">"Script language"</a> },
            }}
        </p>
    }
}

/// The scroll position that puts the first job or step where the first line was.
fn first_step_top(frame: &HtmlElement) -> Option<i32> {
    let top = |selector| {
        Some(frame.query_selector(selector).ok()??.unchecked_into::<HtmlElement>().offset_top())
    };
    Some(top(".script-step")? - top("pre > span")?)
}

/// Explains a declaration whose keyword is not what the diagram or the course calls it.
fn note(words: &[&str]) -> Option<&'static str> {
    Some(match words {
        ["time", "held"] => "leases expire only during a wait",
        ["lease", _] => "a lock service",
        ["server", _] => "a lock server, like Redis",
        ["provider", _] => "a third party's API",
        ["resource", _] => "a store that can check tokens",
        ["account", _] => "a 2PC participant",
        ["transaction", _] => "a 2PC coordinator",
        ["rules", _, "repaired"] => "all safeguards on",
        ["rules", _, "published"] => "as in the paper",
        ["rules", .., "guard=none"] => "accepts any token",
        ["rules", .., "guard=at_least"] => "rejects old tokens",
        _ => return None,
    })
}

/// Colors a line by its shape alone, because the text may not parse.
fn highlighted(line: &str) -> AnyView {
    let words: Vec<_> = line.split_whitespace().collect();
    let class = match words.first().copied().unwrap_or_default() {
        "step" | "job" => "script-step",
        "->" | "expect" | "rule" => "script-assertion",
        word if word.starts_with('#') => "soft",
        _ => "",
    };
    // An indented line has no keyword.
    let (keyword, rest) = line.split_at(line.find(char::is_whitespace).unwrap_or(line.len()));
    view! {
        <span class=class>
            {(!keyword.is_empty()).then(|| view! { <b>{keyword.to_owned()}</b> })}
            <span data-note=note(&words)>{rest.to_owned()}</span>
            "\n"
        </span>
    }
    .into_any()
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
