//! Tells the user when a live run has lengthened a TTL or a timeout of its script.

use std::ops::Range;

use frontend_core::explain::scaling;
use leptos::prelude::*;

use crate::session::Session;

/// The notice's text for a range of the session's events.
pub(crate) fn scaling_notice(
    session: Session,
    events: impl Fn() -> Range<usize> + Send + Sync + 'static,
) -> Memo<Option<String>> {
    Memo::new(move |previous: Option<&Option<String>>| {
        // A manual command reaches the log before it is recorded in the script.
        if session.is_acting() {
            return previous.cloned().flatten();
        }
        session.track_script();
        let (script, variant, events) = (session.script(), session.variant.get(), events());
        scaling::notice(&script, &variant, &session.playback.read(), events)
    })
}

/// Appears once this step has used a longer duration than its script has.
#[component]
pub(crate) fn TtlNotice(session: Session, #[prop(into)] step: Signal<usize>) -> impl IntoView {
    let text = scaling_notice(session, move || {
        session.end_of_step(step.get().saturating_sub(1))..session.end_of_step(step.get())
    });
    move || {
        text.get().map(|text| view! { <p class="small soft" data-testid="stretched">{text}</p> })
    }
}
