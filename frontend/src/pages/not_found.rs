//! The page for unknown URLs.

use leptos::prelude::*;

use crate::browser::tab_title::set_title;

/// A "not found" message with a link to the home page.
#[component]
pub(crate) fn NotFoundPage() -> impl IntoView {
    set_title("Not found");
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Not found"</p>
            <h1 class="serif">"There is no page at this URL."</h1>
            <p class="serif">
                "The page may have moved, or the URL may have a typo. Every lesson is listed on "
                <a href="/">"the home page"</a> "."
            </p>
        </main>
    }
}
