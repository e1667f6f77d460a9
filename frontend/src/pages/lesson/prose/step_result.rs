//! What came of a step: the answer to its question, refusals, and what is no longer true.

use leptos::prelude::*;
use lessons::answer::answer;
use protocol::invariant::Violation;

use crate::chunks::lazy_view;
use crate::components::inline_code::with_code;
use crate::components::prediction::Grading;
use crate::components::rejection_card::RejectionCard;
use crate::explain;
use crate::session::Session;

/// Whether a step is over.
pub(super) fn has_run(session: Session, step: usize) -> bool {
    let n_run = session.n_run.get();
    n_run > step || (n_run == step && !session.stepping.get())
}

/// Whether a step's question can be graded; `None` until the step has been shown.
pub(super) fn grading(session: Session, step: usize, is_attendee: bool) -> Option<Grading> {
    if !has_run(session, step) || session.cursor.get() < session.rest_of_step(step) {
        return None;
    }
    if session.has_diverged_by(step) {
        return Some(Grading::Ungraded);
    }
    let question = session.asked(step)?;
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

/// The range of events of a step that the cursor has seen.
fn seen(session: Session, step: usize) -> (usize, usize) {
    let start = session.end_of_step(step - 1);
    (start, session.end_of_step(step).min(session.cursor.get()))
}

#[component]
pub(super) fn Refusals(session: Session, step: usize, on_source: Callback<()>) -> impl IntoView {
    let refused = Memo::new(move |_| {
        let (start, end) = seen(session, step);
        session.playback.with(|log| {
            let is_refusal = |index: &usize| {
                log.event(*index)
                    .is_some_and(|event| crate::playback::rejection::refusal(&event.kind).is_some())
            };
            (start..end).filter(is_refusal).collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || refused.get() key=|index| *index let:index>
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

#[component]
pub(super) fn Violations(session: Session, step: usize) -> impl IntoView {
    let broken = Memo::new(move |_| {
        let (start, end) = seen(session, step);
        session.playback.with(|log| {
            let in_step =
                |seq: u64| log.index_of_seq(seq).is_some_and(|index| start <= index && index < end);
            // What was broken in an earlier step is no news in this one.
            let is_news = |one: &&Violation| {
                let mut before = log.violations().iter().take_while(|other| other.seq < one.seq);
                in_step(one.seq) && before.all(|other| other.invariant != one.invariant)
            };
            let violations = log.violations().iter().filter(is_news);
            violations
                .map(|one| (one.seq, one.invariant.label(), one.sentence.clone()))
                .collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || broken.get() key=|one| (one.0, one.1) let:one>
            <section class="card broken" data-testid="broken">
                <h3>"Violated: " {one.1}</h3>
                <p>{with_code(&one.2)}</p>
            </section>
        </For>
    }
}
