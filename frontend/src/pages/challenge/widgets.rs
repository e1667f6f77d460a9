//! Small helpers that a challenge's screens share.

use frontend_core::wording::count;
use leptos::prelude::*;

use crate::browser::focus::{focus_in_place, when_painted};
use crate::browser::scroll;

pub(super) fn action(label: &str, class: &'static str, on_click: impl Fn() + 'static) -> AnyView {
    let on_click: Box<dyn Fn()> = Box::new(on_click);
    view! { <button class=class type="button" data-single-press="" on:click=move |_| on_click()>{label.to_owned()}</button> }
        .into_any()
}

/// Focuses an element, and scrolls to it within its `scroll-margin`.
pub(super) fn reveal(id: &'static str) {
    when_painted(|| focus_in_place(id));
    scroll::reveal(id);
}

pub(super) fn count_moves(n: usize) -> String {
    count(n, "move")
}
