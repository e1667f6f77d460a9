//! Opens a recording from a file, such as one from a failed CI test.

use leptos::ev::Event;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::sharing::file::{self, ImportedFile};
use crate::sharing::recording::Recording;

/// A file input that passes the parsed recording to `on_events`, or shows an error.
#[component]
pub(super) fn OpenRecording(on_events: Callback<Recording>) -> impl IntoView {
    let problem = RwSignal::new(None::<String>);
    let on_change = move |event: Event| {
        let Some(file) = file::take_selected(&event) else { return };
        spawn_local(async move {
            let message = match file::open(file).await {
                Ok(ImportedFile::Recording(events)) => return on_events.run(events),
                Ok(_) => {
                    "This file is a scenario, not a recording. Open it in the sandbox.".to_owned()
                }
                Err(message) => message,
            };
            problem.set(Some(message));
        });
    };
    view! {
        <p>
            <label>
                "Open a recording, such as one from a failed CI test: "
                <input type="file" accept=".json,application/json" data-testid="recording" on:change=on_change />
            </label>
        </p>
        {move || problem.get().map(|text| view! { <p role="alert">{text}</p> })}
    }
}
