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
    set_title("Leases, fences and transactions, live");
    let story = Story::new();
    view! {
        <Header>
            <a class="header-link" href="/lab">"Workbench"</a>
            <Badge watch=story.watch />
        </Header>
        <main id="main" class="home" tabindex="-1">
            <Opening story=story />
            <Catalogue />
            <footer class="home-footer">
                <p>
                    "Every lesson runs on real Durable Objects, in a private lab that deletes itself \
                     after a day without use. "
                    <a href="/labs">"Your own program"</a>
                    " can take part: the "
                    <a href="/api/openapi.json" rel="external">"API"</a>
                    " needs no more than curl. "
                    <a href="/progress">"Your progress"</a>
                    " can be taken to another browser."
                </p>
            </footer>
        </main>
    }
}
