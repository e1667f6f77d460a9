//! A step's results: the grading of its question, rejections and invariant violations.

use leptos::prelude::*;
use lessons::answer::answer;
use protocol::invariant::Violation;

use crate::chunks::lazy_view;
use crate::components::inline_code::with_code;
use crate::components::prediction::Grading;
use crate::components::rejection_card::RejectionCard;
use crate::explain;
use crate::session::Session;

/// Whether the step has finished running.
pub(super) fn has_run(session: Session, step: usize) -> bool {
    let n_run = session.n_run.get();
    n_run > step || (n_run == step && !session.stepping.get())
}

/// Whether a step's question can be graded; `None` until the step has been shown.
pub(super) fn grading(session: Session, step: usize, is_attendee: bool) -> Option<Grading> {
    if !has_run(session, step) || session.cursor.get() < session.pause_position_of_step(step) {
        return None;
    }
    if session.has_diverged_by(step) {
        return Some(Grading::Ungraded);
    }
    let question = session.prediction(step)?;
    let expected = session.expected_outcome(&question);
    // A step's events include manual commands issued after it, which must not change the grade.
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

/// The half-open range of the step's event indexes that the cursor has passed.
fn visible_range(session: Session, step: usize) -> (usize, usize) {
    let start = session.end_of_step(step - 1);
    (start, session.end_of_step(step).min(session.cursor.get()))
}

/// A card for each rejection in the step, up to the cursor.
#[component]
pub(super) fn Rejections(session: Session, step: usize, on_source: Callback<()>) -> impl IntoView {
    let rejected = Memo::new(move |_| {
        let (start, end) = visible_range(session, step);
        session.playback.with(|log| {
            let is_rejection = |index: &usize| {
                log.event(*index).is_some_and(|event| {
                    crate::playback::rejection::rejection_outcome(&event.kind).is_some()
                })
            };
            (start..end).filter(is_rejection).collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || rejected.get() key=|index| *index let:index>
            {lazy_view!(panels, |session: Session, index: usize, on_source: Callback<()>| {
                rejection_card(session, index, on_source)
            })}
        </For>
    }
}

fn rejection_card(session: Session, index: usize, on_source: Callback<()>) -> impl IntoView {
    let rejection = session.playback.with_untracked(|log| explain::rejection(log, index));
    let on_source = Callback::new(move |()| {
        session.show_event(index + 1);
        on_source.run(());
    });
    rejection.map(|rejection| view! { <RejectionCard rejection on_source /> })
}

/// A card for each invariant that this step violates for the first time, up to the cursor.
#[component]
pub(super) fn Violations(session: Session, step: usize) -> impl IntoView {
    let violated = Memo::new(move |_| {
        let (start, end) = visible_range(session, step);
        session.playback.with(|log| {
            let in_step =
                |seq: u64| log.index_of_seq(seq).is_some_and(|index| start <= index && index < end);
            // Report only the first violation of each invariant.
            let is_first = |violation: &&Violation| {
                let mut before =
                    log.violations().iter().take_while(|other| other.seq < violation.seq);
                in_step(violation.seq) && before.all(|other| other.invariant != violation.invariant)
            };
            let violations = log.violations().iter().filter(is_first);
            violations
                .map(|violation| {
                    (violation.seq, violation.invariant.label(), violation.sentence.clone())
                })
                .collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || violated.get() key=|violation| (violation.0, violation.1) let:violation>
            <section class="card broken" data-testid="broken">
                <h3>"Violated: " {violation.1}</h3>
                <p>{with_code(&violation.2)}</p>
            </section>
        </For>
    }
}
