//! A lesson: prose on the left, the stage on the right with details below it, and
//! one bar at the bottom. On a phone they follow one another: the words of the step, the stage,
//! what came of it, the details.

mod compare;
mod crash_points;
mod divergence_notice;
mod prose;
pub(super) mod next;
mod experiments;

use std::sync::Arc;

use leptos::prelude::*;
use lessons::former_names;
use lessons::lesson::Lesson;
use lessons::script;
use web_sys::UrlSearchParams;

use crate::browser::history::replace_address;
use crate::browser::screen::narrow_screen;
use crate::browser::scroll;
use crate::browser::scroll::{by_id, scroll_up};
use crate::browser::tab_title::set_title;
use crate::client::lesson::load;
use crate::components::badge::Badge;
use crate::components::icon::Icon;
use crate::components::keys::{self, KeyAction, KeySheet, KeysButton};
use crate::components::notice::Notices;
use crate::components::playback_bar::{PlaybackBar, move_about};
use crate::components::share_dialog::{Share, Shown};
use crate::components::toolbar::Toolbar;
use crate::components::transcript::LiveSentence;
use crate::figure::{self, Details, Figure, is_between_steps};
use crate::loading::arrival;
use crate::room::context::{InRoom, Role};
use crate::room::notices::attendee_lab_notice;
use crate::room::present_mode::{PresentButton, present_mode};
use crate::session::{LabError, Session};

use compare::Compare;
use divergence_notice::DivergenceNotice;
use prose::Prose;

/// `/lessons/{slug}`
#[component]
pub(crate) fn LessonPage(slug: String) -> impl IntoView {
    let step = asked_step().map(|(_, step)| step).unwrap_or_default();
    let today = former_names::lesson_with(&slug, &step);
    if today != slug {
        lead_on(today);
    }
    let lesson = arrival(load(slug.clone()));
    move || match lesson.get() {
        None => waiting(),
        Some(Err(problem)) => missing(&problem),
        Some(Ok(lesson)) => view! { <LessonPlayer lesson=lesson slug=slug.clone() /> }.into_any(),
    }
}

/// The step that a link asks for: `?rules=published&step=second`.
fn asked_step() -> Option<(String, String)> {
    let search = web_sys::window()?.location().search().ok()?;
    let query = UrlSearchParams::new_with_str(&search).ok()?;
    Some((query.get("rules")?, query.get("step")?))
}

/// Takes it out of the address, so that a reload goes on where the reader is.
fn take_asked_step() -> Option<(String, String)> {
    let asked = asked_step()?;
    let path = web_sys::window()?.location().pathname().ok()?;
    replace_address(&path)?;
    Some(asked)
}

/// To the lesson that has the step today, with the same question.
fn lead_on(slug: &str) {
    let Some(location) = web_sys::window().map(|window| window.location()) else { return };
    let search = location.search().unwrap_or_default();
    let _ = location.replace(&format!("/lessons/{slug}{search}"));
}

fn waiting() -> AnyView {
    view! {
        <main id="main" class="lone" aria-busy="true" tabindex="-1">
            <p class="soft">"Loading the lesson…"</p>
        </main>
    }
    .into_any()
}

pub(crate) fn missing(problem: &str) -> AnyView {
    set_title("Not found");
    let problem = problem.to_owned();
    view! {
        <main id="main" class="lone" tabindex="-1">
            <p class="eyebrow">"Lesson unavailable"</p>
            <h1 class="serif">{problem}</h1>
            <p class="serif">"Reload the page, or choose from " <a href="/">"all lessons"</a> "."</p>
        </main>
    }
    .into_any()
}

/// A lesson that has arrived; without a slug its place is not kept.
#[component]
pub(crate) fn LessonPlayer(lesson: Lesson, slug: String) -> impl IntoView {
    set_title(&lesson.entry.heading());
    let script = match script::parse(&lesson.script) {
        Ok(script) => script,
        Err(error) => return missing(&format!("This lesson's script is invalid: {error}")),
    };
    let session = Session::for_lesson(&slug, script, &lesson);
    let room = use_context::<InRoom>();
    let is_led = room.is_some_and(|room| room.role == Role::Attendee);
    match (room, take_asked_step()) {
        (Some(room), _) => (room.hooks.begin)(room, session, &lesson, next::press_button),
        (None, Some((rules, step))) => session.start_at(&rules, &step),
        (None, None) => session.resume_or_start(),
    }
    session.heed_other_tabs();
    let is_presenter = room.filter(|room| room.role == Role::Presenter);
    let goes_on =
        move || !is_presenter.is_some_and(|room| (room.hooks.intercept_next)(room, session));
    let ask_label = Signal::derive(move || match is_presenter {
        None => "Predict first",
        Some(room) if room.is_voting_open() => "Close voting",
        Some(_) => "See what happens",
    });

    let narrow = narrow_screen();
    let pane = figure::initial_pane();
    let tray = RwSignal::new(false);
    let keys_open = RwSignal::new(false);
    let presents = present_mode();
    let compare_open = RwSignal::new(false);
    let can_compare = lesson.variants.len() > 1;
    let lesson = Arc::new(lesson);
    let on_next = Callback::new(move |()| {
        if goes_on() {
            next::press_button(session);
        }
    });
    let on_again = Callback::new(move |up_to: Option<usize>| {
        if session.lab_error.get_untracked() == Some(LabError::Elsewhere) {
            return session.resume_or_start();
        }
        match (up_to, session.step.get_untracked()) {
            (Some(0), _) => session.restart(),
            (Some(up_to), _) => session.run_again(up_to),
            (None, step) => session.run_again(step.saturating_sub(1)),
        }
    });
    let asked = Arc::clone(&lesson);
    keys::listen(move |wish| match wish {
        // Somebody else goes on.
        wish if is_led
            && !matches!(wish, KeyAction::Present | KeyAction::Keys | KeyAction::Close) => {}
        KeyAction::Back
            if is_presenter.is_some_and(|room| (room.hooks.intercept_back)(room, session)) => {}
        KeyAction::Next if !goes_on() => {}
        KeyAction::Next => next::press_key(session, narrow),
        KeyAction::Chapter(nth) if next::mark_option(session, &asked, nth) => {}
        KeyAction::Compare if can_compare => compare_open.update(|open| *open = !*open),
        KeyAction::Break => tray.update(|open| *open = !*open),
        KeyAction::Keys => keys_open.set(true),
        KeyAction::Present => presents.update(|on| *on = !*on),
        KeyAction::Close if tray.get_untracked() => tray.set(false),
        KeyAction::Close => presents.set(false),
        wish => move_about(session, wish),
    });

    begin_in_sight(session, narrow);
    let snapshot = session.snapshot();
    // What can be done by hand is done to the lab as it is now, whatever is being looked at.
    let newest = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(log.len())));
    let chapters = chapters(session, &lesson);
    let (way_up, above) = match lesson.entry.slug.is_empty() {
        true => ("/break", "Model checker"),
        false => ("/#course", lesson.entry.part.title()),
    };
    let crumb = view! {
        <p class="crumb">
            <a href=way_up>{above}</a>
            <span aria-hidden="true">"/"</span>
            <b>{lesson.entry.heading()}</b>
        </p>
    }
    .into_any();
    let on_source = Callback::new(move |()| pane.set("source"));
    let heading = Signal::stored(lesson.entry.title.clone());
    let title = lesson.entry.title.clone();
    let shown = Memo::new(move |_| {
        let mut script = (*session.script()).clone();
        script.title.clone_from(&title);
        let step = session.step.get().min(session.n_steps());
        Shown { script, variant: session.variant.get(), step }
    });
    view! {
        <div
            class="lesson-page"
            data-presents=move || presents.get().then_some("")
            data-role=room.map(|room| room.role.word())
        >
            <Toolbar crumb=crumb>
                {room.map(|room| (room.hooks.menu)(room))}
                {room
                    .filter(|room| room.role == Role::Solo)
                    .map(|room| {
                        view! {
                            <button
                                class="pill room-pill"
                                type="button"
                                on:click=move |_| room.solo.set(None)
                            >
                                "Back to the room"
                            </button>
                        }
                    })}
                <Badge lab_view=session />
                {(can_compare && !is_led)
                    .then(|| {
                        view! {
                            <button
                                class="pill"
                                type="button"
                                data-testid="compare"
                                on:click=move |_| compare_open.set(true)
                            >
                                <Icon name="compare" />
                                <span>"Compare"</span>
                                <kbd class="key">"C"</kbd>
                            </button>
                        }
                    })}
                <PresentButton is_on=presents />
                {room.is_none().then(|| view! { <Share lab_view=session title=heading scenario=Some(shown.into()) /> })}
                <KeysButton open=keys_open />
            </Toolbar>
            <main
                id="main"
                class="lesson"
                data-pane=move || pane.get()
                data-words=move || is_between_steps(session).then_some("")
                tabindex="-1"
            >
                <Prose session=session lesson=lesson.clone() on_source=on_source pane=pane narrow=narrow />
                <Figure session=session chapters=chapters snapshot=snapshot newest=newest />
                <Details session=session snapshot=snapshot newest=newest pane=pane tray=tray />
            </main>
            <div class="lesson-notices">
                {room.map(|room| (room.hooks.notices)(room))}
                <DivergenceNotice session is_attendee=is_led />
                {(!is_led).then(|| view! { <Notices lab_view=session on_again=on_again /> })}
                {is_led.then(|| attendee_lab_notice(session.link))}
            </div>
            {match room {
                Some(room) if is_led => (room.hooks.attendee_bar)(room, session),
                _ => {
                    view! {
                        <PlaybackBar session=session chapters=chapters tray=tray on_next=on_next ask_label=ask_label />
                    }
                        .into_any()
                }
            }}
            <LiveSentence playback=session.playback cursor=session.cursor />
            <KeySheet open=keys_open />
            {can_compare
                .then(|| view! { <Compare session=session lesson=lesson.clone() open=compare_open /> })}
        </div>
    }
    .into_any()
}

/// On a phone a new step begins with its words if there is a question to read, or nothing to watch.
/// Else the picture is in sight, and as many of the words as there is room for above it.
fn begin_in_sight(session: Session, narrow: RwSignal<bool>) {
    Effect::new(move |before: Option<usize>| {
        let step = session.step.get();
        if narrow.get_untracked() && before.is_some_and(|before| before != step) {
            let is_for_words =
                untrack(|| is_between_steps(session) || session.waits_for_answer(step));
            scroll::after_paint(move || {
                scroll_up();
                // The picture with its sentence, without what stands below it.
                let picture = by_id("stage").and_then(|stage| stage.first_element_child());
                if let (false, Some(picture)) = (is_for_words, picture) {
                    scroll::end_with(&picture);
                }
            });
        }
        step
    });
}

fn chapters(session: Session, lesson: &Lesson) -> Memo<Vec<String>> {
    let titles: Vec<(String, String)> =
        lesson.steps.iter().map(|step| (step.id.clone(), step.title.clone())).collect();
    Memo::new(move |_| {
        let ids = session.step_ids();
        let title = |id: &String| {
            titles
                .iter()
                .find(|(known, _)| known == id)
                .map_or(id.clone(), |(_, title)| title.clone())
        };
        ids.iter().map(title).chain(["Key takeaways".to_owned()]).collect()
    })
}
