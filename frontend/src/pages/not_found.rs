//! The page for unknown URLs.

use leptos::prelude::*;

use crate::browser::tab_title::set_title;

/// An unknown URL below `/room` or `/labs` loads that page's HTML, which doesn't have this text.
const TEXT: &str = include_str!("../../site/templates/partials/not_found.html");

#[component]
pub(crate) fn NotFoundPage() -> impl IntoView {
    set_title("Not found");
    view! { <main id="main" class="reading" tabindex="-1" inner_html=TEXT></main> }
}
