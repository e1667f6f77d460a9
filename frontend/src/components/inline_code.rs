//! Inline code in plain-text sentences.

use leptos::prelude::*;

/// Renders `text`, with the parts between backticks as `<code>`.
pub(crate) fn with_code(text: &str) -> AnyView {
    let part = |(index, part): (usize, &str)| {
        let part = part.to_owned();
        if index % 2 == 1 { view! { <code>{part}</code> }.into_any() } else { part.into_any() }
    };
    text.split('`').enumerate().map(part).collect_view().into_any()
}
