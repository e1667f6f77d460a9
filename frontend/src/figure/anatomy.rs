//! Shows the anatomy diagram instead of the usual one, in a lesson that asks for it.

use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::trace::{TraceEvent, TraceKind};
use std::sync::Arc;

use crate::components::anatomy::{Anatomy, AnatomyDiagram};
use crate::session::Session;

/// Whether the context's [`Lesson`] selects this diagram.
pub(super) fn is_selected() -> bool {
    use_context::<Arc<Lesson>>().is_some_and(|lesson| lesson.shows_anatomy)
}

/// The diagram at the session's cursor. A goal opens on its `prompt`.
pub(super) fn diagram(session: Session, prompt: Signal<Option<String>>) -> impl IntoView {
    let anatomy = Memo::new(move |_| {
        let (cursor, is_at_rest) = (session.cursor.get(), !session.is_playing());
        let anatomy = session.playback.with(|log| {
            // Playback rests just before a response, which would stay at the output gate.
            let is_response =
                |event: &&TraceEvent| matches!(event.kind, TraceKind::ReplyReceived { .. });
            let responses =
                log.events().skip(cursor).take_while(|event| is_at_rest && is_response(event));
            Anatomy::of(log.events().take(cursor + responses.count()))
        });
        let step = session.step.get();
        match session.awaits_goal(step) && session.step_at(cursor) < step {
            true => anatomy.before_step(prompt.get().unwrap_or_default()),
            false => anatomy,
        }
    });
    view! { <AnatomyDiagram anatomy /> }
}
