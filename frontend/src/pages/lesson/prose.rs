//! The text beside the diagram: an introduction, a page for each step, and the takeaways.

use std::sync::Arc;

use frontend_core::session::outline::{Page, Part};
use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction, VariantProse};
use wasm_bindgen::JsCast as _;

use crate::browser::scroll;
use crate::chunks::lazy_view;
use crate::components::prediction::{Grading, PredictionCard, Repairs, reviewed_code};
use crate::components::ttl_notice::TtlNotice;
use crate::figure::linked_pane;
use crate::pages::lesson::code::Code;
use crate::pages::lesson::{next, paper, repair};
use crate::repair::live::{self, Source};
use crate::room::context::{InRoom, Role};
use crate::session::Session;

mod goal;
mod grading;
mod debrief;
mod introduction;
mod next_lesson;
mod offers;

use debrief::debrief;
use grading::grading;
use introduction::introduction;

/// The lesson's text column.
#[component]
pub(super) fn Prose(
    session: Session,
    lesson: Arc<Lesson>,
    /// The ID of the open detail panel.
    pane: RwSignal<&'static str>,
    narrow: RwSignal<bool>,
) -> impl IntoView {
    let page = Memo::new(move |_| (session.step.get(), session.variant.get()));
    let body = move || {
        let (step, variant) = page.get();
        match untrack(|| session.page()) {
            Page::Introduction => introduction(session, &lesson),
            Page::Step => step_page(session, &lesson, step, &variant, narrow),
            Page::Takeaways => debrief(session, &lesson, &variant),
        }
    };
    view! {
        <section
            class="prose"
            aria-label="Lesson"
            tabindex="0"
            on:click=move |event| open_pane(&event, pane)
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
    if let Some(id) = linked_pane(&href) {
        event.prevent_default();
        pane.set(id);
    }
}

/// Whether this page follows a presenter in a room.
fn is_attendee() -> bool {
    use_context::<InRoom>().is_some_and(|room| room.role == Role::Attendee)
}

/// The variants that a learner can run from their start, which leaves out the optional endings.
fn selectable_variants(lesson: &Lesson) -> Vec<VariantProse> {
    let is_ending = |id: &str| lesson.endings.iter().any(|ending| ending.variant == id);
    lesson.variants.iter().filter(|variant| !is_ending(&variant.id)).cloned().collect()
}

fn step_page(
    session: Session,
    lesson: &Arc<Lesson>,
    step: usize,
    variant: &str,
    narrow: RwSignal<bool>,
) -> AnyView {
    let ids = untrack(|| session.step_ids());
    let Some(prose) = ids.get(step - 1).and_then(|id| lesson.step(id)) else {
        return ().into_any();
    };
    let is_attendee = is_attendee();
    // The grading and the cursor position at which it was made. A late event can briefly move the
    // end of the step past the cursor, so the grading is kept unless the learner steps back.
    let graded_at = Memo::new(move |previous: Option<&Option<(usize, Grading)>>| {
        let cursor = session.cursor.get();
        let retained = || previous?.filter(|(from, _)| cursor >= *from && session.has_run(step));
        grading(session, step, is_attendee).map(|outcome| (cursor, outcome)).or_else(retained)
    });
    let outcome = Memo::new(move |_| graded_at.get().map(|(_, outcome)| outcome));
    // A page can open before the steps ahead of it have been fast-forwarded. If one of them
    // diverges, the question is skipped, and its card must go away.
    let question_id = Memo::new(move |_| session.question(step));
    let predictions = prose.predictions.clone();
    let code = expect_context::<Code>();
    let has_editor = untrack(|| session.has_editor());
    let question = move || {
        let id = question_id.get()?;
        if has_editor {
            return Some(untrack(|| repair::card(session, id)));
        }
        let prediction = predictions.iter().find(|prediction| prediction.id == id)?;
        Some(untrack(|| match use_context::<InRoom>().filter(|room| room.role != Role::Solo) {
            Some(room) => (room.hooks.vote)(room, prediction, outcome, narrow),
            None => {
                let prediction = prediction.clone();
                lazy_view!(panels, |session: Session,
                                    step: usize,
                                    prediction: Prediction,
                                    outcome: Memo<Option<Grading>>,
                                    narrow: RwSignal<bool>| {
                    question_card(session, step, prediction, outcome, narrow)
                })
            }
        }))
    };
    let (number, n_total) = untrack(|| session.numbering(step));
    // A story names no parts, because their titles would give away the repair.
    let part = untrack(|| session.part()).filter(|_| !lesson.entry.is_story()).map(|part| {
        let name = if part == Part::One { " · Part 1: " } else { " · Part 2: " };
        view! { {name} {paper::variant_title(lesson, variant)} }
    });
    let goal = untrack(|| session.goal(step)).map(|_| {
        lazy_view!(panels, |session: Session, code: Code| { goal::card(session, code.stage) })
    });
    let pull_request = lesson.focus_at(variant, step).and_then(|it| it.pull_request.clone());
    let text = pull_request.as_ref().map_or(&prose.html, |it| &it.description_html);
    let own = prose.in_variant(variant).unwrap_or_default();
    let html = [lesson.lead_in(variant, &prose.id).unwrap_or_default(), text, own].concat();
    let text = || view! { <div class="text" inner_html=html.clone()></div> };
    let picked = Signal::derive(move || session.open_question().and(session.picked.get()));
    view! {
        <div class="step-text">
            <p class="eyebrow"><span>{format!("Step {number} of {n_total}")}</span> {part}</p>
            <h1 class="serif">{prose.title.clone()}</h1>
            {match &pull_request {
                Some(code) => reviewed_code(code, picked),
                None => text().into_any(),
            }}
            // The path's text quotes no TTL.
            {(!lesson.entry.in_an_hour).then(|| view! { <TtlNotice session step /> })}
        </div>
        {pull_request.is_some().then(|| view! { <div class="review-description">{text()}</div> })}
        {move || (!has_editor || question_id.read().is_none()).then(|| code.in_text())}
        {question}
        {goal}
    }
    .into_any()
}

/// The learner's own question. It scrolls into view when the answer is graded.
fn question_card(
    session: Session,
    step: usize,
    prediction: Prediction,
    grading: Memo<Option<Grading>>,
    narrow: RwSignal<bool>,
) -> AnyView {
    let chosen = Memo::new(move |_| session.answer_at(step));
    let lesson = use_context::<Arc<Lesson>>().unwrap_or_default();
    let open = lesson.focus_at(&session.variant.read(), step).cloned();
    let (action, pull_request) = open.map(|it| (it.action, it.pull_request)).unwrap_or_default();
    let has_run = |option: &usize| {
        !prediction.options[*option].right && lesson.attempt(&prediction.id, *option).is_some()
    };
    let repairs = Repairs {
        runnable: (0..prediction.options.len()).filter(has_run).collect(),
        failed: Memo::new(move |_| session.failed_repairs()),
        shown: Memo::new(move |_| session.shown_repair()),
        on_show: Callback::new(move |option| session.show_repair(option)),
    };
    let node = NodeRef::<leptos::html::Div>::new();
    let on_answer = Callback::new(move |option: usize| next::answer(session, option));
    let is_graded = Memo::new(move |_| grading.get().is_some() && chosen.get().is_some());
    let on_verdict = move |(is_graded, shown): &(bool, Option<usize>), _: Option<&_>, _| {
        if let Some(card) = node.get_untracked().filter(|_| *is_graded || shown.is_some()) {
            let is_narrow = narrow.get_untracked();
            scroll::after_paint(move || show_verdict(&card, is_narrow));
        }
    };
    Effect::watch(move || (is_graded.get(), repairs.shown.get()), on_verdict, false);
    let model = pull_request.as_ref().and_then(|it| it.model.clone());
    let fix = model.map(|model| {
        let source =
            Signal::derive(move || is_graded.get().then(|| Source::Scenario(model.clone())));
        view! { <p class="review-fix">{live::button(source)}</p> }
    });
    view! {
        <div id=next::QUESTION class="question-place" tabindex="-1" node_ref=node>
            <PredictionCard prediction action repairs pull_request picked=session.picked chosen grading on_answer />
            {fix}
        </div>
    }
    .into_any()
}

fn show_verdict(card: &web_sys::Element, is_narrow: bool) {
    let find = |selector| card.query_selector(selector).ok().flatten();
    match find(".option.shown").or_else(|| find("legend")) {
        // The card is below the diagram, of which as much as fits stays in view.
        Some(verdict) if is_narrow => scroll::align_bottom(&verdict),
        // As much as fits of a wrong repair's code stays in view.
        _ => scroll::align_bottom(find(".option.shown").as_ref().unwrap_or(card)),
    }
}
