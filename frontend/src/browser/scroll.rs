//! Brings one line of a list into view inside its own box, and leaves the page where it
//! is: `scrollIntoView` would move the page too.

use leptos::prelude::*;
use wasm_bindgen::JsCast;
use web_sys::{DomRect, Element};

use crate::browser::screen::prefers_reduced_motion;

/// Space kept free above and below, in pixels.
const MARGIN: f64 = 44.0;

/// Scrolls the box around `list` so that what the selector finds in it can be seen.
pub(crate) fn into_view(list: &Element, selector: &str) {
    scroll_to(list, selector, |room, line| {
        let above = line.top() - room.top() - MARGIN;
        let below = line.bottom() - room.bottom() + MARGIN;
        if above < 0.0 { above } else { below.max(0.0) }
    });
}

/// Scrolls the box around `list` so that what the selector finds in it is in the middle.
pub(crate) fn to_middle(list: &Element, selector: &str) {
    scroll_to(list, selector, |room, line| line.top() - room.top() - room.height() / 2.0);
}

/// Scrolls by what `distance` makes of the places of the box and of what is wanted in it.
fn scroll_to(list: &Element, selector: &str, distance: fn(&DomRect, &DomRect) -> f64) {
    let Ok(Some(wanted)) = list.query_selector(selector) else { return };
    // On a phone it has no box of its own, and the page stays with what is being read.
    let Some(scroller) = scroller_of(list).filter(|one| one.id() != "main") else { return };
    let (room, line) = (scroller.get_bounding_client_rect(), wanted.get_bounding_client_rect());
    // Without a height it is folded away, and has no place.
    if line.height() > 0.0 {
        scroller.set_scroll_top(scroller.scroll_top() + distance(&room, &line) as i32);
    }
}

/// Scrolls so that the box around `element` begins with it, or the page if that is the box.
pub(crate) fn begin_with(element: &Element) {
    let Some(scroller) = scroller_of(element) else {
        element.scroll_into_view();
        return;
    };
    let (room, wanted) = (scroller.get_bounding_client_rect(), element.get_bounding_client_rect());
    let by = wanted.top() - room.top() - MARGIN / 2.0;
    let options = web_sys::ScrollToOptions::new();
    options.set_top(f64::from(scroller.scroll_top()) + by);
    if !prefers_reduced_motion() {
        options.set_behavior(web_sys::ScrollBehavior::Smooth);
    }
    scroller.scroll_to_with_scroll_to_options(&options);
}

/// Scrolls the box around `element` on until its end can be seen; not at all if it can.
pub(crate) fn end_with(element: &Element) {
    let Some(scroller) = scroller_of(element) else { return };
    let (room, wanted) = (scroller.get_bounding_client_rect(), element.get_bounding_client_rect());
    let by = (wanted.bottom() - room.bottom()).ceil().max(0.0);
    scroller.set_scroll_top(scroller.scroll_top() + by as i32);
}

/// Whether all of the element can be seen.
pub(crate) fn is_in_sight(element: &Element) -> bool {
    let place = element.get_bounding_client_rect();
    let (x, y) = (place.left() + place.width() / 2.0, place.bottom() - 2.0);
    let is_below = |one: Element| element.contains(Some(&one));
    let shows = |y: f64| document().element_from_point(x as f32, y as f32).is_some_and(is_below);
    place.height() > 0.0 && shows(place.top() + 2.0) && shows(y)
}

/// Scrolls the page on until the end of the element can be seen, once it has been drawn.
pub(crate) fn end_in_sight(element: Element) {
    once_drawn(move || {
        let height = window().inner_height().ok().and_then(|height| height.as_f64());
        if height.is_some_and(|height| element.get_bounding_client_rect().bottom() > height) {
            element.scroll_into_view_with_bool(false);
        }
    });
}

/// Scrolls the page until the element of this id is at its top, once it has been drawn.
pub(crate) fn page_to(id: &str) {
    let id = id.to_owned();
    once_drawn(move || {
        if let Some(element) = document().get_element_by_id(&id) {
            element.scroll_into_view();
        }
    });
}

/// Runs `scroll` once the page has been drawn with what has just changed. A frame's callbacks
/// run before it is laid out, so the second frame is the first that can know.
pub(crate) fn once_drawn(scroll: impl FnOnce() + 'static) {
    request_animation_frame(|| request_animation_frame(scroll));
}

/// Scrolls the box around `list` to its beginning.
pub(crate) fn to_top(list: &Element) {
    if let Some(scroller) = scroller_of(list) {
        scroller.set_scroll_top(0);
    }
}

/// The nearest box around the list that scrolls; `None` when that is the page.
fn scroller_of(list: &Element) -> Option<Element> {
    let mut element = list.parent_element();
    while let Some(one) = element {
        if one.dyn_ref::<web_sys::HtmlElement>().is_some_and(|one| one.tag_name() == "BODY") {
            return None;
        }
        let style = window().get_computed_style(&one).ok().flatten()?;
        let overflow = style.get_property_value("overflow-y").unwrap_or_default();
        if overflow == "auto" || overflow == "scroll" {
            return Some(one);
        }
        element = one.parent_element();
    }
    None
}
