//! The running system, which the home page and the sandbox share.
//!
//! [`frontend_core::running`] has its logic and its text. Here, [`state`] takes the presses, [`engine`]
//! runs the moves in real time, and [`scene`] puts the result on the stage.

mod engine;
mod scene;
mod sliders;
mod state;

use frontend_core::links;
use frontend_core::playback::Snapshot;
use frontend_core::running::{Design, Press, Record, Run};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::browser::history::{self, replace_url};
use crate::browser::scroll;
use crate::client::lab_view::CursorTarget;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::badge::Badge;
use crate::components::diagram::Diagram;
use crate::components::icon::Icon;
use crate::components::notice::Notices;
use crate::components::share_dialog::{Share, SharedScenario};
use crate::components::stage::Stage;
use crate::components::stage::code::code;
use crate::components::stage::report::{REPORT_ID, report};
use crate::inspector::dock::{Dock, initial_pane};
pub(crate) use state::Running;

const BAR: &str = "running-bar";
/// The dock opens the requests of the diagram with this ID.
const FIGURE: &str = "stage";
/// Browsers limit how often a page may change its URL, so a slider has to rest for this long.
const URL_DELAY_MS: u32 = 150;
const SYSTEMS: [(&str, Design); 2] = [("Lock", Design::LOCK), ("Transfer", Design::Transfers)];

/// Shows the run in the page's URL, and keeps that URL up to date.
pub(crate) fn widget(running: Running) -> AnyView {
    let lab_view = running.lab_view;
    follow_url(running);
    // The run sets the pace, so each event is shown as it arrives. Only a skip takes time.
    lab_view.pace.set(0.0);
    Effect::new(move |_| {
        lab_view.playback.track();
        if lab_view.cursor_target.get_untracked() == CursorTarget::Newest {
            lab_view.jump_to_next_skip();
        }
        running.wake();
    });
    let snapshot = snapshot(running);
    let stage = scene::stage(running, snapshot);
    reveal_verdicts(running);
    let on_seek = move |n_events: usize| {
        running.player.update(|player| player.stop());
        lab_view.jump(n_events);
    };
    let clock = diagram_clock(lab_view, snapshot, false.into());
    let figure = view! {
        <Diagram playback=lab_view.playback snapshot clock stage lab_view />
        <Dock lab_view snapshot pane=initial_pane() on_seek />
    };
    let scenario = Signal::derive(move || {
        let record = running.record.get();
        let script = Run::simulate(&record).map(|run| run.script()).unwrap_or_default();
        SharedScenario {
            script,
            variant: String::new(),
            step: 1,
            run: Some(format!("run={record}")),
        }
    });
    let title = Signal::derive(move || running.record.read().design.title());
    let share = view! { <Share lab_view title scenario=Some(scenario) /> };
    let on_simulate = Callback::new(move |()| running.use_simulator());
    let notices = view! { <Notices lab_view on_retry=move |()| running.retry() on_simulate /> };
    layout(running, stage, figure.into_any(), share.into_any(), notices.into_any())
}

/// The widget before the wasm has loaded. `in_each_size` renders its diagram.
#[cfg(test)]
pub(crate) fn still(in_each_size: impl Fn(&dyn Fn() -> String) -> String) -> String {
    let running = Running::new();
    let (playback, snapshot) = (running.lab_view.playback, snapshot(running));
    let stage = scene::stage(running, snapshot);
    let diagrams = in_each_size(&|| {
        view! { <Diagram playback snapshot stage lab_view=running.lab_view /> }.to_html()
    });
    let figure = view! { <div class="running-stills" inner_html=diagrams></div> };
    let share = view! {
        <button class="pill share-button" type="button"><Icon name="share" /><span>"Share"</span></button>
    };
    layout(running, stage, figure.into_any(), share.into_any(), ().into_any()).to_html()
}

fn snapshot(running: Running) -> Memo<Snapshot> {
    let lab_view = running.lab_view;
    Memo::new(move |_| {
        running.drawn.get().snapshot(&lab_view.playback.read(), lab_view.cursor.get())
    })
}

fn follow_url(running: Running) {
    let open = move || {
        if let Some(text) = links::run_in(&history::fragment()) {
            running.open_link(&text);
        }
    };
    open();
    let listener = window_event_listener(leptos::ev::hashchange, move |_| open());
    on_cleanup(move || listener.remove());
    // Each call drops the timer of the one before.
    let save = move |record: &Record, _: Option<&Record>, _: Option<Option<Timeout>>| {
        let url = format!("#run={record}");
        if running.player.read_untracked().is_previewing() {
            return Some(Timeout::new(URL_DELAY_MS, move || _ = replace_url(&url)));
        }
        replace_url(&url);
        None
    };
    Effect::watch(move || running.record.get(), save, false);
}

fn layout(
    running: Running,
    stage: Stage,
    figure: AnyView,
    share: AnyView,
    notices: AnyView,
) -> AnyView {
    let scene = running.scene;
    let system = Memo::new(move |_| scene.read().design.unfixed());
    let choice = |(name, design): (&'static str, Design)| {
        let is_open = move || (system.get() == design).to_string();
        let open = move |_| running.switch_to(&Record::new(design));
        view! { <button type="button" aria-pressed=is_open on:click=open>{name}</button> }
    };

    let countdown = move || {
        let text = format!("ABORT in {} s", running.countdown_s.get()?);
        Some(view! { <p class="running-countdown" role="timer">{text}</p> })
    };
    view! {
        <div class="running">
            <div class="running-intro">
                <h2 class="serif">{move || scene.read().dare}</h2>
                <p>{move || scene.read().description.clone()}</p>
            </div>
            {code(stage.listings, stage)}
            {sliders::sliders(running)}
            {report(stage, countdown.into_any())}
            <div class="running-stage">
                <div class="running-systems plays">
                    <div class="segments" role="group" aria-label="System">{SYSTEMS.map(choice)}</div>
                    <a href=move || format!("/lab#edit={}", running.record.read())>"Edit as script"</a>
                </div>
                {bar(running, stage, share)}
                {notices}
                <section class="running-figure" id=FIGURE aria-label="Diagram">{figure}</section>
            </div>
        </div>
    }
    .into_any()
}

fn bar(running: Running, stage: Stage, share: AnyView) -> AnyView {
    let is_running = Memo::new(move |_| running.player.read().is_running());
    let is_primary = move || !stage.controls.read().iter().any(|it| it.is_primary);
    let toggle =
        move |_| running.press(if is_running.get_untracked() { Press::Stop } else { Press::Run });
    let label = move || {
        let (icon, label) = if is_running.get() { ("pause", "Stop") } else { ("play", "Run") };
        view! { <Icon name=icon />{label} }
    };
    let reset =
        move |_| running.switch_to(&Record::new(running.record.get_untracked().design.unfixed()));
    view! {
        <div class="running-bar plays" id=BAR role="group" aria-label="Run controls">
            <button class="button" class:primary=is_primary type="button" on:click=toggle>{label}</button>
            <Badge lab_view=running.lab_view />
            <button class="pill" type="button" aria-disabled=move || (!running.can_undo()).to_string() on:click=move |_| running.undo()>
                <Icon name="undo" />
                <span>"Undo"</span>
            </button>
            <button class="pill" type="button" on:click=reset><Icon name="again" /><span>"Reset"</span></button>
            {share}
        </div>
    }
    .into_any()
}

/// On a phone, the code and the report's buttons are below the diagram.
fn reveal_diagram() {
    if !is_on_screen(FIGURE) {
        scroll::page_to(BAR);
    }
}

/// In a small window, a long verdict ends below the screen.
fn reveal_verdicts(running: Running) {
    let has_stopped = Memo::new(move |_| {
        !running.player.read().is_moving() && running.scene.read().verdict.is_some()
    });
    let reveal = |has_stopped: &bool, _: Option<&bool>, _: Option<()>| {
        if *has_stopped && [BAR, FIGURE].into_iter().any(is_on_screen) {
            scroll::reveal(REPORT_ID);
        }
    };
    Effect::watch(move || has_stopped.get(), reveal, false);
}

fn is_on_screen(id: &str) -> bool {
    scroll::by_id(id).is_some_and(|element| scroll::is_visible(&element))
}
