//! Lists the saved scenarios, and says when the open one is not saved or has become another one.

use frontend_core::documents::{Files, Fork, Kind};
use frontend_core::wording::count;
use leptos::prelude::*;

use super::SandboxState;
use crate::browser::documents::OpenDocument;
use crate::browser::focus::focus_in_place;
use crate::components::document_list::DocumentList;

pub(super) fn notice(document: OpenDocument) -> AnyView {
    view! {
        <Show when=move || document.has_failed.get()>
            <div class="notice" data-kind="red" role="alert" data-testid="not-saved">
                <p>
                    <b>"This scenario is not saved. "</b>
                    "This browser's storage is full or disabled. Erase a saved scenario, or select Share to export this one."
                </p>
            </div>
        </Show>
    }
    .into_any()
}

/// Says that the text is saved, and where if it has left its document.
pub(super) fn status(document: OpenDocument) -> AnyView {
    let fork = Memo::new(move |_| document.state.read().fork);
    let text = move || match fork.get() {
        None => "Saved",
        Some(Fork::Replacement) => "Saved as a new scenario. The previous one is kept.",
        Some(Fork::Copy) => "Saved as a copy. The original is kept.",
        Some(Fork::Conflict) => "Saved as a copy, because another tab changed the original.",
    };
    view! { <span role="status" data-testid="saved">{move || document.is_saved.get().then(text)}</span> }.into_any()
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
            sandbox.with_sql(text, move |text| sandbox.open_saved(id, text));
        }),
    };
    view! {
        <h3>"Your scenarios"</h3>
        <p class="small soft">"Everything that you edit is saved here."</p>
        <p hidden=move || document.is_saved.get()>
            <button class="button small" type="button" on:click=move |_| {
                document.keep();
                focus_in_place(list.id);
            }>"Save the open scenario"</button>
        </p>
        {list.view()}
    }
    .into_any()
}

pub(super) fn title_in(text: &str) -> String {
    Files::of(text).title().unwrap_or_else(|| "Untitled scenario".to_owned())
}

/// The title has the last step too, because all copies of an example share a title.
fn describe(text: &str) -> (String, String) {
    let step = Files::of(text).last_step().map(|title| format!(" ({title})")).unwrap_or_default();
    let title: String = (title_in(text) + &step).chars().take(120).collect();
    (title, count(Files::of(text).file.lines().count(), "line"))
}
