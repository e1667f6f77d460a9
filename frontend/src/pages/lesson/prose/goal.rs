//! The report of a goal.

use frontend_core::playback::Tone;
use frontend_core::stage::Place;
use leptos::prelude::*;

use crate::components::stage::Stage;
use crate::components::stage::report::report;
use crate::components::stage::view::{Subject, show};
use crate::session::Session;

pub(super) fn card(session: Session, stage: Stage) -> AnyView {
    session.enable_games();
    let was_open = untrack(|| session.awaits_goal(session.step.get()));
    let board = session.board();
    let said = move || {
        board.get().filter(|_| stage.report.read().tone == Tone::Plain).map(|it| it.caption)
    };
    // Whether a win or the script has ended the goal.
    let is_shown = Signal::derive(move || !session.awaits_goal(session.step.get()));
    let live = view! { <p class="sr-only" aria-live="polite">{said}</p> };
    let is_over = Memo::new(move |_| stage.report.read().tone != Tone::Plain);
    let is_moving = Memo::new(move |_| {
        session.is_playing() || stage.controls.read().iter().any(|it| it.is_pending)
    });
    let has_moved = Memo::new(move |had| {
        had == Some(&true) || was_open && is_shown.get() || session.can_undo_move()
    });
    let awaits_choice = Memo::new(move |_| {
        stage.controls_at(|it| *it == Place::Text).iter().any(|it| it.is_primary && it.is_enabled)
    });
    let starts_in_gap = Memo::new(move |_| {
        let is_offered = !stage.controls_at(|it| matches!(it, Place::Gap { .. })).is_empty();
        is_offered && !session.can_undo_move() && was_open && !is_shown.get()
    });
    let subject = move || match (is_over.get(), awaits_choice.get()) {
        _ if !(has_moved.get() || is_over.get() && was_open) => None,
        (false, _) if starts_in_gap.get() => Some(Subject::Gaps),
        (false, _) => Some(Subject::Run),
        (true, true) => Some(Subject::Report),
        // What a win teaches is long, and starts below the run that it explains.
        (true, false) => Some(Subject::Story),
    };
    Effect::watch(move || (subject(), is_moving.get()), |(it, _), _, _| it.map(show), false);
    view! {
        <div class="goal-place" data-testid="goal">
            {report(stage, ().into_any())}
            {live}
        </div>
    }
    .into_any()
}
