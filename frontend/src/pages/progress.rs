//! How far one has come, and the way to take that to another browser: a file.

use std::collections::BTreeMap;

use leptos::prelude::*;
use serde::{Deserialize, Serialize};
use wasm_bindgen_futures::{JsFuture, spawn_local};

use crate::browser::storage::{self, ExportedProgress};
use crate::browser::tab_title::set_title;
use crate::sharing::file;

/// The newest form of the file that this page reads.
const FORMAT: u32 = 1;

#[derive(Serialize, Deserialize)]
struct File {
    progress: u32,
    #[serde(default)]
    lessons: serde_json::Value,
}

/// `/progress`
#[component]
pub(crate) fn ProgressPage() -> impl IntoView {
    set_title("Your progress");
    let taken = RwSignal::new(storage::export_progress());
    let said = RwSignal::new(None::<Result<String, String>>);
    let summary = move || {
        let taken = taken.read();
        let n_done = taken.values().filter(|one| one.progress.is_done()).count();
        match taken.len() {
            0 => "You have not opened a lesson in this browser yet.".to_owned(),
            n => format!("Lessons in this browser: {n} opened, {n_done} finished."),
        }
    };
    let save = move |_| {
        file::save("fencepost-progress.json", "application/json", write(&taken.read()).as_bytes())
    };
    let open = move |event: leptos::ev::Event| {
        let Some(file) = file::chosen(&event) else { return };
        spawn_local(async move {
            let text = JsFuture::from(file.text()).await.ok().and_then(|text| text.as_string());
            let read = read(&text.unwrap_or_default());
            said.set(Some(read.map(|lessons| {
                let n = lessons.len();
                storage::import_progress(lessons);
                taken.set(storage::export_progress());
                format!("Lessons imported: {n}. Your existing progress was kept.")
            })));
        });
    };
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Your progress"</p>
            <h1 class="serif">"Move your progress to another browser"</h1>
            <p class="serif" data-testid="progress">{summary}</p>
            <p>
                <button class="button primary large" type="button" data-testid="save-progress" on:click=save>
                    "Export progress"
                </button>
            </p>
            <p>
                <label>
                    "In the other browser, import the file: "
                    <input type="file" accept=".json,application/json" data-testid="open-progress" on:change=open />
                </label>
            </p>
            {move || {
                said.get().map(|said| match said {
                    Ok(text) => view! { <p role="status">{text}</p> }.into_any(),
                    Err(text) => view! { <p role="alert">{text}</p> }.into_any(),
                })
            }}
            <p><a href="/">"All lessons"</a></p>
        </main>
    }
}

fn write(lessons: &BTreeMap<String, ExportedProgress>) -> String {
    let lessons = serde_json::to_value(lessons).unwrap_or_default();
    serde_json::to_string_pretty(&File { progress: FORMAT, lessons }).unwrap_or_default()
}

/// What the file says, or what is wrong with it.
fn read(text: &str) -> Result<BTreeMap<String, ExportedProgress>, String> {
    let none = || {
        "This is not a progress file, or it is incomplete. Choose a file exported from this page."
            .to_owned()
    };
    let file: File =
        serde_json::from_str(text.trim_start_matches('\u{feff}')).map_err(|_| none())?;
    if file.progress > FORMAT {
        return Err(
            "This file is from a newer release. Import it on an up-to-date deployment.".to_owned()
        );
    }
    let lessons: BTreeMap<String, ExportedProgress> =
        protocol::json::from_value(&file.lessons).map_err(|_| none())?;
    let is_name = |slug: &String| {
        let is_letter = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        slug.len() <= 60 && slug.chars().all(is_letter)
    };
    let is_possible = |taken: &ExportedProgress| {
        taken.progress.step <= taken.progress.of && taken.progress.of < 100
    };
    if !lessons.iter().all(|(slug, taken)| is_name(slug) && is_possible(taken)) {
        return Err(none());
    }
    Ok(lessons)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::browser::storage::Progress;

    #[test]
    fn the_file_has_no_lab_in_it_and_is_read_again() {
        let taken = ExportedProgress {
            progress: Progress { step: 3, of: 8 },
            finished: vec!["strict".into()],
        };
        let lessons = BTreeMap::from([("the-fence".to_owned(), taken)]);
        let text = write(&lessons);
        assert_eq!(read(&text), Ok(lessons));
        assert!(!text.contains("lab"), "{text}");
        let says = |text: &str, what: &str| {
            assert!(read(text).is_err_and(|why| why.contains(what)), "{text}")
        };
        says(&text[..40], "it is incomplete");
        says(&text.replace("\"progress\": 1", "\"progress\": 2"), "a newer release");
        says(&text.replace("\"of\": 8", "\"of\": 2"), "not a progress file");
        says(&text.replace("the-fence", "The Fence"), "not a progress file");
    }
}
