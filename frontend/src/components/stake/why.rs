//! The "Why?" dialog: the answer and its rows, and then the latest step's rejections, every invariant,
//! and the lesson's sources.

use std::ops::Range;

use frontend_core::explain;
use frontend_core::explain::stake::Standing;
use frontend_core::playback::{Playback, Snapshot, Status};
use leptos::prelude::*;

use super::Why;
use crate::components::diagram::Rows;
use crate::components::inline_code::with_code;
use crate::components::rejection_card::RejectionCard;
use crate::components::stage::view::{Subject, show};

pub(super) fn content(
    playback: Signal<Playback>,
    snapshot: Memo<Snapshot>,
    standings: Memo<Vec<Standing>>,
    why: Why,
    rows: Rows,
    open: RwSignal<bool>,
) -> AnyView {
    let answer = explain::why::answer(&playback.read_untracked(), &snapshot.read_untracked());
    let paragraph = |text: String| view! { <p class="why-answer">{with_code(&text)}</p> };
    let paragraphs = answer.paragraphs().map(paragraph).collect_view();
    Effect::new(move |_| untrack(|| rows.mark(answer.events.clone())));
    show(Subject::Run);
    let marked =
        move || rows.marked().into_iter().map(|row| view! { <li>{row}</li> }).collect_view();
    let go_to = move |index: usize| {
        open.set(false);
        why.on_seek.run(index + 1);
    };
    let rejected = Memo::new(move |_| {
        let (log, cursor) = (playback.read(), snapshot.read().cursor);
        distinct_rejections(&log, log.latest_step_start(cursor)..cursor)
    });
    let card = move |(index, n_alike): (usize, usize)| {
        let names = &snapshot.read_untracked().emphasis.names;
        let rejection = explain::rejection(&playback.read_untracked(), names, index)?;
        let on_source = Callback::new(move |()| {
            go_to(index);
            why.on_source.run(());
        });
        Some(view! { <RejectionCard rejection n_alike on_source /> })
    };
    let invariants =
        move || standings.get().into_iter().map(|it| invariant(it, go_to)).collect_view();
    view! {
        <div class="why">
            {paragraphs}
            <ol class="why-rows" aria-label="Marked rows">{marked}</ol>
            {move || rejected.get().into_iter().map(card).collect_view()}
            <h3>"Invariants"</h3>
            <p class="soft" hidden=move || !standings.read().is_empty()>"No event so far applies to an invariant."</p>
            <ul class="invariants" aria-label="Invariants">{invariants}</ul>
            {why.sources.map(|sources| view! { <h3>"In the papers"</h3> <p>{sources.run(())}</p> })}
        </div>
    }
    .into_any()
}

/// The index of the last rejection of each kind, which the answer is about, and how many the same rule made.
fn distinct_rejections(log: &Playback, events: Range<usize>) -> Vec<(usize, usize)> {
    let kind_at = |index: usize| {
        let event = log.event(index)?;
        Some((event.kind.tag(), event.kind.rejection()?, &event.decided_by))
    };
    let mut cards: Vec<(usize, usize)> = Vec::new();
    for index in events.filter(|index| kind_at(*index).is_some()) {
        match cards.iter_mut().find(|(other, _)| kind_at(*other) == kind_at(index)) {
            Some(card) => *card = (index, card.1 + 1),
            None => cards.push((index, 1)),
        }
    }
    cards
}

/// An invariant's status, which opens to what it means. A violation starts open.
fn invariant(standing: Standing, go_to: impl Fn(usize) + Send + 'static) -> AnyView {
    let (tone, line) = standing.list_line();
    let explanation = standing.explanation();
    let violation = standing.violation.filter(|_| standing.status == Status::Violated);
    let is_open = violation.is_some() && standing.is_current;
    let violation = violation.map(|(index, sentence)| {
        view! {
            <p class="invariant-broken">
                {with_code(&sentence)} " "
                <button class="link-button" type="button" on:click=move |_| go_to(index)>"Go to this event"</button>
            </p>
        }
    });
    view! {
        <li>
            <details open=is_open>
                <summary class="stake" data-tone=tone.class()>{line}</summary>
                <p>{with_code(&explanation)}</p>
                {violation}
            </details>
        </li>
    }
    .into_any()
}
