//! Opens a recording from a file, such as one from a failed CI test.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use crate::components::file_button::file_button;
use crate::sharing::file::{self, ImportedFile};
use crate::sharing::recording::Recording;

/// A file input that passes the parsed recording to `on_events`, or shows an error.
#[component]
pub(super) fn OpenRecording(on_events: Callback<Recording>) -> impl IntoView {
    let problem = RwSignal::new(None::<String>);
    let open = move |file| {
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
        {file_button("Open a recording", Some(".json,.png,.svg"), open)}
        {move || problem.get().map(|text| view! { <span role="alert">{text}</span> })}
    }
}
