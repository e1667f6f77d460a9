//! The challenge page. The learner schedules moves until a goal is reached ("Break it"), and then
//! writes or picks a fix for a search to attack ("Fix it").
//!
//! The rules are in `model_checker::challenge`. The page's state is a [`Place`], which the URL holds.

mod attack;
pub(super) mod checker;
mod editor;
pub(super) mod fixes;
pub(super) mod game;
mod lab;
mod path;
pub(super) mod place;
pub(super) mod player;
mod record;
mod reports;
pub(super) mod scene;
mod share;
pub(super) mod staging;
mod widgets;

use leptos::prelude::*;
use lessons::challenge::Challenge;
use wasm_bindgen::JsValue;

use crate::browser::history::{self, replace_url};
use crate::browser::tab_title::set_title;
use crate::client::challenge;
use crate::loading::start_loading;
use game::Game;
use place::Place;

/// `/challenges/{slug}`
#[component]
pub(crate) fn ChallengePage(slug: String) -> impl IntoView {
    let loaded = start_loading(load(slug));
    move || {
        let Some(loaded) = loaded.get() else {
            return view! {
                <main id="main" class="lone" aria-busy="true" tabindex="-1">
                    <p class="soft">"Loading the challenge…"</p>
                </main>
            }
            .into_any();
        };
        untrack(|| match loaded.and_then(|challenge| Game::new(challenge, None)) {
            Ok(game) => page(game),
            Err(problem) => unavailable(problem),
        })
    }
}

/// Downloads a challenge's text. The error is a message for the learner.
pub(super) async fn load(slug: String) -> Result<Challenge, String> {
    if !model_checker::challenge::SLUGS.contains(&slug.as_str()) {
        return Err("There is no challenge at this URL.".to_owned());
    }
    challenge::load(&slug).await.map_err(|error| error.to_string())
}

fn unavailable(problem: String) -> AnyView {
    set_title("Challenge unavailable");
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Challenge unavailable"</p>
            <h1 class="serif">{problem}</h1>
            <p class="serif">"Reload the page, or choose from " <a href="/challenges">"all challenges"</a> "."</p>
        </main>
    }
    .into_any()
}

fn page(game: Game) -> AnyView {
    sync_with_url(game);
    let slots = player::Slots {
        toolbar: share::menu(game),
        notices: ().into_any(),
        controls: None,
        ballot: None,
        scoreboard: None,
        on_second_goal: None,
        status: Signal::stored(None),
        is_presenting: Signal::stored(false),
    };
    player::player(game, slots)
}

/// Opens the attempt in the URL's fragment, and keeps the fragment current. A move replaces the
/// history entry. Other changes add one, so that Back reverts them.
fn sync_with_url(game: Game) {
    let fragment = || history::fragment().replacen('#', "", 1);
    let open = move || match fragment().as_str() {
        // The skip link's anchor.
        "main" => _ = replace_url(&url_of(&game.place.get_untracked())),
        text => game.open_link(text),
    };
    open();
    let listener = window_event_listener_untyped("popstate", move |_| open());
    on_cleanup(move || listener.remove());
    Effect::new(move |previous: Option<Place>| {
        let place = game.place.get();
        match previous.filter(|_| Place::parse(&fragment()).as_ref() != Ok(&place)) {
            Some(previous) if place.is_one_move_from(&previous) => _ = replace_url(&url_of(&place)),
            Some(_) => _ = push_url(&url_of(&place)),
            None => {}
        }
        place
    });
}

fn push_url(url: &str) -> Option<()> {
    window().history().ok()?.push_state_with_url(&JsValue::NULL, "", Some(url)).ok()
}

/// The path and fragment that open `place`.
fn url_of(place: &Place) -> String {
    let path = window().location().pathname().unwrap_or_default();
    format!("{path}#{}", place.to_fragment()).trim_end_matches('#').to_owned()
}
