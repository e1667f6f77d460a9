//! The buttons with which the learner plays a goal.

use frontend_core::goal::{Board, Button, Choice, Standing};
use frontend_core::layout::picture::Drawing;
use leptos::prelude::*;

use crate::browser::focus::{focus_in_place, is_lost};
use crate::browser::scroll::after_paint;
use crate::chunks::lazy_view;
use crate::components::icon::Icon;
use crate::components::playback_bar::NEXT_BUTTON;
use crate::session::Session;

/// The element ID of the first button.
const FIRST_MOVE: &str = "first-move";

pub(super) fn bar(session: Session) -> AnyView {
    let is_goal = Memo::new(move |_| session.goal(session.step.get()).is_some());
    (move || is_goal.get().then(|| lazy_view!(steps, |session: Session| loaded_bar(session))))
        .into_any()
}

fn loaded_bar(session: Session) -> AnyView {
    session.enable_games();
    let board = session.board();
    let standing = Memo::new(move |_| {
        let standing = board.read().as_ref()?.standing;
        Some(if session.awaits_goal(session.step.get()) { standing } else { Standing::Won })
    });
    // The buttons change with the standing, and one of them may have had the focus.
    let keep_focus = move |now: &Option<Standing>, before: Option<&Option<Standing>>, _| {
        let target = if *now == Some(Standing::Won) { NEXT_BUTTON } else { FIRST_MOVE };
        if now.and(before.copied().flatten()).is_some() {
            after_paint(|| _ = is_lost().then(|| focus_in_place(target)));
        }
    };
    Effect::watch(move || standing.get(), keep_focus, false);
    let n_controls = Memo::new(move |_| board.read().as_ref().map_or(0, |it| it.controls.len()));
    let content = move || {
        let (state, buttons) = match standing.get()? {
            Standing::Open if n_controls.get() == 0 => return None,
            Standing::Open => {
                let buttons = (0..n_controls.get()).map(|index| button(session, board, index));
                ("open", buttons.collect_view().into_any())
            }
            Standing::Missed => ("missed", try_again(session)),
            Standing::Won => return None,
        };
        Some(
            view! { <div class="moves" role="group" aria-label="Your moves" data-state=state>{buttons}</div> },
        )
    };
    let said = move || board.read().as_ref().map(|it| it.caption.clone());
    view! { {content} <p class="sr-only" aria-live="polite">{said}</p> }.into_any()
}

/// A button on each of the map's boxes or dependencies that the open goal has a move for.
pub(super) fn on_map(session: Session, drawing: Memo<Drawing>) -> AnyView {
    let board = session.board();
    let moves = Memo::new(move |_| {
        let is_open = session.awaits_goal(session.step.get()) && !session.is_mid_goal();
        board.get().filter(|_| is_open).map(|board| board.on_map).unwrap_or_default()
    });
    let button = move |(index, choice): (usize, Choice)| {
        let (verb, node, is_box) = match choice {
            Choice::Puzzle(Button::Cut(node)) => ("Cut", node, false),
            Choice::Puzzle(Button::Crash(node)) => ("Crash", node, true),
            _ => return None,
        };
        let target = move || {
            let drawing = drawing.read();
            let targets = if is_box { &drawing.boxes } else { &drawing.dependencies };
            targets.iter().find(|it| it.node.name() == node).cloned()
        };
        Some(view! {
            <button
                class="picture-move"
                type="button"
                id=(index == 0).then_some(FIRST_MOVE)
                style=move || target().map(|it| it.area.style())
                aria-label=move || target().map(|it| format!("{verb}: {}", it.name))
                on:click=move |_| session.play(choice.clone())
            >
                {(!is_box).then(|| view! { <span>{verb}</span> })}
            </button>
        })
    };
    (move || moves.get().into_iter().enumerate().map(button).collect_view()).into_any()
}

fn try_again(session: Session) -> AnyView {
    view! {
        <button class="button" type="button" id=FIRST_MOVE on:click=move |_| session.play_again()>
            <span><Icon name="again" /> "Try again"</span>
        </button>
    }
    .into_any()
}

/// A disabled move keeps the focus, so it has only `aria-disabled`.
fn button(session: Session, board: Memo<Option<Board>>, index: usize) -> AnyView {
    let control = Memo::new(move |_| board.read().as_ref()?.controls.get(index).cloned());
    let client = move || match control.get()?.choice {
        Choice::Run(client) => Some(client),
        _ => None,
    };
    // The move may be possible once those before it have run, which the game decides.
    let press = move |_| {
        let is_behind = untrack(|| session.is_busy() || session.is_playing());
        if let Some(control) = control.get_untracked().filter(|it| it.is_enabled || is_behind) {
            session.play(control.choice);
        }
    };
    view! {
        <button
            class="button"
            class:fault=move || control.get().is_some_and(|it| it.choice.is_fault())
            type="button"
            id=(index == 0).then_some(FIRST_MOVE)
            data-client=client
            aria-disabled=move || control.get().is_none_or(|it| !it.is_enabled).to_string()
            on:click=press
        >
            <span>{move || control.get().map(|it| it.label)}</span>
            " "
            <small>{move || control.get().map(|it| it.detail)}</small>
        </button>
    }
    .into_any()
}
