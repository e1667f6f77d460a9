//! "Fix it": the candidate fixes, the model checker's verdict, and the attack on the fixed code.

use frontend_core::wording::thousands;
use leptos::prelude::*;
use lessons::challenge::{ChangeKind, ChangeLine, Fix};
use lessons::html::escape_text;
use search::challenge::{FixVerdict, SLUGS};

use super::board::board;
use super::game::{Game, Replayed};
use super::path;
use super::place::Screen;
use super::widgets::{action, count_moves, replay_button};
use crate::browser::storage;
use crate::components::inline_code::with_code;

/// The text above the fixes, or above the chosen one.
pub(super) fn introduction(game: Game, screen: &Screen) -> AnyView {
    let text = match screen {
        Screen::Retry(_) => match game.view.read_untracked().goal.clone() {
            Some(goal) => format!("The code now has the fix, and you have a new goal. {goal}"),
            None => {
                let goal = game.challenge.with_value(|challenge| challenge.summary.goal.clone());
                format!("The code now has the fix. {goal}")
            }
        },
        // On a phone, the full verdict is below the diagram.
        _ => match screen.fix().and_then(|fix| game.holds(fix)) {
            Some(true) => "✓ The model checker found no attack on this fix.".to_owned(),
            Some(false) => "✕ This fix fails. The diagram shows how.".to_owned(),
            None => game.challenge.with_value(|challenge| challenge.fix_prompt.clone()),
        },
    };
    view! { <p class="text challenge-goal">{with_code(&text)}</p> }.into_any()
}

pub(super) fn list(game: Game) -> AnyView {
    let item = move |fix: Fix| {
        let (id, label) = (fix.id.clone(), format!("Check this fix: {}", fix.title));
        let mark = game.holds(&id).map(|holds| {
            let (tone, text) = if holds { ("good", "✓ Holds") } else { ("bad", "✕ Broken") };
            view! { <span data-tone=tone>{text}</span> }
        });
        view! {
            <li class="code-card">
                {change(&fix)}
                <div class="challenge-actions">
                    <button class="button" type="button" data-single-press="" aria-label=label on:click=move |_| game.show(Screen::Verdict(id.clone()))>
                        "Check this fix"
                    </button>
                    {mark}
                </div>
            </li>
        }
    };
    let items = game.fixes().into_iter().map(item).collect_view();
    view! { <ul class="challenge-board" aria-label="Fixes">{items}</ul> }.into_any()
}

/// A fix's title and diff.
fn change(fix: &Fix) -> AnyView {
    view! {
        <p class="code-card-head"><b>{with_code(&fix.title)}</b></p>
        <ol class="code-card-lines mono" inner_html=diff_html(fix)></ol>
    }
    .into_any()
}

/// A list item for each line of a fix's diff.
pub(crate) fn diff_html(fix: &Fix) -> String {
    let line = |line: &ChangeLine| {
        let (tag, sign) = match line.kind {
            ChangeKind::Added => ("ins", '+'),
            ChangeKind::Removed => ("del", '-'),
            _ => ("span", ' '),
        };
        format!("<li><{tag}>{sign} {}</{tag}></li>", escape_text(&line.text))
    };
    fix.change.iter().map(line).collect()
}

pub(super) fn verdict(game: Game, id: &str) -> AnyView {
    let Some(fix) = game.fixes().into_iter().find(|fix| fix.id == id) else { return ().into_any() };
    let (diff, id) = (change(&fix), fix.id.clone());
    let verdict = Memo::new(move |_| game.verdict(&id));
    let result = move || match verdict.get() {
        Some(FixVerdict::Broken { moves, violation, .. }) => {
            broken(game, &fix, moves.len(), &violation)
        }
        Some(FixVerdict::Holds { n_states, bounds, .. }) => holds(game, &fix, n_states, &bounds),
        _ if game.has_checker_failed() => ().into_any(),
        _ => view! { <p class="soft">"The model checker is attacking this fix…"</p> }.into_any(),
    };
    let title = move || match verdict.get()? {
        FixVerdict::Broken { .. } => Some("Counterexample"),
        _ => (!game.win.read().is_empty()).then_some("The attack on the fixed code"),
    };
    view! {
        <div class="code-card">{diff}</div>
        <div role="status" data-testid="verdict">{result}</div>
        {move || title().map(|title| steps(game, title))}
    }
    .into_any()
}

fn broken(game: Game, fix: &Fix, n_moves: usize, violation: &str) -> AnyView {
    view! {
        <section class="challenge-result" data-kind="bad" aria-label="Result">
            <h2>{format!("The model checker broke it in {}", count_moves(n_moves))}</h2>
            <p class="soft">{with_code(violation)}</p>
            <div class="text" inner_html=fix.explanation_html.clone()></div>
            <div class="challenge-actions">
                {game.role.is_none().then(|| action("Try another fix", "button primary", move || game.show(Screen::Fixes)))}
                {replay_button(game)}
            </div>
        </section>
    }
    .into_any()
}

/// The shown attack's steps. The one on the diagram is marked, and a click replays it. Only
/// the moves are numbered.
fn steps(game: Game, title: &'static str) -> AnyView {
    let n_moves = game.view.read().moves.len();
    let step = move |(index, step): (usize, search::replay::Step)| {
        let is_current = move || (game.lab.current_step() == Some(index)).then_some("step");
        let result = (index >= n_moves).then_some("");
        view! {
            <li data-result=result>
                <button type="button" aria-current=is_current on:click=move |_| game.lab.play_step(index)>
                    <span>{with_code(&step.meaning)}</span>
                </button>
            </li>
        }
    };
    let steps = game.view.get().replay.steps.into_iter().enumerate().map(step).collect_view();
    view! {
        <h2 class="eyebrow">{title}</h2>
        <ol class="challenge-steps" data-testid="counterexample">{steps}</ol>
    }
    .into_any()
}

fn holds(game: Game, fix: &Fix, n_states: usize, bounds: &str) -> AnyView {
    let id = fix.id.clone();
    let stop = move || {
        let win = Some(game.win.get()).filter(|win| !win.is_empty())?;
        let Replayed { moves, is_stopped } = game.replayed.get()?;
        let is_own = game.role.is_none() && game.record.is_own(&win);
        let attack = if is_own { "Your attack" } else { "The attack" };
        if !is_stopped {
            return Some(format!("{attack} plays out as before."));
        }
        let meaning = game.view.read().replay.steps.get(moves.len() - 1)?.meaning.clone();
        Some(format!("{attack} is stopped at move {}: {meaning}", moves.len()))
    };
    let checked = format!(
        "The model checker, a program that searches the possible orders of moves, found no attack \
         in {} states, with {bounds}. It checked nothing beyond those bounds.",
        thousands(n_states)
    );
    view! {
        <section class="challenge-result" data-kind="good" aria-label="Result">
            <h2>"This fix holds"</h2>
            <p><b>{stop}</b></p>
            {guarantee(game)}
            <div class="text" inner_html=fix.explanation_html.clone()></div>
            {onward(game)}
            <p class="soft">{checked}</p>
            <div class="challenge-actions">
                {game.role.is_none().then(|| action("Attack it yourself", "button", move || game.retry(&id)))}
            </div>
        </section>
    }
    .into_any()
}

/// What the fix ensures, and any damage on the diagram that it leaves.
fn guarantee(game: Game) -> AnyView {
    view! { <p>{move || game.view.read().guarantee.clone()}</p> }.into_any()
}

/// Links to the next challenge and to this one's lesson. In a room, the presenter leads on.
fn onward(game: Game) -> AnyView {
    if game.role.is_some() {
        return ().into_any();
    }
    let challenge = game.challenge.get_value();
    if let Some(url) = path::next_lesson_url(&challenge.summary.slug) {
        return view! {
            <div class="challenge-actions challenge-onward">
                <a class="button primary" href=url>"Continue the one-hour path"</a>
            </div>
        }
        .into_any();
    }
    let next = move || {
        let progress = storage::all_progress();
        let is_open = |slug: &&&str| !progress.get(**slug).is_some_and(|saved| saved.is_done());
        let mut others = SLUGS.iter().cycle().skip(challenge.number).take(SLUGS.len() - 1);
        let (url, label) = match (others.find(is_open), game.record.has_fixed()) {
            (Some(slug), _) => (format!("/challenges/{slug}"), "Next challenge"),
            (None, true) => ("/challenges".to_owned(), "See your results"),
            (None, false) => ("/challenges".to_owned(), "All challenges"),
        };
        view! { <a class="button primary" href=url>{label}</a> }
    };
    view! {
        <div class="challenge-actions challenge-onward">
            {next}
            <a href=format!("/lessons/{}", challenge.summary.lesson)>"Lesson: " {challenge.summary.lesson_title}</a>
        </div>
    }
    .into_any()
}

/// The board for the fixed code.
pub(super) fn retry(game: Game) -> AnyView {
    let is_won = Memo::new(move |_| game.view.read().is_won);
    let status = move || match (is_won.get(), game.view.read().moves.len()) {
        (true, _) => "These moves break the fix.".to_owned(),
        (false, 0) => "Make a move to attack the fix.".to_owned(),
        (false, n_moves) => format!("The fix still holds after {}.", count_moves(n_moves)),
    };
    view! {
        <section class="challenge-result" data-kind=move || if is_won.get() { "bad" } else { "good" } aria-label="Result">
            <h2>{status}</h2>
            {move || (!is_won.get()).then(|| guarantee(game))}
            <p class="soft">"Undo moves or start over to try any other order."</p>
            {onward(game)}
        </section>
        {board(game, ().into_any())}
    }
    .into_any()
}
