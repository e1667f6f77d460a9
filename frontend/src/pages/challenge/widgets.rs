//! Small helpers that a challenge's screens share.

use leptos::prelude::*;

use super::game::Game;
use crate::browser::focus::focus_in_place;
use crate::browser::scroll::by_id;
use crate::room::widgets::count;

pub(super) fn action(label: &str, class: &'static str, on_click: impl Fn() + 'static) -> AnyView {
    let on_click: Box<dyn Fn()> = Box::new(on_click);
    view! { <button class=class type="button" data-single-press="" on:click=move |_| on_click()>{label.to_owned()}</button> }
        .into_any()
}

pub(super) fn replay_button(game: Game) -> AnyView {
    action("Replay", "button", move || {
        scroll_to("stage");
        game.lab.play_from(0);
    })
}

/// Focuses an element, and scrolls to it within its `scroll-margin`.
pub(super) fn reveal(id: &str) {
    focus_in_place(id);
    scroll_to(id);
}

/// Scrolls as little as is needed to show an element.
pub(super) fn scroll_to(id: &str) {
    if let Some(element) = by_id(id) {
        let options = web_sys::ScrollIntoViewOptions::new();
        options.set_block(web_sys::ScrollLogicalPosition::Nearest);
        element.scroll_into_view_with_scroll_into_view_options(&options);
    }
}

pub(super) fn count_moves(n: usize) -> String {
    count(n, "move")
}
