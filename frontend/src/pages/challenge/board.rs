//! Each actor's code with its current line, and the tray of moves.

use frontend_core::playback::{Badge, Playback};
use leptos::prelude::*;
use lessons::script;
use search::challenge::{Actor, Choice, CodeLine, Tone, View};

use super::game::{Game, Hint};
use super::widgets::scroll_to;
use crate::browser::focus::{focus_in_place, is_lost};
use crate::browser::scroll::after_paint;
use crate::components::code_card::code_card;

const TRAY_ID: &str = "challenge-moves";

/// A position in the tray, and the ID of the move in it.
type Slot = (usize, Option<String>);

/// `footer` ends the tray.
pub(super) fn board(game: Game, footer: AnyView) -> AnyView {
    let slots = move || slots(&game.view.read().choices);
    let fill = move |(_, id): Slot| match id {
        Some(id) => button(game, id),
        None => view! { <span class="challenge-gap"></span> }.into_any(),
    };
    view! {
        <div class="challenge-board">{move || cards(&game.view.read())}</div>
        <div class="challenge-tray">
            <div id=TRAY_ID class="challenge-moves" role="group" aria-label="Moves" tabindex="-1" data-single-press="" data-at-start=move || game.view.read().moves.is_empty()>
                <For each=slots key=Slot::clone children=fill />
            </div>
            {footer}
        </div>
    }
    .into_any()
}

/// A delivered message leaves a gap, so that the other buttons stay where they are.
fn slots(choices: &[Choice]) -> Vec<Slot> {
    let n_slots = choices.iter().map(|choice| choice.slot + 1).max().unwrap_or(0);
    let id_at = |slot| Some(choices.iter().find(|choice| choice.slot == slot)?.id.clone());
    (0..n_slots).map(|slot| (slot, id_at(slot))).collect()
}

pub(in crate::pages) fn cards(view: &View) -> AnyView {
    // The same colors as in the diagram of the attempt's script.
    let log = script::parse_timed(&view.replay.script).map(|it| Playback::for_script(&it, ""));
    let log = log.unwrap_or_default();
    let actors = view.actors.iter().chain(&view.services);
    actors.map(|it| card(it.clone(), log.names().badge(&it.id))).collect_view().into_any()
}

fn card(Actor { name, status, tone, code, .. }: Actor, client: Option<Badge>) -> AnyView {
    let tone = match tone {
        Tone::Active => "active",
        Tone::Warning => "warning",
        _ => "neutral",
    };
    let status = view! { <span data-tone=tone>{status}</span> }.into_any();
    code_card(name, client, status, code.into_iter().map(line).collect_view().into_any())
}

fn line(line: CodeLine) -> AnyView {
    let comment = line.comment.map(|text| view! { <small>{format!(" // {text}")}</small> });
    view! {
        <li aria-current=line.is_current.then_some("step")><span>{line.text}</span> {comment}</li>
    }
    .into_any()
}

/// A disabled move keeps the focus, because its button is only `aria-disabled`.
fn button(game: Game, id: String) -> AnyView {
    let button_id = format!("move-{id}");
    let choice: Memo<Option<Choice>> =
        Memo::new(move |_| game.view.read().choices.iter().find(|choice| choice.id == id).cloned());
    let is_hinted = move || {
        let next = || game.advice()?.win?.into_iter().next();
        game.hint.get() == Hint::NextMove && next() == choice.get().map(|choice| choice.id)
    };
    let play = move |_| {
        if let Some(choice) = choice.get_untracked().filter(|choice| choice.is_enabled) {
            game.play(&choice.id);
            focus_next_move();
            // On a phone, a taller diagram or a new move can push the moves off the screen.
            if game.hint.get_untracked() == Hint::Hidden {
                after_paint(|| scroll_to(TRAY_ID));
            }
        }
    };
    let detail = move || {
        let Choice { line, note, is_enabled, .. } = choice.get()?;
        Some(match line.filter(|_| is_enabled) {
            Some(line) => view! { <code>" " {line}</code> }.into_any(),
            None => note.map(|note| view! { <small>" " {note}</small> }).into_any(),
        })
    };
    view! {
        <button
            id=button_id
            class="button"
            class:primary=move || choice.get().is_some_and(|choice| choice.actor.is_some())
            type="button"
            aria-disabled=move || choice.get().is_none_or(|choice| !choice.is_enabled).to_string()
            data-hinted=move || is_hinted().then_some("")
            on:click=play
        >
            {move || choice.get().map(|choice| choice.label)}
            {detail}
        </button>
    }
    .into_any()
}

/// If a press removed its own button, focuses the first enabled move, or else the tray.
pub(super) fn focus_next_move() {
    after_paint(|| {
        if is_lost() {
            let next = document().query_selector(&format!("#{TRAY_ID} [aria-disabled=false]"));
            focus_in_place(&next.ok().flatten().map_or(TRAY_ID.to_owned(), |next| next.id()));
        }
    });
}
