//! A challenge in a room. Attendees play on their own devices. On the presenter's screen, Next
//! plays a shortest solution, and then checks the fixes in turn until one holds.

use leptos::prelude::*;
use protocol::room::{Press, Target};

use super::closed;
use super::frame::unavailable;
use crate::components::keys::{self, KeyAction};
use crate::components::polling_notice::PollingNotice;
use crate::loading::{load_into, start_loading};
use crate::pages::challenge::game::Game;
use crate::pages::challenge::load;
use crate::pages::challenge::place::Screen;
use crate::pages::challenge::player::{Slots, player};
use crate::room::context::{InRoom, Role};
use crate::room::menu::RoomMenu;
use crate::room::notices::RoomNotices;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::room::storage::Scope;
use crate::room::widgets::button;

pub(super) fn screen(room: InRoom, slug: String) -> AnyView {
    let slug = StoredValue::new(slug);
    let loaded = start_loading(load(slug.get_value()));
    let retry = move || load_into(loaded, load(slug.get_value()));
    (move || {
        let Some(loaded) = loaded.get() else {
            return closed::message("Loading the challenge…", ().into_any());
        };
        untrack(|| match loaded.and_then(|challenge| Game::new(challenge, Some(room.role))) {
            Ok(game) => page(room, game),
            Err(problem) => unavailable(room, problem, button("Try again", retry)),
        })
    })
    .into_any()
}

fn page(room: InRoom, game: Game) -> AnyView {
    let (connection, is_presenter) = (room.connection, room.role == Role::Presenter);
    // The attempt survives a reload, and a visit to another stop.
    let key = format!("challenge.{}.{}", connection.code.get_value(), game.slug());
    game.open_link(&Scope::Tab.get(&key).unwrap_or_default());
    Effect::new(move |_| Scope::Tab.set(&key, &game.place.read().to_fragment()));
    let presents = present_mode();
    let slots = Slots {
        toolbar: view! {
            <RoomMenu connection />
            {is_presenter.then(|| view! { <PresentButton is_on=presents /> })}
        }
        .into_any(),
        notices: view! { <RoomNotices connection /><PollingNotice /> }.into_any(),
        controls: is_presenter.then(|| presenter_controls(room, game, presents)),
        is_presenting: Signal::derive(move || is_presenter && presents.get()),
    };
    player(game, slots)
}

/// What Next does.
#[derive(Clone, PartialEq, Eq)]
enum Advance {
    /// The model checker is still searching.
    Wait,
    Play(String),
    /// Return to the last state that has a win.
    Rewind(usize),
    Show(Screen),
    NextStop,
}

impl Advance {
    fn from_game(game: Game) -> Self {
        let unchecked_fix = || {
            let fix = game.fixes().into_iter().find(|fix| game.holds(&fix.id) != Some(false));
            fix.map_or(Self::NextStop, |fix| Self::Show(Screen::Verdict(fix.id)))
        };
        match game.screen.get() {
            // A failed model checker must not strand a presenter who only has a clicker.
            _ if game.has_checker_failed() => Self::NextStop,
            Screen::Attack if game.view.read().is_won => Self::Show(Screen::Fixes),
            Screen::Attack => game.advice().map_or(Self::Wait, |advice| {
                let next = advice.win.and_then(|win| win.into_iter().next());
                next.map_or(Self::Rewind(advice.last_winnable.unwrap_or(0)), Self::Play)
            }),
            Screen::Fixes => unchecked_fix(),
            Screen::Verdict(fix) => match game.holds(&fix) {
                None => Self::Wait,
                Some(false) => unchecked_fix(),
                Some(true) => Self::NextStop,
            },
            Screen::Retry(_) => Self::NextStop,
        }
    }

    fn label(&self) -> &'static str {
        match self {
            Self::Wait | Self::Rewind(_) => "Next",
            Self::Play(_) => "Next move",
            Self::Show(Screen::Fixes) => "Show the fixes",
            Self::Show(_) => "Check a fix",
            Self::NextStop => "Next stop",
        }
    }
}

fn presenter_controls(room: InRoom, game: Game, presents: RwSignal<bool>) -> AnyView {
    let advance = Memo::new(move |_| Advance::from_game(game));
    // A press during a search takes effect when the search ends.
    let is_next_pending = RwSignal::new(false);
    Effect::new(move |_| {
        if !is_next_pending.get() {
            return;
        }
        match advance.get() {
            Advance::Wait => return,
            Advance::Play(id) => game.play(&id),
            Advance::Rewind(n_moves) => game.rewind(n_moves),
            Advance::Show(screen) => game.show(screen),
            Advance::NextStop => room.connection.go(Target::Next),
        }
        is_next_pending.set(false);
    });
    let press = move |press: Press| {
        is_next_pending.set(matches!(press, Press::Next));
        if matches!(press, Press::Back) {
            back(room, game);
        }
    };
    room.connection.on_remote_press(press);
    let listener = window_event_listener(leptos::ev::keydown, move |event| {
        match keys::action_for(&event) {
            Some(KeyAction::Next) => press(Press::Next),
            Some(KeyAction::Back) => press(Press::Back),
            Some(KeyAction::Present) => presents.update(|is_on| *is_on = !*is_on),
            Some(KeyAction::Close) => presents.set(false),
            _ => return,
        }
        event.prevent_default();
    });
    on_cleanup(move || listener.remove());
    view! {
        <button class="button" type="button" data-testid="back" on:click=move |_| press(Press::Back)>"Back"</button>
        <button class="button primary" type="button" data-testid="next" on:click=move |_| press(Press::Next)>
            {move || advance.read().label()}
        </button>
    }
    .into_any()
}

fn back(room: InRoom, game: Game) {
    let place = game.place.get_untracked();
    match place.screen {
        Screen::Attack if place.attack.is_empty() => room.connection.go(Target::Back),
        Screen::Attack => game.undo(),
        Screen::Fixes => game.show(Screen::Attack),
        Screen::Verdict(_) | Screen::Retry(_) => game.show(Screen::Fixes),
    }
}
