//! "Break it": the goal, hints, dead ends and the result of a win.

use leptos::prelude::*;

use super::board::board;
use super::game::{Game, Hint};
use super::lab::LiveRun;
use super::place::Screen;
use super::widgets::{action, count_moves, reveal};
use crate::browser::focus::{focus, focus_in_place};
use crate::browser::scroll::after_paint;
use crate::client::api::ApiError;
use crate::components::access::access_code_button;
use crate::components::inline_code::with_code;

const RESULT_ID: &str = "challenge-result";
const HINT_ID: &str = "challenge-hint";
const LIVE_ID: &str = "challenge-live";

/// The text above the board. `frontend/site/templates/challenges` has the same markup.
pub(super) fn introduction(game: Game) -> AnyView {
    let challenge = game.challenge.get_value();
    view! {
        <div class="text challenge-setup" inner_html=challenge.setup_html></div>
        <p class="text challenge-goal">{with_code(&challenge.summary.goal)}</p>
    }
    .into_any()
}

pub(super) fn body(game: Game) -> AnyView {
    let is_won = Memo::new(move |_| game.view.read().is_won);
    Effect::watch(
        move || is_won.get(),
        |is_won, _, _| {
            if *is_won {
                after_paint(|| reveal(RESULT_ID));
            }
        },
        false,
    );
    let coach = view! {
        <div class="challenge-coach" role="status" data-testid="coach">
            {move || (!is_won.get()).then(|| coaching(game))}
        </div>
    };
    view! {
        {move || is_won.get().then(|| untrack(|| result(game)))}
        {board(game, coach.into_any())}
    }
    .into_any()
}

/// The way out of a dead end, or the hint that the learner asked for.
fn coaching(game: Game) -> AnyView {
    let advice = game.advice();
    if let Some(advice) = advice.as_ref().filter(|advice| advice.win.is_none()) {
        let n_moves = advice.last_winnable.unwrap_or(0);
        let n_back = game.view.read().moves.len().saturating_sub(n_moves);
        let go_back = action(&format!("Go back {}", count_moves(n_back)), "button", move || {
            game.rewind(n_moves);
            focus(HINT_ID);
        });
        return view! {
            <div data-kind="dead-end">
                <p><b>"No win is left."</b> " No schedule reaches the goal from here."</p>
                {go_back}
            </div>
        }
        .into_any();
    }
    match game.hint.get() {
        Hint::Hidden => ().into_any(),
        Hint::Idea => {
            let html = game.challenge.with_value(|challenge| challenge.hint_html.clone());
            let dismiss = action("Hide", "button small", move || {
                game.hint.set(Hint::Hidden);
                focus(HINT_ID);
            });
            view! { <div data-kind="hint"><div inner_html=html></div> {dismiss}</div> }.into_any()
        }
        Hint::NextMove => {
            let text = match advice.and_then(|advice| advice.next_label) {
                Some(label) => view! { "Next move: " <b>{label}</b> }.into_any(),
                None if game.has_checker_failed() => "The model checker is unavailable.".into_any(),
                None => "Searching for a win…".into_any(),
            };
            view! { <div data-kind="hint"><p>{text}</p></div> }.into_any()
        }
    }
}

/// Gives the idea first, and then the next move.
pub(super) fn hint_button(game: Game) -> AnyView {
    let is_first = move || game.hint.get() == Hint::Hidden;
    let is_useless =
        move || game.view.read().is_won || game.advice().is_some_and(|advice| advice.win.is_none());
    let ask = move |_| {
        if !untrack(is_useless) {
            game.hint.set(if untrack(is_first) { Hint::Idea } else { Hint::NextMove });
        }
    };
    view! {
        <button id=HINT_ID class="button" type="button" aria-disabled=move || is_useless().to_string() on:click=ask>
            {move || if is_first() { "Hint" } else { "Show next move" }}
        </button>
    }
    .into_any()
}

fn result(game: Game) -> AnyView {
    let n_moves = move || game.view.read().moves.len();
    let score = move || match game.fewest_moves() {
        Some(fewest) if fewest < n_moves() => format!("It can be done in {fewest}."),
        Some(_) => "No shorter attack exists.".to_owned(),
        None => String::new(),
    };
    let html = game.challenge.with_value(|challenge| challenge.explanation_html.clone());
    view! {
        <section id=RESULT_ID class="challenge-result" data-kind="good" aria-label="Result" tabindex="-1">
            <h2>{move || format!("You broke it in {}", count_moves(n_moves()))}</h2>
            <p class="soft">{score}</p>
            <div class="text" inner_html=html></div>
            <div id=LIVE_ID class="challenge-live" role="status" tabindex="-1" data-testid="live-run">
                {move || live_run(game)}
            </div>
            <div class="challenge-actions">
                {action("Now fix it", "button primary", move || game.show(Screen::Fixes))}
                {action("Replay", "button", move || game.lab.play_from(0))}
            </div>
        </section>
    }
    .into_any()
}

/// Says where the win ran, and why if that was not on Durable Objects.
fn live_run(game: Game) -> AnyView {
    let lab = game.lab;
    let run = move |label: &str| {
        action(label, "link-button", move || {
            focus_in_place(LIVE_ID);
            lab.run_live();
        })
    };
    let inspect = move || {
        action("Inspect the requests", "link-button", move || {
            lab.pane.set("requests");
            after_paint(|| focus("tab-requests"));
        })
    };
    let simulated = |reason: String| format!("This run stays simulated. {reason}");
    let (text, button) = match lab.live_run.get() {
        LiveRun::NotStarted => ("This run is simulated.".into(), run("Run it on Durable Objects")),
        LiveRun::Running => ("Running your attack on Durable Objects…".into(), ().into_any()),
        LiveRun::Confirmed => ("Your attack also worked on Durable Objects.".into(), inspect()),
        LiveRun::Diverged => {
            ("The run on Durable Objects differed from the simulation.".into(), inspect())
        }
        LiveRun::Unavailable(error @ ApiError::AccessRequired) => {
            (simulated(error.to_string()), access_code_button())
        }
        LiveRun::Unavailable(error) => (simulated(error.to_string()), run("Try again")),
        LiveRun::Stopped(problem) => {
            (simulated(format!("The live run stopped: {problem}")), run("Try again"))
        }
    };
    view! { {text} " " {button} }.into_any()
}
