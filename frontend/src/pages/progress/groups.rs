//! How much of the one-hour path and of each track is done, and which lesson comes next.

use leptos::prelude::*;
use lessons::catalog::{self, Entry};
use lessons::catalog::{path, track};

use super::{Saved, is_done};

pub(super) fn groups(course: &[Entry], saved: &Saved) -> AnyView {
    let tracks = track::all().map(|track| (track.name, catalog::of_track(course, track)));
    let all = [("The one-hour path", catalog::of_path(course))].into_iter().chain(tracks);
    let cards: Vec<_> = all.map(|(name, entries)| card(name, &entries, saved)).collect();
    view! { <ul class="cards progress-groups">{cards}</ul> }.into_any()
}

/// Leads to the first unfinished lesson of the one-hour path.
pub(super) fn continue_link(saved: &Saved) -> Option<AnyView> {
    let next = path::lessons().find(|slug| !is_done(saved, slug))?;
    let is_started = path::lessons().any(|slug| saved.contains_key(slug));
    let label = if is_started { "Continue the one-hour path" } else { "Start the one-hour path" };
    let link = view! { <a class="button primary" href=format!("/lessons/{next}")>{label}</a> };
    Some(view! { <p class="actions">{link}</p> }.into_any())
}

fn card(name: &'static str, entries: &[&Entry], saved: &Saved) -> AnyView {
    let status = |entry: &Entry| match saved.get(&entry.slug) {
        _ if is_done(saved, &entry.slug) => "done",
        Some(saved) if saved.progress.step > 0 => "started",
        _ => "not started",
    };
    let segment = |entry: &&Entry| {
        let label = format!("{}: {}", entry.title, status(entry));
        view! { <i role="img" data-status=status(entry) title=label></i> }
    };
    let open: Vec<_> = entries.iter().filter(|entry| !is_done(saved, &entry.slug)).collect();
    let next = open.first().map(|entry| {
        view! { <p>"Next: " <a href=format!("/lessons/{}", entry.slug)>{entry.title.clone()}</a></p> }
    });
    view! {
        <li>
            <h2 class="serif">{name}</h2>
            <div class="progress-segments">{entries.iter().map(segment).collect_view()}</div>
            <p>{format!("{} of {} lessons done", entries.len() - open.len(), entries.len())}</p>
            {next}
        </li>
    }
    .into_any()
}
