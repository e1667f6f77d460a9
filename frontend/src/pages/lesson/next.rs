//! Focus and scrolling for the Next button and key.
//!
//! A presenter with a two-button clicker can get through questions and on to the next lesson: the
//! first press scrolls the next control into view, and the second activates it.

use frontend_core::session::machine::Press;
use frontend_core::session::record::NO_GUESS;
use leptos::prelude::*;
use lessons::lesson::{Lesson, Prediction};
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use super::paging;
use crate::browser::focus::{focus, focus_in_place, is_lost};
use crate::browser::scroll;
use crate::components::playback_bar::NEXT_BUTTON;
use crate::components::prediction::option_id;
use crate::session::Session;

/// The element ID of the current step's question.
pub(super) const QUESTION: &str = "question";
/// The element ID of the primary button or link after a lesson's last step.
pub(super) const CONTINUE_BUTTON: &str = "way-on";

/// Handles the Next button, on this page or on the presenter's remote page. At a question it only
/// moves focus, and at an editor it shows the course's fix.
pub(in crate::pages) fn press_button(session: Session) {
    match untrack(|| session.next_press()) {
        Press::Ask | Press::Answer if untrack(|| session.has_editor()) => session.answer(NO_GUESS),
        // A wrong repair's run can hide the other options.
        Press::Ask | Press::Answer if untrack(|| session.shown_repair()).is_some() => {
            session.show_repair(None);
            scroll::after_paint(|| by_id(QUESTION).iter().for_each(reveal));
        }
        Press::Ask | Press::Answer => by_id(QUESTION).iter().for_each(reveal),
        Press::Continue => by_id(CONTINUE_BUTTON).iter().for_each(HtmlElement::click),
        _ => session.next(),
    }
}

/// Submits the open question's selected option. Returns false if there is none.
pub(super) fn submit_picked(session: Session) -> bool {
    let picked = untrack(|| session.open_question().and(session.picked.get()));
    picked.map(|option| answer(session, option)).is_some()
}

/// Handles the Next key or a clicker. At a question, the first press reveals it and the second
/// submits the selected option, or no guess if none is selected.
pub(super) fn press_key(session: Session) {
    match untrack(|| session.next_press()) {
        Press::Ask => {
            if let Some(question) = by_id(QUESTION) {
                reveal(&question);
                session.mark_question_shown();
            }
        }
        Press::Answer => answer(session, session.picked.get_untracked().unwrap_or(NO_GUESS)),
        Press::Continue => continue_after_lesson(),
        _ => {
            let had_focus = !is_lost();
            session.next();
            // The new page may have replaced the focused question.
            scroll::after_paint(move || {
                if had_focus && is_lost() {
                    focus_in_place(NEXT_BUTTON);
                }
            });
        }
    }
}

/// Answers the open question.
pub(super) fn answer(session: Session, option: usize) {
    // Move focus before the focused button is removed.
    focus_in_place(QUESTION);
    session.answer(option);
    paging::show_run(session);
}

/// Selects the open question's `nth` option in display order, counting from 1. Returns false if no
/// question is open.
pub(super) fn select_option(session: Session, lesson: &Lesson, nth: usize) -> bool {
    let Some(question) = untrack(|| session.open_question()) else { return false };
    let prediction = lesson.steps.iter().find_map(|step| step.prediction(&question));
    let open = untrack(|| lesson.focus_at(&session.variant.read(), session.step.get()));
    let order = match open.and_then(|it| it.pull_request.as_ref()) {
        // An editor has no options to select.
        _ if untrack(|| session.has_editor()) => Vec::new(),
        Some(code) => code.shown_order(),
        None => prediction.map(Prediction::shown_order).unwrap_or_default(),
    };
    if let Some(option) = nth.checked_sub(1).and_then(|index| order.get(index))
        && !untrack(|| session.failed_repairs()).contains(option)
    {
        session.picked.set(Some(*option));
        focus(&option_id(&question, *option));
    }
    true
}

/// Activates [`CONTINUE_BUTTON`]. If it is off screen, this press scrolls toward it instead.
fn continue_after_lesson() {
    let Some(button) = by_id(CONTINUE_BUTTON) else { return };
    // In a room, the presenter has paged through the text before this press arrives.
    let is_presenter = button.closest("[data-role=drives]").ok().flatten().is_some();
    let has_focus =
        document().active_element().is_some_and(|active| button.is_same_node(Some(&active)));
    if is_presenter || has_focus || scroll::is_visible(&button) {
        button.click();
    } else {
        reveal(&button);
    }
}

/// Scrolls an element into view and focuses it.
fn reveal(element: &HtmlElement) {
    scroll::align_top(element);
    focus_in_place(&element.id());
}

fn by_id(id: &str) -> Option<HtmlElement> {
    document().get_element_by_id(id)?.dyn_into().ok()
}
