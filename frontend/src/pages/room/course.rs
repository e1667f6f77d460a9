//! Loads the material that a plan can include.

use leptos::prelude::*;
use lessons::catalogue::Entry;
use lessons::challenge::ChallengeSummary;
use lessons::plan::PresenterGuide;

use crate::client::api::{self, ApiError};
use crate::loading::start_loading;
use crate::room::catalog::{challenge_entry, with_short_versions};

#[derive(Clone, Copy)]
pub(super) struct Course {
    /// The lessons, each followed by its short version, and then the challenges.
    pub(super) entries: StoredValue<Vec<Entry>>,
    pub(super) guide: StoredValue<PresenterGuide>,
}

pub(super) async fn load_guide() -> Result<PresenterGuide, ApiError> {
    api::json_file("/presenter-guide.json").await
}

async fn load() -> Result<(Vec<Entry>, PresenterGuide), ApiError> {
    let guide = load_guide().await?;
    let mut entries = with_short_versions(api::json_file("/lessons/index.json").await?, &guide);
    let challenges: Vec<ChallengeSummary> = api::json_file("/challenges/index.json").await?;
    entries.extend(challenges.into_iter().map(challenge_entry));
    Ok((entries, guide))
}

/// Shows `content` once the list of lessons has loaded.
pub(super) fn with_course(content: impl Fn(Course) -> AnyView + Send + 'static) -> AnyView {
    let course = start_loading(load());
    (move || match course.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the lessons…"</p> }.into_any(),
        Some(Err(error)) => view! { <p role="alert">{error.to_string()}</p> }.into_any(),
        Some(Ok((entries, guide))) => untrack(|| {
            content(Course { entries: StoredValue::new(entries), guide: StoredValue::new(guide) })
        }),
    })
    .into_any()
}
