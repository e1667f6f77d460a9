//! The rows as an HTML list over the drawing, for the pointer, the keyboard and screen readers.
//!
//! The list is the scroller. The drawing shows the rows that it has scrolled to, so the names and the
//! cards never scroll away.

use frontend_core::layout::grid::{FOLD, Grid, Key};
use leptos::html::Ol;
use leptos::prelude::*;
use protocol::trace::MessageId;
use wasm_bindgen::JsCast as _;
use web_sys::{HtmlElement, KeyboardEvent};

use super::held::{self, Deliveries};
use super::inspection::Inspection;
use crate::browser::scroll::after_paint;

#[derive(Clone, Copy)]
struct List {
    grid: Memo<Grid>,
    inspection: Inspection,
    deliveries: Option<Deliveries>,
    opens_requests: bool,
    node: NodeRef<Ol>,
    /// The one row that Tab stops at. The arrow keys reach the others.
    tab_stop: Memo<Option<Key>>,
}

pub(super) fn list(
    grid: Memo<Grid>,
    inspection: Inspection,
    deliveries: Option<Deliveries>,
    opens_requests: bool,
) -> AnyView {
    let node = NodeRef::<Ol>::new();
    let tab_stop = Memo::new(move |_| {
        let grid = grid.read();
        let buttons = grid
            .entries
            .iter()
            .filter(|it| it.key == FOLD || opens_requests && it.request.is_some());
        buttons.map(|entry| entry.key).next_back()
    });
    let list = List { grid, inspection, deliveries, opens_requests, node, tab_stop };
    let slot_at = move |list: &HtmlElement| {
        (f64::from(list.scroll_top()) / grid.read_untracked().metrics.pitch).round() as usize
    };
    let position =
        Memo::new(move |_| grid.with(|grid| (grid.first_slot, grid.metrics.pitch, grid.n_used())));
    Effect::new(move |_| {
        position.track();
        // The list can scroll only once it has its new items.
        request_animation_frame(move || {
            if let (Some(Some(list)), Some((slot, pitch, _))) =
                (node.try_get_untracked(), position.try_get_untracked())
                && slot_at(&list) != slot
            {
                list.set_scroll_top((slot as f64 * pitch) as i32);
            }
        });
    });
    let on_scroll = move |_| {
        let slot = node.get_untracked().map_or(0, |list| slot_at(&list));
        if slot != grid.read_untracked().first_slot {
            inspection.scroll_to(slot);
        }
    };
    let style = move || {
        grid.with(|grid| {
            format!(
                "top:{}px;height:{}px;--pitch:{}px",
                grid.metrics.head,
                grid.n_slots as f64 * grid.metrics.pitch,
                grid.metrics.pitch
            )
        })
    };
    // Another lab's log can replace this one, with other requests at the same positions.
    let keys = move || {
        grid.read().entries.iter().map(|it| (it.key, it.request.clone())).collect::<Vec<_>>()
    };
    let needs_tab_stop =
        move || tab_stop.get().is_none() && grid.with(|grid| grid.n_used() > grid.n_slots);
    view! {
        <ol
            class="stage-events"
            aria-label="Events"
            node_ref=node
            style=style
            tabindex=move || if needs_tab_stop() { "0" } else { "-1" }
            on:scroll=on_scroll
            on:keydown=move |event| on_key(list, &event)
        >
            <For each=keys key=Clone::clone children=move |(key, request)| item(list, key, request) />
        </ol>
    }
    .into_any()
}

fn item(list: List, key: Key, request: Option<MessageId>) -> AnyView {
    let List { grid, inspection, .. } = list;
    let entry = Memo::new(move |previous: Option<&Option<_>>| {
        let grid = grid.read();
        let found = grid.entries.iter().find(|entry| entry.key == key);
        let own = found.map(|it| (it.text.clone(), it.held.clone()));
        own.or_else(|| previous?.clone())
    });
    let label = move || entry.get().map(|(text, _)| text);
    let tabindex = move || if list.tab_stop.get() == Some(key) { "0" } else { "-1" };
    let control = match request.filter(|_| list.opens_requests) {
        _ if key == FOLD => {
            let open = move |_| {
                inspection.open_fold();
                // The button is gone once the whole history is open.
                after_paint(move || {
                    drop(list.node.try_get_untracked().flatten().map(|list| list.focus()))
                });
            };
            view! { <button class="stage-event" type="button" aria-label=label tabindex=tabindex on:click=open></button> }.into_any()
        }
        // The dock opens the request of any element with `data-message`.
        Some(request) => view! {
            <button
                class="stage-event"
                type="button"
                aria-label=label
                aria-current=move || inspection.is_row(key).then_some("true")
                tabindex=tabindex
                data-message=request.to_string()
                on:click=move |_| inspection.inspect(Some(key))
            ></button>
        }
        .into_any(),
        None => view! { <span class="stage-event" role="img" aria-label=label></span> }.into_any(),
    };
    let held = Memo::new(move |_| entry.get()?.1);
    view! {
        <li>
            {control}
            {list.deliveries.map(|deliveries| held::controls(held, deliveries, inspection))}
        </li>
    }
    .into_any()
}

/// Up and Down move between the rows, which then stay where they are. Escape follows the log again.
fn on_key(list: List, event: &KeyboardEvent) {
    let step: i64 = match event.key().as_str() {
        "ArrowUp" => -1,
        "ArrowDown" => 1,
        "Escape" if list.inspection.is_active() => {
            event.stop_propagation();
            return list.inspection.follow();
        }
        _ => return,
    };
    let Some(Ok(all)) =
        list.node.get_untracked().map(|list| list.query_selector_all("button.stage-event"))
    else {
        return;
    };
    let buttons: Vec<HtmlElement> =
        (0..all.length()).filter_map(|nth| all.get(nth)?.dyn_into().ok()).collect();
    let focused = document().active_element();
    let next = match buttons.iter().position(|button| focused.as_ref() == Some(button.as_ref())) {
        Some(position) => position.checked_add_signed(step as isize),
        // From the list itself, start with the first row in view.
        None => {
            let top =
                list.node.get_untracked().map_or(0.0, |list| list.get_bounding_client_rect().top());
            buttons.iter().position(|button| button.get_bounding_client_rect().top() >= top - 1.0)
        }
    };
    if let Some(button) = next.and_then(|next| buttons.get(next)).filter(|_| list.opens_requests) {
        event.prevent_default();
        list.inspection.inspect(None);
        let _ = button.focus();
    }
}
