//! Keyboard focus management, for when the focused control is removed or disabled.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::scroll::after_paint;

/// Focuses the element with this id without scrolling.
pub(crate) fn focus_in_place(id: &str) {
    let element = document().get_element_by_id(id);
    if let Some(element) =
        element.and_then(|element| element.dyn_into::<web_sys::HtmlElement>().ok())
    {
        without_scrolling(&element);
    }
}

pub(crate) fn without_scrolling(element: &web_sys::HtmlElement) {
    let options = web_sys::FocusOptions::new();
    options.set_prevent_scroll(true);
    let _ = element.focus_with_options(&options);
}

/// Moves the focus to the element with this id.
pub(crate) fn focus(id: &str) {
    let element = document().get_element_by_id(id);
    let _ = element.and_then(|element| Some(element.dyn_ref::<web_sys::HtmlElement>()?.focus()));
}

/// Calls `move_focus` after the next paint, when its target exists.
///
/// A busy page can paint late. If the user has focused another control by then, it keeps the focus,
/// because their next keys are meant for it.
pub(crate) fn when_painted(move_focus: impl FnOnce() + 'static) {
    let before = document().active_element();
    after_paint(move || {
        if is_lost() || document().active_element() == before {
            move_focus();
        }
    });
}

/// Whether no control has the focus.
pub(crate) fn is_lost() -> bool {
    document().active_element().is_none_or(|element| element.tag_name() == "BODY")
}
