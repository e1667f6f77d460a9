//! The text beside the diagram: an introduction, a page for each step, and a debrief.

use std::sync::Arc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use wasm_bindgen::JsCast as _;

use crate::browser::scroll;
use crate::components::prediction::{Grading, PredictionCard};
use crate::figure::PANES;
use crate::pages::lesson::next;
use crate::room::context::{InRoom, Role};
use crate::session::Session;

mod step_result;
mod debrief;
mod introduction;
mod ttl_notice;

use debrief::debrief;
use introduction::introduction;
use step_result::{Rejections, Violations, grading, has_run};
use ttl_notice::TtlNotice;

/// The lesson's text column.
#[component]
pub(super) fn Prose(
    session: Session,
    lesson: Arc<Lesson>,
    #[prop(into)] on_source: Callback<()>,
    /// The ID of the open detail panel.
    pane: RwSignal<&'static str>,
    narrow: RwSignal<bool>,
) -> impl IntoView {
    let node = NodeRef::<leptos::html::Section>::new();
    let page = Memo::new(move |_| (session.step.get(), session.variant.get()));
    Effect::new(move |_| {
        page.track();
        if let Some(node) = node.get() {
            node.set_scroll_top(0);
        }
        // A debrief scrolls `main`, whose offset the browser remembers between visits.
        if !narrow.get_untracked() {
            request_animation_frame(super::scroll_up);
        }
    });
    // Below a debrief, a panel would otherwise open off screen.
    Effect::watch(
        move || pane.track(),
        move |(), _, _| {
            // Resizing the window can change the panel too, and must not scroll.
            let tab_has_focus =
                document().active_element().is_some_and(|element| element.id().starts_with("tab-"));
            if tab_has_focus && untrack(|| session.step.get() > session.n_steps()) {
                scroll::page_to("tab-lanes");
            }
        },
        false,
    );
    let number_of_steps = Memo::new(move |_| session.n_steps());
    let body = move || {
        let (step, variant) = page.get();
        if step == 0 {
            introduction(session, &lesson)
        } else if step > number_of_steps.get() {
            debrief(session, &lesson, &variant)
        } else {
            step_page(session, &lesson, step, &variant, on_source, narrow)
        }
    };
    view! {
        <section
            class="prose"
            aria-label="Lesson"
            tabindex="0"
            on:click=move |event| open_pane(&event, pane)
            node_ref=node
        >
            {body}
        </section>
    }
}

/// Opens a detail panel if the click was on a `#tab-…` link. Focus stays in the text, so the arrow
/// keys still advance the lesson.
fn open_pane(event: &web_sys::MouseEvent, pane: RwSignal<&'static str>) {
    let target = event.target().and_then(|target| target.dyn_into::<web_sys::Element>().ok());
    let link = target.and_then(|element| element.closest("a[href^='#tab-']").ok().flatten());
    let Some(href) = link.and_then(|link| link.get_attribute("href")) else { return };
    let linked_pane = PANES.iter().find(|(id, _)| href.strip_prefix("#tab-") == Some(id));
    if let Some((id, _)) = linked_pane {
        event.prevent_default();
        pane.set(id);
        // In a debrief and on a phone, the panel is below the text.
        scroll::page_to(&format!("tab-{id}"));
    }
}

fn step_page(
    session: Session,
    lesson: &Arc<Lesson>,
    step: usize,
    variant: &str,
    on_source: Callback<()>,
    narrow: RwSignal<bool>,
) -> AnyView {
    let ids = untrack(|| session.step_ids());
    let n_steps = ids.len();
    let Some(prose) = ids.get(step - 1).and_then(|id| lesson.step(id)) else {
        return ().into_any();
    };
    let is_attendee = use_context::<InRoom>().is_some_and(|room| room.role == Role::Attendee);
    // The grading and the cursor position at which it was made. A late event can briefly move the
    // end of the step past the cursor, so the grading is kept unless the learner steps back.
    let graded_at = Memo::new(move |previous: Option<&Option<(usize, Grading)>>| {
        let cursor = session.cursor.get();
        let retained = || previous?.filter(|(from, _)| cursor >= *from && has_run(session, step));
        grading(session, step, is_attendee).map(|outcome| (cursor, outcome)).or_else(retained)
    });
    let outcome = Memo::new(move |_| graded_at.get().map(|(_, outcome)| outcome));
    let prediction = untrack(|| session.question(step)).and_then(|id| {
        let prediction = prose.prediction(&id)?.clone();
        if let Some(room) = use_context::<InRoom>().filter(|room| room.role != Role::Solo) {
            return Some((room.hooks.vote)(room, &prediction, outcome, narrow));
        }
        let chosen = Memo::new(move |_| session.answers.read().get(&id).copied());
        let node = NodeRef::<leptos::html::Div>::new();
        let answer = Callback::new(move |option: usize| next::answer(session, narrow, option));
        // On a phone, an answered question moves below the diagram.
        let is_answered = move || chosen.get().is_some();
        Effect::new(move |was_graded: Option<bool>| {
            let is_graded = outcome.get().is_some();
            // The answer was just graded: scroll the result and its explanation into view.
            if was_graded == Some(false)
                && is_graded
                && !narrow.get_untracked()
                && let Some(card) = node.get()
            {
                scroll::after_paint(move || scroll::align_top(&card));
            }
            is_graded
        });
        Some(
            view! {
                <div
                    id=next::QUESTION
                    class="question-place"
                    data-answered=move || is_answered().then_some("")
                    tabindex="-1"
                    node_ref=node
                >
                    <PredictionCard
                        prediction=prediction
                        picked=session.picked
                        chosen=chosen
                        grading=outcome
                        on_answer=answer
                    />
                </div>
            }
            .into_any(),
        )
    });
    // In Part 2, every step shows the variant's title.
    let is_part_two = lesson.then.as_ref().is_some_and(|then| then.variant == variant);
    let part_two = lesson.variants.iter().find(|entry| is_part_two && entry.id == variant);
    let part_two = part_two.map(|entry| view! { <span>" · " {entry.title.clone()}</span> });
    let in_variant = prose.in_variant(variant).map(str::to_owned);
    view! {
        <div>
            <p class="eyebrow"><span>{format!("Step {step} of {n_steps}")}</span> {part_two}</p>
            <h1 class="serif">{prose.title.clone()}</h1>
            <div class="text" inner_html=prose.html.clone()></div>
            {in_variant.map(|html| view! { <div class="text" inner_html=html></div> })}
            <TtlNotice session=session step=step />
            {prediction.is_some().then(|| jump_to_answer(outcome, narrow))}
        </div>
        {prediction}
        <div class="aftermath">
            <h2 class="sr-only">"What happened"</h2>
            <Rejections session=session step=step on_source=on_source />
            <Violations session=session step=step />
        </div>
    }
    .into_any()
}

/// A button that scrolls to the graded answer, which is below the diagram on a phone.
fn jump_to_answer(outcome: Memo<Option<Grading>>, narrow: RwSignal<bool>) -> impl IntoView {
    move || {
        (narrow.get() && outcome.get().is_some()).then(|| {
            view! {
                <button
                    class="link-button"
                    type="button"
                    on:click=move |_| scroll::page_to(next::QUESTION)
                >
                    "Jump to the answer"
                </button>
            }
        })
    }
}
