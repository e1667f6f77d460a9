//! The report of a goal or an attack.

use frontend_core::playback::Tone;
use frontend_core::stage::Place;
use leptos::prelude::*;

use crate::browser::focus::{focus_in_place, when_painted};
use crate::browser::scroll;
use crate::components::stage::Stage;
use crate::components::stage::report::{REPORT_ID, report};
use crate::components::stage::view::{Subject, show};
use crate::session::Session;

pub(super) fn card(session: Session, stage: Stage) -> AnyView {
    session.enable_games();
    let was_open = untrack(|| session.awaits_goal(session.step.get()));
    let board = session.board();
    let said = move || {
        board.get().filter(|_| stage.report.read().tone == Tone::Plain).map(|it| it.caption)
    };
    let is_shown = Signal::derive(move || !session.awaits_goal(session.step.get()));
    let live = view! { <p class="sr-only" aria-live="polite">{said}</p> };
    followed_report(session, stage, was_open.then_some(is_shown), live.into_any())
}

/// The report of an attack on a repair, which takes the place and the focus of the question.
pub(super) fn attack_card(session: Session, stage: Stage) -> AnyView {
    if session.is_at_goal() {
        scroll::after_paint(scroll::scroll_up);
        when_painted(|| focus_in_place(REPORT_ID));
    }
    let is_shown = Signal::derive(move || session.n_attack_moves().is_none());
    followed_report(session, stage, Some(is_shown), ().into_any())
}

/// `is_shown` is whether a script has taken over. It is `None` for a goal that was already finished.
fn followed_report(
    session: Session,
    stage: Stage,
    is_shown: Option<Signal<bool>>,
    live: AnyView,
) -> AnyView {
    let was_open = is_shown.is_some();
    let is_over = Memo::new(move |_| stage.report.read().tone != Tone::Plain);
    let is_moving = Memo::new(move |_| {
        session.is_playing() || stage.controls.read().iter().any(|it| it.is_pending)
    });
    let has_moved = Memo::new(move |had| {
        had == Some(&true) || is_shown.is_some_and(|it| it.get()) || session.can_undo_move()
    });
    let awaits_choice = Memo::new(move |_| {
        stage.controls_at(|it| *it == Place::Text).iter().any(|it| it.is_primary && it.is_enabled)
    });
    let starts_in_gap = Memo::new(move |_| {
        let is_offered = !stage.controls_at(|it| matches!(it, Place::Gap { .. })).is_empty();
        is_offered && !session.can_undo_move() && is_shown.is_some_and(|it| !it.get())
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
