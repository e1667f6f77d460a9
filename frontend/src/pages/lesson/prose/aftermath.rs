//! What came of a step: the answer to its question, refusals, and what is no longer true.

use leptos::prelude::*;
use lessons::answer::answer;
use protocol::invariant::Violation;

use crate::components::rejection_card::RejectionCard;
use crate::explain;
use crate::session::Session;

/// Whether a step is over.
pub(super) fn has_run(session: Session, step: usize) -> bool {
    let n_run = session.n_run.get();
    n_run > step || (n_run == step && !session.stepping.get())
}

/// What answers the question of a step, once the cursor has seen it.
pub(super) fn outcome_of(session: Session, step: usize) -> Option<String> {
    if !has_run(session, step) || session.cursor.get() < session.rest_of_step(step) {
        return None;
    }
    let (asked, end) = (session.asked(step)?, session.end_of_step(step));
    session.playback.with(|log| answer(&asked, log.events().take(end).rev()))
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
                    .is_some_and(|event| crate::playback::refusal::refusal(&event.kind).is_some())
            };
            (start..end).filter(is_refusal).collect::<Vec<_>>()
        })
    });
    view! {
        <For each=move || refused.get() key=|index| *index let:index>
            {session
                .playback
                .with_untracked(|log| explain::rejection(log, index))
                .map(|rejection| {
                    view! {
                        <RejectionCard
                            rejection=rejection
                            on_source=Callback::new(move |()| {
                                session.show_event(index + 1);
                                on_source.run(());
                            })
                        />
                    }
                })}
        </For>
    }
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
                <p>{one.2.clone()}</p>
            </section>
        </For>
    }
}
