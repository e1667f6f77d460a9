//! The lesson page: the text, the code and the playback bar on the left, and the stage on the right.
//! A phone has one column.

mod aside;
mod attempt;
mod claim_notice;
pub(super) mod code;
mod compare;
mod crash_maps;
mod divergence_notice;
mod paper;
mod pause_slider;
mod paging;
mod prose;
mod repair;
mod repaired;
mod shortcut;
pub(super) mod takeaway;
mod two_runs;
pub(super) mod what_if;
pub(super) mod next;
mod availability;

use std::sync::Arc;

use frontend_core::playback::Snapshot;
use frontend_core::session::machine::{self, Intent, Runtime};
use frontend_core::session::outline::Page;
use frontend_core::session::plan::Plan;
use frontend_core::session::record::Record;
use frontend_core::stops::without_subtitle;
use leptos::prelude::*;
use lessons::catalog::short::is_short;
use lessons::lesson::Lesson;

use crate::browser::history::{self, replace_url};
use crate::browser::screen::narrow_screen;
use crate::browser::tab_title::set_title;
use crate::chunks::lazy_view;
use crate::client::lesson::load;
use crate::components::badge::Badge;
use crate::components::blank_screen::blank_screen;
use crate::components::keys::{self, KeyAction, KeySheet};
use crate::components::notice::session_notices;
use crate::components::off_script_notice::off_script_notice;
use crate::components::playback_bar::{PlaybackBar, handle_playback_key, menu_item};
use crate::components::share_dialog::{Share, SharedScenario};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{self, Details, Figure, SessionStage, is_outside_steps};
use crate::loading::start_loading;
use crate::room::context::{InRoom, Role};
use crate::room::notices::attendee_lab_notice;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::session::Session;

use aside::Aside;
use code::Code;
use compare::{CompareDialog, CompareOpen};
use divergence_notice::DivergenceNotice;
use prose::Prose;
use shortcut::Shortcut;

/// `/lessons/{slug}`
#[component]
pub(crate) fn LessonPage(slug: String) -> impl IntoView {
    let step = linked_step().map(|link| link.step).unwrap_or_default();
    let (current_slug, _) = frontend_core::links::upgrade::lesson_step(&slug, &step);
    if current_slug != slug {
        redirect_to(current_slug);
    }
    let lesson = start_loading(load(slug.clone()));
    move || match lesson.get() {
        None => loading_view(),
        Some(Err(error)) => error_view(&error),
        Some(Ok(lesson)) => view! { <LessonPlayer lesson=lesson slug=slug.clone() /> }.into_any(),
    }
}

/// A step that the URL's query string names, such as `?rules=published&step=second`.
struct LinkedStep {
    variant: String,
    step: String,
    /// Whether to ask its question even if the learner has answered it.
    asks_again: bool,
}

fn linked_step() -> Option<LinkedStep> {
    let query = history::query()?;
    let (variant, step) = (query.get("rules")?, query.get("step")?);
    Some(LinkedStep { variant, step, asks_again: query.has("again") })
}

/// Opens the linked step and removes it from the URL, so that a reload resumes where the learner
/// left off.
fn follow_link(session: Session) {
    let Some(LinkedStep { variant, step, asks_again }) = linked_step() else { return };
    replace_url(&window().location().pathname().unwrap_or_default());
    session.follow_link(&variant, &step);
    if asks_again {
        session.ask_again();
    }
}

/// Shows a claim while the page that is open now stays open.
fn linked_claim(session: Session, id: String) -> AnyView {
    let position = move || (session.variant.get(), session.step.get());
    let linked = untrack(position);
    let is_open = Memo::new(move |_| position() == linked);
    lazy_view!(panels, |id: String, is_open: Memo<bool>| claim_notice::notice(id, is_open))
}

/// Redirects to the lesson that now contains the linked step, keeping the query string.
fn redirect_to(slug: &str) {
    let Some(location) = web_sys::window().map(|window| window.location()) else { return };
    let search = location.search().unwrap_or_default();
    let _ = location.replace(&format!("/lessons/{slug}{search}"));
}

fn loading_view() -> AnyView {
    view! {
        <main id="main" class="lone" aria-busy="true" tabindex="-1">
            <p class="soft">"Loading the lesson…"</p>
        </main>
    }
    .into_any()
}

pub(crate) fn error_view(message: &str) -> AnyView {
    set_title("Not found");
    let message = message.to_owned();
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Lesson unavailable"</p>
            <h1 class="serif">{message}</h1>
            <p class="serif">"Reload the page, or choose from " <a href="/">"all lessons"</a> "."</p>
        </main>
    }
    .into_any()
}

/// Plays a loaded lesson. Progress is not saved if `slug` is empty.
#[component]
pub(crate) fn LessonPlayer(lesson: Lesson, slug: String) -> impl IntoView {
    let script = match lesson.parse_script() {
        Ok(script) => script,
        Err(error) => return error_view(&format!("This lesson's script is invalid: {error}")),
    };
    let room = use_context::<InRoom>();
    let is_attendee = room.is_some_and(|room| room.role == Role::Attendee);
    let role = room.map_or(machine::Role::Learner, |room| room.role.into());
    let (published, mut lesson) = (lesson.clone(), lesson);
    // A room watches a goal's steps one by one, and votes on their questions.
    let plan = match room {
        Some(_) => {
            // A ballot lists a review's answers beside its code.
            lesson.focus.iter_mut().for_each(|step| step.pull_request = None);
            Plan::of_lesson(script, &lesson)
        }
        None => Plan::with_goals(script, &mut lesson),
    };
    let lesson = Arc::new(lesson);
    provide_context(Arc::clone(&lesson));
    let session = Session::for_lesson(role, plan, &lesson);
    let claim = history::query().and_then(|query| query.get("claim"));
    match room {
        Some(room) => (room.hooks.begin)(room, session, &lesson, next::press_button),
        None if slug.is_empty() => session.open(Record::default(), Runtime::Live, Intent::Look),
        None => {
            session.open_saved(&slug, &lesson.script);
            follow_link(session);
        }
    }
    let claim = claim.map(|id| linked_claim(session, id));
    let presenter_room = room.filter(|room| room.role == Role::Presenter);
    let shortcut = Shortcut::of(session, &lesson);
    let may_advance = move || {
        !presenter_room.is_some_and(|room| (room.hooks.intercept_next)(room, session))
            && !shortcut.is_some_and(Shortcut::take)
    };
    let ask_label = Signal::derive(move || {
        let own = if session.failed_repairs().is_empty() { "Answer first" } else { "Choose again" };
        presenter_room.map_or(own, |room| (room.hooks.ask_label)(room))
    });

    let narrow = narrow_screen();
    let pane = figure::initial_pane();
    let tray = RwSignal::new(false);
    let keys_open = RwSignal::new(false);
    let is_presenting = present_mode();
    let compare_open = RwSignal::new(false);
    provide_context(CompareOpen(compare_open));
    let can_compare = lesson.variants.len() > 1;
    paging::open_pages_at_top(session);
    let on_next = Callback::new(move |()| {
        if may_advance() && !next::submit_picked(session) {
            next::press_button(session);
        }
    });
    let lesson_for_keys = Arc::clone(&lesson);
    keys::listen(move |action| match action {
        // The presenter controls playback for attendees.
        action
            if is_attendee
                && !matches!(
                    action,
                    KeyAction::Present | KeyAction::ShowShortcuts | KeyAction::Close
                ) => {}
        KeyAction::Back
            if presenter_room.is_some_and(|room| (room.hooks.intercept_back)(room, session)) => {}
        KeyAction::Next if !may_advance() => {}
        KeyAction::Next => next::press_key(session),
        KeyAction::Chapter(nth) if next::select_option(session, &lesson_for_keys, nth) => {}
        KeyAction::Compare if can_compare => compare_open.update(|open| *open = !*open),
        KeyAction::InjectFaults => tray.set(untrack(|| !tray.get() && !session.is_at_goal())),
        KeyAction::ShowShortcuts => keys_open.set(true),
        KeyAction::Present => is_presenting.update(|on| *on = !*on),
        KeyAction::Close if tray.get_untracked() => tray.set(false),
        KeyAction::Close => is_presenting.set(false),
        action => handle_playback_key(session, action),
    });

    let snapshot = session.snapshot();
    let newest = newest(session, Arc::clone(&lesson));
    let chapters = chapters(session, &lesson);
    let parent = match lesson.entry.track() {
        Some(track) => Some((format!("/#{}", track.id), track.name)),
        None => lesson.entry.slug.is_empty().then(|| ("/break".to_owned(), "Model checker")),
    };
    let parent = parent
        .map(|(url, name)| view! { <a href=url>{name}</a> <span aria-hidden="true">"/"</span> });
    // A subtitle can give away the answer of a room's vote.
    let label = match room {
        Some(_) => without_subtitle(&lesson.entry.title).to_owned(),
        None => lesson.entry.label(),
    };
    set_title(&label);
    let crumb = view! { <p class="crumb">{parent} <b>{label}</b></p> }.into_any();
    let aside = Aside::track(session, Arc::clone(&lesson), tray, is_presenting);
    let is_what_if = Memo::new(move |_| matches!(*aside.read(), Some(Aside::WhatIf(_))));
    let is_injecting =
        Signal::derive(move || tray.get() || room.is_none() && session.is_off_script());
    let is_short = is_short(&lesson.entry.slug);
    let has_clicker = Signal::derive(move || is_short && is_presenting.get());
    let stage = SessionStage::new(session, newest, is_injecting, has_clicker);
    let is_goal = move || session.goal(session.step.get()).is_some() || session.has_editor();
    let is_projected = Memo::new(move |_| is_presenting.get() && !narrow.get() && !is_goal());
    let has_aside = Signal::derive(move || aside.read().is_some());
    let code = Code::new(stage.stage, has_aside, is_projected);
    provide_context(code);
    // A remote injects faults without opening the tray.
    let is_interrupted = move || is_what_if.get() || (room.is_some() && session.is_off_script());
    let staged = Arc::clone(&lesson);
    let open_step =
        Memo::new(move |_| staged.focus_at(&session.variant.read(), session.step.get()).cloned());
    let is_review =
        Memo::new(move |_| open_step.read().as_ref().is_some_and(|open| open.is_review));
    let shows_text = move || !tray.get() && !is_interrupted();
    let is_slide =
        move || shows_text() && open_step.read().as_ref().is_some_and(|open| open.is_slide());
    let text = Arc::clone(&lesson);
    // A room stores whether its presenter's screen is black.
    let is_blank = RwSignal::new(false);
    let blank = presenter_room
        .is_none()
        .then(|| blank_screen(is_blank.into(), Callback::new(move |it| is_blank.set(it))));
    let is_reviewing = move || is_review.get() && session.waits_for_answer(session.step.get());
    let cited = Arc::clone(&lesson);
    let sources =
        (!lesson.paper.is_empty()).then(|| Callback::new(move |()| paper::citations(&cited)));
    let drawn = Arc::clone(&lesson);
    let figure = move || {
        let (aside, lesson) = (aside.get(), Arc::clone(&drawn));
        // A repair's run replaces this context, which outlives its view.
        provide_context(lesson.clone());
        code.repair.set(Vec::new());
        untrack(|| match aside {
            Some(aside) => {
                lazy_view!(panels, |aside: Aside, session: Session, lesson: Arc<Lesson>| aside
                    .view(session, lesson))
            }
            None => view! { <Figure session stage pane sources /> }.into_any(),
        })
    };
    let live_fix = presenter_room.map(|_| repair::live_button(session, Arc::clone(&lesson)));
    let heading = Signal::stored(lesson.entry.title.clone());
    let title = lesson.entry.title.clone();
    let shared = Memo::new(move |_| {
        let mut script = (*session.script()).clone();
        script.title.clone_from(&title);
        let (mut variant, step) =
            (session.variant.get(), session.step.get().min(session.n_steps()));
        // A model and the other variants' steps would make a link too long for a chat.
        if !script.models.is_empty() {
            script = script.of_variant(&std::mem::take(&mut variant));
        }
        SharedScenario { text: script.to_string(), drawn: None, variant, step, run: None }
    });
    view! {
        <div
            class="lesson-page"
            data-presents=move || is_presenting.get().then_some("")
            data-role=room.map(|room| room.layout().as_str())
        >
            <Toolbar crumb=crumb>
                {live_fix}
                {room.map(|room| (room.hooks.menu)(room))}
                {room
                    .filter(|room| room.role == Role::Solo)
                    .map(|room| {
                        view! {
                            <button
                                class="button small room-button"
                                type="button"
                                on:click=move |_| room.solo.set(None)
                            >
                                "Back to the room"
                            </button>
                        }
                    })}
                <Badge lab_view=session shows_simulation=Signal::derive(move || aside.read().as_ref().is_some_and(Aside::is_simulated)) />
                // Attendees have no More menu, and Present mode hides it.
                {move || {
                    (room.is_some() || is_presenting.get())
                        .then(|| view! { <PresentButton is_on=is_presenting /> })
                }}
                {room.is_none().then(|| view! { <Share lab_view=session title=heading scenario=Some(shared.into()) /> })}
            </Toolbar>
            <main
                id="main"
                class="lesson"
                data-story=lesson.entry.is_story().then_some("")
                data-short=is_short.then_some("")
                data-review=move || is_review.get().then_some("")
                data-pane=move || pane.get()
                data-page=move || match session.page() {
                    _ if is_interrupted() => None,
                    Page::Step if is_reviewing() => Some("review"),
                    _ => None,
                }
                data-words=move || (is_slide() || (is_outside_steps(session) && shows_text() && !has_aside.get())).then_some("")
                data-slide=move || is_slide().then_some("")
                data-what-if=move || is_what_if.get().then_some("")
                tabindex="-1"
            >
                <Show when=move || !is_what_if.get()><Prose session lesson=text.clone() pane narrow /></Show>
                {figure}
                {code.beside_diagram()}
                <Details session=session snapshot=snapshot newest=newest pane=pane tray=tray />
            </main>
            <div class="lesson-notices">
                {room.map(|room| (room.hooks.notices)(room))}
                {claim}
                {off_script_notice(session, is_attendee)}
                <DivergenceNotice session is_attendee />
                {(!is_attendee).then(|| session_notices(session))}
                {is_attendee.then(|| attendee_lab_notice(session.connection))}
            </div>
            {match room {
                Some(room) if is_attendee => (room.hooks.attendee_bar)(room, session),
                _ => {
                    view! {
                        <PlaybackBar session=session chapters=chapters tray=tray on_next=on_next ask_label=ask_label>
                            {menu_items(can_compare.then_some(compare_open), is_presenting, keys_open)}
                        </PlaybackBar>
                    }
                        .into_any()
                }
            }}
            {move || presenter_room.filter(|_| is_what_if.get()).map(|room| (room.hooks.replay_bar)(room))}
            {blank}
            // A goal announces its own moves.
            <Show when=move || !session.awaits_goal(session.step.get())>
                <LiveSentence playback=session.playback cursor=session.cursor />
            </Show>
            <KeySheet open=keys_open />
            {can_compare
                .then(|| view! { <CompareDialog session=session lesson=lesson.clone() published open=compare_open /> })}
        </div>
    }
    .into_any()
}

/// The lab's latest state, to which manual actions apply wherever the cursor is.
fn newest(session: Session, lesson: Arc<Lesson>) -> Memo<Snapshot> {
    Memo::new(move |_| {
        let mut newest = session.playback.with(|log| log.snapshot_at(log.len()));
        let open = lesson.focus_at(&session.variant.read(), session.step.get().max(1));
        newest.emphasis.names.set_story(open.map_or(&[], |step| &step.names));
        newest
    })
}

/// The lesson's items in the More menu. Each sets one of these signals.
fn menu_items(
    compare_open: Option<RwSignal<bool>>,
    is_presenting: RwSignal<bool>,
    keys_open: RwSignal<bool>,
) -> Vec<AnyView> {
    let item = |icon, label, key, signal: RwSignal<bool>| {
        menu_item(icon, label, key, Callback::new(move |()| signal.set(true)))
    };
    let compare = compare_open.map(|open| item("compare", "Compare variants", "C", open));
    let others =
        [item("present", "Present", "P", is_presenting), item("key", "Shortcuts", "?", keys_open)];
    compare.into_iter().chain(others).collect()
}

/// The playback bar's chapter titles: one per step of the current variant, then the takeaways.
fn chapters(session: Session, lesson: &Lesson) -> Memo<Vec<String>> {
    let titles: Vec<(String, String)> =
        lesson.steps.iter().map(|step| (step.id.clone(), step.title.clone())).collect();
    Memo::new(move |_| {
        let ids = session.step_ids();
        let title = |id: &String| {
            titles
                .iter()
                .find(|(step_id, _)| step_id == id)
                .map_or(id.clone(), |(_, title)| title.clone())
        };
        ids.iter().map(title).chain(["Takeaways".to_owned()]).collect()
    })
}
