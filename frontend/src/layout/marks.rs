//! Lays out a [`Summary`] and the messages that are still pending.
//!
//! Each arrow gets its own port on a card's edge, so that several can join the same two nodes. They
//! read in log order, from the top or from the left.

use protocol::ids::{NodeId, ObjectKind};

use super::curve::Curve;
use super::detour::Anchor;
use super::fence::fence_post;
use super::frame::{Frame, Point};
use super::labels::{self, PlacedText};
use super::motion::{self, LOST_AT, MessagePath};
use super::placement::{Layout, Placed, RING_RADIUS};
use crate::playback::summary::{Arrow, Ending, Mark, Style, Summary, weight};
use crate::playback::{Snapshot, State};

/// The distance between ports on a side edge, which fits a label on each arrow.
const SIDE_SPACING: f64 = 26.0;
/// The distance between ports on a top or bottom edge.
const TOP_SPACING: f64 = 46.0;
/// Keeps ports away from a card's rounded corners.
const CORNER: f64 = 10.0;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Edge {
    Left,
    Right,
    Top,
    Bottom,
}

/// An arrow before it has ports.
struct Link<'a> {
    ends: [&'a NodeId; 2],
    frames: [Frame; 2],
    edges: [Edge; 2],
    /// `None` for a pending message.
    arrow: Option<&'a Arrow>,
}

/// A path, its priority for a label, and its link if it is an arrow.
type Item<'a> = (MessagePath, u8, Option<Link<'a>>);

/// The priority of a cause. Only a held message, whose label is its button, has a higher one.
const CAUSE_PRIORITY: u8 = u8::MAX - 1;

/// The marks and pending messages with their labels. An unnumbered mark is left out if no label
/// fits, because a bare line explains nothing.
pub fn place(
    summary: &Summary,
    snapshot: &Snapshot,
    layout: &Layout,
    occupied: &[Frame],
) -> Vec<(MessagePath, Option<PlacedText>)> {
    let mut items: Vec<Item<'_>> = Vec::new();
    // A phone has room for a cause, but for nothing beside it.
    let shows_only_causes = layout.is_narrow && summary.causes().next().is_some();
    for mark in summary.marks.iter().filter(|mark| mark.number.is_some() || !shows_only_causes) {
        let Some(frame) = layout.frame(&mark.node) else { continue };
        let link =
            mark.arrow.as_ref().map(|arrow| link(layout, [&mark.node, &arrow.to], Some(arrow)));
        if !matches!(link, Some(None)) {
            let priority = if mark.number.is_some() { CAUSE_PRIORITY } else { mark.weight };
            items.push((path_of(mark, frame), priority, link.flatten()));
        }
    }
    for path in motion::messages(snapshot, layout) {
        let message =
            snapshot.messages.iter().find(|message| Some(&message.id) == path.id.as_ref());
        if let Some(link) =
            message.and_then(|message| link(layout, [&message.from, &message.to], None))
        {
            let priority = if path.is_held { u8::MAX } else { 0 };
            items.push((MessagePath { from_t: path.to_t, ..path }, priority, Some(link)));
        }
    }
    thin_out(&mut items, if layout.is_narrow { 2 } else { 3 });
    let links: Vec<&Link<'_>> = items.iter().filter_map(|(.., link)| link.as_ref()).collect();
    let mut curves = (0..links.len()).map(|index| route(&links, index, snapshot, layout));
    let mut paths: Vec<(MessagePath, u8)> = Vec::new();
    for (path, priority, link) in &items {
        let curve = link.as_ref().and_then(|_| curves.next()).unwrap_or(path.curve);
        // The last path gets its label first, so of two notes on a node, the earlier is above it.
        let position = paths.partition_point(|(_, other)| other < priority);
        paths.insert(position, (MessagePath { curve, ..path.clone() }, *priority));
    }
    let paths: Vec<_> = paths.into_iter().map(|(path, _)| path).collect();
    let placed = labels::place(&paths, layout, occupied);
    paths.into_iter().zip(placed).filter(|(path, label)| label.is_some() || path.is_held).collect()
}

/// Drops the least important arrows between two nodes that more than `n_max` join.
fn thin_out(items: &mut Vec<Item<'_>>, n_max: usize) {
    for priority in 0..weight::EFFECT {
        let is_crowded = |link: &Link<'_>| {
            let others = items.iter().filter_map(|(.., other)| other.as_ref());
            others.filter(|other| other.ends.iter().all(|end| link.ends.contains(end))).count()
                > n_max
        };
        let is_dropped: Vec<bool> = items
            .iter()
            .map(|(_, own, link)| *own == priority && link.as_ref().is_some_and(is_crowded))
            .collect();
        let mut is_dropped = is_dropped.into_iter();
        items.retain(|_| is_dropped.next() != Some(true));
    }
}

/// A mark's path, with a placeholder for its curve.
fn path_of(mark: &Mark, frame: Frame) -> MessagePath {
    let ending = mark.arrow.as_ref().map(|arrow| arrow.ending);
    let to_t = if ending == Some(Ending::Lost) { LOST_AT } else { 1.0 };
    MessagePath {
        id: mark.request.clone(),
        curve: Curve([frame.middle; 4]),
        note_on: ending.is_none().then(|| mark.node.clone()),
        number: mark.number,
        is_reply: false,
        from_t: to_t,
        to_t,
        bounces: ending == Some(Ending::Rejected),
        is_lost: ending == Some(Ending::Lost),
        is_fault: mark.style == Style::Fault,
        is_held: false,
        is_past: false,
        is_spotlit: true,
        is_harmful: mark.style == Style::Harm,
        text: mark.labels[0].clone(),
        fallbacks: mark.labels[1..].to_vec(),
    }
}

fn link<'a>(layout: &Layout, ends: [&'a NodeId; 2], arrow: Option<&'a Arrow>) -> Option<Link<'a>> {
    let [from, to] = [layout.frame(ends[0])?, layout.frame(ends[1])?];
    let is_beside = to.left() >= from.right() || to.right() <= from.left();
    let is_in_other_row = to.top() >= from.bottom() || to.bottom() <= from.top();
    // Quorum members stand in a row above the columns.
    let has_quorum = ends
        .iter()
        .any(|node| matches!(node.object_kind(), Some(ObjectKind::Acceptor | ObjectKind::Server)));
    let is_vertical = !is_beside || is_in_other_row && (layout.is_narrow || has_quorum);
    let mut edges = match (is_vertical, to.middle.y > from.middle.y, to.middle.x > from.middle.x) {
        (true, true, _) => [Edge::Bottom, Edge::Top],
        (true, false, _) => [Edge::Top, Edge::Bottom],
        (false, _, true) => [Edge::Right, Edge::Left],
        (false, _, false) => [Edge::Left, Edge::Right],
    };
    for (edge, [own, other]) in edges.iter_mut().zip([[from, to], [to, from]]) {
        let is_in_the_way = |card: &Placed| {
            card.frame.middle.x == own.middle.x
                && card.frame.top() > other.bottom()
                && card.frame.bottom() < own.top()
        };
        if *edge == Edge::Top && !layout.is_narrow && layout.nodes.iter().any(is_in_the_way) {
            *edge = if own.middle.x < layout.width / 2.0 { Edge::Right } else { Edge::Left };
        }
    }
    Some(Link { ends, frames: [from, to], edges, arrow })
}

/// The distance of a link's port from the middle of its edge. `end` is 0 at the sender.
fn offset(links: &[&Link<'_>], index: usize, end: usize) -> f64 {
    let link = links[index];
    let (frame, edge) = (link.frames[end], link.edges[end]);
    let is_side = matches!(edge, Edge::Left | Edge::Right);
    // Ordering by the far end keeps arrows from crossing. Of two that turn up to a quorum, the
    // shorter one starts higher.
    let along = |link: &Link<'_>, far: usize| match (is_side, link.edges[far]) {
        (true, Edge::Bottom) => (0.0, (link.frames[far].middle.x - frame.middle.x).abs()),
        (true, _) => (link.frames[far].middle.y, 0.0),
        (false, _) => (link.frames[far].middle.x, 0.0),
    };
    let own = (along(link, 1 - end), index);
    let (mut n_before, mut n) = (0.0, 0.0);
    for (other_index, other) in links.iter().enumerate() {
        for side in 0..2 {
            if other.ends[side] == link.ends[end] && other.edges[side] == edge {
                n += 1.0;
                n_before += f64::from((along(other, 1 - side), other_index) < own);
            }
        }
    }
    let (length, spacing) =
        if is_side { (frame.height, SIDE_SPACING) } else { (frame.width, TOP_SPACING) };
    (n_before - (n - 1.0) / 2.0) * spacing.min((length - 2.0 * CORNER) / (n - 1.0_f64).max(1.0))
}

fn port(
    links: &[&Link<'_>],
    index: usize,
    end: usize,
    snapshot: &Snapshot,
    layout: &Layout,
) -> Anchor {
    let link = links[index];
    let (node, frame, offset) = (link.ends[end], link.frames[end], offset(links, index, end));
    let Point { x, y } = frame.middle;
    let (mut at, out) = match link.edges[end] {
        Edge::Left => (Point::new(frame.left() - 4.0, y + offset), Point::new(-1.0, 0.0)),
        Edge::Right => (Point::new(frame.right() + 4.0, y + offset), Point::new(1.0, 0.0)),
        Edge::Top => (Point::new(x + offset, frame.top() - 4.0), Point::new(0.0, -1.0)),
        Edge::Bottom => (Point::new(x + offset, frame.bottom() + 4.0), Point::new(0.0, 1.0)),
    };
    if layout.is_ring(node) {
        let other = link.frames[1 - end].middle;
        // The ring's title is below it, so arrows from below go to its sides.
        let across = if other.x > x + 8.0 { 1.0 } else { -1.0 };
        let sine = if out.y == 0.0 {
            offset / RING_RADIUS
        } else {
            0.45 - across * offset / (2.0 * RING_RADIUS)
        };
        let sine = sine.clamp(-0.8, 0.8);
        let out = Point::new(across * (1.0 - sine * sine).sqrt(), sine);
        let radius = RING_RADIUS + 9.0;
        return Anchor::new(Point::new(x + out.x * radius, y + out.y * radius), out);
    }
    if let (Some(arrow), Some(State::Resource(resource))) =
        (link.arrow.filter(|_| end == 1), snapshot.object(node).map(|object| &object.state))
    {
        let post = fence_post(resource, frame, layout.is_narrow);
        let is_rejected = arrow.ending == Ending::Rejected;
        let stop = motion::fence_end_point(&arrow.params, true, at, resource, &post);
        // An accepted request also points at its key's plate, so that it crosses no other fence.
        let has_own_plate = resource.fences.len() > 1
            && motion::fence_of_key(&arrow.params, resource).is_some()
            && !layout.is_narrow;
        if has_own_plate || is_rejected && (layout.is_narrow || resource.fences.len() > 1) {
            at = stop;
        } else if is_rejected {
            at.x = post.line() - 34.0;
        }
    }
    Anchor::new(at, out)
}

fn route(links: &[&Link<'_>], index: usize, snapshot: &Snapshot, layout: &Layout) -> Curve {
    let [start, end] = [0, 1].map(|end| port(links, index, end, snapshot, layout));
    let [from, to] = links[index].frames;
    motion::join(layout, [start, end], [from, to])
}
