//! The sandbox: an editor with its run and its verdict, and the table of fixes.
//!
//! Start at [`state`], from which everything on screen follows.
//!
//! Invariant: opening a scenario never modifies a saved scenario, and typing creates no lab.

mod editor;
mod ending;
mod fault_boxes;
mod library;
mod run_choice;
mod runtime;
mod saved;
mod state;
mod tabs;
mod verdict;
mod versions;

use frontend_core::links;
use frontend_core::session::machine::Press;
use leptos::ev::DragEvent;
use leptos::prelude::*;
use lessons::scenarios::MODELS;
use script::Step;
use wasm_bindgen_futures::spawn_local;
use web_sys::File;

use crate::browser;
use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::icon::Icon;
use crate::components::keys::{self, KeyAction, KeySheet, KeysButton};
use crate::components::notice::session_notices;
use crate::components::playback_bar::{PlaybackBar, handle_playback_key};
use crate::components::share_dialog::Share;
use crate::components::stage::view::{Subject, show};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{Details, Figure, SessionStage, initial_pane};
use crate::loading::start_loading;
use crate::pages::labs::RecordingPage;
use crate::session::LabError;
use crate::sharing::file::{self, ImportedFile as OpenedFile};
use crate::sharing::initial_scenario::{self, InitialScenario};
use crate::sharing::link::{self, Carrier};
use crate::sharing::recording::Recording;
use editor::Editor;
use state::SandboxState;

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
    let opens_table = tabs::is_table(&browser::history::fragment());
    let shows_table = Memo::new(move |_| opens_table && dropped.read().is_none());
    move || {
        if shows_table.get() { untrack(tabs::table_page) } else { untrack(|| script_page(dropped)) }
    }
}

/// The scenario that the URL specifies, or else the first example.
async fn opening() -> Result<InitialScenario, String> {
    let fragment = browser::history::fragment();
    if link::is_empty(&fragment)
        || ["scripts", "table"].iter().any(|it| links::param(&fragment, it).is_some())
    {
        return Ok(InitialScenario::from_text(MODELS[0].broken.to_owned()));
    }
    initial_scenario::from_url().await
}

fn script_page(dropped: DroppedFile) -> AnyView {
    let recording = RwSignal::new(None::<Recording>);
    let loaded = start_loading(opening());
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
    let SandboxState { session, document, runtime, is_stale, .. } = sandbox;
    let (pane, tray, keys_open) = (initial_pane(), RwSignal::new(false), RwSignal::new(false));
    let on_next = Callback::new(move |()| {
        let end = untrack(|| session.n_steps());
        show(Subject::Run);
        match untrack(|| session.next_press()) {
            Press::Show(step) if step > end => {}
            Press::Continue => session.show_step(end),
            _ => session.next(),
        }
    });
    keys::listen(move |action| match action {
        KeyAction::ShowShortcuts => keys_open.set(true),
        KeyAction::Close => tray.set(false),
        _ if is_stale.get_untracked() => {}
        KeyAction::Next => on_next.run(()),
        KeyAction::InjectFaults => tray.update(|open| *open = !*open),
        action => handle_playback_key(session, action),
    });
    let on_file = Callback::new(move |file: File| open_file(sandbox, recording, file));
    Effect::new(move |_| dropped.get().map(|file| untrack(|| on_file.run(file))));

    let snapshot = session.snapshot();
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let is_own_run = Signal::derive(move || !sandbox.shows_found.get());
    let stage = SessionStage::new(session, newest, is_own_run, false.into())
        .with_caption(move |snapshot| verdict::last_caption(sandbox, snapshot));
    let editor = Editor::new(sandbox, snapshot, newest);
    let titles = Memo::new(move |_| {
        let (run, variant) = (sandbox.run.read(), session.variant.get());
        let title = |(step, number): (&Step, usize)| match step.title.as_str() {
            "" => format!("Step {number}"),
            title => title.to_owned(),
        };
        Vec::from_iter(run.script.steps_of(&variant).zip(1..).map(title))
    });
    let title = Signal::from(Memo::new(move |_| saved::title_in(&document.text.read())));
    let shared = Memo::new(move |_| sandbox.shared());
    let play = move |_| {
        show(Subject::Run);
        sandbox.run_all();
    };
    let run_all = view! {
        <button class="button primary" type="button" data-testid="play-all" disabled=move || session.n_steps() == 0 on:click=play>
            <Icon name="play" />
            {move || runtime.run_label()}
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
                <section class="source" aria-label="Scenario">
                    <div class="scenario-header">
                        <h1 class="sr-only" data-testid="scene-title">{title}</h1>
                        {tabs::tabs(tabs::EDITOR)}
                        {library::buttons(sandbox, on_file)}
                    </div>
                    {editor.view()}
                </section>
                {verdict::card(sandbox, editor, title)}
                <div class="drawn" inert=is_stale>
                    <Figure session stage pane />
                    <Details session snapshot newest pane tray />
                </div>
            </main>
            <div class="lesson-notices">
                {saved::notice(document)}
                <div hidden=is_stale>{move || runtime.notice()}</div>
                {session_notices(session)}
            </div>
            <div class="drawn" inert=is_stale>
                <PlaybackBar session chapters=titles tray on_next ask_label=Signal::stored("Next") stops_at_end=true own_button=run_all.into_any()>
                    {move || runtime.menu_item()}
                </PlaybackBar>
            </div>
            <LiveSentence playback=session.playback cursor=session.cursor />
            <KeySheet open=keys_open without=&["B", "C", "P"] />
        </div>
    }
}

/// Imports a script, an exported image or a recording, or reports why it cannot.
fn open_file(sandbox: SandboxState, recording: RwSignal<Option<Recording>>, file: File) {
    spawn_local(async move {
        let result = match file::open(file).await {
            Ok(OpenedFile::Recording(events)) => return recording.set(Some(events)),
            Ok(OpenedFile::Script(text)) => {
                crate::compiler::load_for(&text).await;
                Ok(InitialScenario::from_text(text).at_last_step())
            }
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
