//! Loads the lessons that a plan can include.

use leptos::prelude::*;
use lessons::catalogue::Entry;

use crate::client::api;
use crate::loading::start_loading;

/// The list of lessons.
pub(super) type Course = StoredValue<Vec<Entry>>;

/// Shows `content` once the list of lessons has loaded.
pub(super) fn with_course(content: impl Fn(Course) -> AnyView + Send + 'static) -> AnyView {
    let course = start_loading(api::json_file::<Vec<Entry>>("/lessons/index.json"));
    (move || match course.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the lessons…"</p> }.into_any(),
        Some(Err(error)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
        Some(Ok(course)) => untrack(|| content(StoredValue::new(course))),
    })
    .into_any()
}
