//! After the last step: the other half, or what to take away and where to go from here.

use std::collections::BTreeMap;
use std::sync::Arc;

use leptos::prelude::*;
use lessons::case::Case;
use lessons::catalogue::Entry;
use lessons::citation::by_paper;
use lessons::lesson::{Lesson, SecondHalf};
use lessons::script::{self, Script};
use protocol::ids::{NodeId, ObjectKind};

use crate::browser::storage::{self, Progress};
use crate::chunks::lazy_view;
use crate::client::api;
use crate::components::case_link::citation;
use crate::components::experiment;
use crate::components::icon::Icon;
use crate::components::inline_code::with_code;
use crate::loading::arrival;
use crate::pages::lesson::experiments::availability::Share;
use crate::pages::lesson::experiments::threshold::edge;
use crate::pages::lesson::experiments::throughput::Ladder;
use crate::pages::lesson::next::WAY_ON;
use crate::room::context::{InRoom, Role};
use crate::session::Session;
use crate::session::open::Start;

/// The other half from its first step on; what it has in common with the first is run at once.
fn half(session: Session, then: &SecondHalf) -> Start {
    let found = session.script().find_step(&then.variant, &then.from).map(|(_, up_to)| up_to);
    let up_to = found.unwrap_or(0);
    Start { variant: Some(then.variant.clone()), up_to, and_on: up_to > 0 }
}

/// Whether somebody else goes on, and this page follows.
fn is_led() -> bool {
    use_context::<InRoom>().is_some_and(|room| room.role == Role::Attendee)
}

/// Between the halves: what is different from now on, and a way to the step where it shows.
fn second_half(session: Session, lesson: &Lesson, then: &SecondHalf) -> AnyView {
    let variant = lesson.variants.iter().find(|one| one.id == then.variant);
    let (title, html) =
        variant.map(|one| (one.title.clone(), one.html.clone())).unwrap_or_default();
    let start = half(session, then);
    let from = lesson.step(&then.from).map(|step| step.title.clone()).unwrap_or_default();
    let stop = if from.ends_with('?') { "" } else { "." };
    let how = match start.up_to {
        0 => "Part 2 starts from the beginning, in a new lab.".to_owned(),
        _ => format!(
            "Part 2 runs in a new lab and fast-forwards through the steps you have seen. Next: \
             {from}{stop}"
        ),
    };
    view! {
        <div data-testid="second-half">
            <p class="eyebrow">"Part 2"</p>
            <h1 class="serif">{title}</h1>
            <div class="text" inner_html=html></div>
            <p class="text">{how}</p>
            {(!is_led()).then(|| view! {
                <button
                    id=WAY_ON
                    class="button primary large"
                    type="button"
                    on:click=move |_| session.start(start.clone())
                >
                    "Continue"
                    <Icon name="next" />
                </button>
            })}
            {edge(&lesson.entry.slug)}
        </div>
    }
    .into_any()
}

pub(super) fn debrief(session: Session, lesson: &Arc<Lesson>, variant: &str) -> AnyView {
    let room = use_context::<InRoom>();
    // Everyone in a room sees Part 2, whatever they have finished on their own.
    let finished = if room.is_some() { Vec::new() } else { storage::finished(&lesson.entry.slug) };
    let planned = room.filter(|room| room.has_other_stops() || !lesson.entry.is_numbered());
    let is_ahead =
        |then: &&SecondHalf| then.variant != variant && !finished.contains(&then.variant);
    if let Some(then) = lesson.then.as_ref().filter(is_ahead) {
        return second_half(session, lesson, then);
    }
    let others = lesson.variants.iter().filter(|one| one.id != variant).map(|other| {
        let then = lesson.then.as_ref().filter(|then| then.variant == other.id);
        let whole = || Start { variant: Some(other.id.clone()), ..Start::default() };
        let start = then.map_or_else(whole, |then| half(session, then));
        let run = move |_| session.start(start.clone());
        view! {
            <button class="button" type="button" on:click=run>{other.title.clone()}</button>
        }
    });
    let others: Vec<_> = others.collect();
    let sources = lesson.sources.iter().map(|source| {
        view! {
            <li>
                {source.label.clone()} ": "
                <code>{format!("{} ({}:{})", source.anchor, source.file, source.line)}</code>
            </li>
        }
    });
    let sources = sources.collect_view();
    let cases = lesson.cases.iter().map(|Case { source, says, .. }| {
        view! { <li>{with_code(says)} " (" {citation(source)} ")"</li> }
    });
    let cases = cases.collect_view();
    let papers: String = by_paper(&lesson.paper)
        .into_iter()
        .map(|(paper, sections)| format!("{} {sections}. ", paper.name))
        .collect();
    let number = lesson.entry.number;
    view! {
        <div class="debrief">
            <p class="eyebrow">"Key takeaways"</p>
            <h1 class="serif">{lesson.entry.title.clone()}</h1>
            <div
                class="text"
                data-testid="debrief"
                node_ref=experiment::places()
                inner_html=lesson.debrief_html.clone()
            ></div>
            {edge(&lesson.entry.slug)}
            {lesson.measure.as_deref().and_then(|text| script::parse(text).ok()).map(|script| {
                // What is counted are transfers, or operations of shards.
                let is_shard = |node: &NodeId| node.object_kind() == Some(ObjectKind::Shard);
                if script.cast.objects.iter().any(is_shard) {
                    lazy_view!(simulator, |script: Script| view! { <Ladder script /> })
                } else {
                    lazy_view!(simulator, |script: Script| view! { <Share script /> })
                }
            })}
            {match number {
                _ if planned.is_some() => planned.map(|room| (room.hooks.next_stop)(room, WAY_ON)).into_any(),
                0 if lesson.entry.slug.is_empty() => ().into_any(),
                0 if !lesson.entry.is_numbered() => {
                    view! { <p><a id=WAY_ON href="/">"All lessons"</a></p> }.into_any()
                }
                _ => view! { <NextLesson number=number /> }.into_any(),
            }}
            {(!others.is_empty() && !is_led())
                .then(|| {
                    view! {
                        <h2 class="eyebrow">"Run another variant"</h2>
                        <div class="actions">{others}</div>
                    }
                })}
            {(!lesson.sources.is_empty())
                .then(|| {
                    view! {
                        <h2 class="eyebrow">"In the source code"</h2>
                        <ul class="sources">{sources}</ul>
                    }
                })}
            {(!lesson.cases.is_empty())
                .then(|| {
                    view! {
                        <h2 class="eyebrow">"Related bugs and incidents"</h2>
                        <ul class="sources">{cases}</ul>
                    }
                })}
            {(!lesson.entry.slug.is_empty())
                .then(|| {
                    let last = session.step_ids().last().cloned().unwrap_or_default();
                    let slug = &lesson.entry.slug;
                    let address = format!("/lab#lesson={slug}&variant={variant}&step={last}");
                    // A room stays open behind it.
                    let target = use_context::<InRoom>().map(|_| "_blank");
                    view! {
                        <p>
                            "Does your system work differently? "
                            <a href=address target=target data-testid="to-workbench">
                                "Open this scenario in the Sandbox"
                            </a>
                            " to edit and share it."
                        </p>
                    }
                })}
            <p class="small soft">
                {papers}
                <a href="/claims">"What the papers claim"</a>
                "."
            </p>
        </div>
    }
    .into_any()
}

/// Whether the reader is following the one-hour path: they skipped a lesson before this one, and
/// opened none off the path. Lesson 0 leads to both paths, so it doesn't count.
fn is_on_short_way(course: &[Entry], opened: &BTreeMap<String, Progress>, number: u32) -> bool {
    let is_opened = |entry: &Entry| opened.contains_key(&entry.slug);
    let before = course.iter().filter(|entry| (1..number).contains(&entry.number));
    course.iter().all(|entry| entry.in_an_hour || entry.number == 0 || !is_opened(entry))
        && before.into_iter().any(|entry| !is_opened(entry))
}

#[component]
fn NextLesson(number: u32) -> impl IntoView {
    let room = use_context::<InRoom>();
    if room.is_some_and(|room| room.role != Role::Presenter) {
        // A link would lead out of the room.
        return ().into_any();
    }
    let index = arrival(api::json_file::<Vec<Entry>>("/lessons/index.json"));
    let ways = move || {
        let entries = index.get()?.ok()?;
        let is_short_way =
            number == 0 || entries.iter().any(|entry| entry.number == number && entry.in_an_hour);
        let has_an_hour = is_on_short_way(&entries, &storage::all_progress(), number);
        let ahead = entries.iter().filter(|entry| entry.number > number);
        let next = ahead.clone().min_by_key(|entry| entry.number);
        // Both the one-hour path and the full course end with the production recipes.
        let short = ahead.filter(|entry| entry.in_an_hour).min_by_key(|entry| entry.number);
        let last = || (None, "Production recipes".to_owned());
        let lesson = |entry: &Entry| (Some(entry.slug.clone()), entry.heading());
        let on_short_way = short.map_or_else(last, lesson);
        let on_long_way = next.map_or_else(last, lesson);
        let is_fork = is_short_way && on_short_way != on_long_way;
        let eyebrow = if next.is_some() { "Next lesson" } else { "After the last lesson" };
        let way = |id: Option<&'static str>, eyebrow: &'static str, (slug, title)| {
            let words = view! {
                <span class="eyebrow">{eyebrow}</span>
                <b>{title}</b>
                <Icon name="arrow" />
            };
            let slug: Option<String> = slug;
            match (room, slug) {
                (Some(room), Some(slug)) => view! {
                    <button id=id type="button" on:click=move |_| (room.hooks.open_lesson)(room, &slug)>
                        {words}
                    </button>
                }
                .into_any(),
                (None, Some(slug)) => {
                    view! { <a id=id href=format!("/lessons/{slug}")>{words}</a> }.into_any()
                }
                // The room stays open behind it.
                (Some(_), None) => {
                    view! { <a id=id href="/in-our-system" target="_blank">{words}</a> }.into_any()
                }
                (None, None) => view! { <a id=id href="/in-our-system">{words}</a> }.into_any(),
            }
        };
        let ways = match (is_fork, has_an_hour) {
            (true, true) => vec![
                way(Some(WAY_ON), "Next in the one-hour path", on_short_way),
                way(None, "Next in the full course", on_long_way),
            ],
            (true, false) => vec![
                way(Some(WAY_ON), eyebrow, on_long_way),
                way(None, "Or follow the one-hour path", on_short_way),
            ],
            (false, _) => vec![way(Some(WAY_ON), eyebrow, on_long_way)],
        };
        Some(view! { <div class="next-lesson">{ways}</div> })
    };
    ways.into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(number: u32, in_an_hour: bool) -> Entry {
        let part = lessons::catalogue::Part::LeasesAndFences;
        let (title, summary) = (String::new(), String::new());
        let slug = number.to_string();
        Entry { number, slug, title, part, summary, minutes: 5, available: true, in_an_hour }
    }

    #[test]
    fn whoever_leaves_out_the_others_is_shown_the_short_way_first() {
        let course = [(0, false), (1, false), (2, true), (3, false), (4, true)];
        let course = course.map(|(number, in_an_hour)| entry(number, in_an_hour));
        let opened = |numbers: &[u32]| {
            numbers.iter().map(|number| (number.to_string(), Progress::default())).collect()
        };
        assert!(is_on_short_way(&course, &opened(&[2]), 2));
        assert!(is_on_short_way(&course, &opened(&[2, 4]), 4));
        assert!(is_on_short_way(&course, &opened(&[0, 2]), 2));
        assert!(!is_on_short_way(&course, &opened(&[1, 2]), 2));
        assert!(!is_on_short_way(&course, &opened(&[2, 3, 4]), 4));
    }
}
