//! The sandbox's two tabs, and the page of the second: the table of fixes.

use frontend_core::links;
use leptos::prelude::*;

use crate::browser::history;
use crate::browser::storage::sandbox_tab;
use crate::running;
use crate::sharing::link;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Tab {
    label: &'static str,
    /// The URL fragment that it first opens with.
    start: &'static str,
    /// Its name in the browser's storage, which must not change.
    key: &'static str,
}

pub(super) const EDITOR: Tab = Tab { label: "Editor", start: "#scripts", key: "#scripts" };
const TABLE: Tab = Tab { label: "Table of fixes", start: "#table", key: "#" };

/// Whether a URL fragment opens the table.
pub(super) fn is_table(fragment: &str) -> bool {
    links::param(fragment, "table").or_else(|| links::run_in(fragment)).is_some()
}

pub(super) fn table_page() -> AnyView {
    view! {
        <main id="main" class="running-page" tabindex="-1">
            <header class="running-title">
                <h1 class="sr-only">"Sandbox"</h1>
                {tabs(TABLE)}
            </header>
            {running::sandbox()}
        </main>
    }
    .into_any()
}

/// Each tab keeps its state in the URL, so the link to the other one has the URL that it was left at.
pub(super) fn tabs(open: Tab) -> AnyView {
    // Any link can leave the tab, such as "Edit as script".
    let listener = window_event_listener(leptos::ev::click, move |_| {
        sandbox_tab::set_last_fragment(open.key, &history::fragment());
    });
    on_cleanup(move || listener.remove());
    let tab = |tab: Tab| {
        let last = sandbox_tab::last_fragment(tab.key).filter(|fragment| !link::is_empty(fragment));
        let url = (tab != open).then(|| last.unwrap_or_else(|| tab.start.to_owned()));
        view! { <a href=url aria-current=(tab == open).then_some("page")>{tab.label}</a> }
    };
    view! { <nav class="sandbox-tabs" aria-label="Sandbox">{[EDITOR, TABLE].map(tab)}</nav> }
        .into_any()
}
