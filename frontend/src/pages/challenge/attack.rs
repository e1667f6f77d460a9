//! "Break it": the goal, the board and the result of a win.

use std::cmp::Ordering;

use leptos::prelude::*;

use super::board::board;
use super::coach::coach;
use super::game::Game;
use super::lab::LiveRun;
use super::place::Screen;
use super::share;
use super::widgets::{action, count_moves, replay_button, reveal};
use crate::browser::focus::{focus, focus_in_place};
use crate::browser::scroll::after_paint;
use crate::components::access::access_code_button;
use crate::components::inline_code::with_code;
use crate::room::context::Role;

const RESULT_ID: &str = "challenge-result";
const LIVE_ID: &str = "challenge-live";

/// The text above the board. `frontend/site/templates/challenges` has the same markup.
pub(super) fn introduction(game: Game) -> AnyView {
    let challenge = game.challenge.get_value();
    view! {
        <div class="text challenge-setup" inner_html=challenge.setup_html></div>
        <p class="text challenge-goal">{with_code(&challenge.summary.goal)}</p>
        <p class="challenge-note">{move || link_note(game)}</p>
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
    view! {
        {move || is_won.get().then(|| untrack(|| result(game)))}
        {board(game, coach(game))}
    }
    .into_any()
}

fn is_own(game: Game) -> bool {
    game.record.is_own(&game.place.read().attack)
}

/// Says what a shared link has brought: moves, or a score to beat.
fn link_note(game: Game) -> Option<String> {
    if !is_own(game) {
        return Some("These moves came from a link. Start over to earn your own score.".to_owned());
    }
    let beat = game.place.read().beat?;
    let score = count_moves(beat);
    Some(match game.fewest_moves()?.cmp(&beat) {
        Ordering::Less => {
            format!("The player who shared this link needed {score}. Can you beat that?")
        }
        Ordering::Equal => {
            format!("The player who shared this link needed {score}. Can you match that?")
        }
        Ordering::Greater => {
            format!("This link claims a win in {score}, but no attack is that short.")
        }
    })
}

fn result(game: Game) -> AnyView {
    let n_moves = move || game.view.read().moves.len();
    let title = move || {
        let subject = match game.role {
            Some(Role::Presenter) => "This attack",
            _ if is_own(game) => "You",
            _ => "This replay",
        };
        format!("{subject} broke it in {}", count_moves(n_moves()))
    };
    let score = move || match game.fewest_moves() {
        Some(fewest) if fewest < n_moves() => format!("It can be done in {fewest}."),
        Some(_) => "No shorter attack exists.".to_owned(),
        None => String::new(),
    };
    let onward = match game.role {
        None => action("Now fix it", "button primary", move || game.show(Screen::Fixes)),
        Some(Role::Presenter) => ().into_any(),
        Some(_) => view! { <p><b>"Next, the room votes on the fix."</b></p> }.into_any(),
    };
    let html = game.challenge.with_value(|challenge| challenge.explanation_html.clone());
    view! {
        <section id=RESULT_ID class="challenge-result" data-kind="good" aria-label="Result" tabindex="-1">
            <h2>{title}</h2>
            <p class="soft">{score}</p>
            <div class="text" inner_html=html></div>
            <div id=LIVE_ID class="challenge-live" role="status" tabindex="-1" data-testid="live-run">
                {move || live_run(game)}
            </div>
            <div class="challenge-actions">
                {onward}
                {replay_button(game)}
                {game.role.is_none().then(|| share::button("button"))}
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
        LiveRun::Unavailable(error) if error.needs_access_code() => {
            (simulated(error.to_string()), access_code_button())
        }
        LiveRun::Unavailable(error) => (simulated(error.to_string()), run("Try again")),
        LiveRun::Stopped(problem) => {
            (simulated(format!("The live run stopped: {problem}")), run("Try again"))
        }
    };
    view! { {text} " " {button} }.into_any()
}
