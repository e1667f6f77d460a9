//! The labels below objects: what an object suffered or prevented, and the current event's verdict.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::trace::TraceKind;

use super::objects::lease;
use crate::components::diagram::context::Context;
use crate::kinds;
use crate::kinds::verdict::Verdict;
use crate::layout::frame::{Frame, Point};
use crate::layout::measure::{self, LINE, TEXT};
use crate::layout::placement::Layout;
use crate::playback::{Client, Snapshot, State, Tone};

const HEIGHT: f64 = 22.0;

/// A positioned label.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Tag {
    pub(super) frame: Frame,
    text: String,
    class: String,
}

#[component]
pub(super) fn Tags(context: Context) -> impl IntoView {
    let tags = Memo::new(move |_| {
        context.snapshot.with(|snapshot| context.layout.with(|layout| place(snapshot, layout)))
    });
    let draw = |Tag { frame, text, class }| {
        view! {
            <g class=class>
                <rect x=frame.left() y=frame.top() width=frame.width height=frame.height rx="6" />
                <text x=frame.middle.x y=frame.middle.y + 5.0 text-anchor="middle">{text}</text>
            </g>
        }
    };
    move || tags.get().into_iter().map(draw).collect::<Vec<_>>()
}

/// Places every consequence, and the verdict if there is space for it.
pub(super) fn place(snapshot: &Snapshot, layout: &Layout) -> Vec<Tag> {
    let mut tags: Vec<Tag> = Vec::new();
    for consequence in &snapshot.emphasis.consequences {
        let node = &consequence.node;
        let Some(at) = anchor(snapshot, layout, node) else { continue };
        let icon = match consequence.tone {
            Tone::Harm => "✕ ",
            Tone::Earlier | Tone::Warning => "",
            Tone::Protection => "✓ ",
        };
        let is_faded = consequence.tone != Tone::Harm && snapshot.emphasis.is_uninvolved(node);
        let faded = if is_faded { " faded" } else { "" };
        let class = format!("words tag {}{faded}", consequence.tone.class());
        let mut tag = centered(format!("{icon}{}", consequence.label), class, at, layout);
        if !consequence.short_label.is_empty() && !is_clear(tag.frame, node, layout, &tags) {
            tag = centered(format!("{icon}{}", consequence.short_label), tag.class, at, layout);
        }
        tags.push(tag);
    }
    let verdict = place_verdict(snapshot, layout, &tags);
    tags.extend(verdict);
    let mark_history = place_mark_history(snapshot, layout, &tags);
    tags.extend(mark_history);
    tags
}

/// Places the values of a high-water mark below its fence. A phone has no room for them.
fn place_mark_history(snapshot: &Snapshot, layout: &Layout, tags: &[Tag]) -> Option<Tag> {
    let (node, text) = snapshot.emphasis.mark_history.as_ref().filter(|_| !layout.is_narrow)?;
    let (card, width) = (layout.frame(node)?, measure::sans(text, TEXT) + 8.0);
    // The lower position is clear of the arrowheads.
    let at =
        |y| Frame { middle: Point::new(card.left() - 2.0 - width / 2.0, y), width, height: 18.0 };
    let frame = [card.bottom() + 6.0, card.bottom() - 14.0]
        .map(at)
        .into_iter()
        .find(|frame| is_clear(*frame, node, layout, tags))?;
    Some(Tag { frame, text: text.clone(), class: "words verdict holds".to_owned() })
}

fn place_verdict(snapshot: &Snapshot, layout: &Layout, tags: &[Tag]) -> Option<Tag> {
    let event = snapshot.spotlight.as_ref()?;
    let object = snapshot.object(&event.node)?;
    let Verdict { text, class } =
        kinds::verdict(object, &event.kind).or_else(|| common_verdict(&event.kind))?;
    let mut at = anchor(snapshot, layout, &event.node)?;
    let tone = snapshot.emphasis.consequence(&event.node).map(|consequence| consequence.tone);
    if tone == Some(Tone::Harm) && matches!(class, "done" | "rejected") {
        // "Stored" or a green rejection would compete with the damage.
        return None;
    }
    at.y += if tone.is_some() { HEIGHT } else { 6.0 };
    let class = match class {
        "rejected" if tone == Some(Tone::Warning) => "doubt",
        // Green would seem to deny the damage on another object.
        "rejected" if snapshot.emphasis.has_harm() => "soft",
        _ => class,
    };
    let class = format!("words verdict {class}");
    let mut tag = centered(text, class, at, layout);
    tag.frame.height = 18.0;
    is_clear(tag.frame, &event.node, layout, tags).then_some(tag)
}

/// The center of a node's label: on its card's lower edge, or below a ring's title and notes.
fn anchor(snapshot: &Snapshot, layout: &Layout, node: &NodeId) -> Option<Point> {
    let frame = layout.frame(node)?;
    let below = match snapshot.object(node).map(|object| (object, &object.state)) {
        // A paused client has a note there.
        None if snapshot.client(node).is_some_and(Client::is_paused) => 34.0,
        Some((object, State::Lease(state))) if layout.is_ring(node) => {
            42.0 + LINE * lease::notes(object, state).len() as f64
        }
        _ => 7.0,
    };
    Some(Point::new(frame.middle.x, frame.bottom() + below))
}

fn centered(text: String, class: String, at: Point, layout: &Layout) -> Tag {
    let width = measure::sans(&text, TEXT) + 16.0;
    let half = width / 2.0 + 8.0;
    let middle = Point::new(at.x.clamp(half, (layout.width - half).max(half)), at.y);
    Tag { frame: Frame { middle, width, height: HEIGHT }, text, class }
}

/// Whether a label of `node` is inside the diagram, and clear of other nodes and labels.
fn is_clear(frame: Frame, node: &NodeId, layout: &Layout, tags: &[Tag]) -> bool {
    let mut others = layout.nodes.iter().filter(|placed| placed.node != *node);
    frame.bottom() <= layout.height
        && !others.any(|placed| placed.frame.overlaps(&frame))
        && !tags.iter().any(|tag| tag.frame.overlaps(&frame))
}

/// Verdicts for events that apply to every kind of object.
fn common_verdict(event: &TraceKind) -> Option<Verdict> {
    Some(match event {
        TraceKind::CrashArmed { .. } => Verdict::fault("crash scheduled"),
        TraceKind::Crashed { .. } => Verdict::fault("crashed: memory lost"),
        TraceKind::Restarted { incarnation } => {
            Verdict::soft(format!("restarted: incarnation {incarnation}"))
        }
        TraceKind::RulesChanged { .. } => Verdict::fault("rules changed"),
        TraceKind::ClockSet { .. } => Verdict::fault("clock changed"),
        TraceKind::FaultsSet { faults, .. } if faults.is_empty() => Verdict::soft("faults cleared"),
        TraceKind::FaultsSet { .. } => Verdict::fault("faults injected"),
        TraceKind::AlarmFired { .. } => Verdict::soft("alarm fired"),
        _ => return None,
    })
}
