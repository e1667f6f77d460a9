//! Messages: a line along its way, its words beside it, a head that moves.
//!
//! Invariant: no line goes through words. Lines lie below the cards, whose own words have a rim of
//! paper, and the words of messages lie on top of everything.

use leptos::prelude::*;
use protocol::fence::Guard;

use super::objects::lease::notes as notes_of;
use crate::components::diagram::context::Context;
use crate::layout::frame::{Frame, Point};
use crate::layout::labels::{self, PlacedText};
use crate::layout::measure;
use crate::layout::motion::{self, Drawn};
use crate::layout::placement::{Layout, ring_radius};
use crate::playback::{Snapshot, State};

/// Every message that is drawn, with its words where they have found room.
pub(super) type Shown = Vec<(Drawn, Option<PlacedText>)>;

pub(super) fn shown(context: Context) -> Memo<Shown> {
    Memo::new(move |_| {
        context.snapshot.with(|snapshot| {
            context.layout.with(|layout| {
                let drawn = motion::messages(snapshot, layout);
                let mut taken = notes(snapshot, layout);
                taken.extend(super::verdict::frame(snapshot, layout));
                let texts = labels::place(&drawn, layout, &taken);
                drawn.into_iter().zip(texts).collect()
            })
        })
    })
}

/// What cards say outside of themselves: below the rings of leases as many lines as there is to say,
/// and above a store that stands below its callers that it has no fence.
fn notes(snapshot: &Snapshot, layout: &Layout) -> Vec<Frame> {
    let leases = snapshot.objects.iter().filter_map(|object| match &object.state {
        State::Lease(lease) => Some((layout.frame(&object.node)?, notes_of(object, lease))),
        _ => None,
    });
    let lines = leases.flat_map(|(ring, notes)| {
        notes.into_iter().enumerate().map(move |(nth, (text, _))| {
            let y = ring.middle.y + ring_radius(layout) + 39.0 + 15.0 * nth as f64;
            let middle = Point::new(ring.middle.x, y);
            Frame { middle, width: measure::sans(&text, 11.0) + 8.0, height: 15.0 }
        })
    });
    let open = snapshot.objects.iter().filter(|object| match &object.state {
        State::Resource(resource) => layout.is_narrow && resource.guard == Guard::None,
        _ => false,
    });
    let open = open.filter_map(|object| {
        let store = layout.frame(&object.node)?;
        let width = measure::sans("no fence", 11.0) + 8.0;
        let middle = Point::new(store.right() - 4.0 - width / 2.0, store.top() - 52.0);
        Some(Frame { middle, width, height: 15.0 })
    });
    lines.chain(open).collect()
}

/// Those that the spotlight is on, or the others.
fn only(shown: Memo<Shown>, is_spotlit: bool) -> Memo<Shown> {
    Memo::new(move |_| {
        shown.with(|all| {
            all.iter().filter(|(one, _)| one.is_spotlit == is_spotlit).cloned().collect()
        })
    })
}

/// Those that the spotlight is not on; they stand still.
#[component]
pub(super) fn PastMessages(shown: Memo<Shown>) -> impl IntoView {
    let shown = only(shown, false);
    move || {
        let all = shown.get().into_iter();
        all.map(|(drawn, _)| {
            let t = drawn.to_t;
            view! {
                <g class=class(&drawn) data-message=drawn.id.to_string()>
                    {click_target(&drawn)}
                    <path class="way" d=drawn.curve.path_until(t) />
                    {end(&drawn, t, 1.0)}
                </g>
            }
        })
        .collect::<Vec<_>>()
    }
}

/// The line of the one that the spotlight is on, as far as it has come.
#[component]
pub(super) fn LiveWays(shown: Memo<Shown>, progress: RwSignal<f64>) -> impl IntoView {
    let shown = only(shown, true);
    move || {
        let all = shown.get().into_iter();
        all.map(|(drawn, _)| {
            let class = class(&drawn);
            let (id, target) = (drawn.id.to_string(), click_target(&drawn));
            let way = move || drawn.curve.path_until(drawn.head(progress.get()));
            view! { <g class=class data-message=id>{target}<path class="way" d=way /></g> }
        })
        .collect::<Vec<_>>()
    }
}

/// Its end, in front of the cards: the message itself, in motion.
#[component]
pub(super) fn LiveEnds(shown: Memo<Shown>, progress: RwSignal<f64>) -> impl IntoView {
    let shown = only(shown, true);
    move || {
        let all = shown.get().into_iter();
        all.map(|(drawn, _)| {
            let class = class(&drawn);
            let end = move || end(&drawn, drawn.head(progress.get()), progress.get());
            view! { <g class=class>{end}</g> }
        })
        .collect::<Vec<_>>()
    }
}

/// What all of them say, in front of every line.
#[component]
pub(super) fn Words(shown: Memo<Shown>) -> impl IntoView {
    move || {
        let all = shown.get().into_iter();
        all.filter_map(|(drawn, text)| {
            let id = drawn.id.to_string();
            Some(view! { <g class=class(&drawn) data-message=id>{words(text?)}</g> })
        })
        .collect::<Vec<_>>()
    }
}

/// A wide, invisible stroke that makes the arrow easy to click.
fn click_target(drawn: &Drawn) -> AnyView {
    let d = drawn.curve.path_until(drawn.to_t);
    view! { <path class="way-target" d=d fill="none" stroke="transparent" stroke-width="18" /> }
        .into_any()
}

fn class(drawn: &Drawn) -> &'static str {
    match (drawn.is_past, drawn.bounces || drawn.is_lost, drawn.is_reply) {
        _ if drawn.is_held => "message held",
        (true, _, _) => "message past",
        (false, true, _) => "message bad",
        (false, false, true) => "message reply",
        (false, false, false) => "message",
    }
}

/// The end of the line: the message, or what is left once it has arrived.
fn end(drawn: &Drawn, t: f64, progress: f64) -> AnyView {
    let is_stopped = (drawn.bounces || drawn.is_lost) && (t - drawn.to_t).abs() < 0.004;
    match (has_body(drawn, progress), is_stopped) {
        (true, true) => view! { {head(drawn, t)} {body(drawn, t, progress)} }.into_any(),
        (true, false) => body(drawn, t, progress),
        (false, _) => head(drawn, t),
    }
}

/// The end of the line: an arrow head, or a cross where the message was stopped.
fn head(drawn: &Drawn, t: f64) -> AnyView {
    let Point { x, y } = drawn.curve.at(t);
    let is_there = (t - drawn.to_t).abs() < 0.004;
    if (drawn.bounces || drawn.is_lost) && is_there {
        return view! {
            <path class="cross" style=format!("transform:translate({x:.1}px,{y:.1}px)") d="M-7-7 7 7M7-7-7 7" />
        }
        .into_any();
    }
    let angle = drawn.curve.angle(t);
    view! {
        <path
            class="arrow"
            style=format!("transform:translate({x:.1}px,{y:.1}px) rotate({angle:.1}deg)")
            d="M1 0-9-4.5V4.5z"
        />
    }
    .into_any()
}

/// Whether the message itself is to be seen: while it moves, or where it waits.
fn has_body(drawn: &Drawn, progress: f64) -> bool {
    let is_moving = drawn.duration_ms() > 0.0 && progress < 1.0;
    let is_waiting = drawn.to_t < 0.9 && !drawn.is_lost && !drawn.is_past;
    is_moving || is_waiting
}

/// The message itself, while it moves or where it was thrown back to.
fn body(drawn: &Drawn, t: f64, progress: f64) -> AnyView {
    let Point { x, y } = drawn.curve.at(t - drawn.thrown_back(progress));
    view! { <circle class="body" cx=x cy=y r="6" /> }.into_any()
}

fn words(placed: PlacedText) -> AnyView {
    let Frame { middle, width, height } = placed.frame;
    view! {
        <g class="words" style=format!("transform:translate({:.1}px,{:.1}px)", middle.x, middle.y)>
            <rect x=-width / 2.0 y=-height / 2.0 width=width height=height rx="6" />
            <text class="mono" y="4" text-anchor="middle">{placed.text}</text>
        </g>
    }
    .into_any()
}
