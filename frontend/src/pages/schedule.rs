//! `/schedule`: shows a failing schedule from `fencepost check`.
//!
//! The schedule comes from a file or, with `?live`, from `cli/check/viewer.mjs`. It has its
//! own format instead of a lab's typed events, because learners choose their own tables.

mod format;
mod report;
mod rows;
mod storage;
mod timeline;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use gloo_timers::future::TimeoutFuture;
use leptos::prelude::*;
use leptos::tachys::html::class::class;
use wasm_bindgen_futures::spawn_local;

use crate::browser::{files, history, prerendered};
use crate::client::api;
use crate::components::file_button::{JSON, file_button};
use crate::components::inline_code::with_code;
use format::Schedule;

/// What `fencepost check` writes for one starter. `cli/tests/package/check.test.mjs` compares them.
const SAMPLE: &str = include_str!("schedule/sample.json");
const FILE_MEGABYTES_MAX: f64 = 8.0;
const POLL_MS: u32 = 1_000;

#[derive(Clone, Copy)]
struct Viewer {
    schedule: RwSignal<Option<Arc<Schedule>>>,
    error: RwSignal<Option<String>>,
    /// Whether the page is following a running checker.
    is_live: RwSignal<bool>,
}

impl Viewer {
    /// Shows a schedule and saves it for a reload. On an error, the previous schedule stays.
    fn show(self, text: Result<String, String>) {
        let result = text.and_then(|text| {
            self.schedule.set(Some(Arc::new(Schedule::parse(&text)?)));
            history::save(&text);
            Ok(())
        });
        self.error.set(result.err());
    }

    /// Polls the checker for its latest result until it stops responding.
    async fn follow_checker(self) {
        let mut previous = String::new();
        while let Ok(text) = api::file("/api/schedule").await {
            match text.as_str() {
                _ if text == previous => {}
                "null" => {
                    self.schedule.set(None);
                    self.error.set(None);
                }
                _ => self.show(Ok(text.clone())),
            }
            previous = text;
            TimeoutFuture::new(POLL_MS).await;
        }
        self.is_live.set(false);
        self.error.set(Some(
            "`fencepost check` is not responding, so this page no longer updates. Run it again, \
             or open a schedule file."
                .to_owned(),
        ));
    }
}

#[component]
pub(crate) fn SchedulePage() -> impl IntoView {
    let is_live = RwSignal::new(window().location().search().is_ok_and(|query| query == "?live"));
    let viewer = Viewer { schedule: RwSignal::new(None), error: RwSignal::new(None), is_live };
    if is_live.get_untracked() {
        spawn_local(viewer.follow_checker());
    } else if let Some(text) = history::state() {
        viewer.show(Ok(text));
    }
    let open = move |file| spawn_local(async move { viewer.show(read(file).await) });
    let shows_sample = !is_live.get_untracked();
    let report = move || match viewer.schedule.get() {
        Some(schedule) => Some(report::report("Failing schedule", schedule)),
        None if shows_sample => {
            let sample = Schedule::parse(SAMPLE).ok()?;
            Some(report::report("Sample: the starter code of an exercise", Arc::new(sample)))
        }
        None => None,
    };
    let status = move || {
        if viewer.schedule.read().is_some() {
            "This page shows the latest result of your check."
        } else {
            "There is no failing schedule to show. See your terminal for the result."
        }
    };
    view! {
        <main id="main" class="schedule-viewer" tabindex="-1">
            <header data-compact=move || viewer.schedule.read().is_some().then_some("")>
                <div inner_html=prerendered::part("lead")></div>
                <p role="status" hidden=move || !is_live.get()>{status}</p>
                <p hidden=move || is_live.get()>{file_button("Open a schedule file", JSON, open).add_any_attr(class(("primary", true)))}</p>
            </header>
            {move || viewer.error.get().map(|text| view! { <p role="alert">{with_code(&text)}</p> })}
            {report}
        </main>
    }
}

async fn read(file: web_sys::File) -> Result<String, String> {
    if file.size() > FILE_MEGABYTES_MAX * 1e6 {
        return Err(format!(
            "This file exceeds the {FILE_MEGABYTES_MAX} MB limit. Choose the JSON file that \
             `fencepost check` wrote."
        ));
    }
    files::text(&file).await
}
