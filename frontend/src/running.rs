//! The running system, which the home page and the sandbox share.
//!
//! [`frontend_core::running`] has its logic and its text. Here, [`state`] takes the presses, [`engine`]
//! runs the moves in real time, and [`scene`] puts the result on the stage.

mod bar;
mod engine;
mod result;
mod scene;
mod simulator;
mod sliders;
mod state;
mod table;

use frontend_core::links;
use frontend_core::playback::Snapshot;
use frontend_core::running::{Record, Topic, Tried};
use gloo_timers::callback::Timeout;
use leptos::prelude::*;

use crate::browser::history::{self, replace_url};
use crate::client::lab_view::CursorTarget;
use crate::client::lab_view::clock::diagram_clock;
use crate::components::diagram::Diagram;
use crate::components::notice::Notices;
use crate::components::stage::Stage;
use crate::components::stage::code::code;
use crate::components::stage::report::report;
use crate::inspector::dock::{Dock, initial_pane};
use state::Running;

/// Browsers limit how often a page may change its URL, so a slider has to rest for this long.
const URL_DELAY_MS: u32 = 150;

pub(crate) fn home() -> AnyView {
    let running = Running::new();
    result::remember_win(running);
    widget(running, None, |stage| home_column(running, stage))
}

pub(crate) fn sandbox() -> AnyView {
    let running = Running::new();
    let tried = table::tried(running);
    widget(running, Some(tried), |stage| {
        view! {
            <a class="running-edit" href=move || running.edit_url()>"Edit as script"</a>
            {table::table(running, tried)}
            {sliders::sliders(running)}
            {report(stage, countdown(running))}
            {table::bounds(running, tried)}
            {code(stage.listings, stage)}
        }
        .into_any()
    })
}

fn home_column(running: Running, stage: Stage) -> AnyView {
    view! {
        <p class="running-intro">{move || Topic::of(running.record.read().design).description()}</p>
        {code(stage.listings, stage)}
        {report(stage, countdown(running))}
        <Show when=move || !running.is_opening()>{sliders::sliders(running)}</Show>
    }
    .into_any()
}

/// Shows the run in the page's URL, and keeps that URL up to date.
fn widget(
    running: Running,
    tried: Option<Memo<Tried>>,
    column: impl FnOnce(Stage) -> AnyView,
) -> AnyView {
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
    // Every move tries again, in case the download has failed.
    Effect::new(move |_| {
        (!running.record.read().is_empty()).then(|| running.prepare_suggestions())
    });
    let snapshot = snapshot(running);
    let stage = scene::stage(running, snapshot, tried);
    result::follow(running);
    let on_seek = move |n_events: usize| {
        running.player.update(|player| player.stop());
        lab_view.jump(n_events);
    };
    let clock = diagram_clock(lab_view, snapshot, false.into());
    // Only an exported image shows it.
    let caption = Signal::derive(move || Some(stage.report.read().headline.clone()));
    let figure = view! {
        <Diagram playback=lab_view.playback snapshot clock stage lab_view caption describe=|_| None />
        <Dock lab_view snapshot pane=initial_pane() on_seek />
    };
    let on_simulate = Callback::new(move |()| running.use_simulator());
    let notices = view! { <Notices lab_view on_retry=move |()| running.retry() on_simulate /> };
    layout(running, stage, column(stage), figure.into_any(), notices.into_any())
}

/// The widget before the wasm has loaded. `in_each_size` renders its diagram.
#[cfg(test)]
pub(crate) fn still(in_each_size: impl Fn(&dyn Fn() -> String) -> String) -> String {
    let running = Running::new();
    let (playback, snapshot) = (running.lab_view.playback, snapshot(running));
    let stage = scene::stage(running, snapshot, None);
    let caption = Signal::stored(Some("A sample round without faults.".to_owned()));
    let diagrams = in_each_size(&|| {
        view! { <Diagram playback snapshot stage lab_view=running.lab_view caption /> }.to_html()
    });
    let figure = view! { <div class="running-stills" inner_html=diagrams></div> };
    layout(running, stage, home_column(running, stage), figure.into_any(), ().into_any()).to_html()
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

fn countdown(running: Running) -> AnyView {
    let content = move || {
        let text = format!("ABORT in {} s", running.countdown_s.get()?);
        Some(view! { <p class="running-countdown" role="timer">{text}</p> })
    };
    content.into_any()
}

fn layout(
    running: Running,
    stage: Stage,
    column: AnyView,
    figure: AnyView,
    notices: AnyView,
) -> AnyView {
    let is_mid_run = move || {
        !running.is_opening()
            && (running.player.read().is_moving() || running.system_view.read().verdict.is_none())
    };
    view! {
        <div class="running" data-opening=move || running.is_opening() data-mid-run=is_mid_run>
            {column}
            <div class="running-stage">
                {bar::head(running, stage)}
                {bar::tools(running)}
                {notices}
                <section class="running-figure" id="stage" aria-label="Diagram">
                    {figure}
                    <p class="running-sample">"A sample round. Select any button to run your own."</p>
                </section>
            </div>
        </div>
    }
    .into_any()
}
