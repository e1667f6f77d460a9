//! `/room/talk` and `/room/demo`: a room without audience devices. See [`talk`].

use frontend_core::stops::{is_challenge, lesson_file};
use futures_util::future::{join_all, join3};
use leptos::prelude::*;
use lessons::plan::DEMO_MINUTES;
use room::plan::{Content, Plan};
use wasm_bindgen_futures::spawn_local;

use super::course::{self, with_course};
use super::plan_document::saved_plan;
use super::{DEMO, Joined, TALK};
use crate::chunks::load;
use crate::client::api;
use crate::client::searcher::Searcher;
use crate::room::connection::RoomConnection;
use crate::room::present_mode::keep_presenting;
use crate::room::talk;

pub(crate) fn talk_page() -> AnyView {
    present(talk::open(TALK, saved_plan(TALK).unwrap_or_default()))
}

/// Starts the demo with this browser's edits, or continues it after a reload.
pub(super) fn demo_page() -> AnyView {
    with_course(|course| {
        let built_in = || course.built_in(DEMO_MINUTES).map(|plan| course.expand(&plan));
        let plan = saved_plan(DEMO).or_else(built_in);
        let connection = talk::open(DEMO, plan.unwrap_or_default());
        if connection.workshop.read().visit == 0 {
            keep_presenting(DEMO);
        }
        present(connection)
    })
}

fn present(connection: RoomConnection) -> AnyView {
    connection.addresses.refresh();
    Effect::new(move |_| preload(&connection.plan.read()));
    _ = web_sys::Event::new("prepare-for-offline").map(|event| window().dispatch_event(&event));
    view! { <Joined connection /> }.into_any()
}

/// Downloads everything that the plan's stops need. A stop that lacks a file says so when it opens.
pub(super) fn preload(plan: &Plan) {
    let files = plan.stops.iter().filter_map(|stop| match &stop.content {
        Content::Lesson(slug) => Some(lesson_file(slug.as_str())),
        Content::Article(slug) => Some(format!("/articles/{slug}.json")),
        _ => None,
    });
    let files: Vec<_> = files.chain(course::FILES.map(str::to_owned)).collect();
    let has_challenge = plan
        .stops
        .iter()
        .any(|stop| matches!(&stop.content, Content::Lesson(slug) if is_challenge(slug.as_str())));
    if has_challenge {
        // Starting the model checker puts its files into the browser's cache.
        StoredValue::new_local(Searcher::start(|_| ()));
        spawn_local(async { _ = load!(challenge, || {} => fn()).await });
    }
    spawn_local(async move {
        let files = join_all(files.iter().map(|path| api::preload(path)));
        _ = join3(files, load!(simulator, || {} => fn()), load!(panels, || {} => fn())).await;
    });
}
