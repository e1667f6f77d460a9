//! The report of a goal or an attack, and the scrolling that keeps each move's effect in view.

use frontend_core::playback::Tone;
use frontend_core::stage::{Line, Place};
use leptos::prelude::*;

use crate::browser::focus::{focus_in_place, when_painted};
use crate::browser::scroll;
use crate::components::stage::Stage;
use crate::components::stage::report::{REPORT_ID, report};
use crate::session::Session;

pub(super) fn card(session: Session, stage: Stage, narrow: RwSignal<bool>) -> AnyView {
    session.enable_games();
    let was_open = untrack(|| session.awaits_goal(session.step.get()));
    let board = session.board();
    let said = move || {
        board.get().filter(|_| stage.report.read().tone == Tone::Plain).map(|it| it.caption)
    };
    let is_shown = Signal::derive(move || !session.awaits_goal(session.step.get()));
    let live = view! { <p class="sr-only" aria-live="polite">{said}</p> };
    followed_report(session, stage, narrow, was_open.then_some(is_shown), live.into_any())
}

/// The report of an attack on a repair, which takes the place and the focus of the question.
pub(super) fn attack_card(session: Session, stage: Stage, narrow: RwSignal<bool>) -> AnyView {
    if session.is_at_goal() {
        scroll::after_paint(scroll::scroll_up);
        when_painted(|| focus_in_place(REPORT_ID));
    }
    let is_shown = Signal::derive(move || session.n_attack_moves().is_none());
    followed_report(session, stage, narrow, Some(is_shown), ().into_any())
}

/// `is_shown` is whether a script has taken over. It is `None` for a goal that was already finished.
fn followed_report(
    session: Session,
    stage: Stage,
    narrow: RwSignal<bool>,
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
    // It stays set between two calls, when no client is in the code.
    let is_stepped = Memo::new(move |was| {
        let has_client = |line: &Line| line.markers.iter().any(|it| it.client.is_some());
        let is_in_code = stage.listings.read().iter().any(|it| it.lines.iter().any(has_client));
        session.can_undo_move() && !is_over.get() && (is_in_code || was == Some(&true))
    });
    let follow = move || match (is_over.get(), narrow.get()) {
        _ if !(has_moved.get() || is_over.get() && was_open) => {}
        // What a win teaches is long, and starts below the run that it explains.
        (true, true) if !awaits_choice.get() => scroll::page_to("stage"),
        (true, _) => scroll::reveal_end(REPORT_ID),
        // The goal, the code and the stage fill the screen. If they exceed it, the cards stay.
        (false, true) if is_stepped.get() => {
            scroll::page_to(REPORT_ID);
            scroll::after_paint(|| {
                if let Ok(Some(drawing)) = document().query_selector("#stage .stage-room") {
                    scroll::align_bottom(&drawing);
                }
            });
        }
        (false, true) => scroll::reveal(if awaits_choice.get() { REPORT_ID } else { "stage" }),
        (false, false) => {}
    };
    Effect::watch(
        move || [has_moved, is_over, is_moving, awaits_choice, is_stepped].map(|it| it.get()),
        move |_, _, _| untrack(follow),
        false,
    );
    view! {
        <div
            class="goal-place"
            data-testid="goal"
            data-moved=move || session.can_undo_move().then_some("")
            data-stepped=move || is_stepped.get().then_some("")
        >
            {report(stage, ().into_any())}
            {live}
        </div>
    }
    .into_any()
}
