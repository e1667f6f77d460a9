//! The controls on an actor's card or box: its main acts, and a menu with the others.

use frontend_core::stage::{Control, Place};
use leptos::html::{Button, Div};
use leptos::prelude::*;
use protocol::ids::NodeId;
use wasm_bindgen::JsCast as _;
use web_sys::{Event, KeyboardEvent};

use super::Stage;
use super::button::buttons;

/// For each button on a card, the name of its node.
pub(crate) fn owners(controls: &[Control]) -> Vec<String> {
    let owner = |control: &Control| match &control.place {
        Place::Card(name) => Some(name.clone()),
        _ => None,
    };
    controls.iter().filter_map(owner).collect()
}

/// On a card that several nodes share, every control is in the menu, which names its node.
pub(crate) fn controls(stage: Stage, nodes: Signal<Vec<NodeId>>, title: String) -> AnyView {
    let own = Memo::new(move |_| {
        stage.controls_at(|place| match place {
            Place::Card(name) | Place::Menu(name) => {
                nodes.read().iter().any(|it| it.name() == name)
            }
            _ => false,
        })
    });
    let is_main = move |it: &Control| nodes.read().len() == 1 && matches!(it.place, Place::Card(_));
    let main = Memo::new(move |_| own.get().into_iter().filter(is_main).collect());
    let more: Memo<Vec<_>> = Memo::new(move |_| {
        own.get().into_iter().filter(|it| it.is_enabled && !is_main(it)).collect()
    });
    view! {
        {buttons(stage, main)}
        <Show when=move || !more.read().is_empty()>{menu(stage, &title, more)}</Show>
    }
    .into_any()
}

/// It closes on Escape, and when a press or the focus goes elsewhere.
fn menu(stage: Stage, title: &str, more: Memo<Vec<Control>>) -> AnyView {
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
    let item = move |control: Control| {
        let (label, is_primary) = (control.name(), control.is_primary);
        let choose = move |_| {
            close();
            stage.press(&control);
        };
        view! { <button type="button" class:primary=is_primary on:click=choose>{label}</button> }
    };
    let title = title.to_owned();
    let name = move || match more.read().iter().any(|it| it.act.is_some()) {
        true => format!("Actions for {title}"),
        false => format!("More faults for {title}"),
    };
    let list = move || {
        for name in ["pointerdown", "focusin"] {
            let listener = window_event_listener_untyped(name, close_if_outside);
            on_cleanup(move || listener.remove());
        }
        view! { <div class="card-menu">{move || more.get().into_iter().map(item).collect_view()}</div> }
    };
    view! {
        <div class="card-more" node_ref=root on:keydown=move |event: KeyboardEvent| if event.key() == "Escape" { close() }>
            <button
                class="control"
                type="button"
                node_ref=toggle
                class:primary=move || more.read().iter().any(|it| it.is_primary)
                aria-label=name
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
