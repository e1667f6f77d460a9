//! Where the keyboard is: what is pressed goes away or is switched off, and the next thing to press
//! gets the focus.

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

/// Moves the focus to the element with this id, and leaves the page where it is.
pub(crate) fn focus_in_place(id: &str) {
    let element = document().get_element_by_id(id);
    if let Some(element) = element.and_then(|one| one.dyn_into::<web_sys::HtmlElement>().ok()) {
        let options = web_sys::FocusOptions::new();
        options.set_prevent_scroll(true);
        let _ = element.focus_with_options(&options);
    }
}

/// Moves the focus to the element with this id.
pub(crate) fn focus(id: &str) {
    let Some(element) = document().get_element_by_id(id) else { return };
    // What can be taken hold of in the picture is a control, too.
    let _ = match element.dyn_ref::<web_sys::SvgElement>() {
        Some(drawn) => drawn.focus(),
        None => element.dyn_ref::<web_sys::HtmlElement>().map_or(Ok(()), |one| one.focus()),
    };
}

/// Whether what had the focus has gone away or was switched off.
pub(crate) fn is_lost() -> bool {
    document().active_element().is_none_or(|element| element.tag_name() == "BODY")
}
