//! Which page an address is, and what every page shares.
//!
//! A link loads its page anew: script and wasm come from the browser's cache, so that is a
//! matter of milliseconds, and a router would be a twentieth of what a first visitor loads.

use leptos::prelude::*;

use crate::client::live::MakeLab;
use crate::client::simulated;
use crate::components::experiment;
use crate::pages::break_it::BreakPage;
use crate::pages::embedded::EmbeddedPage;
use crate::pages::home::HomePage;
use crate::pages::labs::{LabPage, LabsPage};
use crate::pages::lesson::LessonPage;
use crate::pages::not_found::NotFoundPage;
use crate::pages::progress::ProgressPage;
use crate::pages::room::{LeadPage, NotesPage, RoomPage, RoomsPage};
use crate::pages::schedule::SchedulePage;
use crate::pages::workbench::WorkbenchPage;

/// The page.
#[component]
pub(crate) fn App() -> impl IntoView {
    provide_context(MakeLab(simulated::lab));
    let path = web_sys::window().and_then(|window| window.location().pathname().ok());
    let path = path.unwrap_or_default();
    match path.trim_end_matches('/').split('/').collect::<Vec<_>>()[..] {
        [""] => view! { <HomePage /> }.into_any(),
        ["", "break"] => view! { <BreakPage /> }.into_any(),
        ["", "lab"] => view! { <WorkbenchPage /> }.into_any(),
        ["", "embed"] => view! { <EmbeddedPage /> }.into_any(),
        ["", "progress"] => view! { <ProgressPage /> }.into_any(),
        ["", "schedule"] => view! { <SchedulePage /> }.into_any(),
        ["", "labs"] => view! { <LabsPage /> }.into_any(),
        ["", "labs", lab] => view! { <LabPage lab=lab.to_owned() /> }.into_any(),
        ["", "lessons", slug] => view! { <LessonPage slug=slug.to_owned() /> }.into_any(),
        ["", "room"] => view! { <RoomsPage /> }.into_any(),
        ["", "room", code, "lead"] => view! { <LeadPage code=code.to_lowercase() /> }.into_any(),
        ["", "room", code, "notes"] => view! { <NotesPage code=code.to_lowercase() /> }.into_any(),
        ["", "room", code] => view! { <RoomPage code=code.to_lowercase() /> }.into_any(),
        _ => view! { <NotFoundPage /> }.into_any(),
    }
}

/// Makes the experiments in a static article interactive.
#[component]
pub(crate) fn ArticleExperiments() -> impl IntoView {
    provide_context(MakeLab(simulated::lab));
    if let Some(article) = document().get_element_by_id("main") {
        experiment::mount_in(&article);
    }
}
