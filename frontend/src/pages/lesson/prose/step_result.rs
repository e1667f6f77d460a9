//! A step's results: the grading of its question, rejections and invariant violations.

use std::ops::Range;

use leptos::prelude::*;
use lessons::answer::answer;
use protocol::invariant::Violation;

use crate::chunks::lazy_view;
use crate::components::inline_code::with_code;
use crate::components::prediction::Grading;
use crate::components::rejection_card::RejectionCard;
use crate::explain;
use crate::playback::Playback;
use crate::playback::rejection::rejection_outcome;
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

/// The half-open range of the step's event indexes that the cursor has passed.
fn visible_range(session: Session, step: usize) -> (usize, usize) {
    let events = session.shown_events(step);
    (events.start, events.end.min(session.cursor.get()))
}

/// The step's rejections and violations, up to the cursor. Their code loads with the first one.
pub(super) fn cards(session: Session, step: usize, on_source: Callback<()>) -> AnyView {
    let has_any = Memo::new(move |_| {
        let (start, end) = visible_range(session, step);
        session.playback.with(|log| (start..end).any(|index| log.is_decisive(index)))
    });
    let content = move || {
        lazy_view!(panels, |session: Session, step: usize, on_source: Callback<()>| {
            view! { <Rejections session step on_source /> <Violations session step /> }
        })
    };
    (move || has_any.get().then(content)).into_any()
}

/// A card for each kind of rejection.
#[component]
fn Rejections(session: Session, step: usize, on_source: Callback<()>) -> impl IntoView {
    let rejected = Memo::new(move |_| {
        let (start, end) = visible_range(session, step);
        distinct_rejections(&session.playback.read(), start..end)
    });
    view! {
        <For each=move || rejected.get() key=|card| *card let:card>
            {rejection_card(session, card, on_source)}
        </For>
    }
}

/// The index of the first rejection of each kind, and how many the same rule made.
fn distinct_rejections(log: &Playback, events: Range<usize>) -> Vec<(usize, usize)> {
    let kind_at = |index: usize| {
        let event = log.event(index)?;
        Some((event.kind.tag(), rejection_outcome(&event.kind)?, &event.decided_by))
    };
    let mut cards: Vec<(usize, usize)> = Vec::new();
    for index in events.filter(|index| kind_at(*index).is_some()) {
        match cards.iter_mut().find(|(first, _)| kind_at(*first) == kind_at(index)) {
            Some((_, n_alike)) => *n_alike += 1,
            None => cards.push((index, 1)),
        }
    }
    cards
}

fn rejection_card(
    session: Session,
    (index, n_alike): (usize, usize),
    on_source: Callback<()>,
) -> impl IntoView {
    let rejection = session.playback.with_untracked(|log| explain::rejection(log, index));
    let on_source = Callback::new(move |()| {
        session.show_event(index + 1);
        on_source.run(());
    });
    rejection.map(|rejection| view! { <RejectionCard rejection n_alike on_source /> })
}

/// A card for each invariant that this step violates for the first time.
#[component]
fn Violations(session: Session, step: usize) -> impl IntoView {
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_logs::lesson;

    #[test]
    fn rejections_by_the_same_rule_share_a_card() {
        let log = lesson("redlock", "jump");
        let events = log.step("taken").unwrap().start..log.step("clock").unwrap().start;
        assert!(matches!(distinct_rejections(&log, events)[..], [(_, 3)]));
    }
}
