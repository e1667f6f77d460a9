//! The same script under two settings of the rules, side by side.
//!
//! The other setting runs in a lab of its own, up to the step that is open. Steps stand side by
//! side; one in which the same was said on both sides is one line.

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

/// The dialog; the second run begins when it is first opened.
#[component]
pub(super) fn Compare(
    session: Session,
    lesson: Arc<Lesson>,
    open: RwSignal<bool>,
) -> impl IntoView {
    let content = move || {
        let lesson = Arc::clone(&lesson);
        lazy_view!(panels, |session: Session, lesson: Arc<Lesson>| sides(session, lesson))
    };
    view! {
        <Dialog title="Compare" open=open wide=true>
            {move || open.get().then(&content)}
        </Dialog>
    }
}

fn sides(session: Session, lesson: Arc<Lesson>) -> AnyView {
    if session.n_run.get_untracked() == 0 {
        let text = "Run at least one step first. Compare then replays it in another variant.";
        return view! { <p class="compare-note">{text}</p> }.into_any();
    }
    let Ok(script) = script::parse(&lesson.script) else { return ().into_any() };
    let mine = session.variant.get_untracked();
    let Some(other) = lesson.variants.iter().find(|one| one.id != mine) else {
        return ().into_any();
    };
    let title = |id: &str| {
        lesson
            .variants
            .iter()
            .find(|one| one.id == id)
            .map_or(String::new(), |one| one.title.clone())
    };
    let second = Session::new("", script);
    let n_run = session.n_run.get_untracked();
    second.start(Start { variant: Some(other.id.clone()), up_to: n_run, ..Start::default() });
    let ready = move || !second.stepping.get() && second.n_run.get() > 0;
    let parting =
        Memo::new(move |_| if ready() { first_difference(session, second) } else { None });
    let titles = [title(&mine), other.title.clone()];
    let heads = titles.clone().map(|title| view! { <h3 aria-hidden="true">{title}</h3> });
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
        <div class="compare-heads">{heads.into_iter().collect_view()}</div>
        <div class="compare">{side(session, left, parting)} {side(second, right, parting)}</div>
        <ol class="compare-steps">
            {move || ready().then(|| steps(session, second, &lesson))}
        </ol>
    }
    .into_any()
}

/// How things stand on one side where the two part: at the end they may look alike again.
fn side(session: Session, title: String, parting: Memo<Option<String>>) -> AnyView {
    let end = Memo::new(move |_| {
        let step =
            parting.get().and_then(|id| session.step_ids().iter().position(|one| *one == id));
        let end = session.playback.with(|log| log.len());
        step.map_or(end, |step| session.rest_of_step(step + 1))
    });
    let whole = Memo::new(move |_| session.playback.with(|log| log.snapshot_at(end.get())));
    let now_ms = Signal::derive(move || whole.with(|snapshot| snapshot.at_ms as f64));
    view! {
        <section class="compare-side" aria-label=title>
            <Diagram snapshot=whole now_ms=now_ms draw_object=objects::draw />
            <InvariantStrip playback=session.playback cursor=end on_seek=|_: usize| {} />
        </section>
    }
    .into_any()
}

/// Every step that has run on either side, in the order of the lesson.
fn steps(mine: Session, other: Session, lesson: &Lesson) -> Vec<AnyView> {
    let (mine, other) = (told_by_step(mine), told_by_step(other));
    let of = |side: &[(String, Vec<String>)], id: &str| {
        side.iter().find(|(known, _)| known == id).map(|(_, told)| told.clone())
    };
    let has_run = lesson.steps.iter().filter_map(|step| {
        let both = (of(&mine, &step.id), of(&other, &step.id));
        (both.0.is_some() || both.1.is_some()).then_some((&step.title, both))
    });
    has_run
        .map(|(title, (left, right))| {
            if left == right {
                return view! { <li data-same="">{title.clone()} <span>"no difference"</span></li> }
                    .into_any();
            }
            let column = |own: &Option<Vec<String>>, other: &Option<Vec<String>>| match own {
                None => view! { <p class="soft">"This step did not run in this variant."</p> }
                    .into_any(),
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

/// The first step in which something else came out.
fn first_difference(mine: Session, other: Session) -> Option<String> {
    let other = told_by_step(other);
    let differs = |(id, told): &(String, Vec<String>)| {
        other.iter().find(|(known, _)| known == id).is_some_and(|(_, others)| others != told)
    };
    told_by_step(mine).into_iter().find(differs).map(|(id, _)| id)
}

/// What clients asked for and what came of it, by step; without times, so that runs can be
/// compared.
fn told_by_step(session: Session) -> Vec<(String, Vec<String>)> {
    let tells = |kind: &TraceKind| {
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
            let told = session.playback.with(|log| {
                let events = (start..end).filter_map(|index| log.event(index));
                events.filter(|event| tells(&event.kind)).map(narration::marked).collect()
            });
            (id, told)
        })
        .collect()
}
