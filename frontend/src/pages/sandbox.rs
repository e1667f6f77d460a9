//! The sandbox: a lesson's controls without its text, for building your own scenario. Manual
//! actions are recorded as a script, which can be edited, replayed and shared.
//!
//! Invariant: opening a scenario never modifies a saved scenario.

mod builder;
mod editor;
mod reference;
mod runtime;
mod saved;

use leptos::ev::DragEvent;
use leptos::prelude::*;
use lessons::script::Script;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, File, MouseEvent};

use crate::browser::history::{self, replace_url};
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;
use crate::browser::scroll::scroll_up;
use crate::browser::storage::scenarios;
use crate::browser::tab_title::set_title;
use crate::components::fault_list::focus_first_entry;
use crate::components::keys::{self, KeyAction, KeySheet, KeysButton};
use crate::components::notice::session_notices;
use crate::components::playback_bar::{PlaybackBar, handle_playback_key};
use crate::components::share_dialog::{Share, SharePanel, SharedScenario};
use crate::components::tabs::{Tab, Tabs};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{Details, Figure, initial_pane};
use crate::loading::start_loading;
use crate::pages::labs::RecordingPage;
use crate::session::machine::{Intent, Press};
use crate::session::{LabError, Session};
use crate::sharing::file::{self, ImportedFile as OpenedFile};
use crate::sharing::link;
use crate::sharing::recording::Recording;

use crate::sharing::initial_scenario::{self, InitialScenario};
use builder::Builder;
use editor::Editor;
use runtime::RuntimeChoice;
use saved::Autosave;

/// The tabs beside the diagram.
const TABS: [Tab; 3] = [("scene", "Scenario"), ("script", "Script"), ("along", "Share and export")];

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
    history::reload_on_traversal();
    let recording = RwSignal::new(None::<Recording>);
    let loaded = start_loading(initial_scenario::from_url());
    move || match (recording.get(), loaded.get()) {
        (Some(events), _) => view! { <RecordingPage recording=events /> }.into_any(),
        (None, None) => loading_view(),
        (None, Some(Err(problem))) => error_view(problem),
        (None, Some(Ok(opening))) => {
            view! { <Sandbox opening=opening recording=recording /> }.into_any()
        }
    }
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
            <button class="button primary large" type="button" on:click=|_| history::go_to("/lab?")>
                "Start a new scenario"
            </button>
        </main>
    }
    .into_any()
}

/// The sandbox's reactive state. Cheap to copy.
#[derive(Clone, Copy)]
struct SandboxState {
    session: Session,
    /// The current script, including recorded actions.
    script: Memo<Script>,
    autosave: Autosave,
    runtime: RuntimeChoice,
    /// The ID of the selected tab.
    tab: RwSignal<&'static str>,
    /// The text of an imported script that failed to parse, for the editor to show.
    draft: RwSignal<Option<String>>,
}

impl SandboxState {
    /// Switches to another scenario. The previous one stays in storage if it was saved.
    fn open(self, opening: InitialScenario) {
        let InitialScenario { script, variant, step } = opening;
        if !self.autosave.may_close() {
            return;
        }
        self.autosave.open(&script);
        self.runtime.open(script, &variant, step, Intent::Look);
        // On a phone the diagram is above the tabs.
        scroll_up();
    }

    /// Replaces this scenario's script and runs its first `up_to` steps.
    fn replace_script(self, script: Script, up_to: usize) {
        self.autosave.rewrite(&script);
        let intent = if up_to > 0 { Intent::Run } else { Intent::Look };
        self.runtime.open(script, &self.session.variant.get_untracked(), up_to, intent);
    }
}

#[component]
fn Sandbox(opening: InitialScenario, recording: RwSignal<Option<Recording>>) -> impl IntoView {
    let InitialScenario { script, variant, step } = opening;
    let session = Session::for_author(script.clone());
    let runtime = RuntimeChoice::new(session);
    runtime.open(script, &variant, step, Intent::Look);
    let script = Memo::new(move |_| {
        session.track_script();
        (*session.script()).clone()
    });
    let sandbox = SandboxState {
        session,
        script,
        autosave: Autosave::start(script),
        runtime,
        tab: RwSignal::new(if scenarios::draft().is_some() { "script" } else { "scene" }),
        draft: RwSignal::new(None),
    };
    let shared = Memo::new(move |_| {
        let step = session.step.get().min(session.n_steps());
        SharedScenario { script: script.get(), variant: session.variant.get(), step }
    });
    Effect::new(move |_| sync_url(shared.get()));

    let tab = sandbox.tab;
    let narrow = narrow_screen();
    let pane = initial_pane();
    let tray = RwSignal::new(false);
    let keys_open = RwSignal::new(false);
    let on_next = Callback::new(move |()| {
        let end = untrack(|| session.n_steps());
        match untrack(|| session.next_press()) {
            // The script ends here, so move focus to the list of faults.
            Press::Show(step) if step > end => {
                tab.set("scene");
                scroll::after_paint(focus_first_entry);
            }
            Press::Continue => session.show_step(end),
            _ => session.next(),
        }
    });
    // After the last step, where a lesson has its debrief, open the "Share and export" tab.
    Effect::new(move |_| {
        if session.step.get() > session.n_steps() && session.n_steps() > 0 {
            tab.set("along");
        }
    });
    keys::listen(move |action| match action {
        KeyAction::Next => on_next.run(()),
        KeyAction::InjectFaults => tray.update(|open| *open = !*open),
        KeyAction::ShowShortcuts => keys_open.set(true),
        KeyAction::Close => tray.set(false),
        action => handle_playback_key(session, action),
    });
    let on_file = Callback::new(move |file: File| open_file(sandbox, recording, file));
    let drop_listeners = [
        window_event_listener(leptos::ev::dragover, |event| event.prevent_default()),
        window_event_listener(leptos::ev::drop, move |event: DragEvent| {
            event.prevent_default();
            let files = event.data_transfer().and_then(|dropped| dropped.files());
            files.and_then(|files| files.get(0)).into_iter().for_each(|file| on_file.run(file));
        }),
    ];
    on_cleanup(move || drop_listeners.into_iter().for_each(|listener| listener.remove()));

    let snapshot = session.snapshot();
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let titles = Memo::new(move |_| {
        let (script, variant) = (script.read(), session.variant.get());
        let steps = script.steps_of(&variant).map(|step| step.title.clone());
        steps.chain(["Share and export".to_owned()]).collect::<Vec<_>>()
    });
    let title = Signal::derive(move || title_of(&script.read()));
    let hidden = move |id: &'static str| tab.get() != id;
    let crumb = view! { <p class="crumb"><b>"Sandbox"</b></p> }.into_any();
    view! {
        <div class="lesson-page lab-page workbench">
            <Toolbar crumb=crumb>
                {runtime.badge()}
                <Share lab_view=session title=title scenario=Some(shared.into()) />
                <KeysButton open=keys_open />
            </Toolbar>
            <main
                id="main"
                class="lesson"
                data-pane=move || pane.get()
                tabindex="-1"
            >
                <section class="prose" aria-label="Scenario" tabindex="0" on:click=move |event| if narrow.get_untracked() { scroll_to_tabs(&event) }>
                    <h1 class="serif" data-testid="scene-title">{title}</h1>
                    <Tabs label="Scenario" tabs=&TABS selected=tab />
                    <div role="tabpanel" id="panel-scene" aria-labelledby="tab-scene" hidden=move || hidden("scene")>
                        <Builder sandbox=sandbox tray=tray on_file=on_file />
                    </div>
                    <div role="tabpanel" id="panel-script" aria-labelledby="tab-script" hidden=move || hidden("script")>
                        <Editor sandbox=sandbox />
                    </div>
                    <div role="tabpanel" id="panel-along" aria-labelledby="tab-along" hidden=move || hidden("along")>
                        // Mount only while visible: it rebuilds its links on every step.
                        <Show when=move || !hidden("along")>
                            <SharePanel lab_view=session title=title scenario=Some(shared.into()) />
                        </Show>
                    </div>
                </section>
                <Figure session=session chapters=titles newest=newest pane />
                <Details session=session snapshot=snapshot newest=newest pane=pane tray=tray />
            </main>
            <div class="lesson-notices">
                {move || sandbox.autosave.notice()}
                {move || runtime.notice()}
                {session_notices(session)}
            </div>
            <PlaybackBar session=session chapters=titles tray=tray on_next=on_next ask_label=Signal::derive(|| "Next") end_label="Choose a fault" />
            <LiveSentence playback=session.playback cursor=session.cursor />
            <KeySheet open=keys_open without=&["C", "P"] />
        </div>
    }
}

/// Scrolls a clicked tab list to the top. On a phone its panel would otherwise be off screen.
fn scroll_to_tabs(event: &MouseEvent) {
    let element = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let tabs = element.and_then(|element| element.closest("[role=tablist]").ok().flatten());
    if let Some(tabs) = tabs {
        scroll::after_paint(move || scroll::align_top(&tabs));
    }
}

fn title_of(script: &Script) -> String {
    if script.title.is_empty() { "Untitled scenario".to_owned() } else { script.title.clone() }
}

/// Stores the scenario in the URL fragment, so that a reload or a copied URL restores it.
fn sync_url(shared: SharedScenario) {
    spawn_local(async move {
        let SharedScenario { script, variant, step } = shared;
        let Some(fragment) = link::fragment(&script, &variant, step).await else { return };
        replace_url(&format!("/lab#{fragment}"));
    });
}

/// Imports a script, an exported image or a recording, or reports why it cannot.
fn open_file(sandbox: SandboxState, recording: RwSignal<Option<Recording>>, file: File) {
    spawn_local(async move {
        let result = match file::open(file).await {
            Ok(OpenedFile::Recording(events)) => return recording.set(Some(events)),
            Ok(OpenedFile::Script(text)) => {
                let opening = InitialScenario::from_text(&text);
                if opening.is_err() {
                    sandbox.tab.set("script");
                    return sandbox.draft.set(Some(text));
                }
                opening
            }
            Ok(OpenedFile::Fragment(fragment)) => InitialScenario::from_fragment(&fragment).await,
            Err(problem) => Err(problem),
        };
        match result {
            Ok(opening) => sandbox.open(opening),
            Err(problem) => sandbox.session.lab_error.set(Some(LabError::Unreadable(problem))),
        }
    });
}
