//! The saved documents of one kind, with their earlier versions and the deleted ones.

use frontend_core::documents::{DocumentId, Kind, Listed, Version};
use frontend_core::wording::count;
use leptos::prelude::*;

use super::icon::Icon;
use crate::browser::clock::format_date;
use crate::browser::documents::{change_library, library, tracked_library};
use crate::browser::focus::focus_in_place;

#[derive(Clone, Copy)]
pub(crate) struct DocumentList {
    pub(crate) kind: Kind,
    /// The list's element ID, and its test ID.
    pub(crate) id: &'static str,
    /// The document on screen, which cannot be deleted.
    pub(crate) open: Signal<Option<DocumentId>>,
    /// Returns the title and the size of a document's text.
    pub(crate) describe: fn(&DocumentId, &str) -> (String, String),
    /// Receives the chosen text of a document.
    pub(crate) on_open: Callback<(DocumentId, String)>,
}

impl DocumentList {
    pub(crate) fn view(self) -> AnyView {
        let all = Memo::new(move |_| tracked_library().list(self.kind));
        let rows = move |is_deleted: bool| {
            let rows = move || {
                let listed = all.get().into_iter().filter(|it| it.is_deleted == is_deleted);
                listed.map(|listed| self.row(listed)).collect_view()
            };
            view! { <ul class="documents">{rows}</ul> }
        };
        let n_deleted = move || all.read().iter().filter(|it| it.is_deleted).count();
        view! {
            <div id=self.id tabindex="-1">
                <div data-testid=self.id>{rows(false)}</div>
                <details class="documents-deleted" hidden=move || n_deleted() == 0>
                    <summary>"Deleted (" {n_deleted} ")"</summary>
                    {rows(true)}
                </details>
            </div>
        }
        .into_any()
    }

    /// The list behind a summary. It is hidden while there is nothing to list.
    pub(crate) fn disclosure(self, summary: &'static str) -> AnyView {
        let is_empty = move || tracked_library().list(self.kind).is_empty();
        view! { <details class="documents-all" hidden=is_empty><summary>{summary}</summary>{self.view()}</details> }.into_any()
    }

    fn row(self, Listed { id, latest, n_versions, is_deleted }: Listed) -> AnyView {
        let (title, _) = (self.describe)(&id, &latest.text);
        let is_open = self.open.read().as_ref() == Some(&id) && !is_deleted;
        // The sandbox lists the open scenario's versions with their verdicts.
        let has_own_list = is_open && self.kind == Kind::Scenario;
        let (own_id, own_title) = (id.clone(), title.clone());
        let remove = move |event: web_sys::MouseEvent| {
            // The next row moves under the pointer, and a double click would delete it too.
            if event.detail() < 2 {
                remove(&own_id, &own_title, is_deleted);
                focus_in_place(self.id);
            }
        };
        let action = match (is_open, is_deleted) {
            (true, _) => view! { <span class="small soft">"On screen"</span> }.into_any(),
            (_, true) => view! {
                <button class="button small" type="button" aria-label=format!("Erase {title}") on:click=remove>"Erase"</button>
            }
            .into_any(),
            _ => view! {
                <button class="icon-button" type="button" aria-label=format!("Delete {title}") on:click=remove>
                    <Icon name="close" />
                </button>
            }
            .into_any(),
        };
        view! {
            <li>
                <div>{self.version(&id, latest, is_deleted)} {action}</div>
                {(n_versions > 1 && !has_own_list).then(|| self.history(id, n_versions - 1))}
            </li>
        }
        .into_any()
    }

    /// The versions are read only when they are shown.
    fn history(self, id: DocumentId, n_earlier: usize) -> AnyView {
        let is_shown = RwSignal::new(false);
        let rows = move || {
            let row = |version| view! { <li><div>{self.version(&id, version, true)}</div></li> };
            is_shown
                .get()
                .then(|| library().versions(&id).into_iter().skip(1).map(row).collect_view())
        };
        let toggle = move |event: web_sys::Event| {
            is_shown.set(event_target::<web_sys::Element>(&event).has_attribute("open"));
        };
        view! {
            <details prop:open=move || is_shown.get() on:toggle=toggle>
                <summary class="small">{count(n_earlier, "earlier version")}</summary>
                <ul class="documents">{rows}</ul>
            </details>
        }
        .into_any()
    }

    fn version(
        self,
        id: &DocumentId,
        Version { text, at_ms, .. }: Version,
        restores: bool,
    ) -> AnyView {
        let (title, mut details) = (self.describe)(id, &text);
        if at_ms > 0 {
            details += &format!(
                ", {}",
                format_date(at_ms, &[("dateStyle", "medium"), ("timeStyle", "medium")])
            );
        }
        let id = id.clone();
        let open = move |_| {
            change_library(|library| library.undelete(&id));
            self.on_open.run((id.clone(), text.clone()));
        };
        view! {
            <button class="link-button" type="button" on:click=open>
                {restores.then_some("Restore “")} <bdi>{title}</bdi> {restores.then_some("”")}
            </button>
            <span class="small soft">{details}</span>
        }
        .into_any()
    }
}

/// Deletes a document, or erases one that is deleted. A full storage cannot record a deletion, so
/// that erases too.
fn remove(id: &DocumentId, title: &str, is_deleted: bool) {
    if !is_deleted && change_library(|library| library.delete(id)).is_ok() {
        return;
    }
    let question = format!("Erase “{title}” and all its versions? This cannot be undone.");
    if window().confirm_with_message(&question) == Ok(true) {
        change_library(|library| library.erase(id));
    }
}
