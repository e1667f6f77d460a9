//! Scrolling on a phone, where a lesson is one column.
//! `45-lesson-phone.css` has the layout.

use leptos::prelude::*;

use crate::browser::scroll::{self, scroll_up};
use crate::inspector::dock;
use crate::session::Session;

/// Opens each page at its title.
pub(super) fn open_pages_at_top(session: Session, narrow: RwSignal<bool>) {
    let page = move || (session.step.get(), session.variant.get());
    let to_top = || {
        if !dock::keep_slider_in_view() {
            scroll_up();
            // On a short screen, the whole page scrolls.
            window().scroll_to_with_x_and_y(0.0, 0.0);
        }
    };
    Effect::watch(
        page,
        move |_, _, _| narrow.get_untracked().then(|| scroll::after_paint(to_top)),
        false,
    );
}
