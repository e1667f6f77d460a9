//! A row of tabs, as the pattern of the ARIA authoring guide has it.

use leptos::prelude::*;

use crate::browser::focus::{focus, focus_in_place};
use crate::browser::scroll;

/// One tab: its id, and the word on it.
pub(crate) type Tab = (&'static str, &'static str);

/// The row; the panels are the caller's, with the ids `panel-{id}`.
#[component]
pub(crate) fn Tabs(
    /// What the row is for.
    label: &'static str,
    /// The tabs.
    tabs: &'static [Tab],
    /// Which one is open.
    selected: RwSignal<&'static str>,
) -> impl IntoView {
    // The one that the keyboard gets to: with none open it is the first.
    let reached = move || tabs.iter().position(|tab| tab.0 == selected.get()).unwrap_or(0);
    let on_key = move |event: web_sys::KeyboardEvent| {
        let index = untrack(reached);
        let next = match event.key().as_str() {
            "ArrowRight" => (index + 1) % tabs.len(),
            "ArrowLeft" => (index + tabs.len() - 1) % tabs.len(),
            "Home" => 0,
            "End" => tabs.len() - 1,
            _ => return,
        };
        event.prevent_default();
        event.stop_propagation();
        selected.set(tabs[next].0);
        focus(&format!("tab-{}", tabs[next].0));
    };
    view! {
        <div class="tabs" role="tablist" aria-label=label on:keydown=on_key>
            {tabs
                .iter()
                .enumerate()
                .map(|(index, &(id, word))| {
                    view! {
                        <button
                            type="button"
                            role="tab"
                            id=format!("tab-{id}")
                            aria-controls=format!("panel-{id}")
                            aria-selected=move || (selected.get() == id).to_string()
                            tabindex=move || if reached() == index { 0 } else { -1 }
                            on:click=move |event| {
                                selected.set(id);
                                // Whoever has a pointer goes on with the keys of the page, and not
                                // with those of this row.
                                if event.detail() > 0 {
                                    scroll::after_paint(move || focus_in_place(&format!("panel-{id}")));
                                }
                            }
                        >
                            {word}
                        </button>
                    }
                })
                .collect_view()}
        </div>
    }
}
