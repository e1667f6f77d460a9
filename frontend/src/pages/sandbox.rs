//! The workbench: a scene of one's own. Everything that a lesson lets its reader do, with no prose
//! around it; what is done is written down as a script, which can be edited, played again and passed
//! on.
//!
//! Invariant: what is opened plays in the page, and changes nothing of one's own. Real objects are
//! used after a press, and not before.

mod builder;
mod editor;
mod reference;
mod suggestions;

use leptos::ev::DragEvent;
use leptos::prelude::*;
use lessons::script::Script;
use wasm_bindgen::JsCast as _;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, File, MouseEvent};

use crate::browser::focus::focus;
use crate::browser::history::{self, replace_address};
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;
use crate::browser::scroll::scroll_up;
use crate::browser::storage::{self, SavedScenario};
use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::keys::{self, KeyAction, KeySheet, KeysButton};
use crate::components::notice::Notices;
use crate::components::playback_bar::{PlaybackBar, move_about};
use crate::components::share_dialog::{Share, Shown, TakeAlong};
use crate::components::tabs::{Tab, Tabs};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{Details, Figure, initial_pane};
use crate::loading::arrival;
use crate::pages::labs::RecordingPage;
use crate::session::open::Start;
use crate::session::steps::Press;
use crate::session::{LabError, Session};
use crate::sharing::file::{self, Opened as OpenedFile};
use crate::sharing::link;
use crate::sharing::recording::Recording;

use crate::sharing::opening::{self, Opening};
use builder::Build;
use editor::Editor;
use suggestions::TURN;

/// What stands beside the picture.
const PARTS: [Tab; 3] =
    [("scene", "Scenario"), ("script", "Script"), ("along", "Share and export")];

/// `/lab`
#[component]
pub(crate) fn SandboxPage() -> impl IntoView {
    set_title("Sandbox");
    // Somebody has put another link into the address.
    let handle = window_event_listener(leptos::ev::hashchange, |_| {
        let location = window().location();
        if !location.hash().unwrap_or_default().ends_with(link::CONTENT) {
            let _ = location.reload();
        }
    });
    on_cleanup(move || handle.remove());
    history::reload_on_traversal();
    let recording = RwSignal::new(None::<Recording>);
    let opened = arrival(opening::of_address());
    move || match (recording.get(), opened.get()) {
        (Some(events), _) => view! { <RecordingPage recording=events /> }.into_any(),
        (None, None) => nothing_yet(),
        (None, Some(Err(problem))) => unreadable(problem),
        (None, Some(Ok(opening))) => {
            view! { <Sandbox opening=opening recording=recording /> }.into_any()
        }
    }
}

fn nothing_yet() -> AnyView {
    view! {
        <main id="main" class="lone" aria-busy="true" tabindex="-1">
            <p class="soft">"Loading the scenario…"</p>
        </main>
    }
    .into_any()
}

fn unreadable(problem: String) -> AnyView {
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Sandbox"</p>
            <h1 class="serif">"This scenario can't be opened"</h1>
            <p class="serif" role="alert" data-testid="unreadable">{problem}</p>
            // A link to the same page would only change what stands behind the `#`.
            <button class="button primary large" type="button" on:click=|_| history::go_to("/lab?")>
                "Start a new scenario"
            </button>
        </main>
    }
    .into_any()
}

/// A scene on the workbench; cheap to copy.
#[derive(Clone, Copy)]
struct Bench {
    session: Session,
    /// What there is of it now.
    script: Memo<Script>,
    /// The script as it was opened: until it changes, it is nobody's own.
    opened: RwSignal<String>,
    /// Under which name it is kept; nothing before it is one's own.
    own: RwSignal<Option<u64>>,
    /// Its steps, by their ids: whoever goes on before the end of them tells another story.
    steps: StoredValue<Vec<String>>,
    /// What was there is kept beside it.
    is_copy: RwSignal<bool>,
    /// Real objects are used.
    is_real: RwSignal<bool>,
    /// Which part stands beside the picture.
    part: RwSignal<&'static str>,
    /// A script that was opened and has a mistake: it can be mended here.
    draft: RwSignal<Option<String>>,
}

impl Bench {
    /// Plays something else from now on; what was there stays kept.
    fn open(self, opening: Opening) {
        let Opening { script, variant, step } = opening;
        self.own.set(None);
        self.is_copy.set(false);
        self.opened.set(script.to_string());
        self.steps.set_value(ids(&script));
        let start = Start { variant: Some(variant), up_to: step, and_on: false };
        self.session.play_script(script, start);
        // On a phone the picture is above all this.
        scroll_up();
    }

    /// The same scene with another script.
    fn rewrite(self, script: Script, up_to: usize) {
        self.steps.set_value(ids(&script));
        let start = Start { variant: None, up_to, and_on: false };
        self.session.play_script(script, start);
    }

    /// Keeps what has become one's own.
    fn keep(self, script: &Script) {
        let text = script.to_string();
        if text == self.opened.get_untracked() {
            return;
        }
        let steps = ids(script);
        if !self.steps.with_value(|before| steps.starts_with(before)) {
            self.is_copy.set(self.own.get_untracked().is_some());
            self.own.set(None);
        }
        self.steps.set_value(steps);
        let id = self.own.get_untracked().unwrap_or_else(|| js_sys::Date::now() as u64);
        self.own.set(Some(id));
        storage::save_scenario(SavedScenario { id, script: text });
    }
}

#[component]
fn Sandbox(opening: Opening, recording: RwSignal<Option<Recording>>) -> impl IntoView {
    let Opening { script, variant, step } = opening;
    let (text, steps) = (script.to_string(), ids(&script));
    let own = storage::scenes().into_iter().find(|one| one.script == text).map(|one| one.id);
    let session = Session::new("", script);
    session.stay_in_page(true);
    session.keep_deeds();
    session.start(Start { variant: Some(variant), up_to: step, and_on: false });
    let script = Memo::new(move |_| {
        session.rewritten.track();
        (*session.script()).clone()
    });
    let bench = Bench {
        session,
        script,
        opened: RwSignal::new(text),
        own: RwSignal::new(own),
        steps: StoredValue::new(steps),
        is_copy: RwSignal::new(false),
        is_real: RwSignal::new(false),
        part: RwSignal::new("scene"),
        draft: RwSignal::new(None),
    };
    let shown = Memo::new(move |_| {
        let step = session.step.get().min(session.n_steps());
        Shown { script: script.get(), variant: session.variant.get(), step }
    });
    Effect::new(move |_| bench.keep(&script.read()));
    Effect::new(move |_| keep_in_address(shown.get()));

    let part = bench.part;
    let narrow = narrow_screen();
    let pane = initial_pane();
    let tray = RwSignal::new(false);
    let keys_open = RwSignal::new(false);
    let on_next = Callback::new(move |()| {
        let end = untrack(|| session.n_steps());
        match untrack(|| session.next_press()) {
            // Nothing is written after it: the next move is the reader's.
            Press::Show(step) if step > end => {
                part.set("scene");
                scroll::after_paint(|| focus(TURN));
            }
            Press::GoOn => session.show_step(end),
            _ => session.next(),
        }
    });
    // What a lesson ends with is here what one goes away with.
    Effect::new(move |_| {
        if session.step.get() > session.n_steps() && session.n_steps() > 0 {
            part.set("along");
        }
    });
    let on_again = Callback::new(move |up_to: Option<usize>| {
        let before = || session.step.get_untracked().saturating_sub(1);
        session.run_again(up_to.unwrap_or_else(before));
    });
    keys::listen(move |wish| match wish {
        KeyAction::Next => on_next.run(()),
        KeyAction::Break => tray.update(|open| *open = !*open),
        KeyAction::Keys => keys_open.set(true),
        KeyAction::Close => tray.set(false),
        wish => move_about(session, wish),
    });
    let on_file = Callback::new(move |file: File| open_file(bench, recording, file));
    let opens_drops = [
        window_event_listener(leptos::ev::dragover, |event| event.prevent_default()),
        window_event_listener(leptos::ev::drop, move |event: DragEvent| {
            event.prevent_default();
            let files = event.data_transfer().and_then(|dropped| dropped.files());
            files.and_then(|files| files.get(0)).into_iter().for_each(|file| on_file.run(file));
        }),
    ];
    on_cleanup(move || opens_drops.into_iter().for_each(|one| one.remove()));

    let snapshot = session.snapshot();
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let titles = Memo::new(move |_| {
        let (script, variant) = (script.read(), session.variant.get());
        let steps = script.steps_of(&variant).map(|step| step.title.clone());
        steps.chain(["Share and export".to_owned()]).collect::<Vec<_>>()
    });
    let title = Signal::derive(move || title_of(&script.read()));
    let hidden = move |id: &'static str| part.get() != id;
    let crumb = view! { <p class="crumb"><b>"Sandbox"</b></p> }.into_any();
    view! {
        <div class="lesson-page lab-page workbench">
            <Toolbar crumb=crumb>
                <Badge lab_view=session />
                <Share lab_view=session title=title scenario=Some(shown.into()) />
                <KeysButton open=keys_open />
            </Toolbar>
            <main
                id="main"
                class="lesson"
                data-pane=move || pane.get()
                tabindex="-1"
            >
                <section class="prose" aria-label="Scenario" tabindex="0" on:click=move |event| if narrow.get_untracked() { to_part(&event) }>
                    <h1 class="serif" data-testid="scene-title">{title}</h1>
                    <Tabs label="Scenario" tabs=&PARTS selected=part />
                    <div role="tabpanel" id="panel-scene" aria-labelledby="tab-scene" hidden=move || hidden("scene")>
                        <Build bench=bench newest=newest on_file=on_file />
                    </div>
                    <div role="tabpanel" id="panel-script" aria-labelledby="tab-script" hidden=move || hidden("script")>
                        <Editor bench=bench />
                    </div>
                    <div role="tabpanel" id="panel-along" aria-labelledby="tab-along" hidden=move || hidden("along")>
                        // Its links are made anew with each step.
                        <Show when=move || !hidden("along")>
                            <TakeAlong lab_view=session title=title scenario=Some(shown.into()) />
                        </Show>
                    </div>
                </section>
                <Figure session=session chapters=titles snapshot=snapshot newest=newest />
                <Details session=session snapshot=snapshot newest=newest pane=pane tray=tray />
            </main>
            <Notices lab_view=session on_again=on_again />
            <PlaybackBar session=session chapters=titles tray=tray on_next=on_next ask_label=Signal::derive(|| "Next") end_label="Your turn" />
            <LiveSentence playback=session.playback cursor=session.cursor />
            <KeySheet open=keys_open without=&["C", "P"] />
        </div>
    }
}

/// On a phone the part that has just been chosen is below the end of the screen.
fn to_part(event: &MouseEvent) {
    let pressed = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let tabs = pressed.and_then(|pressed| pressed.closest("[role=tablist]").ok().flatten());
    if let Some(tabs) = tabs {
        scroll::after_paint(move || scroll::begin_with(&tabs));
    }
}

fn ids(script: &Script) -> Vec<String> {
    script.steps.iter().map(|step| step.id.clone()).collect()
}

fn title_of(script: &Script) -> String {
    if script.title.is_empty() { "Untitled scenario".to_owned() } else { script.title.clone() }
}

/// So that a reload, and a copy of the address, has the scene.
fn keep_in_address(shown: Shown) {
    spawn_local(async move {
        let Shown { script, variant, step } = shown;
        let Some(fragment) = link::fragment(&script, &variant, step).await else { return };
        replace_address(&format!("/lab#{fragment}"));
    });
}

/// Opens a script, a picture or a recording, or says what it is.
fn open_file(bench: Bench, recording: RwSignal<Option<Recording>>, file: File) {
    spawn_local(async move {
        let opened = match file::open(file).await {
            Ok(OpenedFile::Recording(events)) => return recording.set(Some(events)),
            Ok(OpenedFile::Script(text)) => {
                let opening = Opening::of_text(&text);
                if opening.is_err() {
                    bench.part.set("script");
                    return bench.draft.set(Some(text));
                }
                opening
            }
            Ok(OpenedFile::Fragment(fragment)) => Opening::of_fragment(&fragment).await,
            Err(problem) => Err(problem),
        };
        match opened {
            Ok(opening) => bench.open(opening),
            Err(problem) => bench.session.lab_error.set(Some(LabError::Unreadable(problem))),
        }
    });
}
