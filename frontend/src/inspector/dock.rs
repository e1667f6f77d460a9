//! The tabbed panel below the diagram. It can be resized, maximized and collapsed.

use leptos::html::Aside;
use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::trace::DecidedBy;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, KeyboardEvent, PointerEvent};

use super::element_ids::DETAILS_ID;
use super::objects::Objects;
use super::request_list::Requests;
use super::saved;
use super::state::LazyInspector;
use crate::browser::focus::{focus, focus_in_place};
use crate::browser::screen::watch_size;
use crate::browser::scroll;
use crate::chunks::{lazy_view, load};
use crate::client::lab_view::LabView;
use crate::components::icon::Icon;
use crate::components::source::Source;
use crate::components::tabs::{Tab, Tabs};
use crate::components::timeline::Timeline;
use crate::components::transcript::Transcript;
use crate::playback::Snapshot;

/// Lessons link to the tabs by these IDs.
pub(crate) const PANES: [Tab; 5] = [
    ("lanes", "Timeline"),
    ("requests", "Requests"),
    ("tables", "Objects"),
    ("source", "Source"),
    ("transcript", "Transcript"),
];
const COLLAPSED: &str = "";

/// These media queries match `43-dock.css`.
const NARROW: &str = "(max-width: 60rem)";
const TALL: &str = "(min-height: 52rem)";

/// For how many events the Source tab keeps showing a decision.
const DECISION_LOOKBACK: usize = 12;
const RESIZE_STEP_PX: f64 = 32.0;

fn screen_is(query: &str) -> bool {
    window().match_media(query).ok().flatten().is_some_and(|query| query.matches())
}

/// The open tab. It starts as the timeline, unless that would leave the diagram too little space.
pub(crate) fn initial_pane() -> RwSignal<&'static str> {
    let default = || if screen_is(NARROW) || screen_is(TALL) { "lanes" } else { COLLAPSED };
    let (pane, last_default) = (RwSignal::new(default()), StoredValue::new(default()));
    // Follow the window's size, unless the reader has chosen something else.
    let listener = window_event_listener(leptos::ev::resize, move |_| {
        let (old, new) = (last_default.get_value(), default());
        if old != new && pane.get_untracked() == old {
            pane.set(new);
        }
        last_default.set_value(new);
    });
    on_cleanup(move || listener.remove());
    pane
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
) -> impl IntoView {
    let LabView { playback, cursor, .. } = lab_view;
    let inspector = LazyInspector::new(lab_view, on_seek);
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
    listen_to_arrows(on_open);
    // On a phone, a link or an arrow can open a tab that is off screen.
    Effect::new(move |previous: Option<&'static str>| {
        if previous.is_some_and(|previous| previous != COLLAPSED) && screen_is(NARROW) {
            scroll::page_to("tab-lanes");
        }
        pane.get()
    });
    let decided_by = Memo::new(move |_| {
        playback.with(|log| {
            let recent = (0..cursor.get()).rev().take(DECISION_LOOKBACK);
            recent.filter_map(|index| log.event(index)).find_map(|event| event.decided_by.clone())
        })
    });
    let is_open = |id: &'static str| Memo::new(move |_| pane.get() == id);
    let [_, requests, objects, source, transcript] = PANES.map(|(id, _)| is_open(id));
    let request_list = move || {
        lazy_view!(panels, |inspector: LazyInspector| {
            inspector.get().map(|inspector| view! { <Requests inspector /> })
        })
    };
    let object_list = move || {
        lazy_view!(panels, |inspector: LazyInspector,
                            snapshot: Memo<Snapshot>,
                            object: RwSignal<Option<NodeId>>| {
            inspector
                .get()
                .map(|inspector| view! { <Objects inspector snapshot selected=object /> })
        })
    };
    let source_code = move || {
        lazy_view!(panels, |decided_by: Memo<Option<DecidedBy>>| view! { <Source decided_by /> })
    };
    let contents = [
        view! { <Timeline playback cursor on_seek on_open /> }.into_any(),
        (move || requests.get().then(request_list)).into_any(),
        (move || objects.get().then(object_list)).into_any(),
        (move || source.get().then(source_code)).into_any(),
        view! { <Transcript playback cursor on_seek is_shown=transcript /> }.into_any(),
    ];
    let panels = PANES.into_iter().zip(contents).map(|((id, _), content)| {
        // The timeline does not scroll by page, so it leaves Page Up and Page Down to the lesson.
        let (class, tabindex) = if id == "lanes" { ("lanes-pane", -1) } else { ("pane", 0) };
        view! {
            <div
                class=class
                role="tabpanel"
                id=format!("panel-{id}")
                aria-labelledby=format!("tab-{id}")
                tabindex=tabindex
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
        focus("tab-lanes");
    };
    let size = move || match pane.get() {
        COLLAPSED => "collapsed",
        _ if is_maximized.get() => "maximized",
        _ => "open",
    };
    view! {
        <aside
            class="dock"
            aria-label="Details"
            node_ref=dock
            data-size=size
            style=move || height.get().map(|px: f64| format!("--dock-height:{px:.0}px"))
        >
            <h2 class="sr-only">"Details"</h2>
            <ResizeHandle dock height />
            <div class="dock-bar">
                <Tabs label="Details" tabs=&PANES selected=pane />
                <button class="dock-control link-button" type="button" on:click=move |_| is_maximized.update(|is| *is = !*is)>
                    {move || if is_maximized.get() { "Restore" } else { "Maximize" }}
                </button>
                <button class="dock-control icon-button" type="button" aria-label="Close details" on:click=collapse>
                    <Icon name="close" />
                </button>
            </div>
            {panels}
        </aside>
    }
}

fn open_call(inspector: LazyInspector, id: &str) {
    if let Some(inspector) = inspector.get() {
        inspector.select_message(id);
        scroll::after_paint(|| focus_in_place(DETAILS_ID));
    }
}

/// Opens the call behind a clicked arrow. Event delegation keeps the diagram, which is also on the
/// home page, independent of the inspector.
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
