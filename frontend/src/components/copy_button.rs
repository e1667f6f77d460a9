//! A button that copies a text, and says what became of it.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::browser::clipboard;

const COPY: &str = "Copy";

/// The button; what it says is about the text that there is now.
#[component]
pub(crate) fn CopyButton(#[prop(into)] text: Signal<String>) -> impl IntoView {
    let label = RwSignal::new(COPY);
    Effect::new(move |_| {
        text.track();
        label.set(COPY);
    });
    let copy = move |_| {
        let copying = text.with_untracked(|text| clipboard::copy(text));
        spawn_local(async move {
            label.try_set(copying.await);
        });
    };
    view! { <button class="button small" type="button" aria-live="polite" on:click=copy>{label}</button> }
}
