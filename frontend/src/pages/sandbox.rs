//! The sandbox: the running system, and scripts. Manual actions are recorded in the open script, which
//! can be edited, replayed and shared.
//!
//! Invariant: opening a scenario never modifies a saved scenario.

mod advice;
mod builder;
mod command_line;
mod editor;
mod library;
mod opening;
mod own;
mod reference;
mod runtime;
mod saved;
mod search;
mod state;
mod tools;

use frontend_core::session::machine::Press;
use frontend_core::{job, links};
use leptos::ev::DragEvent;
use leptos::prelude::*;
use script::Script;
use wasm_bindgen_futures::spawn_local;
use web_sys::File;

use crate::browser;
use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::icon::Icon;
use crate::components::keys::{self, KeyAction, KeySheet, KeysButton};
use crate::components::notice::session_notices;
use crate::components::playback_bar::{PlaybackBar, handle_playback_key};
use crate::components::share_dialog::{Share, SharedScenario};
use crate::components::stage::code::code;
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{Details, Figure, SessionStage, initial_pane};
use crate::loading::start_loading;
use crate::pages::labs::RecordingPage;
use crate::session::LabError;
use crate::sharing::file::{self, ImportedFile as OpenedFile};
use crate::sharing::link::{self, Carrier};
use crate::sharing::recording::Recording;

use crate::sharing::initial_scenario::{self, InitialScenario};
use editor::Editor;
use library::Library;
use state::{Extent, SandboxState};
use tools::Tools;

/// `/lab`
#[component]
pub(crate) fn SandboxPage() -> impl IntoView {
    set_title("Sandbox");
    // Reload when the user navigates to another scenario link, but not for the skip link.
    let handle = window_event_listener(leptos::ev::hashchange, |_| {
        let location = window().location();
        if !location.hash().unwrap_or_default().ends_with(link::CONTENT) {
            let _ = location.reload();
        }
    });
    on_cleanup(move || handle.remove());
    browser::history::reload_on_traversal();
    let dropped = dropped_file();
    let fragment = browser::history::fragment();
    let opens_run = link::is_empty(&fragment) || links::run_in(&fragment).is_some();
    let shows_run = Memo::new(move |_| opens_run && dropped.read().is_none());
    move || if shows_run.get() { untrack(opening::page) } else { untrack(|| script_page(dropped)) }
}

/// Loads the script that the URL specifies.
fn script_page(dropped: DroppedFile) -> AnyView {
    let recording = RwSignal::new(None::<Recording>);
    let loaded = start_loading(initial_scenario::from_url());
    let content = move || match (recording.get(), loaded.get()) {
        (Some(events), _) => view! { <RecordingPage recording=events /> }.into_any(),
        (None, None) => loading_view(),
        (None, Some(Err(problem))) => error_view(problem),
        (None, Some(Ok(opening))) => {
            view! { <Sandbox opening=opening recording=recording dropped /> }.into_any()
        }
    };
    content.into_any()
}

type DroppedFile = RwSignal<Option<File>, LocalStorage>;

/// The latest file that was dropped on the page.
fn dropped_file() -> DroppedFile {
    let dropped = RwSignal::new_local(None);
    let listeners = [
        window_event_listener(leptos::ev::dragover, |event| event.prevent_default()),
        window_event_listener(leptos::ev::drop, move |event: DragEvent| {
            event.prevent_default();
            if let Some(file) = event.data_transfer().and_then(|data| data.files()?.get(0)) {
                dropped.set(Some(file));
            }
        }),
    ];
    on_cleanup(move || listeners.into_iter().for_each(|listener| listener.remove()));
    dropped
}

fn loading_view() -> AnyView {
    view! {
        <main id="main" class="lone" aria-busy="true" tabindex="-1">
            <p class="soft">"Loading the scenario…"</p>
        </main>
    }
    .into_any()
}

fn error_view(problem: String) -> AnyView {
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Sandbox"</p>
            <h1 class="serif">"This scenario can't be opened"</h1>
            <p class="serif" role="alert" data-testid="unreadable">{problem}</p>
            // A link to `/lab` would only change the URL fragment.
            <button class="button primary large" type="button" on:click=|_| browser::history::go_to("/lab?")>
                "Start a new scenario"
            </button>
        </main>
    }
    .into_any()
}

#[component]
fn Sandbox(
    opening: InitialScenario,
    recording: RwSignal<Option<Recording>>,
    dropped: DroppedFile,
) -> impl IntoView {
    let sandbox = SandboxState::new(opening);
    let SandboxState { session, document, run, script, runtime, has_changes, .. } = sandbox;
    let running = Memo::new(move |_| SharedScenario {
        text: run.read().scenario.text.clone(),
        variant: session.variant.get(),
        step: session.step.get().min(session.n_steps()),
        ..SharedScenario::default()
    });
    let shared = Memo::new(move |_| {
        let running = running.get();
        let drawn = has_changes.get().then_some(running.text);
        SharedScenario { text: document.text.get(), drawn, ..running }
    });
    Effect::new(move |_| {
        let SharedScenario { text, variant, step, .. } = running.get();
        spawn_local(async move { initial_scenario::save_in_url(&text, &variant, step).await });
    });
    let (pane, tools) = (initial_pane(), Tools::new(sandbox));
    let keys_open = RwSignal::new(false);

    let on_next = Callback::new(move |()| {
        if has_changes.get_untracked() {
            return sandbox.run_text(Extent::Setup);
        }
        let end = untrack(|| session.n_steps());
        match untrack(|| session.next_press()) {
            Press::Show(step) if step > end => tools.show_suggested(),
            Press::Continue => session.show_step(end),
            _ => session.next(),
        }
    });
    keys::listen(move |action| match action {
        KeyAction::Next => on_next.run(()),
        KeyAction::InjectFaults => tools.show_suggested(),
        KeyAction::ShowShortcuts => keys_open.set(true),
        action => handle_playback_key(session, action),
    });
    let on_file = Callback::new(move |file: File| open_file(sandbox, recording, file));
    Effect::new(move |_| dropped.get().map(|file| untrack(|| on_file.run(file))));

    let snapshot = session.snapshot();
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let stage = SessionStage::new(session, newest, true.into(), false.into());
    let listing = Memo::new(move |_| {
        let (variant, log) = (session.variant.get(), session.playback.read());
        Vec::from_iter(job::listing(&script.read(), &variant, &log, &snapshot.read()))
    });
    let titles = Memo::new(move |_| {
        let (script, variant) = (script.read(), session.variant.get());
        script.steps_of(&variant).map(|step| step.title.clone()).collect::<Vec<_>>()
    });
    let title = Signal::from(Memo::new(move |_| saved::title_in(&document.text.read())));
    let run_all = view! {
        <button class="button" type="button" data-testid="play-all" on:click=move |_| sandbox.run_text(Extent::AllSteps)>
            <Icon name="play" />
            "Run all"
        </button>
    };
    let crumb = view! { <p class="crumb"><b>"Sandbox"</b></p> }.into_any();
    view! {
        <div class="lesson-page lab-page workbench">
            <Toolbar crumb=crumb>
                <Badge lab_view=session />
                <button class="button small tool" type="button" aria-disabled=move || (!sandbox.can_undo()).to_string() on:click=move |_| sandbox.undo()>
                    <Icon name="undo" />
                    <span>"Undo"</span>
                </button>
                <Share lab_view=session title=title scenario=Some(shared.into()) />
                <KeysButton open=keys_open />
            </Toolbar>
            <main id="main" class="lesson" data-pane=move || pane.get() tabindex="-1">
                <section class="prose" aria-label="Scenario" tabindex="0">
                    {opening::tabs(opening::SCRIPTS)}
                    <Library sandbox title on_file />
                    <div>
                        <Editor sandbox />
                        {search::card(sandbox)}
                        {code(listing, stage.stage)}
                        {own::controls(sandbox)}
                        {tools.view(newest)}
                    </div>
                </section>
                <Figure session stage pane />
                <Details session snapshot newest pane />
            </main>
            <div class="lesson-notices">
                {saved::notice(document)}
                {move || runtime.notice()}
                {session_notices(session)}
            </div>
            <PlaybackBar
                session
                chapters=titles
                on_next
                ask_label=Signal::stored("Next")
                end_label=Signal::derive(move || tools.suggestion())
                own_label=Signal::derive(move || has_changes.get().then_some("Step through"))
                own_button=run_all.into_any()
            >
                {move || runtime.menu_item()}
            </PlaybackBar>
            <LiveSentence playback=session.playback cursor=session.cursor />
            <KeySheet open=keys_open without=&["B", "C", "P"] />
        </div>
    }
}

fn title_of(script: &Script) -> String {
    if script.title.is_empty() { "Untitled scenario".to_owned() } else { script.title.clone() }
}

/// Imports a script, an exported image or a recording, or reports why it cannot.
fn open_file(sandbox: SandboxState, recording: RwSignal<Option<Recording>>, file: File) {
    spawn_local(async move {
        let result = match file::open(file).await {
            Ok(OpenedFile::Recording(events)) => return recording.set(Some(events)),
            Ok(OpenedFile::Script(text)) => Ok(InitialScenario::from_text(text)),
            Ok(OpenedFile::Fragment(fragment)) => {
                InitialScenario::from_fragment(&fragment, Carrier::File).await
            }
            Err(problem) => Err(problem),
        };
        match result {
            Ok(opening) => sandbox.open(opening),
            Err(problem) => sandbox.session.lab_error.set(Some(LabError::Unreadable(problem))),
        }
    });
}
