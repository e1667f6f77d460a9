//! A press of "Next", as far as it is a matter of the page: what it leads to comes into sight.
//!
//! Whoever has two keys, in front of a room say, gets by them through questions and on to the next
//! lesson: the first press brings into sight what the second one takes.

use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use crate::browser::focus::{focus, focus_in_place};
use crate::browser::scroll;
use crate::components::playback_bar::NEXT_BUTTON;
use crate::components::prediction::option_id;
use crate::session::Session;
use crate::session::steps::Press;

/// Where the question of a step stands.
pub(super) const QUESTION: &str = "question";
/// The first way on from the end of a lesson.
pub(super) const WAY_ON: &str = "way-on";

/// The button was pressed, here or by whoever leads the room from another page. Whoever has a pointer
/// answers at the question itself.
pub(in crate::pages) fn press_button(session: Session) {
    match untrack(|| session.next_press()) {
        Press::Ask | Press::Answer(_) => focus(QUESTION),
        Press::GoOn => go_on(),
        _ => session.next(),
    }
}

/// The key was pressed, or the clicker. At a question the second press answers it, with what has
/// been marked or with no guess.
pub(super) fn press_key(session: Session, narrow: RwSignal<bool>) {
    match untrack(|| session.next_press()) {
        Press::Ask => {
            if let Some(question) = by_id(QUESTION) {
                offer(&question);
                session.offer_question();
            }
        }
        Press::Answer(option) => answer(session, narrow, option),
        Press::GoOn => go_on(),
        _ => session.next(),
    }
}

/// The button of the introduction was pressed, which goes away by that. Whoever has no pointer finds
/// the focus at what comes next.
pub(super) fn press_start(session: Session, has_pointer: bool) {
    session.next();
    if has_pointer {
        return;
    }
    match untrack(|| session.next_press()) {
        Press::Ask => scroll::after_paint(|| focus(QUESTION)),
        _ => focus(NEXT_BUTTON),
    }
}

/// Answers the open question.
pub(super) fn answer(session: Session, narrow: RwSignal<bool>, option: usize) {
    // Before the button that has the focus goes away.
    focus_in_place(QUESTION);
    session.answer(option);
    if narrow.get_untracked() {
        // What is to be watched now, and below it the verdict.
        scroll::page_to("stage");
    }
}

/// Marks an option of the open question by its number on the page, from 1; false when no question
/// is open.
pub(super) fn mark_option(session: Session, lesson: &Lesson, nth: usize) -> bool {
    let Some(question) = untrack(|| session.open_question()) else { return false };
    let asked = lesson.steps.iter().find_map(|step| step.prediction(&question));
    let shown = asked.map(Prediction::shown_order).unwrap_or_default();
    if let Some(option) = nth.checked_sub(1).and_then(|index| shown.get(index)) {
        session.picked.set(Some(*option));
        focus(&option_id(&question, *option));
    }
    true
}

/// To what comes after the last step. What cannot be seen is brought into sight first, and the next
/// press takes it.
fn go_on() {
    let Some(way) = by_id(WAY_ON) else { return };
    // A presenter pages through the takeaways. The focus stays put, so the clicker's Back works.
    if way.closest("[data-role=drives]").ok().flatten().is_some() {
        if scroll::is_visible(&way) || !page_down(&way) {
            way.click();
        }
        return;
    }
    let is_offered = document().active_element().is_some_and(|one| way.is_same_node(Some(&one)));
    if is_offered || scroll::is_visible(&way) {
        way.click();
    } else {
        offer(&way);
    }
}

/// Scrolls toward an element below by most of a screen. Returns false if nothing moved.
fn page_down(element: &HtmlElement) -> bool {
    std::iter::successors(element.parent_element(), |pane| pane.parent_element()).any(|pane| {
        let before = pane.scroll_top();
        pane.set_scroll_top(before + pane.client_height() * 4 / 5);
        pane.scroll_top() > before
    })
}

/// Brings what comes next into sight.
fn offer(element: &HtmlElement) {
    scroll::begin_with(element);
    let _ = element.focus();
}

fn by_id(id: &str) -> Option<HtmlElement> {
    document().get_element_by_id(id)?.dyn_into().ok()
}
