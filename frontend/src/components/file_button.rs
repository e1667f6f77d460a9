//! A button that opens the browser's file picker.

use leptos::prelude::*;
use web_sys::{Event, File, HtmlInputElement};

pub(crate) const JSON: Option<&str> = Some(".json,application/json");

/// `accept` filters the picker's files.
pub(crate) fn file_button(
    label: &'static str,
    accept: Option<&'static str>,
    on_file: impl Fn(File) + 'static,
) -> AnyView {
    let on_change = move |event: Event| {
        let input: HtmlInputElement = event_target(&event);
        let file = input.files().and_then(|files| files.get(0));
        // Otherwise, choosing the same file again would not fire `change`.
        input.set_value("");
        file.into_iter().for_each(&on_file);
    };
    view! {
        <label class="button file-button">
            {label}
            <input class="sr-only" type="file" accept=accept on:change=on_change />
        </label>
    }
    .into_any()
}
