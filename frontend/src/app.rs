//! Chooses the page for the current URL.
//!
//! There is no router: a link loads a new document, and the wasm comes from the browser's cache.

use std::hint::black_box;

use futures_util::FutureExt as _;
use leptos::prelude::*;

use crate::browser::prerendered;
use crate::chunks::{lazy_view, load};
use crate::components::experiment;
use crate::pages::challenge::ChallengePage;
use crate::pages::embed::EmbedPage;
use crate::pages::labs::{LabPage, LabsPage};
use crate::pages::lesson::LessonPage;
use crate::pages::model_checker::ModelCheckerPage;
use crate::pages::not_found::NotFoundPage;
use crate::pages::progress::ProgressPage;
use crate::pages::room::{
    DEMO, NotesPage, RemotePage, RoomPage, RoomsPage, TALK, script_page, talk_page,
};
use crate::pages::sandbox::SandboxPage;
use crate::pages::schedule::SchedulePage;
use crate::{compiler, running};

#[component]
pub(crate) fn App() -> impl IntoView {
    keep_first_pages_whole();
    prerendered::retain();
    let path = window().location().pathname().unwrap_or_default();
    match segments(&path)[..] {
        [] => lazy_view!(running, || running::home()),
        ["lessons", ..] => lazy_view!(lesson, |path: String| lesson_page(&path)),
        ["challenges", slug] => {
            let slug = slug.to_owned();
            lazy_view!(challenge, |slug: String| view! { <ChallengePage slug /> })
        }
        ["room", ..] => lazy_view!(room, |path: String| room_page(&path)),
        _ => lazy_view!(tools, |path: String| tool_page(&path)),
    }
}

fn segments(path: &str) -> Vec<&str> {
    path.trim_end_matches('/').split('/').skip(1).collect()
}

fn lesson_page(path: &str) -> AnyView {
    match segments(path)[..] {
        [_, slug] => view! { <LessonPage slug=slug.to_owned() /> }.into_any(),
        _ => view! { <NotFoundPage /> }.into_any(),
    }
}

fn room_page(path: &str) -> AnyView {
    match segments(path)[..] {
        [_] | [_, DEMO] => compiler::before(|| view! { <RoomsPage /> }.into_any()),
        [_, TALK] => compiler::before(talk_page),
        [_, TALK, "script"] => compiler::before(script_page),
        [_, code, "lead"] => view! { <RemotePage code=code.to_lowercase() /> }.into_any(),
        [_, code, "notes"] => view! { <NotesPage code=code.to_lowercase() /> }.into_any(),
        [_, code] => view! { <RoomPage code=code.to_lowercase() /> }.into_any(),
        _ => view! { <NotFoundPage /> }.into_any(),
    }
}

fn tool_page(path: &str) -> AnyView {
    match segments(path)[..] {
        ["break"] => view! { <ModelCheckerPage /> }.into_any(),
        ["lab"] => compiler::before(|| view! { <SandboxPage /> }.into_any()),
        ["embed"] => view! { <EmbedPage /> }.into_any(),
        ["progress"] => view! { <ProgressPage /> }.into_any(),
        ["schedule"] => view! { <SchedulePage /> }.into_any(),
        ["labs"] => view! { <LabsPage /> }.into_any(),
        ["labs", lab] => view! { <LabPage lab=lab.to_owned() /> }.into_any(),
        _ => view! { <NotFoundPage /> }.into_any(),
    }
}

/// Makes later chunks depend on the whole home page and the whole lesson page. Nothing is downloaded:
/// the futures never run.
///
/// The splitter writes one file for each combination of chunks that share code. These two pages
/// would otherwise be spread over dozens of files, which compress worse than a few.
fn keep_first_pages_whole() {
    type Home = fn() -> AnyView;
    type Lesson = fn(&str) -> AnyView;
    drop(black_box((
        load!(simulator, running::home => Home).boxed_local(),
        load!(room, lesson_page => Lesson).boxed_local(),
        load!(panels, (running::home, lesson_page) => (Home, Lesson)).boxed_local(),
        load!(challenge, (running::home, lesson_page) => (Home, Lesson)).boxed_local(),
        load!(compiler, (running::home, lesson_page) => (Home, Lesson)).boxed_local(),
        load!(tools, (running::home, lesson_page) => (Home, Lesson)).boxed_local(),
    )));
}

/// Makes the experiments in a static article interactive.
#[component]
pub(crate) fn ArticleExperiments() -> impl IntoView {
    if let Some(article) = document().get_element_by_id("main") {
        experiment::mount_in(&article);
    }
}
