//! Shows results and progress, and moves them between browsers as a file.

mod function;
mod groups;
mod next_track;
mod questions;
mod results;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use frontend_core::stops::is_challenge;
use leptos::prelude::*;
use lessons::catalog::Entry;
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::spawn_local;

use crate::browser::files;
use crate::browser::storage::{self, ExportedProgress};
use crate::browser::tab_title::set_title;
use crate::client::api;
use crate::components::file_button::{JSON, file_button};
use crate::loading::{load_into, start_loading};
use crate::sharing::file;
use groups::{continue_link, groups};
use results::{has_results, results};

/// Saved progress, by slug.
type Saved = BTreeMap<String, ExportedProgress>;

/// The format version that this page writes, and the newest one that it reads.
const FORMAT_VERSION: u32 = 1;

#[derive(Serialize, Deserialize)]
struct ProgressFile {
    /// The format version.
    progress: u32,
    #[serde(default)]
    lessons: serde_json::Value,
}

/// `/progress`
#[component]
pub(crate) fn ProgressPage() -> impl IntoView {
    set_title("Your progress");
    let progress = RwSignal::new(storage::export_progress());
    let status = RwSignal::new(None::<Result<String, String>>);
    // Progress can change in another tab, or while this page is in the back/forward cache.
    for event in ["storage", "pageshow"] {
        let handle = window_event_listener_untyped(event, move |_| {
            let saved = storage::export_progress();
            if *progress.read_untracked() != saved {
                progress.set(saved);
            }
        });
        on_cleanup(move || handle.remove());
    }
    let summary = move || {
        let progress = progress.read();
        let count = |challenges: bool| {
            let started = progress.iter().filter(|(slug, _)| is_challenge(slug) == challenges);
            let done = started.clone().filter(|(slug, _)| is_done(&progress, slug));
            (started.count(), done.count())
        };
        let lessons = match count(false) {
            (0, _) => "You have not started a lesson in this browser yet.".to_owned(),
            (n, n_done) => format!("Lessons in this browser: {n} opened, {n_done} finished."),
        };
        match count(true) {
            (0, _) => lessons,
            (n, n_done) => format!("{lessons} Challenges: {n} broken, {n_done} fixed."),
        }
    };
    let fetch_course = || async { api::json_file("/lessons/index.json").await.ok() };
    let has_results = Memo::new(move |_| has_results(&progress.read()));
    let show_course = move |course: &Vec<Entry>| {
        let course = StoredValue::new(course.clone());
        view! {
            {move || has_results.get().then(|| results(course.get_value(), progress))}
            <p class="serif" data-testid="progress">{summary}</p>
            <Show when=move || !has_results.get()>
                <p class="soft">"After the one-hour path, this page shows your score and the questions to revisit."</p>
                {move || continue_link(&progress.read())}
            </Show>
            {move || groups(&course.read_value(), &progress.read())}
        }
        .into_any()
    };
    let export = move |_| {
        file::save(
            "fencepost-progress.json",
            "application/json",
            to_json(&progress.read()).as_bytes(),
        )
    };
    let import = move |file: web_sys::File| {
        spawn_local(async move {
            let parsed = files::text(&file).await.and_then(|text| from_json(&text));
            status.set(Some(parsed.map(|lessons| {
                let n_challenges = lessons.keys().filter(|slug| is_challenge(slug)).count();
                let n = lessons.len() - n_challenges;
                storage::import_progress(lessons);
                progress.set(storage::export_progress());
                let challenges = match n_challenges {
                    0 => String::new(),
                    n => format!(" Challenges imported: {n}."),
                };
                format!("Lessons imported: {n}.{challenges} Your existing progress was kept.")
            })));
        });
    };
    view! {
        <main id="main" class="reading progress-page" tabindex="-1">
            <h1 class="serif">"Your progress"</h1>
            {with_retry("the lessons", fetch_course, show_course)}
            <h2 class="serif">"Move your progress to another browser"</h2>
            <p class="soft">"Your progress is saved only in this browser. Export it here, and import the file there."</p>
            <p class="actions">
                <button class="button" type="button" data-testid="save-progress" on:click=export>
                    "Export progress"
                </button>
                {file_button("Import progress", JSON, import)}
            </p>
            {move || {
                status.get().map(|status| match status {
                    Ok(text) => view! { <p role="status">{text}</p> }.into_any(),
                    Err(text) => view! { <p role="alert">{text}</p> }.into_any(),
                })
            }}
        </main>
    }
}

/// Shows the result of `fetch`, or an error that names `subject` and offers a retry.
fn with_retry<T: Send + Sync + 'static, F: Future<Output = Option<T>> + 'static>(
    subject: &'static str,
    fetch: impl Fn() -> F + Copy + Send + 'static,
    show: impl Fn(&T) -> AnyView + Send + 'static,
) -> AnyView {
    let loaded = start_loading(fetch());
    let retry = move |_| load_into(loaded, fetch());
    let content = move || match &*loaded.read() {
        None => view! { <p class="soft">{format!("Loading {subject}…")}</p> }.into_any(),
        Some(Some(value)) => show(value),
        Some(None) => view! {
            <p role="alert">
                {format!("Could not load {subject}. ")}
                <button class="button small" type="button" on:click=retry>"Try again"</button>
            </p>
        }
        .into_any(),
    };
    content.into_any()
}

/// Whether a lesson is done, including its Part 2.
fn is_done(saved: &Saved, slug: &str) -> bool {
    static PARTS: LazyLock<Vec<(String, Option<String>)>> = LazyLock::new(part_two_variants);
    let part_two = PARTS.iter().find(|(lesson, _)| lesson == slug);
    let part_two = part_two.and_then(|(_, variant)| variant.as_deref());
    saved.get(slug).is_some_and(|saved| saved.progress.is_done_with(part_two, &saved.finished))
}

/// Each lesson's slug and Part 2 variant, from the site header.
fn part_two_variants() -> Vec<(String, Option<String>)> {
    let header = document().query_selector("[data-sequence]").ok().flatten();
    let text = header.and_then(|header| header.get_attribute("data-sequence"));
    protocol::json::from_str(&text.unwrap_or_default()).unwrap_or_default()
}

fn to_json(lessons: &Saved) -> String {
    let lessons = serde_json::to_value(lessons).unwrap_or_default();
    serde_json::to_string_pretty(&ProgressFile { progress: FORMAT_VERSION, lessons })
        .unwrap_or_default()
}

/// Parses and validates a progress file. The error is a message for the user.
fn from_json(text: &str) -> Result<Saved, String> {
    let invalid = || {
        "This is not a progress file, or it is incomplete. Choose a file exported from this page."
            .to_owned()
    };
    let file: ProgressFile = serde_json::from_str(text).map_err(|_| invalid())?;
    if file.progress > FORMAT_VERSION {
        return Err(
            "This file is from a newer release. Import it on an up-to-date deployment.".to_owned()
        );
    }
    let lessons: Saved = protocol::json::from_value(&file.lessons).map_err(|_| invalid())?;
    let is_valid_slug = |slug: &String| {
        let is_slug_char = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        slug.len() <= 60 && slug.chars().all(is_slug_char)
    };
    let is_valid_progress = |entry: &ExportedProgress| {
        entry.progress.step <= entry.progress.of
            && entry.progress.of < 100
            && entry.best.len() <= model_checker::challenge::MOVES_MAX
    };
    if !lessons.iter().all(|(slug, entry)| is_valid_slug(slug) && is_valid_progress(entry)) {
        return Err(invalid());
    }
    Ok(lessons)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::browser::storage::Progress;

    #[test]
    fn file_round_trips_without_lab_ids_and_invalid_files_are_rejected() {
        let entry = ExportedProgress {
            progress: Progress { step: 3, of: 8 },
            finished: vec!["strict".into()],
            answers: [("wakes".into(), 1)].into(),
            best: vec!["a".into()],
            code: serde_json::from_str(r#"{"gap": {"shown": "b", "own": ["a", "b"]}}"#).unwrap(),
        };
        let lessons = BTreeMap::from([("the-fence".to_owned(), entry)]);
        let text = to_json(&lessons);
        assert_eq!(from_json(&text), Ok(lessons));
        assert!(!text.contains("lab"), "{text}");
        let assert_error = |text: &str, expected: &str| {
            assert!(from_json(text).is_err_and(|error| error.contains(expected)), "{text}")
        };
        assert_error(&text[..40], "it is incomplete");
        assert_error(&text.replace("\"progress\": 1", "\"progress\": 2"), "a newer release");
        assert_error(&text.replace("\"of\": 8", "\"of\": 2"), "not a progress file");
        assert_error(&text.replace("the-fence", "The Fence"), "not a progress file");
    }
}
