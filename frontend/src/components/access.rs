//! The button that asks for a private deployment's access code.

use leptos::prelude::*;

use crate::client::api::ApiError;

/// `site/scripts/early.js` handles the click, so that static pages share the same dialog.
pub(crate) fn access_code_button() -> AnyView {
    view! {
        <button class="button small" type="button" data-access-code="">"Enter access code"</button>
    }
    .into_any()
}

/// An error message, with the button if the access code would fix the error.
pub(crate) fn error_alert(error: ApiError) -> AnyView {
    let button = error.needs_access_code().then(access_code_button);
    view! { <p role="alert">{error.to_string()} " " {button}</p> }.into_any()
}
