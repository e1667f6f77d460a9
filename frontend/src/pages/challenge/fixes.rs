//! "Fix it": the candidate fixes, the model checker's verdict, and the attack on the fixed code.

use frontend_core::stage::{Change, Line, Listing};
use frontend_core::wording::plain;
use leptos::prelude::*;
use lessons::challenge::{ChangeKind, ChangeLine, Fix};
use lessons::html::escape_text;
use model_checker::challenge::{FixVerdict, SLUGS};

use super::game::Game;
use super::path;
use super::place::Screen;
use crate::browser::storage;
use crate::components::inline_code::with_code;
use crate::components::stage::report::report;
use crate::components::stage::{Stage, code};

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
        _ => match (screen.fix().and_then(|fix| game.holds(fix)), ballot_number(game, screen)) {
            (Some(true), Some(number)) => format!("✓ Fix {number} holds."),
            (Some(false), Some(number)) => format!("✕ Fix {number} fails. The diagram shows how."),
            (Some(true), None) => {
                "✓ The model checker found no attack on this fix, within its bounds.".to_owned()
            }
            (Some(false), None) => "✕ This fix fails. The diagram shows how.".to_owned(),
            (None, _) => game.challenge.with_value(|challenge| challenge.fix_prompt.clone()),
        },
    };
    view! { <p class="text challenge-goal">{with_code(&text)}</p> }.into_any()
}

/// The shown fix's number in a room's vote, in which an attendee may have chosen another.
fn ballot_number(game: Game, screen: &Screen) -> Option<usize> {
    game.role.and(game.challenge.read_value().fix_index(screen.fix()?)).map(|index| index + 1)
}

pub(super) fn list(game: Game) -> AnyView {
    let item = move |fix: Fix| {
        let (id, label) = (fix.id.clone(), format!("Check this fix: {}", fix.title));
        let mark = game.holds(&id).map(|holds| {
            let (tone, text) =
                if holds { ("protection", "✓ Holds") } else { ("harm", "✕ Broken") };
            view! { <span class="stake" data-tone=tone>{text}</span> }
        });
        view! {
            <li>
                {change(game, &fix)}
                <div class="choices">
                    <button class="button" type="button" data-single-press="" aria-label=label on:click=move |_| game.show(Screen::Verdict(id.clone()))>
                        "Check this fix"
                    </button>
                    {mark}
                </div>
            </li>
        }
    };
    let items = game.fixes().into_iter().map(item).collect_view();
    view! { <ul class="challenge-fixes" aria-label="Fixes">{items}</ul> }.into_any()
}

/// A fix's title and diff.
fn change(game: Game, fix: &Fix) -> AnyView {
    let line = |line: &ChangeLine| {
        let (change, text) = diff_line(line);
        Line { change, ..Line::of_pseudocode(&text) }
    };
    let listing = Listing::new(plain(&fix.title), fix.change.iter().map(line).collect());
    code::still(listing.failed_if(game.holds(&fix.id) == Some(false)))
}

fn diff_line(line: &ChangeLine) -> (Option<Change>, String) {
    let (change, sign) = match line.kind {
        ChangeKind::Added => (Some(Change::Added), '+'),
        ChangeKind::Removed => (Some(Change::Removed), '-'),
        _ => (None, ' '),
    };
    (change, format!("{sign} {}", line.text))
}

/// A list item for each line of a fix's diff, for a ballot.
pub(crate) fn diff_html(fix: &Fix) -> String {
    let line = |line: &ChangeLine| {
        let (change, text) = diff_line(line);
        let tag = match change {
            Some(Change::Added) => "ins",
            Some(Change::Removed) => "del",
            None => "span",
        };
        format!(r#"<li><{tag} class="listing-line">{}</{tag}></li>"#, escape_text(&text))
    };
    fix.change.iter().map(line).collect()
}

pub(super) fn verdict(game: Game, stage: Stage, id: &str) -> AnyView {
    let Some(fix) = game.fixes().into_iter().find(|fix| fix.id == id) else { return ().into_any() };
    let id = fix.id.clone();
    let diff = move || change(game, &fix);
    let verdict = Memo::new(move |_| game.verdict(&id));
    let links = move || matches!(verdict.get()?, FixVerdict::Holds { .. }).then(|| onward(game));
    let title = move || match verdict.get()? {
        FixVerdict::Broken { .. } => Some("Counterexample"),
        _ => (!game.win.read().is_empty()).then_some("The attack on the fixed code"),
    };
    view! {
        {diff}
        <div data-testid="verdict">{report(stage, links.into_any())}</div>
        {move || title().map(|title| steps(game, title))}
    }
    .into_any()
}

/// The shown attack's steps. The one on the diagram is marked, and a click replays it. Only
/// the moves are numbered.
fn steps(game: Game, title: &'static str) -> AnyView {
    let n_moves = game.view.read().moves.len();
    let step = move |(index, step): (usize, model_checker::replay::Step)| {
        let is_current = move || (game.lab.current_step() == Some(index)).then_some("step");
        let result = (index >= n_moves).then_some("");
        view! {
            <li data-result=result>
                <button type="button" aria-current=is_current on:click=move |_| game.lab.play_step(index)>
                    <span>{with_code(&step.description)}</span>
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

/// Links to the next challenge and to this one's lesson. In a room, the presenter leads on.
pub(super) fn onward(game: Game) -> AnyView {
    if game.role.is_some() {
        return ().into_any();
    }
    let challenge = game.challenge.get_value();
    if let Some(url) = path::next_lesson_url(&challenge.summary.slug) {
        return view! {
            <div class="choices">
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
        <div class="choices">
            {next}
            <a href=format!("/lessons/{}", challenge.summary.lesson)>"Lesson: " {challenge.summary.lesson_title}</a>
        </div>
    }
    .into_any()
}
