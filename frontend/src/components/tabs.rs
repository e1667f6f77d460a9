//! A tab list that follows the ARIA Authoring Practices tabs pattern.

use leptos::prelude::*;

use crate::browser::focus::{focus, focus_in_place, when_painted};

/// A tab's ID and label.
pub(crate) type Tab = (&'static str, &'static str);

/// Renders the tab list. The caller renders the panels, with the IDs `panel-{id}`.
#[component]
pub(crate) fn Tabs(
    /// The accessible name of the tab list.
    label: &'static str,
    tabs: &'static [Tab],
    /// The ID of the selected tab.
    selected: RwSignal<&'static str>,
) -> impl IntoView {
    // Roving tabindex: only the selected tab is in the tab order, or the first if none is selected.
    let tab_stop = move || tabs.iter().position(|tab| tab.0 == selected.get()).unwrap_or(0);
    let on_key = move |event: web_sys::KeyboardEvent| {
        let index = untrack(tab_stop);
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
                .map(|(index, &(id, text))| {
                    view! {
                        <button
                            type="button"
                            role="tab"
                            id=format!("tab-{id}")
                            aria-controls=format!("panel-{id}")
                            aria-selected=move || (selected.get() == id).to_string()
                            tabindex=move || if tab_stop() == index { 0 } else { -1 }
                            on:click=move |event| {
                                selected.set(id);
                                // After a pointer click, focus the panel so that the arrow keys
                                // control the page instead of the tab list.
                                if event.detail() > 0 {
                                    when_painted(move || focus_in_place(&format!("panel-{id}")));
                                }
                            }
                        >
                            {text}
                        </button>
                    }
                })
                .collect_view()}
        </div>
    }
}
