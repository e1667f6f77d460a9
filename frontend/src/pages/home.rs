//! The home page's interactive demo. The rest of the page is static HTML.

mod clients;
mod demo;
mod scenario;

use leptos::prelude::*;

use demo::Demo;
use scenario::DemoState;

/// `/`
#[component]
pub(crate) fn HomePage() -> impl IntoView {
    view! { <Demo demo=DemoState::new() /> }
}
