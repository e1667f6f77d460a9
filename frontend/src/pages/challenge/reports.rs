//! What a challenge says about an attempt or a fix, and what it offers next.

use frontend_core::playback::Tone;
use frontend_core::stage::{Control, Place, Report};
use frontend_core::wording::thousands;
use leptos::prelude::*;
use model_checker::challenge::{Attempt, FixVerdict, MoveKind};

use super::game::{Game, Hint, Press, Replayed};
use super::place::Screen;
use super::widgets::count_moves;
use crate::room::context::Role;

type Offers = Vec<Control<Press>>;

/// `hinted` is the control of the next move, if the learner has asked for it.
pub(super) fn of(game: Game, hinted: Option<&Control<Press>>) -> (Report, Offers) {
    let (report, mut offers) = match game.screen.get() {
        Screen::Attack if game.view.read().is_won => win(game),
        Screen::Attack => attack(game, hinted),
        Screen::Fixes => Default::default(),
        Screen::Verdict(fix) => verdict(game, &fix),
        Screen::Retry(_) => (retry(game), Vec::new()),
    };
    // In a room, the presenter leads through the fixes.
    offers
        .retain(|it| game.role.is_none() || !matches!(it.press, Press::Show(_) | Press::Retry(_)));
    offers.iter_mut().for_each(|it| it.place = Place::Prompt);
    (report, offers)
}

fn attack(game: Game, hinted: Option<&Control<Press>>) -> (Report, Offers) {
    let (level, view) = (game.hint.get(), game.view.read());
    let is_requested = matches!(level, Hint::First | Hint::NextMove);
    let miss = || Attempt::new(&game.slug(), None, &view.moves).ok()?.miss();
    let last_winnable = game.last_winnable();
    let go_back = last_winnable.map(|n_moves| {
        let label = format!("Go back {}", count_moves(view.moves.len() - n_moves));
        Control::new(label, Press::Rewind(n_moves))
    });
    if !is_requested && let Some(miss) = miss() {
        let headline = if miss.has_ended { "Goal missed" } else { "Close, but not the goal" };
        let again =
            miss.has_ended.then(|| Control::new("Start over", Press::Rewind(0)).primary_if(true));
        return (
            Report::new(Tone::Warning, headline, miss.reason),
            Vec::from_iter(again.or(go_back)),
        );
    }
    let html = game.challenge.read_value().hint_html.clone();
    if let Some(n_moves) = last_winnable
        && let Some(mistake) = view.replay.steps.get(n_moves)
    {
        let text = format!("Move {} was a dead end: {}", n_moves + 1, mistake.description);
        let html = if level == Hint::Hidden { String::new() } else { html };
        return (Report { html, ..Report::new(Tone::Warning, "", text) }, Vec::from_iter(go_back));
    }
    let hint = |text: &str| Report::new(Tone::Warning, "", text);
    let report = match (level, hinted) {
        (Hint::Hidden, _) => return (rules(game), Vec::new()),
        (Hint::First | Hint::Question, _) => Report { html, ..hint("") },
        (Hint::NextMove, Some(next)) => hint(&format!("Next move: {}", next.label)),
        _ if game.has_checker_failed() => hint("The model checker is unavailable."),
        _ => hint("Searching for a win…"),
    };
    (report, Vec::new())
}

/// Says where the moves are, and what limits the pause, whose button has no room for that.
fn rules(game: Game) -> Report {
    let view = game.view.read();
    let pause = view.choices.iter().find(|it| matches!(it.kind, MoveKind::Pause(_)));
    let text = match pause.and_then(|it| Some((it.is_enabled, it.note.as_ref()?))) {
        Some((true, limit)) => format!("Step the clients, or pause the lease's holder ({limit})."),
        Some((false, reason)) => format!("Step the clients. You can't pause one now ({reason})."),
        None => "Deliver the messages in the diagram, in any order.".to_owned(),
    };
    Report { text, ..Report::default() }
}

fn win(game: Game) -> (Report, Offers) {
    let n_moves = game.view.read().moves.len();
    let subject = match game.role {
        Some(Role::Presenter) => "This attack",
        _ if game.record.is_own(&game.place.read().attack) => "You",
        _ => "This replay",
    };
    let note = match game.fewest_moves() {
        Some(fewest) if fewest < n_moves => format!("It can be done in {fewest}."),
        Some(_) => "No shorter attack exists.".to_owned(),
        None => String::new(),
    };
    let is_attendee = game.role.is_some_and(|role| role != Role::Presenter);
    let report = Report {
        // The explanation would give away a room's vote.
        html: if game.role.is_none() {
            game.challenge.read_value().explanation_html.clone()
        } else {
            String::new()
        },
        note,
        prompt: if is_attendee { "Next, the room votes on the fix." } else { "" },
        ..Report::new(
            // On a projector, green means that the code has held.
            if game.role == Some(Role::Presenter) { Tone::Harm } else { Tone::Protection },
            format!("{subject} broke it in {}", count_moves(n_moves)),
            "",
        )
    };
    (report, to_fixes("Now fix it"))
}

fn to_fixes(label: &str) -> Offers {
    vec![
        Control::new(label, Press::Show(Screen::Fixes)).primary_if(true),
        Control::new("Replay", Press::Replay),
    ]
}

fn verdict(game: Game, id: &str) -> (Report, Offers) {
    let fix = game.fixes().into_iter().find(|fix| fix.id == id);
    let html = fix.map(|fix| fix.explanation_html).unwrap_or_default();
    let waiting = |text| (Report::new(Tone::Plain, "", text), Vec::new());
    match game.verdict(id) {
        Some(FixVerdict::Broken { moves, violation, .. }) => {
            // A fix can fail with less damage than the goal asks for, so the room must not compare counts.
            let headline = match game.role {
                Some(_) => "The model checker broke it".to_owned(),
                None => format!("The model checker broke it in {}", count_moves(moves.len())),
            };
            (
                Report { html, ..Report::new(Tone::Harm, headline, violation) },
                to_fixes("Try another fix"),
            )
        }
        Some(FixVerdict::Holds { n_states, bounds, .. }) => {
            let n_states = thousands(n_states);
            let note = match game.role {
                Some(Role::Presenter) => {
                    format!("A bounded search of {n_states} states found no attack.")
                }
                _ => format!(
                    "The model checker, a program that searches the possible orders of moves, found \
                     no attack in {n_states} states, with {bounds}. It checked nothing beyond those bounds."
                ),
            };
            // On a projector, the caption says where the fix stops the attack.
            let stop =
                stop(game).filter(|_| game.role != Some(Role::Presenter)).unwrap_or_default();
            let text = format!("{stop} {}", game.view.read().guarantee);
            (
                Report {
                    html,
                    note,
                    ..Report::new(Tone::Protection, "This fix holds", text.trim())
                },
                vec![Control::new("Attack it yourself", Press::Retry(id.to_owned()))],
            )
        }
        _ if game.has_checker_failed() => waiting("The model checker is unavailable."),
        _ => waiting("The model checker is attacking this fix…"),
    }
}

/// What a fix that holds does to the winning attack.
fn stop(game: Game) -> Option<String> {
    let win = Some(game.win.get()).filter(|win| !win.is_empty())?;
    let Replayed { moves, stopped_move } = game.replayed.get()?;
    let is_own = game.role.is_none() && game.record.is_own(&win);
    let attack = if is_own { "Your attack" } else { "The attack" };
    let Some(number) = stopped_move else {
        return Some(format!("{attack} plays out as before."));
    };
    let meaning = game.view.read().replay.steps.get(moves.len() - 1)?.description.clone();
    let step =
        if number == moves.len() { "" } else { &format!(" (step {} with the fix)", moves.len()) };
    Some(format!("{attack} is stopped at move {number}{step}: {meaning}"))
}

fn retry(game: Game) -> Report {
    let view = game.view.read();
    let holds = |headline: &str| Report::new(Tone::Protection, headline, &view.guarantee);
    let report = match (view.is_won, view.moves.len()) {
        (true, _) => Report::new(Tone::Harm, "These moves break the fix.", ""),
        (false, 0) => holds("Make a move to attack the fix."),
        (false, n_moves) => holds(&format!("The fix still holds after {}.", count_moves(n_moves))),
    };
    Report { note: "Undo moves or start over to try any other order.".to_owned(), ..report }
}
