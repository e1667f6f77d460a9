//! The sandbox as it opens: the running system, with a way to the scripts.

use leptos::prelude::*;

use crate::running::{Running, widget};

pub(super) fn page() -> AnyView {
    let running = Running::new();
    view! {
        <main id="main" class="running-page" tabindex="-1">
            <header class="running-title">
                <h1 class="serif">"Sandbox"</h1>
                <a href=move || format!("/lab#edit={}", running.record.read())>"Scripts, examples and saved scenarios"</a>
            </header>
            {widget(running)}
        </main>
    }
    .into_any()
}
