//! The home page's opening scenario. The rest of the page is static HTML.

mod clients;
mod demo;
mod scenario;

use leptos::prelude::*;

use demo::Opening;
use scenario::Story;

/// `/`
#[component]
pub(crate) fn HomePage() -> impl IntoView {
    view! { <Opening story=Story::new() /> }
}
