//! One entry in a list of faults.

use leptos::prelude::*;

use super::inline_code::with_code;

/// A press passes the `title` to `run`.
pub(crate) fn fault_button(
    title: String,
    description: &str,
    is_disabled: Memo<bool>,
    run: Callback<String>,
) -> AnyView {
    let (label, description) = (with_code(&title), with_code(description));
    let on_click = move |event: web_sys::MouseEvent| {
        // The second click of a double click can land on the next list.
        if !is_disabled.get_untracked() && event.detail() < 2 {
            run.run(title.clone());
        }
    };
    view! {
        <button class="card-button" type="button" aria-disabled=move || is_disabled.get().to_string() on:click=on_click>
            <b>{label}</b>
            <span>{description}</span>
        </button>
    }
    .into_any()
}
