//! A goal's report, and the scrolling that keeps each move's effect in view.

use frontend_core::playback::Tone;
use frontend_core::stage::{Line, Place};
use leptos::prelude::*;

use crate::browser::scroll;
use crate::components::stage::Stage;
use crate::components::stage::report::{REPORT_ID, report};
use crate::session::Session;

pub(super) fn card(session: Session, stage: Stage, narrow: RwSignal<bool>) -> AnyView {
    session.enable_games();
    let was_open = untrack(|| session.awaits_goal(session.step.get()));
    let is_over = Memo::new(move |_| stage.report.read().tone != Tone::Plain);
    let is_moving = Memo::new(move |_| {
        session.is_playing() || stage.controls.read().iter().any(|it| it.is_pending)
    });
    let has_moved = Memo::new(move |had| {
        had == Some(&true)
            || was_open && !session.awaits_goal(session.step.get())
            || session.can_undo_move()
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
    let board = session.board();
    let said = move || board.get().filter(|_| !is_over.get()).map(|it| it.caption);
    view! {
        <div
            class="goal-place"
            data-testid="goal"
            data-moved=move || session.can_undo_move().then_some("")
            data-stepped=move || is_stepped.get().then_some("")
        >
            {report(stage, ().into_any())}
            <p class="sr-only" aria-live="polite">{said}</p>
        </div>
    }
    .into_any()
}
