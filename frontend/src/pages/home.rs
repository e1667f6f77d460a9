//! The home page's opening scenario. The rest of the page is static HTML.

mod actors;
mod scene;
mod story;

use leptos::prelude::*;

use scene::Opening;
use story::Story;

/// `/`
#[component]
pub(crate) fn HomePage() -> impl IntoView {
    view! { <Opening story=Story::new() /> }
}
