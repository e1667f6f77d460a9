//! The home page's two demos. The rest of the page is static HTML.

mod clients;
mod demo;
mod scenario;
mod steps;
mod transfer;

use leptos::prelude::*;

use crate::chunks::lazy_view;
use demo::Demo;
use scenario::DemoState;
#[cfg(test)]
pub(crate) use scenario::empty_log;
use transfer::TransferDemo;

/// `/`
#[component]
pub(crate) fn HomePage() -> impl IntoView {
    let demo = DemoState::new();
    // The radio buttons that choose the demo are static HTML, so they work before this mounts.
    let is_transfer_chosen = || page_contains("#transfer-demo:checked");
    let shows_transfer = RwSignal::new(is_transfer_chosen());
    // The listener lasts as long as the page.
    window_event_listener_untyped("change", move |_| {
        if is_transfer_chosen() != shows_transfer.get_untracked() {
            shows_transfer.set(is_transfer_chosen());
        }
    });
    move || {
        if shows_transfer.get() {
            lazy_view!(simulator, || view! { <TransferDemo /> })
        } else {
            view! { <Demo demo /> }.into_any()
        }
    }
}

/// Whether the document has an element matching `selector`. Reads state from the static HTML.
fn page_contains(selector: &str) -> bool {
    matches!(document().query_selector(selector), Ok(Some(_)))
}
