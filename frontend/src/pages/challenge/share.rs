//! The Share menu: a link with the player's score, and a link that replays the open attempt.

use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::game::Game;
use super::place::Place;
use super::widgets::{action, count_moves};
use crate::browser::clipboard;
use crate::components::icon::Icon;

const MENU_ID: &str = "challenge-share";

pub(super) fn button(class: &'static str) -> AnyView {
    view! { <button class=class type="button" popovertarget=MENU_ID><Icon name="share" /> <span>"Share"</span></button> }
        .into_any()
}

pub(super) fn menu(game: Game) -> AnyView {
    let score = move || {
        let n_moves = Some(game.record.best.read().len()).filter(|n_moves| *n_moves > 0)?;
        let label = format!("Your score of {}, without the solution", count_moves(n_moves));
        Some(link(label, "Copy score link", &Place { beat: Some(n_moves), ..Place::default() }))
    };
    let replay = move || {
        let place = Place { beat: None, ..game.place.get() };
        link("A replay of this attempt, with every move".to_owned(), "Copy replay link", &place)
    };
    view! {
        {button("button small")}
        <div id=MENU_ID class="challenge-share" popover="auto" role="group" aria-label="Share">{score} {replay}</div>
    }
    .into_any()
}

fn link(label: String, button: &str, place: &Place) -> AnyView {
    let url = window().location().origin().unwrap_or_default() + &super::url_of(place);
    let (status, value) = (RwSignal::new(""), url.clone());
    let copy = action(button, "button", move || {
        let copying = clipboard::copy(&url);
        spawn_local(async move { _ = status.try_set(copying.await) });
    });
    view! {
        <label>{label} <input type="text" readonly value=value /></label>
        <p class="choices">{copy} <span role="status">{move || status.get()}</span></p>
    }
    .into_any()
}
