//! Present mode, which stays on in a tab across pages and reloads.

use leptos::prelude::*;

use super::context::{InRoom, Role};
use super::storage::Scope;
use crate::browser::screen::{Viewer, set_viewer};
use crate::components::icon::Icon;

const SETTING: &str = "present";

/// Whether Present mode is on. Changes are saved.
pub(crate) fn present_mode() -> RwSignal<bool> {
    let is_on = RwSignal::new(Scope::Tab.load(SETTING).unwrap_or(false));
    Effect::new(move |_| {
        Scope::Tab.save(SETTING, &is_on.get());
        set_viewer(is_on.get().then_some(Viewer::Audience));
    });
    is_on
}

/// Turns Present mode on for the screens that follow.
pub(crate) fn keep_presenting() {
    Scope::Tab.save(SETTING, &true);
}

/// Works only in response to a click or a key, and lasts until the next page load.
pub(crate) fn enter_full_screen() {
    // A browser that refuses still shows Present mode in its window.
    _ = document().document_element().map(|page| page.request_fullscreen());
}

#[component]
pub(crate) fn PresentButton(is_on: RwSignal<bool>) -> impl IntoView {
    if use_context::<InRoom>().is_some_and(|room| room.role == Role::Presenter) {
        // A clicker's Start button sends F5, which would otherwise reload the page.
        let listener = window_event_listener(leptos::ev::keydown, move |event| {
            if event.key() == "F5" && !event.ctrl_key() {
                event.prevent_default();
                enter_full_screen();
                is_on.set(true);
            }
        });
        on_cleanup(move || listener.remove());
    }
    view! {
        <button
            class="pill present"
            type="button"
            aria-pressed=move || is_on.get().to_string()
            on:click=move |_| is_on.update(|is_on| *is_on = !*is_on)
        >
            <Icon name="present" />
            <span>"Present"</span>
            <kbd class="key">"P"</kbd>
        </button>
    }
}
