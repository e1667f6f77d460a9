//! "Break it": the goal, the Hint button, and what follows a win.

use std::cmp::Ordering;

use frontend_core::playback::Tone;
use leptos::prelude::*;

use super::game::{Game, Hint};
use super::lab::LiveRun;
use super::share;
use super::widgets::{action, count_moves};
use crate::browser::focus::{focus, focus_in_place, when_painted};
use crate::components::access::access_code_button;
use crate::components::inline_code::with_code;
use crate::components::stage::Stage;
use crate::components::stage::report::{REPORT_ID, report};
use crate::components::stage::view::{Subject, show};

const LIVE_ID: &str = "challenge-live";

/// The text above the code. `frontend/site/templates/challenges` has the same markup.
pub(super) fn introduction(game: Game) -> AnyView {
    let challenge = game.challenge.get_value();
    view! {
        <div class="text challenge-setup" inner_html=challenge.setup_html></div>
        <p class="text challenge-goal">{with_code(&challenge.summary.goal)}</p>
        <p class="challenge-note">{move || link_note(game)}</p>
    }
    .into_any()
}

pub(super) fn body(game: Game, stage: Stage, on_second_goal: Option<Callback<()>>) -> AnyView {
    let is_won = Memo::new(move |_| game.view.read().is_won);
    Effect::watch(
        move || is_won.get(),
        |is_won, _, _| is_won.then(|| when_painted(|| focus_in_place(REPORT_ID))),
        false,
    );
    // A win, a hint or a miss.
    let news = Memo::new(move |_| {
        Some(stage.report.get()).filter(|it| is_won.get() || it.tone == Tone::Warning)
    });
    Effect::watch(
        move || news.get(),
        |it, _, _| it.is_some().then(|| show(Subject::Report)),
        false,
    );
    let after_win = view! {
        <Show when=move || is_won.get()>
            <div class="choices">{on_second_goal.map(|open| action("Try a second goal", "button primary", move || open.run(())))}</div>
            <div id=LIVE_ID class="challenge-live" role="status" tabindex="-1" data-testid="live-run">{move || live_run(game)}</div>
            <div class="choices">{game.role.is_none().then(|| share::button("button"))}</div>
        </Show>
    };
    report(stage, after_win.into_any())
}

/// Asks a question first, and then gives the next move.
pub(super) fn hint_button(game: Game) -> AnyView {
    let is_first = move || game.hint.get() == Hint::Hidden;
    let is_won = move || game.view.read().is_won;
    let ask = move |_| {
        if !untrack(is_won) {
            game.hint.set(if untrack(is_first) { Hint::First } else { Hint::NextMove });
        }
    };
    view! {
        <button class="button" type="button" aria-disabled=move || is_won().to_string() on:click=ask>
            {move || if is_first() { "Hint" } else { "Show next move" }}
        </button>
    }
    .into_any()
}

/// Says what a shared link has brought: moves, or a score to beat.
fn link_note(game: Game) -> Option<String> {
    if !game.record.is_own(&game.place.read().attack) {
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
            when_painted(|| focus("tab-requests"));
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
