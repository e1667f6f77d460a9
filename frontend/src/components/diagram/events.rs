//! The rows as an HTML list over the drawing, for the pointer, the keyboard and screen readers.

use frontend_core::layout::grid::{Entry, Grid, Key};
use frontend_core::requests::exchange::http_result;
use frontend_core::wording::latency;
use leptos::html::Div;
use leptos::prelude::*;
use protocol::trace::MessageId;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, FocusEvent, HtmlElement, KeyboardEvent};

use super::held;
use super::history;
use super::inspection::Inspection;
use super::observe::Frame;
use crate::client::lab_view::LabView;
use crate::components::stage::Stage;

#[derive(Clone, Copy)]
struct List {
    grid: Memo<Grid>,
    inspection: Inspection,
    stage: Option<Stage>,
    lab_view: Option<LabView>,
    node: NodeRef<Div>,
    /// The one row that Tab stops at. The arrow keys reach the others.
    tab_stop: Memo<Option<Key>>,
}

pub(super) fn list(
    grid: Memo<Grid>,
    frame: RwSignal<Frame>,
    inspection: Inspection,
    stage: Option<Stage>,
    lab_view: Option<LabView>,
) -> AnyView {
    let node = NodeRef::<Div>::new();
    let tab_stop = Memo::new(move |_| {
        let grid = grid.read();
        let is_button = |it: &&Entry| it.is_summary || lab_view.is_some() && it.request.is_some();
        grid.visible().iter().rfind(is_button).map(|entry| entry.key)
    });
    let list = List { grid, inspection, stage, lab_view, node, tab_stop };
    // Another lab's log can replace this one, with other requests at the same positions.
    let keys = move || {
        let grid = grid.read();
        grid.entries
            .iter()
            .map(|it| (it.key, it.request.clone(), it.is_summary))
            .collect::<Vec<_>>()
    };
    let items = view! {
        <ol class="stage-events" aria-label="Events">
            <For each=keys key=Clone::clone children=move |own| item(list, own) />
        </ol>
    };
    let has_tab_stop = Signal::derive(move || tab_stop.get().is_some());
    // A row that shrinks or scrolls away would drop the focus, so the rows wait for a keyboard user.
    let on_focus_in = move |event: FocusEvent| {
        if event_target::<Element>(&event).matches(".stage-event:focus-visible") == Ok(true) {
            inspection.hold();
        }
    };
    let on_focus_out = move |event: FocusEvent| {
        let next = event.related_target().and_then(|it| it.dyn_into().ok());
        if node.try_get_untracked().flatten().is_some_and(|it| !it.contains(next.as_ref())) {
            inspection.release();
        }
    };
    view! {
        <div on:keydown=move |event| on_key(list, &event) on:focusin=on_focus_in on:focusout=on_focus_out>
            {history::scroller(grid, frame, inspection, node, has_tab_stop, items.into_any())}
        </div>
    }
    .into_any()
}

fn item(list: List, (key, request, is_summary): (Key, Option<MessageId>, bool)) -> AnyView {
    let List { grid, inspection, .. } = list;
    let entry = Memo::new(move |previous: Option<&Option<_>>| {
        let grid = grid.read();
        let found = grid.entries.iter().find(|entry| entry.key == key);
        let own = found.map(|it| (it.text.clone(), it.held.clone(), it.events.clone()));
        own.or_else(|| previous?.clone())
    });
    let label = move || entry.get().map(|(text, ..)| text);
    let open = move |_| {
        let events = entry.get_untracked().map(|(.., events)| events);
        inspection.open(events.unwrap_or_default(), (!is_summary).then_some(key));
        if is_summary {
            history::focus(list.node);
        }
    };
    let request = request.filter(|_| list.lab_view.is_some());
    let id = request.clone();
    let status = move || {
        let grid = grid.read();
        // A response with its own row would repeat the status.
        let first = grid.visible().iter().find(|it| it.request == id && !it.is_departure);
        first.filter(|it| it.key == key && grid.has_room_for_status(it))?;
        list.lab_view?.mode.track();
        let (status, ms) = http_result(&list.lab_view?.driver()?.traffic().read(), id.as_ref()?)?;
        Some(format!(
            "{status} · {}",
            if ms < 1_000 { latency(ms) } else { format!("{:.1} s", ms as f64 / 1_000.0) }
        ))
    };
    let control = match is_summary || request.is_some() {
        // The dock opens the request of any element with `data-message`.
        true => view! {
            <button
                class="stage-event"
                type="button"
                aria-label=label
                aria-current=move || inspection.is_row(key).then_some("true")
                aria-expanded=is_summary.then_some("false")
                tabindex=move || if list.tab_stop.get() == Some(key) { "0" } else { "-1" }
                data-message=request.map(|it| it.to_string())
                data-status=status
                on:click=open
            ></button>
        }
        .into_any(),
        false => view! { <span class="stage-event" role="img" aria-label=label></span> }.into_any(),
    };
    let held = Memo::new(move |_| entry.get()?.1);
    let is_tall = move || {
        grid.read().entries.iter().any(|entry| entry.key == key && entry.end_slot > entry.slot + 1)
    };
    view! {
        <li class:tall=is_tall>
            {control}
            {list.stage.map(|stage| held::controls(held, Signal::derive(label), grid, stage))}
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
    if let Some(button) =
        next.and_then(|next| buttons.get(next)).filter(|_| list.lab_view.is_some())
    {
        event.prevent_default();
        let _ = button.focus();
    }
}
