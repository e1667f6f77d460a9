//! A lesson's last page: the key takeaways and the next lesson.

use std::sync::Arc;

use leptos::prelude::*;
use lessons::catalog::short::is_short;
use lessons::lesson::{Lesson, SecondHalf};
use lessons::papers::case::Case;
use lessons::papers::citation::by_paper;
use script::Script;

use super::next_lesson::{NextLesson, track_end};
use super::{is_attendee, selectable_variants};
use crate::chunks::lazy_view;
use crate::components::case_link::citation;
use crate::components::experiment;
use crate::components::inline_code::with_code;
use crate::pages::lesson::availability::AvailabilityExperiment;
use crate::pages::lesson::compare::compare_button;
use crate::pages::lesson::next::CONTINUE_BUTTON;
use crate::room::context::InRoom;
use crate::session::Session;

pub(super) fn debrief(session: Session, lesson: &Arc<Lesson>, variant: &str) -> AnyView {
    let (lesson, variant) = (Arc::clone(lesson), variant.to_owned());
    view! {
        <div class="debrief">
            {track_end(&lesson.entry.slug)}
            <p class="eyebrow">"Key takeaways"</p>
            <h1 class="serif">{lesson.entry.title.clone()}</h1>
            <div
                class="text"
                data-testid="debrief"
                node_ref=experiment::container_ref()
                inner_html=lesson.debrief_html.clone()
            ></div>
            {lazy_view!(panels, |session: Session, lesson: Arc<Lesson>, variant: String| {
                follow_up(session, &lesson, &variant)
            })}
        </div>
    }
    .into_any()
}

/// Offers the lesson's side topics, apart from one that the learner has just been through.
fn optional_endings(session: Session, lesson: &Lesson, open_variant: &str) -> Option<AnyView> {
    if is_attendee() {
        return None;
    }
    let offer = |SecondHalf { variant, from }| {
        let prose = lesson.variants.iter().find(|prose| prose.id == variant)?;
        let run = move |_| {
            session.follow_link(&variant, &from);
            session.rerun_from(session.step.get_untracked());
        };
        Some(view! {
            <h2 class="eyebrow">"Optional ending"</h2>
            <div class="text small" inner_html=prose.html.clone()></div>
            <div class="actions">
                <button class="button" type="button" on:click=run>
                    {prose.title.clone()}
                </button>
            </div>
        })
    };
    let others = lesson.endings.iter().filter(|ending| ending.variant != open_variant);
    Some(others.cloned().map(offer).collect_view().into_any())
}

/// What follows the takeaways: experiments, the next lesson, other variants and sources.
fn follow_up(session: Session, lesson: &Lesson, variant: &str) -> AnyView {
    let room = use_context::<InRoom>();
    if let Some(room) = room.filter(|_| is_short(&lesson.entry.slug)) {
        return (room.hooks.next_stop)(room, CONTINUE_BUTTON);
    }
    let room_with_plan = room.filter(|room| room.has_other_stops());
    let variants = selectable_variants(lesson);
    let others = variants.iter().filter(|other| other.id != variant).map(|other| {
        let id = other.id.clone();
        let run = move |_| session.run_variant(&id);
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
    let more = view! {
        {(!others.is_empty() && !is_attendee())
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
                let last = untrack(|| session.step_ids()).last().cloned().unwrap_or_default();
                let slug = &lesson.entry.slug;
                let url = format!("/lab#lesson={slug}&variant={variant}&step={last}");
                // In a room, open a new tab so that the room stays open.
                let target = use_context::<InRoom>().map(|_| "_blank");
                view! {
                    <p>
                        "Does your system work differently? "
                        <a href=url target=target data-testid="to-workbench">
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
    }
    .into_any();
    view! {
        {lesson.measure.as_deref().and_then(|text| script::parse(text).ok()).map(|script| {
            lazy_view!(simulator, |script: Script| view! { <AvailabilityExperiment script /> })
        })}
        {match room_with_plan {
            Some(room) => (room.hooks.next_stop)(room, CONTINUE_BUTTON),
            None if lesson.entry.slug.is_empty() => ().into_any(),
            None => view! { <NextLesson slug=lesson.entry.slug.clone() /> }.into_any(),
        }}
        {(!is_attendee()).then(|| compare_button(session))}
        {optional_endings(session, lesson, variant)}
        {match lesson.entry.is_story() {
            true => view! { <details class="reference"><summary>"Other variants, sources and related bugs"</summary>{more}</details> }.into_any(),
            false => more,
        }}
    }
    .into_any()
}
