//! The action menu of a diagram's node or held message.
//!
//! A message's menu is small and opens beside it. A node's actions affect other nodes too, so the
//! styles place its menu outside the diagram.
//!
//! It closes with Escape, with a press anywhere else, and when the thing offers nothing any more.

use leptos::html::Div;
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;

use super::held_messages;
use super::selection::{Menus, Picture, Selection, Target};
use crate::browser::focus::focus;
use crate::browser::scroll;
use crate::layout::frame::Frame;
use crate::layout::placement::Layout;

/// Between a thing and its menu, in pixels of the screen.
const GAP: f64 = 8.0;
/// Width and height of a letter's, which is a row of three buttons.
const ROW: (f64, f64) = (232.0, 50.0);

/// Menus with these controls for each thing.
pub(crate) fn menus(acts: Callback<Target, AnyView>) -> Menus {
    Menus { acts, letters: held_messages::letters, open: opened }
}

fn opened(picture: Picture, hold: Selection, acts: Callback<Target, AnyView>) -> AnyView {
    let Picture { layout, shown, .. } = picture;
    let open = Memo::new(move |_| hold.taken.get().filter(|thing| hold.offers.run(thing.clone())));
    Effect::new(move |before: Option<Option<Target>>| {
        let now = open.get();
        if now.is_none() {
            hold.taken.set(None);
            // Whoever came by the keyboard goes on where it was opened.
            if let Some(Some(thing)) = before {
                focus(&thing.control_id());
            }
        }
        now
    });
    let menu = move || {
        let thing = open.get()?;
        let is_letter = matches!(thing, Target::Letter(_));
        let place = {
            let thing = thing.clone();
            move || {
                let Target::Letter(letter) = &thing else { return None };
                let frame = shown.with(|shown| held_messages::place(shown, letter))?;
                Some(layout.with(|layout| place(frame, layout)))
            }
        };
        Some(view! { <Menu hold is_letter place=Signal::derive(place)>{acts.run(thing)}</Menu> })
    };
    menu.into_any()
}

/// Positions a message's menu below the message, or above it if there is no room.
fn place(thing: Frame, layout: &Layout) -> String {
    let zoom = layout.zoom;
    let (left, right) = (thing.left() * zoom, thing.right() * zoom);
    let (top, bottom) = (thing.top() * zoom, thing.bottom() * zoom);
    let (room, (width, height)) = (layout.width * zoom, ROW);
    let is_low = bottom + GAP + height > layout.height * zoom;
    let y = if is_low { top - GAP - height } else { bottom + GAP };
    let x = ((left + right - width) / 2.0).clamp(4.0, (room - width - 4.0).max(4.0));
    format!("--x:{x:.0}px;--y:{:.0}px;--width:{width}px", y.max(0.0))
}

#[component]
fn Menu(
    hold: Selection,
    is_letter: bool,
    place: Signal<Option<String>>,
    children: Children,
) -> impl IntoView {
    let node = NodeRef::<Div>::new();
    Effect::new(move |_| {
        let Some(menu) = node.get() else { return };
        // Of three buttons the first is what most want; of many things none is.
        let first = menu.query_selector("button").ok().flatten().filter(|_| is_letter);
        let first = first.and_then(|first| first.dyn_into::<web_sys::HtmlElement>().ok());
        let _ = first.map_or_else(|| menu.focus(), |first| first.focus());
        if !is_letter {
            scroll::page_to("stage");
        }
    });
    let elsewhere = window_event_listener(leptos::ev::pointerdown, move |event| {
        let target = event.target().and_then(|one| one.dyn_into::<web_sys::Element>().ok());
        // What opens it closes it, too.
        let is_own = |one: &web_sys::Element| {
            one.closest(".stage-menu, [id^=hold-][aria-expanded=true]").ok().flatten().is_some()
        };
        if !target.as_ref().is_some_and(is_own) {
            hold.taken.set(None);
        }
    });
    on_cleanup(move || elsewhere.remove());
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Escape" {
            event.stop_propagation();
            hold.taken.set(None);
        }
    };
    view! {
        <div class="stage-menu-room" style=move || place.get()>
            <div
                class="stage-menu"
                class:of-letter=is_letter
                class:of-node=!is_letter
                data-testid="menu"
                role="group"
                aria-label="Actions"
                tabindex="-1"
                node_ref=node
                on:keydown=on_key
            >
                {children()}
            </div>
        </div>
    }
}
