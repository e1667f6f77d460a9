//! Hints, and the explanation of an attack that missed. Only a hint reveals a dead end.

use leptos::prelude::*;
use search::challenge::{Attempt, Miss};

use super::board::focus_next_move;
use super::game::{Game, Hint};
use super::widgets::{action, count_moves, scroll_to};
use crate::browser::scroll::after_paint;

const COACH_ID: &str = "challenge-coach";

pub(super) fn coach(game: Game) -> AnyView {
    let miss = Memo::new(move |_| {
        Attempt::new(&game.slug(), None, &game.place.read().attack).ok()?.miss()
    });
    let content = move || {
        if game.view.read().is_won {
            return None;
        }
        let (level, miss) = (game.hint.get(), miss.get());
        let is_requested = matches!(level, Hint::First | Hint::NextMove);
        if is_requested || miss.is_some() {
            after_paint(|| scroll_to(COACH_ID));
        }
        match miss.filter(|_| !is_requested) {
            Some(miss) => Some(missed(game, miss)),
            None => is_requested.then(|| dead_end(game)).flatten().or_else(|| hint(game, level)),
        }
    };
    view! { <div id=COACH_ID class="challenge-coach" role="status" data-testid="coach">{content}</div> }
        .into_any()
}

/// A message with one button. The button disappears when pressed, so the focus goes to the moves.
fn notice(
    kind: &'static str,
    text: AnyView,
    label: &str,
    on_click: impl Fn() + 'static,
) -> AnyView {
    let button = action(label, "button", move || {
        on_click();
        focus_next_move();
    });
    view! { <div data-kind=kind>{text} {button}</div> }.into_any()
}

fn missed(game: Game, miss: Miss) -> AnyView {
    let lead = if miss.has_ended { "Goal missed. " } else { "Close, but not the goal. " };
    notice("miss", view! { <p><b>{lead}</b> {miss.reason}</p> }.into_any(), "Undo", move || {
        game.undo()
    })
}

fn dead_end(game: Game) -> Option<AnyView> {
    let n_moves = game.advice().filter(|advice| advice.win.is_none())?.last_winnable?;
    let view = game.view.read();
    let mistake = view.replay.steps.get(n_moves)?.meaning.clone();
    let lead = format!("Move {} was a dead end: ", n_moves + 1);
    let label = format!("Go back {}", count_moves(view.moves.len() - n_moves));
    let text = view! { <div><p><b>{lead}</b> {mistake}</p> {question(game)}</div> }.into_any();
    Some(notice("hint", text, &label, move || game.rewind(n_moves)))
}

fn question(game: Game) -> AnyView {
    view! { <div inner_html=game.challenge.read_value().hint_html.clone()></div> }.into_any()
}

fn hint(game: Game, level: Hint) -> Option<AnyView> {
    let text = match level {
        Hint::Hidden => return None,
        Hint::First | Hint::Question => question(game),
        Hint::NextMove => match game.advice().and_then(|advice| advice.next_label) {
            Some(label) => view! { <p>"Next move: " <b>{label}</b></p> }.into_any(),
            None if game.has_checker_failed() => "The model checker is unavailable.".into_any(),
            None => "Searching for a win…".into_any(),
        },
    };
    Some(notice("hint", text, "Hide", move || game.hint.set(Hint::Hidden)))
}

/// Asks a question first, and then gives the next move.
pub(super) fn hint_button(game: Game) -> AnyView {
    let is_first = move || game.hint.get() == Hint::Hidden;
    let is_won = move || game.view.read().is_won;
    let ask = move |_| {
        if !untrack(is_won) {
            game.hint.set(if untrack(is_first) { Hint::First } else { Hint::NextMove });
        }
    };
    view! {
        <button class="button" type="button" aria-disabled=move || is_won().to_string() on:click=ask>
            {move || if is_first() { "Hint" } else { "Show next move" }}
        </button>
    }
    .into_any()
}
