//! A button that creates a lab or a room, and opens it.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::browser::history::go_to;
use crate::client::api::ApiError;

/// `create` returns the URL to open. The button is disabled while it runs.
pub(crate) fn create_button(
    label: &'static str,
    class: &'static str,
    failure: RwSignal<Option<ApiError>>,
    create: impl AsyncFn() -> Result<String, ApiError> + Copy + 'static,
) -> AnyView {
    let is_busy = RwSignal::new(false);
    let on_click = move |_| {
        if is_busy.get_untracked() {
            return;
        }
        is_busy.set(true);
        spawn_local(async move {
            match create().await {
                Ok(url) => go_to(&url),
                Err(error) => failure.set(Some(error)),
            }
            is_busy.set(false);
        });
    };
    view! {
        <button class=class type="button" aria-disabled=move || is_busy.get().to_string() on:click=on_click>
            {move || if is_busy.get() { "Creating…" } else { label }}
        </button>
    }
    .into_any()
}
