//! The page between a lesson's two parts, which says what changes in Part 2.

use leptos::prelude::*;
use lessons::lesson::Lesson;

use super::is_attendee;
use crate::chunks::lazy_view;
use crate::components::diagram::Diagram;
use crate::components::icon::Icon;
use crate::pages::lesson::next::CONTINUE_BUTTON;
use crate::pages::lesson::paper::variant_title;
use crate::session::outline::{Page, Part};
use crate::session::{Session, empty_playback};

pub(super) fn announcement(session: Session, lesson: &Lesson) -> AnyView {
    let Some(outline) = session.outline() else { return ().into_any() };
    let id = outline.variant(Part::Two);
    let html =
        lesson.variants.iter().find(|variant| variant.id == id).map(|found| found.html.clone());
    let script = session.script();
    let title = script.steps_of(id).nth(outline.n_shared).map_or("", |step| &step.title);
    let explanation = match outline.n_shared {
        0 => format!("Part 2 runs in a new lab. Next: “{title}”"),
        _ => format!(
            "Part 2 runs in a new lab, and fast-forwards to where it differs. Next: “{title}”"
        ),
    };
    view! {
        <div data-testid="second-half">
            <p class="eyebrow">"Part 2"</p>
            <h1 class="serif">{variant_title(lesson, id)}</h1>
            <div class="text" inner_html=html.unwrap_or_default()></div>
            {(!is_attendee()).then(|| view! {
                <button
                    id=CONTINUE_BUTTON
                    class="button primary large"
                    type="button"
                    on:click=move |_| session.start_part_two()
                >
                    "Continue"
                    <Icon name="next" />
                </button>
            })}
            <p class="small soft">{explanation}</p>
        </div>
    }
    .into_any()
}

/// Part 2's objects and rules before its first step. It replaces Part 1's diagram beside the
/// announcement, which describes the new rules.
#[component]
pub(in crate::pages::lesson) fn PartTwoPreview(session: Session) -> impl IntoView {
    let is_shown = Memo::new(move |_| session.page() == Page::PartTwo);
    move || is_shown.get().then(|| lazy_view!(panels, |session: Session| preview(session)))
}

fn preview(session: Session) -> Option<impl IntoView> {
    let outline = session.outline()?;
    let log = empty_playback(&session.script(), outline.variant(Part::Two));
    let (snapshot, playback) = (Signal::stored(log.snapshot_at(0)), Signal::stored(log));
    let caption = Signal::derive(|| Some("Part 2, before its first step.".to_owned()));
    Some(view! {
        <section class="figure preview" aria-label="Preview of Part 2">
            <Diagram playback snapshot caption />
        </section>
    })
}
