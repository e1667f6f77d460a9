//! A button that opens a list of controls.

use frontend_core::stage::Control;
use leptos::html::{Button, Div};
use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::{Event, KeyboardEvent};

use super::Stage;

/// It closes on Escape, and when a press or the focus goes elsewhere.
pub(super) fn menu(stage: Stage, name: Signal<String>, more: Memo<Vec<Control>>) -> AnyView {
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
