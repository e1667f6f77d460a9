//! Compares two variants of a lesson side by side.
//!
//! The other variant runs in a separate lab, for as many steps as the current one has run. A step
//! with the same outcomes on both sides collapses to one line.

use std::sync::Arc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script;
use protocol::trace::TraceKind;

use crate::chunks::lazy_view;
use crate::components::diagram::Diagram;
use crate::components::diagram::objects;
use crate::components::inline_code::with_code;
use crate::components::invariant_strip::InvariantStrip;
use crate::components::keys::Dialog;
use crate::narration;
use crate::session::Session;
use crate::session::open::Start;

/// The comparison dialog. The second run starts when the dialog opens.
#[component]
pub(super) fn Compare(
    session: Session,
    lesson: Arc<Lesson>,
    open: RwSignal<bool>,
) -> impl IntoView {
    let content = move || {
        let lesson = Arc::clone(&lesson);
        lazy_view!(panels, |session: Session, lesson: Arc<Lesson>| comparison(session, lesson))
    };
    view! {
        <Dialog title="Compare" open=open wide=true>
            {move || open.get().then(&content)}
        </Dialog>
    }
}

fn comparison(session: Session, lesson: Arc<Lesson>) -> AnyView {
    if session.n_run.get_untracked() == 0 {
        let text = "Run at least one step first. Compare then replays it in another variant.";
        return view! { <p class="compare-note">{text}</p> }.into_any();
    }
    let Ok(script) = script::parse(&lesson.script) else { return ().into_any() };
    let current = session.variant.get_untracked();
    let Some(other) = lesson.variants.iter().find(|variant| variant.id != current) else {
        return ().into_any();
    };
    let title = |id: &str| {
        lesson
            .variants
            .iter()
            .find(|variant| variant.id == id)
            .map_or(String::new(), |variant| variant.title.clone())
    };
    let second = Session::new("", script);
    let n_run = session.n_run.get_untracked();
    second.start(Start { variant: Some(other.id.clone()), up_to: n_run, ..Start::default() });
    let ready = move || !second.stepping.get() && second.n_run.get() > 0;
    let diverging_step =
        Memo::new(move |_| if ready() { first_difference(session, second) } else { None });
    let titles = [title(&current), other.title.clone()];
    let headings = titles.clone().map(|title| view! { <h3 aria-hidden="true">{title}</h3> });
    let [left, right] = titles;
    view! {
        <p class="soft compare-note">
            {move || {
                if ready() {
                    "The same steps in two variants. Differences are highlighted."
                } else {
                    "Running the same steps in a second lab…"
                }
            }}
        </p>
        <div class="compare-heads">{headings.into_iter().collect_view()}</div>
        <div class="compare">{side(session, left, diverging_step)} {side(second, right, diverging_step)}</div>
        <ol class="compare-steps">
            {move || ready().then(|| step_rows(session, second, &lesson))}
        </ol>
    }
    .into_any()
}

/// One side's diagram and invariants at the first step that differs. The final states may match
/// again, so they are shown only if no step differs.
fn side(session: Session, title: String, diverging_step: Memo<Option<String>>) -> AnyView {
    let end = Memo::new(move |_| {
        let step = diverging_step
            .get()
            .and_then(|id| session.step_ids().iter().position(|step_id| *step_id == id));
        let end = session.playback.with(|log| log.len());
        step.map_or(end, |step| session.pause_position_of_step(step + 1))
    });
    let snapshot = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(end.get())));
    let now_ms = Signal::derive(move || snapshot.with(|snapshot| snapshot.at_ms as f64));
    view! {
        <section class="compare-side" aria-label=title>
            <Diagram snapshot=snapshot now_ms=now_ms draw_object=objects::draw />
            <InvariantStrip playback=session.playback cursor=end on_seek=|_: usize| {} />
        </section>
    }
    .into_any()
}

/// A row for each step that has run on either side, in lesson order.
fn step_rows(current: Session, other: Session, lesson: &Lesson) -> Vec<AnyView> {
    let (current, other) = (outcomes_by_step(current), outcomes_by_step(other));
    let find_step = |side: &[(String, Vec<String>)], id: &str| {
        side.iter().find(|(step_id, _)| step_id == id).map(|(_, outcomes)| outcomes.clone())
    };
    let rows = lesson.steps.iter().filter_map(|step| {
        let both = (find_step(&current, &step.id), find_step(&other, &step.id));
        (both.0.is_some() || both.1.is_some()).then_some((&step.title, both))
    });
    rows.map(|(title, (left, right))| {
        if left == right {
            return view! { <li data-same="">{title.clone()} <span>"no difference"</span></li> }
                .into_any();
        }
        let column = |own: &Option<Vec<String>>, other: &Option<Vec<String>>| match own {
            None => {
                view! { <p class="soft">"This step did not run in this variant."</p> }.into_any()
            }
            Some(own) => {
                let lines = own.iter().enumerate().map(|(nth, text)| {
                    let is_same = other.as_ref().and_then(|other| other.get(nth)) == Some(text);
                    view! { <li data-same=is_same.then_some("")>{with_code(text)}</li> }
                });
                view! { <ul>{lines.collect_view()}</ul> }.into_any()
            }
        };
        view! {
            <li>
                <h4>{title.clone()}</h4>
                <div>{column(&left, &right)} {column(&right, &left)}</div>
            </li>
        }
        .into_any()
    })
    .collect()
}

/// The ID of the first step whose outcomes differ.
fn first_difference(current: Session, other: Session) -> Option<String> {
    let other = outcomes_by_step(other);
    let differs = |(id, outcomes): &(String, Vec<String>)| {
        other
            .iter()
            .find(|(step_id, _)| step_id == id)
            .is_some_and(|(_, others)| others != outcomes)
    };
    outcomes_by_step(current).into_iter().find(differs).map(|(id, _)| id)
}

/// For each step that has run, its ID and a sentence for each response or crash. Timestamps are
/// omitted so that runs can be compared.
fn outcomes_by_step(session: Session) -> Vec<(String, Vec<String>)> {
    let is_outcome = |kind: &TraceKind| {
        matches!(
            kind,
            TraceKind::ReplyReceived { .. }
                | TraceKind::ReplyFailed { .. }
                | TraceKind::ReplyDropped { .. }
                | TraceKind::Crashed { .. }
        )
    };
    let ids = session.step_ids().into_iter().take(session.n_run.get());
    ids.enumerate()
        .map(|(index, id)| {
            let (start, end) = (session.end_of_step(index), session.end_of_step(index + 1));
            let outcomes = session.playback.with(|log| {
                let events = (start..end).filter_map(|index| log.event(index));
                events
                    .filter(|event| is_outcome(&event.kind))
                    .map(narration::sentence_with_code)
                    .collect()
            });
            (id, outcomes)
        })
        .collect()
}
