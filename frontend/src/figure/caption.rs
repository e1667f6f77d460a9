//! The sentence under the picture of a lesson: while a step is shown, what happens; when it has been
//! shown, what it came to.

use leptos::prelude::*;

use crate::narration;
use crate::session::{Session, divergence};

/// Nothing while events are shown one after the other: each has its own sentence.
pub(crate) fn point(session: Session) -> Option<String> {
    let step = session.step.get();
    if session.waits_for_hand(step) {
        return Some(
            "Your turn: select the message in the diagram to deliver it, or press Next.".to_owned(),
        );
    }
    // A question is about what the step before it came to.
    let step = step.min(session.n_run.get());
    let is_shown = step > 0
        && !session.stepping.get()
        && !session.is_walking()
        && session.cursor.get() >= session.rest_of_step(step);
    if !is_shown {
        return None;
    }
    let (from, to) = (session.end_of_step(step - 1), session.end_of_step(step));
    session.playback.with(|log| {
        let mut index = log.point(from, to)?;
        // A divergence has its own notice.
        if log.event(index).and_then(divergence::reason).is_some() {
            index = log.point(from, index)?;
        }
        let sentence = log.event(index).map(narration::marked)?;
        Some(match narration::late(log, index) {
            Some(why) => format!("{sentence} {why}"),
            None => sentence,
        })
    })
}
