//! Labs for the user's own client, with the same diagram and invariant checks as a lesson.
//!
//! `/labs` creates a lab or opens a recording. `/labs/{lab}` shows a lab.

mod elector;
mod faults;
mod guest_limit;
mod recording;
mod quickstart;
mod verdicts;

use std::rc::Rc;

use frontend_core::explain::caption;
use frontend_core::playback::{Playback, Snapshot};
use leptos::prelude::*;
use protocol::api::LabInfo;
use protocol::ids::NodeId;
use protocol::mistake::Mistakes;
use wasm_bindgen_futures::spawn_local;

use crate::browser::history::{self, go_to};
use crate::browser::prerendered;
use crate::browser::tab_title::set_title;
use crate::client::api::{self, ApiError};
use crate::client::lab_view::clock::diagram_clock;
use crate::client::lab_view::{LabError, LabView, Mode, PRESET};
use crate::client::live::LabDriver;
use crate::client::retry::Retry;
use crate::components::access::error_alert;
use crate::components::badge::Badge;
use crate::components::create_button::create_button;
use crate::components::diagram::Diagram;
use crate::components::diagram::selection::{self, Selection};
use crate::components::icon::Icon;
use crate::components::keys::{self, KeyAction};
use crate::components::notice::Notices;
use crate::components::notice::long_run_notice;
use crate::components::share_dialog::Share;
use crate::components::stake::{Stake, Why};
use crate::components::tabs::{Tab, Tabs};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::inspector::dock::{Dock, initial_pane};
use crate::sharing::recording::Recording;

/// Scales the delay between events relative to a lesson, to keep up with a real client.
const PACE: f64 = 0.25;
/// How long to wait for a lab's earlier events, so that they are not animated.
const BACKLOG_TIMEOUT_MS: u64 = 10_000;

/// `/labs`
#[component]
pub(crate) fn LabsPage() -> impl IntoView {
    set_title("Connect your client");
    history::reload_on_traversal();
    let problem = RwSignal::new(None);
    let recorded = RwSignal::new(None::<Recording>);
    let create = async || Ok(format!("/labs/{}", api::create_lab(PRESET).await?.lab));
    let landing_page = move || {
        view! {
            <div class="docs take-home build">
                <main id="main" tabindex="-1">
                    <a class="button small docs-jump" href="#docs-menu">"Contents"</a>
                    <div class="text" inner_html=prerendered::part("lead")></div>
                    <p class="actions">
                        {create_button("Create a lab", "button primary", problem, create)}
                        <recording::OpenRecording on_events=Callback::new(move |events| recorded.set(Some(events))) />
                    </p>
                    {move || problem.get().map(error_alert)}
                    {long_run_notice()}
                    <ol class="cards sketched" inner_html=prerendered::part("steps")></ol>
                </main>
                <nav id="docs-menu" aria-label="Build" inner_html=prerendered::part("menu")></nav>
            </div>
        }
    };
    move || match recorded.get() {
        Some(events) => view! { <RecordingPage recording=events /> }.into_any(),
        None => landing_page().into_any(),
    }
}

#[component]
pub(super) fn RecordingPage(recording: Recording) -> impl IntoView {
    set_title("Recording");
    // Back returns to the page that opened the file.
    history::save("import");
    history::push("recording", None);
    let lab_view = LabView::new(Playback::new(PRESET));
    lab_view.pace.set(PACE);
    lab_view.show_recording(recording.events);
    lab_view.skip();
    view! { <LabViewer lab_view=lab_view lab=None status=RwSignal::default() title=recording.title /> }
}

/// The length of a lab's read-only ID, which distinguishes it from the shorter read-write ID.
const VIEW_ID_LENGTH: usize = 64;

/// The tabs beside the diagram.
const TABS: [Tab; 4] = [
    ("round", "Quickstart"),
    ("verdicts", "Results"),
    ("elector", "Kubernetes"),
    ("faults", "Inject faults"),
];

/// `/labs/{lab}`
#[component]
pub(crate) fn LabPage(lab: String) -> impl IntoView {
    set_title("Your lab");
    let lab_view = LabView::new(Playback::new(PRESET));
    lab_view.pace.set(PACE);
    let status = RwSignal::new(None);
    spawn_local(open(lab_view, lab.clone(), status));
    view! { <LabViewer lab_view=lab_view lab=Some(lab) status /> }
}

/// Shows a live lab, or a recording if `lab` is `None`.
#[component]
fn LabViewer(
    lab_view: LabView,
    lab: Option<String>,
    status: RwSignal<Option<LabInfo>>,
    /// The recording's title.
    #[prop(optional)]
    title: String,
) -> impl IntoView {
    let writable_lab = lab.clone().filter(|lab| lab.len() != VIEW_ID_LENGTH);
    let is_live = lab.is_some();
    let snapshot = lab_view.snapshot();
    let pane = initial_pane();
    let selection = Selection::new(|node| matches!(node, NodeId::Object(..)));
    // Clicking an object opens it in the Objects tab.
    let object = RwSignal::new(None);
    Effect::new(move |_| {
        let nodes = selection.selected.get();
        if !nodes.is_empty() {
            object.set(nodes.first().cloned().filter(|_| nodes.len() == 1));
            pane.set("tables");
            selection.clear();
        }
    });
    let tab = initial_tab(lab_view);
    let mistakes = track_mistakes(lab_view);
    let seek = move |n: usize| lab_view.jump(n);
    // The user's own client drives this lab, so the page never replaces it.
    let on_retry = Callback::new(move |()| match lab_view.lab_error.get_untracked() {
        Some(LabError::Expired) => go_to("/labs"),
        _ => _ = window().location().reload(),
    });
    keys::listen(move |action| {
        let cursor = lab_view.cursor.get_untracked();
        match action {
            KeyAction::Next | KeyAction::NextEvent => lab_view.jump(cursor + 1),
            KeyAction::Back | KeyAction::PreviousEvent => lab_view.jump(cursor.saturating_sub(1)),
            KeyAction::First => lab_view.jump(0),
            KeyAction::Last => lab_view.follow(),
            KeyAction::FocusDiagram => selection::focus_first(),
            _ => {}
        }
    });
    let why = Why::new(Callback::new(seek), pane);
    let crumb = view! {
        <p class="crumb">
            <a href="/labs">"Connect your client"</a>
            <span aria-hidden="true">"/"</span>
            <b class="mono">
                {match (&writable_lab, &lab) {
                    (Some(lab), _) => lab.clone(),
                    (None, Some(_)) => "read-only view".to_owned(),
                    (None, None) => "recording".to_owned(),
                }}
            </b>
        </p>
    }
    .into_any();
    view! {
        <div class="lesson-page lab-page">
            <Toolbar crumb=crumb>
                {is_live.then(|| view! { <Badge lab_view=lab_view /> })}
                <Share lab_view=lab_view title=Signal::stored("Client activity".to_owned()) />
            </Toolbar>
            <main id="main" class="lesson" tabindex="-1">
                <section class="prose" aria-label="Your client" tabindex="0">
                    {guest_limit::notice(lab_view, status)}
                    {match writable_lab {
                        Some(lab) => owner_panels((lab_view, mistakes), lab, tab, status).into_any(),
                        None => view! {
                            <verdicts::Results lab_view=lab_view mistakes=mistakes is_read_only=true title=title.clone() />
                            {is_live.then(|| view! {
                                <p class="soft">"This view is read-only. Sending requests or injecting faults \
                                 requires the lab's own URL."</p>
                            })}
                        }
                        .into_any(),
                    }}
                </section>
                <section class="figure" id="stage" aria-label="Diagram">
                    <Diagram
                        playback=lab_view.playback
                        snapshot
                        clock=diagram_clock(lab_view, snapshot, false.into())
                        selection=Some(selection)
                        lab_view
                        has_remote_clients=true
                        caption=damage_caption(lab_view, snapshot)
                    >
                        <Stake playback=lab_view.playback snapshot why />
                    </Diagram>
                </section>
                <Dock lab_view snapshot pane on_seek=seek object />
            </main>
            <Notices lab_view=lab_view on_retry />
            <Scrubber lab_view=lab_view />
            <LiveSentence playback=lab_view.playback cursor=lab_view.cursor />
        </div>
    }
}

/// Describes a rejection at the cursor, or the latest damage, which ordinary requests would otherwise
/// replace at once.
fn damage_caption(lab_view: LabView, snapshot: Memo<Snapshot>) -> Memo<Option<String>> {
    Memo::new(move |_| {
        let (log, snapshot) = (lab_view.playback.read(), snapshot.read());
        let causes = snapshot.emphasis.consequences.iter().filter_map(|shown| shown.since);
        let harms = causes.filter(|index| log.verdict_on(*index..index + 1).headline().is_some());
        let harm = harms.max().filter(|_| snapshot.cursor == log.len());
        let current = snapshot.cursor.checked_sub(1).filter(|index| log.is_decisive(*index));
        current.or(harm).and_then(|index| caption::of_events(&log, log.names(), index..index + 1))
    })
}

/// Selects no tab until the log has loaded: then the results, or the quickstart if the lab is empty.
/// Later events don't switch tabs, because the user may still be copying commands.
fn initial_tab(lab_view: LabView) -> RwSignal<&'static str> {
    let tab = RwSignal::new("");
    Effect::new(move |_| {
        let log = lab_view.playback.read();
        if log.len() > 0 && tab.get_untracked().is_empty() {
            let is_empty = log.snapshot_at(log.len()).objects.is_empty();
            tab.set(if is_empty { "round" } else { "verdicts" });
        }
    });
    tab
}

/// The tabs that require the lab's read-write ID.
fn owner_panels(
    (lab_view, mistakes): (LabView, RwSignal<Mistakes>),
    lab: String,
    tab: RwSignal<&'static str>,
    status: RwSignal<Option<LabInfo>>,
) -> impl IntoView {
    let hidden = |id: &'static str| move || tab.get() != id;
    let share_link = move || {
        let name = status.get()?.view;
        (!name.is_empty()).then(|| {
            view! {
                <p class="soft">
                    "To let others watch, share the "
                    <a href=format!("/labs/{name}") data-testid="view">"read-only link"</a> "."
                </p>
            }
        })
    };
    view! {
        <Tabs label="Your client" tabs=&TABS selected=tab />
        <div role="tabpanel" id="panel-verdicts" aria-labelledby="tab-verdicts" hidden=hidden("verdicts")>
            <verdicts::Results lab_view=lab_view mistakes=mistakes is_read_only=false />
            {share_link}
        </div>
        <div role="tabpanel" id="panel-round" aria-labelledby="tab-round" hidden=hidden("round")>
            <quickstart::Quickstart lab=lab.clone() />
        </div>
        <div role="tabpanel" id="panel-elector" aria-labelledby="tab-elector" hidden=hidden("elector")>
            <elector::Elector lab=lab />
        </div>
        <div role="tabpanel" id="panel-faults" aria-labelledby="tab-faults" hidden=hidden("faults")>
            <faults::Faults lab_view=lab_view />
        </div>
    }
}

/// A guest's full lab rejects reads of its log, but its WebSocket still delivers it.
async fn connect(lab: &str) -> Result<(LabDriver, LabInfo), ApiError> {
    match LabDriver::connect(lab).await {
        Err(ApiError::GuestLabUsedUp) => {
            let status = api::lab_status(lab).await?;
            Ok((LabDriver::live(lab.to_owned(), status.now_ms), status))
        }
        connected => connected,
    }
}

/// Connects to the lab and follows its log, or jumps to the event in the URL fragment.
async fn open(lab_view: LabView, lab: String, status: RwSignal<Option<LabInfo>>) {
    match Retry::patient().run(async || connect(&lab).await).await {
        Ok((driver, current)) => {
            let (driver, last_seq) = (Rc::new(driver), current.last_seq);
            status.set(Some(current));
            lab_view.attach(Rc::clone(&driver), Mode::Live(lab));
            driver.log().wait_until(|log| log.last_seq() >= last_seq, BACKLOG_TIMEOUT_MS).await;
            lab_view.skip();
            let index = linked_event()
                .and_then(|seq| lab_view.playback.with_untracked(|log| log.index_of_seq(seq)));
            if let Some(index) = index {
                lab_view.jump(index + 1);
            }
        }
        Err(error) if error.is_gone() => lab_view.lab_error.set(Some(LabError::Expired)),
        Err(error) => lab_view.lab_error.set(Some(LabError::Unavailable(error.to_string()))),
    }
}

/// The sequence number in the URL fragment, such as `/labs/{lab}#40`.
fn linked_event() -> Option<u64> {
    web_sys::window()?.location().hash().ok()?.strip_prefix('#')?.parse().ok()
}

/// Detects the client's mistakes incrementally as events arrive.
fn track_mistakes(lab_view: LabView) -> RwSignal<Mistakes> {
    let mistakes = RwSignal::new(Mistakes::default());
    Effect::new(move |n_seen: Option<usize>| {
        let n_seen = n_seen.unwrap_or(0);
        lab_view.playback.with(|log| {
            if log.len() > n_seen {
                mistakes.update(|mistakes| {
                    (n_seen..log.len())
                        .filter_map(|index| log.event(index))
                        .for_each(|event| mistakes.observe(event));
                });
            }
            log.len()
        })
    });
    mistakes
}

/// The playback bar: previous and next event, a position slider, and a button for the latest event.
#[component]
fn Scrubber(lab_view: LabView) -> impl IntoView {
    let n_events = move || lab_view.playback.with(Playback::len);
    let on_input = move |event: leptos::ev::Event| {
        if let Ok(n) = event_target_value(&event).parse() {
            lab_view.jump(n);
        }
    };
    view! {
        <footer class="transport lab-transport" aria-label="Playback">
            <button class="icon-button" type="button" aria-label="Previous event"
                on:click=move |_| lab_view.jump(lab_view.cursor.get_untracked().saturating_sub(1))>
                <Icon name="back" />
            </button>
            <button class="icon-button" type="button" aria-label="Next event"
                on:click=move |_| lab_view.jump(lab_view.cursor.get_untracked() + 1)>
                <Icon name="next" />
            </button>
            <input
                type="range"
                min="0"
                max=n_events
                prop:value=move || lab_view.cursor.get()
                aria-label="Event"
                on:input=on_input
            />
            <span class="mono">{move || format!("Event {} of {}", lab_view.cursor.get(), n_events())}</span>
            <button class="button" type="button" data-testid="newest" on:click=move |_| lab_view.follow()>
                "Latest"
            </button>
        </footer>
    }
}
