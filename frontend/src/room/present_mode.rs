//! Present mode, which stays on in a tab across pages and reloads.

use leptos::prelude::*;

use super::storage::Scope;
use crate::components::icon::Icon;

const SETTING: &str = "present";

/// Whether Present mode is on. Changes are saved.
pub(crate) fn present_mode() -> RwSignal<bool> {
    let is_on = RwSignal::new(Scope::Tab.load(SETTING).unwrap_or(false));
    Effect::new(move |_| Scope::Tab.save(SETTING, &is_on.get()));
    is_on
}

#[component]
pub(crate) fn PresentButton(is_on: RwSignal<bool>) -> impl IntoView {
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
