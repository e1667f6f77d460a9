//! Lists the saved scenarios, and says when the open one is not saved or has become another one.

use frontend_core::documents::{Fork, Kind};
use frontend_core::wording::count;
use leptos::prelude::*;
use script::parse;

use super::SandboxState;
use crate::browser::documents::OpenDocument;
use crate::components::document_list::DocumentList;
use crate::components::icon::Icon;

pub(super) fn notice(document: OpenDocument) -> AnyView {
    let fork = Memo::new(move |_| document.state.read().fork);
    let has_failed = Memo::new(move |_| document.has_failed.get());
    let content = move || {
        if has_failed.get() {
            return Some(view! {
                <div class="notice" data-kind="red" role="alert" data-testid="not-saved">
                    <p>
                        <b>"This scenario is not saved. "</b>
                        "This browser's storage is full or disabled. Erase a saved scenario, or select Share to export this one."
                    </p>
                </div>
            }.into_any());
        }
        let (heading, text) = match fork.get()? {
            Fork::Replacement => {
                ("This is now a new scenario. ", "The previous one is under Examples and saved.")
            }
            Fork::Copy => {
                ("You are now editing a copy. ", "The original is under Examples and saved.")
            }
            Fork::Conflict => (
                "You are now editing a copy. ",
                "Another tab changed this scenario. Its version is under Examples and saved.",
            ),
        };
        Some(view! {
            <div class="notice" data-kind="amber" role="status">
                <p><b>{heading}</b>{text}</p>
                <button class="icon-button" type="button" aria-label="Dismiss" on:click=move |_| document.state.write().fork = None>
                    <Icon name="close" />
                </button>
            </div>
        }.into_any())
    };
    content.into_any()
}

/// `on_open` is called before a scenario opens.
pub(super) fn saved_scenarios(sandbox: SandboxState, on_open: Callback<()>) -> AnyView {
    let document = sandbox.document;
    let list = DocumentList {
        kind: Kind::Scenario,
        id: "own-scenes",
        open: Memo::new(move |_| document.state.read().id().cloned()).into(),
        describe: |_, text| describe(text),
        on_open: Callback::new(move |(id, text)| {
            on_open.run(());
            sandbox.open_saved(id, text);
        }),
    };
    view! {
        <h2>"Your scenarios"</h2>
        <p>
            <button class="button small" type="button" aria-disabled=move || document.is_saved.get().to_string() on:click=move |_| document.keep()>
                {move || if document.is_saved.get() { "The open scenario is saved" } else { "Save the open scenario" }}
            </button>
        </p>
        <p class="small soft">"Every script that you edit is saved here, with its earlier versions."</p>
        {list.view()}
    }
    .into_any()
}

/// The lines that start with `keyword`. Each parses alone, so the script may have errors.
fn lines_with<'a>(text: &'a str, keyword: &'a str) -> impl DoubleEndedIterator<Item = &'a str> {
    let starts = move |line: &&str| {
        line.get(..keyword.len()).is_some_and(|it| it.eq_ignore_ascii_case(keyword))
    };
    text.lines().map(str::trim_start).filter(starts)
}

pub(super) fn title_in(text: &str) -> String {
    let script = lines_with(text, "title").rev().find_map(|line| parse(line).ok());
    super::title_of(&script.unwrap_or_default())
}

/// The title has the last step too, because all copies of an example share a title.
fn describe(text: &str) -> (String, String) {
    let step = lines_with(text, "step").rev().find_map(|line| parse(line).ok()?.steps.pop());
    let step = step.map(|step| format!(" ({})", step.title)).unwrap_or_default();
    let title: String = (title_in(text) + &step).chars().take(120).collect();
    (title, count(text.lines().count(), "line"))
}
