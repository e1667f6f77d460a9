//! Draws messages: a path, a label beside it, and an animated tip.
//!
//! Invariant: no line is drawn over text. Paths are below the cards, whose text is outlined in the
//! background color, and message labels are the top layer.

use leptos::prelude::*;

use super::objects::lease::notes as lease_notes;
use crate::components::diagram::context::Context;
use crate::layout::fence::fence_post;
use crate::layout::frame::{Frame, Point};
use crate::layout::labels::{self, NUMBER_WIDTH, PlacedText};
use crate::layout::measure::{self, LINE, TEXT};
use crate::layout::motion::{self, MessagePath};
use crate::layout::placement::Layout;
use crate::playback::summary::Summary;
use crate::playback::{Client, Snapshot, State};

/// The visible messages, each with its label if one fits.
pub(super) type VisibleMessages = Vec<(MessagePath, Option<PlacedText>)>;

/// Lays out a summary's marks, clear of the given frames.
pub(super) type PlaceMarks = fn(&Summary, &Snapshot, &Layout, &[Frame]) -> VisibleMessages;

/// Lays out the snapshot's messages and their labels, or the marks of `summary` if there is one.
pub(super) fn visible(
    context: Context,
    summary: Memo<Option<Summary>>,
    place_marks: impl Fn() -> Option<PlaceMarks> + Send + Sync + 'static,
) -> Memo<VisibleMessages> {
    Memo::new(move |_| {
        let (snapshot, layout) = (context.snapshot.read(), context.layout.read());
        let mut occupied = notes(&snapshot, &layout);
        occupied.extend(super::tags::place(&snapshot, &layout).iter().map(|tag| tag.frame));
        if let (Some(summary), Some(place)) = (&*summary.read(), place_marks()) {
            return place(summary, &snapshot, &layout, &occupied);
        }
        let paths = motion::messages(&snapshot, &layout);
        let placed_labels = labels::place(&paths, &layout, &occupied);
        paths.into_iter().zip(placed_labels).collect()
    })
}

/// The areas of text outside the cards, which labels must avoid: the names of hosts and of fences,
/// and the notes below clients and rings.
fn notes(snapshot: &Snapshot, layout: &Layout) -> Vec<Frame> {
    let mut frames = super::shared_host::label_frames(&snapshot.host_groups, layout);
    for object in &snapshot.objects {
        let (State::Resource(resource), Some(card)) = (&object.state, layout.frame(&object.node))
        else {
            continue;
        };
        for plate in fence_post(resource, card, layout.is_narrow).plates {
            let Some(scope) = &plate.scope else { continue };
            let width = measure::sans(scope, TEXT) + 10.0;
            let middle = Point::new(plate.middle.x - (plate.width + width) / 2.0, plate.middle.y);
            frames.push(Frame { middle, width, height: LINE });
        }
    }
    let has_note = |client: &&Client| client.is_paused() || client.clock_offset_ms != 0;
    for card in
        snapshot.clients.iter().filter(has_note).filter_map(|client| layout.frame(&client.node))
    {
        frames.push(Frame {
            middle: Point::new(card.middle.x, card.bottom() + 12.0),
            height: LINE,
            ..card
        });
    }
    for object in snapshot.objects.iter().filter(|object| layout.is_ring(&object.node)) {
        let (State::Lease(lease), Some(ring)) = (&object.state, layout.frame(&object.node)) else {
            continue;
        };
        for (index, (text, _)) in lease_notes(object, lease).iter().enumerate() {
            let middle = Point::new(ring.middle.x, ring.bottom() + 37.0 + LINE * index as f64);
            frames.push(Frame { middle, width: measure::sans(text, TEXT) + 8.0, height: LINE });
        }
    }
    frames
}

/// Selects the arrows that are in the spotlight, or those that are not.
fn filter_by_spotlight(visible: Memo<VisibleMessages>, is_spotlit: bool) -> Memo<VisibleMessages> {
    Memo::new(move |_| {
        visible.with(|messages| {
            let lines = messages.iter().filter(|(path, _)| path.note_on.is_none());
            lines.filter(|(path, _)| path.is_spotlit == is_spotlit).cloned().collect()
        })
    })
}

/// Static paths for the messages outside the spotlight.
#[component]
pub(super) fn PastMessages(visible: Memo<VisibleMessages>) -> impl IntoView {
    let visible = filter_by_spotlight(visible, false);
    move || {
        let messages = visible.get().into_iter();
        messages
            .map(|(path, _)| {
                let t = path.to_t;
                view! {
                    <g class=class(&path) data-message=message_id(&path)>
                        {click_target(&path)}
                        <path class="way" d=path.curve.path_until(t) />
                        {tip(&path, t, 1.0)}
                    </g>
                }
            })
            .collect::<Vec<_>>()
    }
}

/// The path of the spotlit message, drawn as far as the animation has progressed.
#[component]
pub(super) fn ActivePaths(
    visible: Memo<VisibleMessages>,
    progress: RwSignal<f64>,
) -> impl IntoView {
    let visible = filter_by_spotlight(visible, true);
    move || {
        let messages = visible.get().into_iter();
        messages.map(|(path, _)| {
            let class = class(&path);
            let (id, target) = (message_id(&path), click_target(&path));
            let path_data = move || path.curve.path_until(path.head(progress.get()));
            view! { <g class=class data-message=id>{target}<path class="way" d=path_data /></g> }
        })
        .collect::<Vec<_>>()
    }
}

/// The moving tip of the spotlit message, drawn above the cards.
#[component]
pub(super) fn ActiveTips(visible: Memo<VisibleMessages>, progress: RwSignal<f64>) -> impl IntoView {
    let visible = filter_by_spotlight(visible, true);
    move || {
        let messages = visible.get().into_iter();
        messages
            .map(|(path, _)| {
                let class = class(&path);
                let tip = move || tip(&path, path.head(progress.get()), progress.get());
                view! { <g class=class>{tip}</g> }
            })
            .collect::<Vec<_>>()
    }
}

/// The message labels, drawn above all paths.
#[component]
pub(super) fn MessageLabels(visible: Memo<VisibleMessages>) -> impl IntoView {
    move || {
        let messages = visible.get().into_iter();
        messages
            .filter_map(|(path, text)| {
                let id = message_id(&path);
                Some(view! { <g class=class(&path) data-message=id>{draw_label(text?, &path)}</g> })
            })
            .collect::<Vec<_>>()
    }
}

/// A wide, invisible stroke that makes the arrow easy to click.
fn click_target(path: &MessagePath) -> AnyView {
    let d = path.curve.path_until(path.to_t);
    view! { <path class="way-target" d=d fill="none" stroke="transparent" stroke-width="18" /> }
        .into_any()
}

fn message_id(path: &MessagePath) -> Option<String> {
    path.id.as_ref().map(ToString::to_string)
}

fn class(path: &MessagePath) -> &'static str {
    match path {
        MessagePath { is_held: true, .. } => "message held",
        MessagePath { is_past: true, .. } => "message past",
        MessagePath { is_harmful: true, .. } => "message harmful",
        MessagePath { is_fault: true, .. } => "message lost",
        MessagePath { is_reply: true, .. } => "message reply",
        _ => "message",
    }
}

/// The tip of a path at `t`: a dot while the message is in flight, otherwise its end marker. A
/// message that has just been stopped shows both.
fn tip(path: &MessagePath, t: f64, progress: f64) -> AnyView {
    let is_stopped = (path.bounces || path.is_lost) && (t - path.to_t).abs() < 0.004;
    match (has_dot(path, progress), is_stopped) {
        (true, true) => view! { {head(path, t)} {body(path, t, progress)} }.into_any(),
        (true, false) => body(path, t, progress),
        (false, _) => head(path, t),
    }
}

/// The end marker: an arrowhead, or a cross where the message was rejected or lost.
fn head(path: &MessagePath, t: f64) -> AnyView {
    let Point { x, y } = path.curve.at(t);
    let is_at_end = (t - path.to_t).abs() < 0.004;
    if (path.bounces || path.is_lost) && is_at_end {
        return view! {
            <path class="cross" style=format!("transform:translate({x:.1}px,{y:.1}px)") d="M-7-7 7 7M7-7-7 7" />
        }
        .into_any();
    }
    let angle = path.curve.angle(t);
    view! {
        <path
            class="arrow"
            style=format!("transform:translate({x:.1}px,{y:.1}px) rotate({angle:.1}deg)")
            d="M1 0-9-4.5V4.5z"
        />
    }
    .into_any()
}

/// Whether to draw the message's dot, which shows while it moves or waits partway along its path.
fn has_dot(path: &MessagePath, progress: f64) -> bool {
    let is_moving = path.duration_ms() > 0.0 && progress < 1.0;
    let is_waiting = path.to_t < 0.9 && !path.is_lost && !path.is_past;
    is_moving || is_waiting
}

/// The dot that represents the message, offset by its bounce if it was rejected.
fn body(path: &MessagePath, t: f64, progress: f64) -> AnyView {
    let Point { x, y } = path.curve.at(t - path.bounce(progress));
    view! { <circle class="body" cx=x cy=y r="6" /> }.into_any()
}

fn draw_label(placed: PlacedText, path: &MessagePath) -> AnyView {
    let (number, class) = (path.number, if path.is_cause { "number" } else { "order" });
    let Frame { middle, width, height } = placed.frame;
    let inset = number.map_or(0.0, |_| NUMBER_WIDTH / 2.0);
    let radius = if number.is_some() { height / 2.0 } else { 6.0 };
    let number = number.map(|number| {
        let x = inset - width / 2.0;
        view! {
            <g class=class>
                <circle cx=x r=inset />
                <text x=x y="5" text-anchor="middle">{number.to_string()}</text>
            </g>
        }
    });
    view! {
        <g class="words" style=format!("transform:translate({:.1}px,{:.1}px)", middle.x, middle.y)>
            <rect x=-width / 2.0 y=-height / 2.0 width=width height=height rx=radius />
            {number}
            <text x=inset y="5" text-anchor="middle">{placed.text}</text>
        </g>
    }
    .into_any()
}
