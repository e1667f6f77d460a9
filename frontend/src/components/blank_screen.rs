//! The black screen that B and the period show during a talk.

use leptos::prelude::*;

use super::keys::{self, KeyAction};

/// While the screen is black, a click or any shortcut only brings the talk back.
pub(crate) fn blank_screen(is_blank: Signal<bool>, set_blank: Callback<bool>) -> AnyView {
    keys::listen_for(KeyAction::Blank, move || set_blank.run(!is_blank.get_untracked()));
    let cover = move || {
        view! { <button class="blank-screen" type="button" aria-label="Show the screen" on:click=move |_| set_blank.run(false)></button> }
    };
    (move || is_blank.get().then(cover)).into_any()
}
