//! Loads the material that a plan can include.

use frontend_core::stops::{self, challenge_entry, with_short_versions};
use futures_util::future::try_join4;
use leptos::prelude::*;
use lessons::catalog::Entry;
use lessons::challenge::ChallengeSummary;
use lessons::plan::{self, PresenterGuide};
use room::plan::Plan;

use crate::client::api::{self, ApiError};
use crate::loading::{load_into, start_loading};
use crate::room::widgets::failed_load;

const GUIDE: &str = "/presenter-guide.json";
const LESSONS: &str = "/lessons/index.json";
const CHALLENGES: &str = "/challenges/index.json";
const PLANS: &str = "/plans.json";
/// The files that [`with_course`] reads.
pub(super) const FILES: [&str; 4] = [GUIDE, LESSONS, CHALLENGES, PLANS];

#[derive(Clone, Copy)]
pub(super) struct Course {
    /// The lessons, each followed by its short versions, and then the challenges.
    pub(super) entries: StoredValue<Vec<Entry>>,
    pub(super) guide: StoredValue<PresenterGuide>,
    /// The built-in plans.
    pub(super) plans: StoredValue<Vec<plan::Plan>>,
}

impl Course {
    /// The built-in plan of this duration.
    pub(super) fn built_in(self, minutes: u32) -> Option<plan::Plan> {
        self.plans.read_value().iter().find(|plan| plan.minutes == minutes).cloned()
    }

    /// A built-in plan with its titles, slides and notes, as a room stores it.
    pub(super) fn expand(self, plan: &plan::Plan) -> Plan {
        stops::built_in(&self.entries.read_value(), &self.guide.read_value(), plan)
    }
}

pub(super) async fn load_guide() -> Result<PresenterGuide, ApiError> {
    api::json_file(GUIDE).await
}

async fn load() -> Result<(Vec<Entry>, PresenterGuide, Vec<plan::Plan>), ApiError> {
    let (guide, lessons, challenges, plans): (_, _, Vec<ChallengeSummary>, _) = try_join4(
        load_guide(),
        api::json_file(LESSONS),
        api::json_file(CHALLENGES),
        api::json_file(PLANS),
    )
    .await?;
    let mut entries = with_short_versions(lessons, &guide);
    entries.extend(challenges.into_iter().map(challenge_entry));
    Ok((entries, guide, plans))
}

/// Shows `content` once the list of lessons has loaded.
pub(super) fn with_course(content: impl Fn(Course) -> AnyView + Send + 'static) -> AnyView {
    let course = start_loading(load());
    (move || match course.get() {
        None => view! { <p class="soft" aria-busy="true">"Loading the lessons…"</p> }.into_any(),
        Some(Err(error)) => failed_load(error.to_string(), move || load_into(course, load())),
        Some(Ok((entries, guide, plans))) => untrack(|| {
            content(Course {
                entries: StoredValue::new(entries),
                guide: StoredValue::new(guide),
                plans: StoredValue::new(plans),
            })
        }),
    })
    .into_any()
}
