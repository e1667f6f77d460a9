//! Decides when a step's question can be graded.

use leptos::prelude::*;
use script::answer;

use crate::components::prediction::Grading;
use crate::session::Session;

/// Whether a step's question can be graded; `None` until the step has been shown.
pub(super) fn grading(session: Session, step: usize, is_attendee: bool) -> Option<Grading> {
    if !session.has_run(step) || session.cursor.get() < session.pause_position_of_step(step) {
        return None;
    }
    if session.has_diverged_by(step) {
        return Some(Grading::Ungraded);
    }
    let question = session.prediction(step)?;
    let expected = session.expected_outcome(&question);
    // A step's events include requests that other programs sent after it, which must not change the grade.
    let ends = session.end_of_step(step - 1) + 1..=session.end_of_step(step);
    let is_confirmed = session.playback.with(|log| {
        ends.rev().any(|end| answer(&question, log.events().take(end).rev()) == expected)
    });
    match (is_confirmed, is_attendee) {
        (true, _) => Some(Grading::Graded),
        // The presenter may still be running the step.
        (false, true) => None,
        // No note was recorded: a reload interrupted the step, or an older release ran it.
        (false, false) => Some(Grading::Ungraded),
    }
}
