//! The tabbed panel below the diagram. It starts collapsed to a bar that shows the latest request,
//! and can be resized and maximized. A row of the diagram opens it with a single request.

use frontend_core::playback::Snapshot;
use leptos::html::Aside;
use leptos::prelude::*;
use protocol::ids::NodeId;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, KeyboardEvent, PointerEvent};

use super::element_ids::DETAILS_ID;
use super::latest_request::LatestRequest;
use super::panes::{self, PaneInputs};
use super::saved;
use super::state::LazyInspector;
use crate::browser::focus::{focus, focus_in_place, is_lost, when_painted, without_scrolling};
use crate::browser::screen::{narrow_screen, watch_size};
use crate::browser::scroll;
use crate::chunks::{lazy_view, load};
use crate::client::lab_view::LabView;
use crate::components::event_slider::event_slider;
use crate::components::icon::Icon;
use crate::components::tabs::{Tab, Tabs};

/// Lessons link to the tabs by these IDs.
const PANES: [Tab; 4] = [
    ("requests", "Requests"),
    ("tables", "Objects"),
    ("source", "Source"),
    ("transcript", "Transcript"),
];
const COLLAPSED: &str = "";
const DOCK_ID: &str = "dock";
const OPEN_BUTTON_ID: &str = "inspect";
const RESIZE_STEP_PX: f64 = 32.0;

/// The open tab. There is none until the learner or a link opens one.
pub(crate) fn initial_pane() -> RwSignal<&'static str> {
    RwSignal::new(COLLAPSED)
}

/// The tab that a link such as `#tab-tables` opens.
pub(crate) fn linked_pane(href: &str) -> Option<&'static str> {
    let linked = href.strip_prefix("#tab-")?;
    PANES.into_iter().map(|(id, _)| id).find(|id| *id == linked)
}

/// Scrolls back to the dock if its slider is in use, and returns whether it is. On a phone, the text
/// of each step that a drag passes moves the dock.
pub(crate) fn keep_slider_in_view() -> bool {
    let dock = document().query_selector(".dock:has(.event-slider :is(:active, :focus))");
    dock.ok().flatten().inspect(Element::scroll_into_view).is_some()
}

#[component]
pub(crate) fn Dock(
    lab_view: LabView,
    /// The lab's state at the cursor.
    snapshot: Memo<Snapshot>,
    /// The ID of the open tab.
    pane: RwSignal<&'static str>,
    /// Moves the cursor.
    #[prop(into)]
    on_seek: Callback<usize>,
    /// Limits the Objects tab to one object.
    #[prop(optional)]
    object: RwSignal<Option<NodeId>>,
    /// The open step, if the page follows a script.
    #[prop(optional, into)]
    step: Option<Signal<usize>>,
    /// Whether a goal is open, whose moves are the only way to change the lab.
    #[prop(optional, into)]
    is_at_goal: Signal<bool>,
) -> impl IntoView {
    let inspector = LazyInspector::new(lab_view, on_seek, is_at_goal);
    saved::keep_across_reloads(lab_view);
    let on_open = Callback::new(move |id: String| {
        pane.set("requests");
        spawn_local(async move {
            // The Requests tab reports a failed download.
            if let Ok(open) = load!(panels, open_call => fn(LazyInspector, &str)).await {
                open(inspector, &id);
            }
        });
    });
    let is_narrow = narrow_screen();
    let is_single = single_request(pane, inspector.selected, step);
    listen_to_arrows(Callback::new(move |id| {
        if pane.get_untracked() == COLLAPSED {
            is_single.set(true);
        }
        on_open.run(id);
    }));
    // A tab can open off screen: on a phone, or below a debrief.
    Effect::new(move |has_run: Option<()>| {
        let is_wanted = has_run.is_some() || is_narrow.get_untracked();
        if pane.get() != COLLAPSED && !is_single.get() && is_wanted {
            scroll::reveal(DOCK_ID);
        }
    });
    let inputs = PaneInputs { lab_view, snapshot, inspector, object, on_seek };
    let panels = PANES.into_iter().map(|(id, _)| {
        let is_mounted = Memo::new(move |_| pane.get() == id);
        let content = move || {
            is_mounted.get().then(|| {
                lazy_view!(panels, |id: &'static str, inputs: PaneInputs| panes::content(
                    id, inputs
                ))
            })
        };
        view! {
            <div
                class="pane"
                role="tabpanel"
                id=format!("panel-{id}")
                aria-labelledby=format!("tab-{id}")
                tabindex="0"
                hidden=move || pane.get() != id
            >
                {content}
            </div>
        }
    });
    let panels = panels.collect_view();
    let (dock, height, is_maximized) = (NodeRef::new(), RwSignal::new(None), RwSignal::new(false));
    let collapse = move |_| {
        is_maximized.set(false);
        pane.set(COLLAPSED);
        when_painted(|| focus(OPEN_BUTTON_ID));
    };
    let expand = move |_| {
        is_single.set(false);
        pane.set("requests");
        when_painted(|| focus("tab-requests"));
    };
    let is_open = Memo::new(move |_| pane.get() != COLLAPSED);
    let size = move || match pane.get() {
        COLLAPSED => "collapsed",
        _ if is_maximized.get() => "maximized",
        _ => "open",
    };
    view! {
        <aside
            class="dock"
            id=DOCK_ID
            aria-label="Details"
            node_ref=dock
            data-size=size
            data-single=move || is_single.get()
            style=move || height.get().map(|px: f64| format!("--dock-height:{px:.0}px"))
        >
            <h2 class="sr-only">"Details"</h2>
            <ResizeHandle dock height />
            <div class="dock-bar">
                <LatestRequest lab_view snapshot on_open has_steps=step.is_some() />
                <button class="dock-open link-button" id=OPEN_BUTTON_ID type="button" on:click=expand>
                    {move || if is_single.get() { "All requests" } else { "Inspect" }}
                </button>
                <button class="dock-dismiss button small" type="button" hidden=move || !is_single.get() on:click=move |_| inspector.selected.set(None)>
                    <Icon name="close" />
                    "Close"
                </button>
                <Tabs label="Details" tabs=&PANES selected=pane />
                <button class="dock-control dock-maximize link-button" type="button" on:click=move |_| is_maximized.update(|is| *is = !*is)>
                    {move || if is_maximized.get() { "Restore" } else { "Maximize" }}
                </button>
                <button class="dock-control dock-close icon-button" type="button" aria-label="Close details" on:click=collapse>
                    <Icon name="close" />
                </button>
            </div>
            {move || is_open.get().then(|| event_slider(lab_view, on_seek))}
            {panels}
        </aside>
    }
}

/// Whether the dock shows only the request that a row opened. It then closes with that request, and
/// when the step changes.
fn single_request(
    pane: RwSignal<&'static str>,
    selected: RwSignal<Option<String>>,
    step: Option<Signal<usize>>,
) -> RwSignal<bool> {
    let is_single = RwSignal::new(false);
    let step = Memo::new(move |_| step.map(|step| step.get()));
    Effect::new(move |_| {
        step.get();
        if is_single.get_untracked() {
            selected.set(None);
        }
    });
    Effect::new(move |_| {
        if selected.read().is_none() && is_single.get_untracked() {
            pane.set(COLLAPSED);
            scroll::after_paint(return_focus_to_row);
        }
    });
    Effect::new(move |_| {
        if pane.get() != "requests" {
            is_single.set(false);
        }
    });
    is_single
}

fn return_focus_to_row() {
    let rows = ["#stage [data-message][aria-current]", "#stage [data-message][tabindex='0']"];
    let row = rows.into_iter().find_map(|row| document().query_selector(row).ok()?);
    if let Some(row) = row.filter(|_| is_lost()) {
        without_scrolling(row.unchecked_ref());
    }
}

fn open_call(inspector: LazyInspector, id: &str) {
    if let Some(inspector) = inspector.get() {
        inspector.select_message(id);
        when_painted(|| focus_in_place(DETAILS_ID));
    }
}

/// Opens the call behind a clicked arrow. Event delegation keeps the diagram independent
/// of the inspector.
fn listen_to_arrows(on_open: Callback<String>) {
    let listener = window_event_listener(leptos::ev::click, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let arrow = target.and_then(|target| target.closest("#stage [data-message]").ok()?);
        if let Some(id) = arrow.and_then(|arrow| arrow.get_attribute("data-message")) {
            on_open.run(id);
        }
    });
    on_cleanup(move || listener.remove());
}

/// Sets the requested height. The stylesheet clamps it, so that the diagram keeps enough space.
#[component]
fn ResizeHandle(dock: NodeRef<Aside>, height: RwSignal<Option<f64>>) -> impl IntoView {
    let actual = RwSignal::new(0.0);
    Effect::new(move |_| {
        if let Some(dock) = dock.get() {
            watch_size(&dock, move |_, px| {
                actual.try_set(px);
            });
        }
    });
    let on_down = |event: PointerEvent| {
        event.prevent_default();
        let _ = event_target::<Element>(&event).set_pointer_capture(event.pointer_id());
    };
    let on_move = move |event: PointerEvent| {
        if event_target::<Element>(&event).has_pointer_capture(event.pointer_id())
            && let Some(dock) = dock.get_untracked()
        {
            let bottom = dock.get_bounding_client_rect().bottom();
            height.set(Some((bottom - f64::from(event.client_y())).max(0.0)));
        }
    };
    let on_key = move |event: KeyboardEvent| {
        let step = match event.key().as_str() {
            "ArrowUp" => RESIZE_STEP_PX,
            "ArrowDown" => -RESIZE_STEP_PX,
            _ => return,
        };
        event.prevent_default();
        height.set(Some(actual.get_untracked() + step));
    };
    let percent = move || {
        let window_px = window().inner_height().ok().and_then(|px| px.as_f64());
        format!("{:.0}", 100.0 * actual.get() / window_px.unwrap_or(f64::MAX))
    };
    view! {
        <div
            class="dock-control dock-resize"
            role="separator"
            tabindex="0"
            aria-label="Resize details"
            aria-valuenow=percent
            on:pointerdown=on_down
            on:pointermove=on_move
            on:keydown=on_key
        ></div>
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_released_link_opens_a_tab() {
        let open = |id| super::linked_pane(&format!("#tab-{id}"));
        for id in ["requests", "tables", "source", "transcript"] {
            assert_eq!(open(id), Some(id));
        }
        assert_eq!(open("other"), None);
    }
}
