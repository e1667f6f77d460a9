//! Inline code in plain-text sentences.

use frontend_core::wording::code_spans;
use leptos::prelude::*;

/// Renders `text`, with the parts between backticks as `<code>`.
pub(crate) fn with_code(text: &str) -> AnyView {
    let part = |(index, part): (usize, String)| {
        if index % 2 == 1 { view! { <code>{part}</code> }.into_any() } else { part.into_any() }
    };
    code_spans(text).enumerate().map(part).collect_view().into_any()
}
