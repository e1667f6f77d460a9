//! A challenge's layout: the text, the code, the result and the bar on the left, and the stage on the
//! right. A phone has one column.

use frontend_core::wording::plain;
use leptos::prelude::*;
use model_checker::challenge::SLUGS;

use super::game::Game;
use super::place::Screen;
use super::widgets::{action, count_moves, reveal};
use super::{attack, editor, fixes, path, scene, staging};
use crate::browser::focus::focus_in_place;
use crate::browser::tab_title::set_title;
use crate::components::badge::Badge;
use crate::components::diagram::Diagram;
use crate::components::stage::report::report;
use crate::components::stage::{Stage, code};
use crate::components::stake::{Stake, Why};
use crate::components::toolbar::Toolbar;
use crate::inspector::dock::Dock;
use crate::repair::Judged;
use crate::room::context::{InRoom, Role};

const TITLE_ID: &str = "challenge-title";
const FIRST_CAPTION: &str = "Your move. You decide what runs next, and what fails.";
const FIRST_CAPTION_ON_PROJECTOR: &str =
    "Your turn: on your device, choose moves until you reach the goal.";
const FIRST_CAPTION_WITHOUT_DEVICES: &str = "Which order of events would reach the goal?";

/// What the standalone page and a workshop room add to the layout.
pub(crate) struct Slots {
    pub(crate) toolbar: AnyView,
    pub(crate) notices: AnyView,
    /// Replaces Undo, Start over and Hint.
    pub(crate) controls: Option<AnyView>,
    /// Replaces the list of fixes.
    pub(crate) ballot: Option<Callback<(), AnyView>>,
    /// Replaces the score.
    pub(crate) status: Signal<Option<String>>,
    /// What a projector shows of the attendees' attacks.
    pub(crate) scoreboard: Option<AnyView>,
    /// Opens another challenge, for an attendee who wins before the room moves on.
    pub(crate) on_second_goal: Option<Callback<()>>,
    pub(crate) is_presenting: Signal<bool>,
}

pub(crate) fn player(game: Game, slots: Slots) -> AnyView {
    let Slots {
        toolbar,
        notices,
        controls,
        ballot,
        status,
        scoreboard,
        on_second_goal,
        is_presenting,
    } = slots;
    let challenge = game.challenge.get_value();
    let (number, title) = (challenge.number, challenge.summary.title);
    set_title(&title);
    // A new screen removes the focused button.
    Effect::watch(move || game.screen.track(), |(), _, _| reveal(TITLE_ID), false);
    let on_path = path::next_lesson_url(&challenge.summary.slug).filter(|_| game.role.is_none());
    let place = match on_path {
        Some(_) => "One-hour path: a challenge".to_owned(),
        None => format!("Challenge {number} of {}", SLUGS.len()),
    };
    let skip = on_path.map(|url| {
        view! { <a class="button small" class:primary=move || game.record.has_fixed() href=url>{move || if game.record.has_fixed() { "Next" } else { "Skip" }}</a> }
    });
    let eyebrow = move || {
        let part = if game.screen.get() == Screen::Attack { "Break it" } else { "Fix it" };
        format!("{place} · {part}")
    };
    let introduction = move || match game.screen.get() {
        Screen::Attack => attack::introduction(game),
        // The editor has the question.
        Screen::Fixes if editor::is_offered(game) => ().into_any(),
        screen => fixes::introduction(game, &screen),
    };
    let is_projected =
        Signal::derive(move || is_presenting.get() && game.role == Some(Role::Presenter));
    let stage = scene::stage(game, is_projected);
    let code = move || {
        game.screen.read().is_playable().then(|| match is_projected.get() {
            true => code::all(stage.listings.get()),
            false => code::code(stage.listings, stage),
        })
    };
    let body = move || {
        let screen = game.screen.get();
        untrack(|| match screen {
            Screen::Attack => attack::body(game, stage, on_second_goal),
            Screen::Fixes if editor::is_offered(game) => editor::card(game),
            Screen::Fixes => ballot.map_or_else(|| fixes::list(game), |ballot| ballot.run(())),
            Screen::Verdict(fix) => fixes::verdict(game, stage, &fix),
            Screen::Retry(_) => report(stage, fixes::onward(game)),
        })
    };
    let parent = game.role.is_none().then(|| {
        view! { <a href="/challenges">"Challenges"</a> <span aria-hidden="true">"/"</span> }
    });
    let crumb = view! { <p class="crumb">{parent} <b>{title.clone()}</b></p> }.into_any();
    let (lab_view, judged) = (game.lab.view, Judged::provide());
    let has_verdict = Memo::new(move |_| judged.verdict.read().is_some());
    let has_editor = move || game.screen.get() == Screen::Fixes && editor::is_offered(game);
    let figure = move || match has_verdict.get() {
        true => editor::figure(),
        false => untrack(|| figure(game, stage)),
    };
    view! {
        <div
            class="challenge-page"
            data-presents=move || is_presenting.get().then_some("")
            data-role=game.role.map(|role| role.as_str())
        >
            <Toolbar crumb>
                <Badge lab_view shows_simulation=Signal::from(has_verdict) />
                {toolbar}
                {skip}
            </Toolbar>
            <main id="main" class="challenge" data-editor=move || has_editor().then_some("") tabindex="-1">
                <div class="challenge-panel">
                    <div class="challenge-intro">
                        <p class="eyebrow">{eyebrow}</p>
                        <h1 id=TITLE_ID class="serif" tabindex="-1">{title}</h1>
                        {introduction}
                    </div>
                    <div class="challenge-body">{code} {body}</div>
                </div>
                {figure}
                {scoreboard}
            </main>
            <div class="lesson-notices">{notices} {problems(game)}</div>
            <footer class="challenge-bar" aria-label="Challenge controls">
                <div class="challenge-controls">{controls.unwrap_or_else(|| learner_controls(game))}</div>
                <p data-testid="score">{move || status.get().unwrap_or_else(|| score(game))}</p>
                {game.role.is_none().then(|| parts(game))}
            </footer>
        </div>
    }
    .into_any()
}

fn figure(game: Game, stage: Stage) -> AnyView {
    let (lab_view, pane) = (game.lab.view, game.lab.pane);
    let snapshot = lab_view.snapshot();
    let staged = Memo::new(move |_| {
        staging::stage(
            &lab_view.playback.read(),
            snapshot.get(),
            &game.view.read(),
            game.lab.current_step(),
        )
    });
    let why = Why::new(Callback::new(move |n| game.lab.seek(n)), pane);
    let is_projected = game.role == Some(Role::Presenter);
    let has_devices = use_context::<InRoom>().is_none_or(|room| room.connection.has_devices);
    let first_caption = move || match is_projected {
        true if !has_devices => FIRST_CAPTION_WITHOUT_DEVICES,
        true => FIRST_CAPTION_ON_PROJECTOR,
        false => FIRST_CAPTION,
    };
    let caption = Memo::new(move |_| match game.lab.current_step() {
        Some(step) => {
            let view = game.view.read();
            let meaning = &view.replay.steps.get(step)?.description;
            // A win against a fix has another cause, and before a vote it would be the answer.
            let is_win = view.is_won
                && game.role.is_none()
                && step + 1 == view.replay.steps.len()
                && *game.screen.read() == Screen::Attack;
            Some(match is_win {
                true => format!("{meaning} {}", game.challenge.read_value().cause),
                false => meaning.clone(),
            })
        }
        None if game.screen.read().is_playable() => Some(first_caption().to_owned()),
        None => Some(String::new()),
    });
    view! {
        <section id="stage" class="figure" aria-label="Diagram">
            <Diagram playback=lab_view.playback snapshot=staged stage lab_view caption>
                <Stake playback=lab_view.playback snapshot=staged why />
            </Diagram>
            <p class="sr-only" aria-live="polite">{move || caption.get().map(|text| plain(&text))}</p>
        </section>
        <Dock lab_view snapshot pane on_seek=move |n: usize| game.lab.seek(n) />
    }
    .into_any()
}

/// A rejected link or move, and a failure of the model checker.
fn problems(game: Game) -> AnyView {
    let notice = |text: String, button: AnyView| {
        view! { <div class="notice" data-kind="amber" role="alert"><p>{text}</p> {button}</div> }
    };
    let rejected = move || {
        let dismiss = action("Dismiss", "button small", move || {
            game.problem.set(None);
            focus_in_place(TITLE_ID);
        });
        Some(notice(game.problem.get()?, dismiss))
    };
    let failed = move || {
        let restart = action("Restart it", "button small", move || {
            game.checker.restart();
            focus_in_place(TITLE_ID);
        });
        let problem = game.checker.failure.get()?;
        Some(notice(format!("{problem} Hints and verdicts need it."), restart))
    };
    view! { {rejected} {failed} }.into_any()
}

fn learner_controls(game: Game) -> AnyView {
    let is_at_start = move || game.view.read().moves.is_empty().to_string();
    (move || match game.screen.get() {
        // In a room, the presenter leads through the fixes.
        Screen::Fixes | Screen::Verdict(_) if game.role.is_some() => ().into_any(),
        Screen::Fixes => action("Back to your attack", "button", move || game.show(Screen::Attack)),
        Screen::Verdict(_) => action("All fixes", "button", move || game.show(Screen::Fixes)),
        screen => view! {
            <button class="button" type="button" aria-disabled=is_at_start on:click=move |_| game.undo()>"Undo"</button>
            <button class="button" type="button" aria-disabled=is_at_start on:click=move |_| game.rewind(0)>"Start over"</button>
            {(screen == Screen::Attack).then(|| attack::hint_button(game))}
        }
        .into_any(),
    })
    .into_any()
}

fn score(game: Game) -> String {
    let used = count_moves(game.view.read().moves.len());
    match (game.screen.get(), game.fewest_moves()) {
        (Screen::Attack, Some(fewest)) => format!("{used} · fewest possible: {fewest}"),
        (Screen::Attack | Screen::Retry(_), _) => used,
        _ => String::new(),
    }
}

/// Switches between the challenge's two parts.
fn parts(game: Game) -> AnyView {
    let is_attack = move || game.screen.get() == Screen::Attack;
    let fix = move |_| {
        if untrack(|| game.can_fix()) {
            game.show(Screen::Fixes);
        }
    };
    view! {
        <nav class="challenge-parts" aria-label="Parts of this challenge">
            <button type="button" aria-current=move || is_attack().then_some("step") on:click=move |_| game.show(Screen::Attack)>
                "1 Break it"
            </button>
            <span aria-hidden="true">"→"</span>
            <button
                type="button"
                aria-current=move || (!is_attack()).then_some("step")
                aria-disabled=move || (!game.can_fix()).to_string()
                title=move || (!game.can_fix()).then_some("Break it first")
                on:click=fix
            >
                "2 Fix it"
            </button>
        </nav>
    }
    .into_any()
}
