//! An attendee plays their own attack, and follows the projector once the room turns to the fixes.

use leptos::prelude::*;

use crate::pages::challenge::game::Game;
use crate::pages::challenge::place::{Place, Screen};
use crate::room::context::InRoom;
use crate::room::question::Question;
use crate::room::storage::Scope;

/// Returns the text that replaces the score.
pub(super) fn start(room: InRoom, game: Game, slot: String) -> Signal<Option<String>> {
    let (connection, slot) = (room.connection, StoredValue::new(slot));
    let followed = Memo::new(move |_| {
        let place = super::projected_place(connection);
        (place.screen != Screen::Attack).then(|| place.to_fragment())
    });
    let open = move || {
        let own = || saved_attack(&slot.read_value());
        game.open_link(&followed.get_untracked().or_else(own).unwrap_or_default());
    };
    open();
    Effect::watch(move || followed.get(), move |_, _, _| open(), false);
    save_attack(game, slot.get_value());
    submit_wins(room, game);
    let correct = game.challenge.with_value(Question::from_fixes).correct;
    Signal::derive(move || {
        game.screen.read().fix()?;
        let own = connection.own_vote()?;
        let lead = format!("You voted for fix {}.", own + 1);
        Some(match correct.filter(|_| connection.workshop.read().is_revealed) {
            Some(correct) if correct == own => format!("{lead} Correct."),
            Some(correct) => format!("{lead} The right fix is {}.", correct + 1),
            None => lead,
        })
    })
}

/// A second goal is not the room's, so its win is not counted.
pub(super) fn start_second_goal(game: Game, slot: String) -> Signal<Option<String>> {
    game.open_link(&saved_attack(&slot).unwrap_or_default());
    save_attack(game, slot);
    Signal::stored(Some("Second goal, until the room votes".to_owned()))
}

/// Restores only the attack, because the presenter opens the screens of "Fix it".
fn saved_attack(slot: &str) -> Option<String> {
    let attack = Place::parse(&Scope::Tab.get(slot)?).ok()?.attack;
    Some(Place { attack, ..Place::default() }.to_fragment())
}

fn save_attack(game: Game, slot: String) {
    Effect::new(move |_| {
        if let place @ Place { screen: Screen::Attack, .. } = game.place.get() {
            Scope::Tab.set(&slot, &place.to_fragment());
        }
    });
}

fn submit_wins(room: InRoom, game: Game) {
    let shortest = Memo::new(move |earlier: Option<&Option<Vec<String>>>| {
        let is_own_win = game.screen.get() == Screen::Attack && game.view.read().is_won;
        let current = is_own_win.then(|| game.place.get().attack);
        earlier.cloned().flatten().into_iter().chain(current).min_by_key(Vec::len)
    });
    Effect::new(move |_| {
        if let Some((moves, challenge)) = shortest.get().zip(room.script_name.get_value()) {
            room.connection.submit_win(challenge, moves);
        }
    });
}
