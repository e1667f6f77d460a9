//! Tells the learner that the run has diverged from the script, and how to get back on it.

use frontend_core::session::divergence::Divergence;
use frontend_core::session::outline::Part;
use leptos::prelude::*;

use crate::chunks::lazy_view;
use crate::components::icon::Icon;
use crate::components::inline_code::with_code;
use crate::session::{LabError, Session};

#[component]
pub(super) fn DivergenceNotice(session: Session, is_attendee: bool) -> impl IntoView {
    let has_diverged = Memo::new(move |_| session.divergence.read().is_some());
    let content = move || {
        lazy_view!(panels, |session: Session, is_attendee: bool| notice(session, is_attendee))
    };
    move || has_diverged.get().then(content)
}

/// Dismissing the notice hides it for this step only, because later text may not match either.
fn notice(session: Session, is_attendee: bool) -> impl IntoView {
    let is_dismissed = RwSignal::new(false);
    Effect::new(move |_| {
        session.step.track();
        is_dismissed.set(false);
    });
    // These have their own notice and their own remedy.
    let is_superseded = Memo::new(move |_| {
        matches!(
            *session.lab_error.read(),
            Some(LabError::Failed(_) | LabError::NoStore | LabError::Unavailable(_))
        )
    });
    move || {
        let Divergence { step, reason } = session.divergence.get()?;
        if is_dismissed.get() || is_superseded.get() {
            return None;
        }
        // A step that Part 2 fast-forwards through is rerun on the way to its first own step.
        let part_two = session.outline().filter(|_| session.part() == Some(Part::Two));
        let first_shown = part_two.map_or(1, |outline| outline.n_shared + 1);
        let from = step.max(first_shown.min(session.step.get()));
        let (number, from_number) = (session.numbering(step).0, session.numbering(from).0);
        let remedy = match is_attendee {
            true => "The presenter can rerun that step to get back on script.",
            false => "To get back on script, rerun it in a new lab.",
        };
        Some(view! {
            <div class="notice" data-kind="amber" role="status" data-testid="trouble">
                <p>
                    <b>{format!("This run diverged from the script at step {number}. ")}</b>
                    {with_code(&reason)}
                    " From that step on, the text may not match, answers are not graded, and questions are skipped. "
                    {remedy}
                </p>
                {(!is_attendee).then(|| view! {
                    <button class="button small" type="button" on:click=move |_| session.rerun_from(from)>
                        {format!("Rerun from step {from_number}")}
                    </button>
                })}
                <button
                    class="icon-button"
                    type="button"
                    aria-label="Dismiss"
                    on:click=move |_| is_dismissed.set(true)
                >
                    <Icon name="close" />
                </button>
            </div>
        })
    }
}
