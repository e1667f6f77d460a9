//! The buttons below the diagram's cards: each actor's main fault, and a menu with its others.

use frontend_core::running::scene::{Card, Control};
use frontend_core::running::{Actor, Move, Press};
use leptos::html::{Button, Div};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{Event, KeyboardEvent};

use super::Running;
use crate::components::diagram::Rows;

/// Must be a child of the diagram, whose columns it follows.
pub(super) fn controls(running: Running) -> AnyView {
    let rows = expect_context::<Rows>();
    let places = Memo::new(move |_| {
        let place = |(nodes, span): (Vec<_>, _)| Some((nodes.iter().find_map(Actor::of)?, span));
        rows.columns().into_iter().filter_map(place).collect::<Vec<_>>()
    });
    let actors = move || places.read().iter().map(|(actor, _)| *actor).collect::<Vec<_>>();
    let group = move |actor: Actor| {
        let card = Memo::new(move |_| {
            running.scene.read().cards.iter().find(|card| card.actor == actor).cloned()
        });
        let style = move || {
            let (_, (left, width)) = *places.read().iter().find(|(own, _)| *own == actor)?;
            Some(format!("left:{left:.1}%;width:{width:.1}%"))
        };
        let more = Memo::new(move |_| card.get().map(|card| card.more).unwrap_or_default());
        view! {
            <div style=style hidden=move || card.read().is_none()>
                {main_button(running, actor, card)}
                <Show when=move || !more.read().is_empty()>{menu(running, actor, more)}</Show>
            </div>
        }
    };
    view! { <div class="running-cards plays"><For each=actors key=|actor| actor.id() children=group /></div> }
        .into_any()
}

fn main_button(running: Running, actor: Actor, card: Memo<Option<Card>>) -> AnyView {
    let is_pending =
        move || [Move::Halt, Move::Recover].iter().any(|it| running.is_pending(it(actor)));
    let is_halted =
        move || card.get().is_some_and(|it| it.main.press == Press::Make(Move::Recover(actor)));
    let press = move |_| {
        if let Some(card) = card.get_untracked() {
            running.press(card.main.press);
        }
    };
    view! {
        <button
            type="button"
            class:halted=is_halted
            aria-label=move || card.get().map(|card| card.main.label)
            data-pressed=move || is_pending().then_some("")
            data-single-press=""
            on:click=press
        >
            {move || card.get().map(|card| card.verb)}
        </button>
    }
    .into_any()
}

/// It closes on Escape, and when a press or the focus goes elsewhere.
fn menu(running: Running, actor: Actor, more: Memo<Vec<Control>>) -> AnyView {
    let (is_open, toggle, root) =
        (RwSignal::new(false), NodeRef::<Button>::new(), NodeRef::<Div>::new());
    let close = move || {
        toggle.get_untracked().map(|toggle| toggle.focus());
        is_open.set(false);
    };
    let close_if_outside = move |event: Event| {
        let target = event.target().and_then(|target| target.dyn_into().ok());
        if root.get_untracked().is_some_and(|root| !root.contains(target.as_ref())) {
            is_open.set(false);
        }
    };
    let item = move |Control { label, press }: Control| {
        let choose = move |_| {
            close();
            running.press(press.clone());
        };
        view! { <button type="button" on:click=choose>{label}</button> }
    };
    let list = move || {
        for name in ["pointerdown", "focusin"] {
            let listener = window_event_listener_untyped(name, close_if_outside);
            on_cleanup(move || listener.remove());
        }
        view! { <div class="running-menu">{move || more.get().into_iter().map(item).collect_view()}</div> }
    };
    view! {
        <div node_ref=root on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { close() }>
            <button
                type="button"
                node_ref=toggle
                aria-label=format!("More faults for {actor}")
                aria-expanded=move || is_open.get().to_string()
                on:click=move |_| is_open.update(|is_open| *is_open = !*is_open)
            >
                "…"
            </button>
            <Show when=move || is_open.get()>{list()}</Show>
        </div>
    }
    .into_any()
}
