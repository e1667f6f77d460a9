//! The first page: a scene to break before reading a word, then the course.

mod actors;
mod catalogue;
mod scene;
mod story;

use leptos::prelude::*;

use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::header::Header;

use catalogue::Catalogue;
use scene::Opening;
use story::Story;

/// `/`
#[component]
pub(crate) fn HomePage() -> impl IntoView {
    set_title("Leases, fencing tokens and two-phase commit");
    let story = Story::new();
    view! {
        <Header>
            <a class="header-link" href="/lab">"Sandbox"</a>
            <Badge watch=story.watch />
        </Header>
        <main id="main" class="home" tabindex="-1">
            <Opening story=story />
            <Catalogue />
            <footer class="home-footer">
                <p>
                    "Every lesson runs in a private lab: an isolated set of Durable Objects that \
                     is deleted after a day of inactivity. "
                    <a href="/labs">"Connect your client"</a>
                    " to a lab, or call the "
                    <a href="/api/openapi.json" rel="external">"HTTP API"</a>
                    " with curl. "
                    <a href="/progress">"Your progress"</a>
                    " can be exported to another browser."
                </p>
            </footer>
        </main>
    }
}
