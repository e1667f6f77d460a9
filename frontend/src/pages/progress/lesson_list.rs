//! Lists the course's lessons, each marked as done, started or not started.

use leptos::prelude::*;
use lessons::catalogue::{Entry, Part};

use super::{Saved, is_done};

pub(super) fn lesson_list(course: &[Entry], saved: &Saved) -> AnyView {
    let parts = Part::ALL.map(|part| part_list(part, course, saved));
    view! { <div class="progress-parts">{Vec::from(parts)}</div> }.into_any()
}

fn part_list(part: Part, course: &[Entry], saved: &Saved) -> AnyView {
    let status = |slug: &str| match saved.get(slug) {
        _ if is_done(saved, slug) => "done",
        Some(saved) if saved.progress.step > 0 => "started",
        _ => "not started",
    };
    let rows: Vec<_> = part.lessons(course).map(|entry| row(entry, status(&entry.slug))).collect();
    view! {
        <section aria-label=part.title()>
            <h2 class="eyebrow">{part.title()}</h2>
            <ol>{rows}</ol>
        </section>
    }
    .into_any()
}

fn row(entry: &Entry, status: &'static str) -> AnyView {
    view! {
        <li data-status=status>
            <span class="entry-number mono">{entry.number}</span>
            <a href=format!("/lessons/{}", entry.slug)>{entry.title.clone()}</a>
            <span class="progress-status">{status}</span>
        </li>
    }
    .into_any()
}
