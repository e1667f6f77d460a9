//! Measures a text's blocks in the DOM.

use leptos::prelude::window;
use web_sys::Element;

use super::breaks::{Block, Layout};

/// The space above a page's first block, in pixels.
pub(super) const TOP_MARGIN: i32 = 16;
const BOTTOM_MARGIN: i32 = 8;

/// Containers that a page may break inside even if they would fit on one.
const BREAKABLE: &str = ".reading, .text, ul, ol";
/// The controls after a lesson's text. Next activates them, so they need no page.
const CONTROLS: &str = ".variants, #way-on";

pub(super) fn layout(text: &Element, scroller: &Element) -> Layout {
    let mut ruler = Ruler {
        origin: origin(scroller),
        layout: Layout::new(scroller.client_height() - TOP_MARGIN - BOTTOM_MARGIN),
    };
    children(text).for_each(|child| ruler.add(&child));
    if let Ok(Some(controls)) = text.query_selector(CONTROLS) {
        let top = ruler.position(controls.get_bounding_client_rect().top());
        ruler.layout.end_at(top);
    }
    ruler.layout
}

/// The viewport coordinate of position 0.
pub(super) fn origin(scroller: &Element) -> f64 {
    scroller.get_bounding_client_rect().top() + f64::from(TOP_MARGIN - scroller.scroll_top())
}

struct Ruler {
    origin: f64,
    layout: Layout,
}

impl Ruler {
    fn position(&self, y: f64) -> i32 {
        (y - self.origin).round() as i32
    }

    /// Adds an element as one block if it fits on a page, or else as its children or its lines.
    fn add(&mut self, element: &Element) {
        let rect = element.get_bounding_client_rect();
        let (top, bottom) = (self.position(rect.top()), self.position(rect.bottom()));
        let fits = bottom - top <= self.layout.height;
        // An element without a height is hidden, or has `display: contents`.
        if top == bottom || (!fits || is(element, BREAKABLE)) && has_only_blocks(element) {
            children(element).for_each(|child| self.add(&child));
        } else if fits {
            let text = element.text_content().unwrap_or_default();
            let leads_in = is(element, "h1, h2, h3, h4") || text.trim_end().ends_with(':');
            self.layout.push(Block { top, bottom, leads_in });
        } else {
            let top = rect.top() + pixels(element, "padding-top");
            self.add_lines(element, top, rect.bottom() - pixels(element, "padding-bottom"));
        }
    }

    fn add_lines(&mut self, element: &Element, top: f64, bottom: f64) {
        let line_height = pixels(element, "line-height").max(pixels(element, "font-size"));
        let n_lines = ((bottom - top) / line_height.max(1.0)).round();
        for line in 0..n_lines as u32 {
            let edge = |line| self.position(top + (bottom - top) * f64::from(line) / n_lines);
            let block = Block { top: edge(line), bottom: edge(line + 1), leads_in: false };
            self.layout.push(block);
        }
    }
}

/// A computed length, or 0 if it is a keyword.
pub(super) fn pixels(element: &Element, property: &str) -> f64 {
    computed(element, property).trim_end_matches("px").parse().unwrap_or(0.0)
}

fn computed(element: &Element, property: &str) -> String {
    let style = window().get_computed_style(element).ok().flatten();
    style.and_then(|style| style.get_property_value(property).ok()).unwrap_or_default()
}

fn has_only_blocks(element: &Element) -> bool {
    element.first_element_child().is_some()
        && children(element).all(|child| computed(&child, "display") != "inline")
}

fn is(element: &Element, selector: &str) -> bool {
    element.matches(selector) == Ok(true)
}

fn children(element: &Element) -> impl Iterator<Item = Element> {
    std::iter::successors(element.first_element_child(), Element::next_element_sibling)
}
