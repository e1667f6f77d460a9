//! A button that copies text to the clipboard.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::browser::clipboard;

const COPY: &str = "Copy";

/// Copies `text` and shows the result as its label. The label resets when `text` changes.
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
