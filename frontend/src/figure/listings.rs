//! The code of a session's open step, with each node's current line marked from the log.

use frontend_core::job;
use frontend_core::stage::Listing;
use frontend_core::stage::markers::marked;
use leptos::prelude::*;
use lessons::lesson::Lesson;
use std::sync::Arc;

use crate::session::Session;

/// `has_failed` is whether the step has ended in damage, despite the changes in its code.
pub(crate) fn listings(
    session: Session,
    lesson: Arc<Lesson>,
    has_failed: Memo<bool>,
) -> Memo<Vec<Listing>> {
    let is_scenario = lesson.steps.is_empty();
    let of_model = Memo::new(move |_| {
        session.track_script();
        is_scenario.then(|| job::listing(&session.script(), &session.variant.read())).flatten()
    });
    Memo::new(move |_| {
        let (variant, step, of_model) =
            (session.variant.get(), session.step.get(), of_model.read());
        let mut code = lesson.listings_at(&variant, step);
        code.extend(of_model.iter());
        // The setup and earlier scenarios ran other code.
        let is_start = |step: &usize| {
            lesson.focus_at(&variant, *step).is_some_and(|it| it.starts_scenario || it.is_slide())
        };
        let start = session.end_of_step((1..=step).rfind(is_start).unwrap_or(1) - 1);
        // A question needs the room more than code that the learner has just seen.
        let is_known = step > 0 && code == lesson.listings_at(&variant, step - 1);
        let is_open = !is_known || session.is_viewer() || session.question(step).is_none();
        let log = session.playback.read();
        let cursor = log.after_response(session.cursor_in_step());
        let listing = |(index, code)| Listing {
            is_open: is_scenario || is_open && index == 0,
            ..marked(code, log.names(), log.events().take(cursor).skip(start))
                .failed_if(has_failed.get())
        };
        code.into_iter().enumerate().map(listing).collect()
    })
}
