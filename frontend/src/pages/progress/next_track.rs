//! The lessons to take next: the rest of the one-hour path, or else an unfinished track.

use leptos::prelude::*;
use lessons::catalog::path;
use lessons::catalog::track::{self, Place};
use lessons::catalog::{self, Entry};
use lessons::manifest::APPENDIX;

use super::{Saved, is_done};

pub(super) fn next_track(course: &[Entry], saved: &Saved) -> AnyView {
    let unfinished: Vec<_> = path::lessons().filter(|slug| !is_done(saved, slug)).collect();
    let (title, slugs) = match unfinished.as_slice() {
        [] => match track::suggest(|slug| is_done(saved, slug)) {
            Some(track) => (track.question, track.lessons),
            None => (
                "You finished every track. The appendix has the papers' details.",
                APPENDIX.lessons,
            ),
        },
        slugs => ("Finish the one-hour path", slugs),
    };
    let row = |slug: &&str| {
        let entry = catalog::find(course, slug)?;
        let is_done = is_done(saved, slug);
        let status = if is_done { "done".to_owned() } else { format!("{} min", entry.minutes) };
        Some(view! {
            <li data-status=is_done.then_some("done")>
                <span class="soft">{Place::of(slug).map(|place| place.number)}</span>
                <a href=format!("/lessons/{slug}")>{entry.title.clone()}</a>
                <span class="progress-status">{status}</span>
            </li>
        })
    };
    let next = slugs.iter().find(|slug| !is_done(saved, slug)).map(|slug| {
        view! { <a class="button primary" href=format!("/lessons/{slug}")>"Start the next lesson"</a> }
    });
    view! {
        <section class="results-track" aria-label="Take next">
            <a class="all-tracks" href="/#lessons">"All tracks"</a>
            <p class="eyebrow">"Take next"</p>
            <h3 class="serif">{title}</h3>
            {next}
            <ol>{slugs.iter().map(row).collect_view()}</ol>
        </section>
    }
    .into_any()
}
