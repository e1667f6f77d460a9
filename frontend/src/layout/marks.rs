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
use super::motion::{self, MessagePath};
use super::placement::{Layout, Placed, RING_RADIUS};
use crate::playback::summary::{Arrow, Ending, Mark, Style, Summary, weight};
use crate::playback::{Phase, Snapshot, State};

/// The distance between ports on a side edge, which fits a label on each arrow.
const SIDE_SPACING: f64 = 32.0;
/// The distance between ports on a top or bottom edge.
const TOP_SPACING: f64 = 46.0;
/// The `t` at which a lost message stops: close enough to its recipient to name it.
const LOST_AT: f64 = 0.86;
/// Keeps ports away from a card's rounded corners.
const CORNER: f64 = 10.0;
/// How much further a resource's ports stay from its corners.
const POST_INSET: f64 = 18.0;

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

impl Link<'_> {
    /// Whether both join the same two nodes, in either direction.
    fn is_parallel_to(&self, other: &Link<'_>) -> bool {
        self.ends.iter().all(|end| other.ends.contains(end))
    }
}

/// A mark or a pending message.
struct Item<'a> {
    path: MessagePath,
    /// The highest gets its label first.
    priority: u8,
    /// `None` for a note.
    link: Option<Link<'a>>,
    /// `None` for a pending message.
    mark: Option<&'a Mark>,
}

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
    let has_cause = summary.causes().next().is_some();
    // A phone has room for a cause, but for nothing beside it.
    let shows_only_causes = layout.is_narrow && has_cause;
    for mark in summary.marks.iter().filter(|mark| mark.number.is_some() || !shows_only_causes) {
        let Some(frame) = layout.frame(&mark.node) else { continue };
        let link =
            mark.arrow.as_ref().map(|arrow| link(layout, [&mark.node, &arrow.to], Some(arrow)));
        if !matches!(link, Some(None)) {
            let priority = if mark.number.is_some() { CAUSE_PRIORITY } else { mark.weight };
            let (path, link) = (path_of(mark, frame), link.flatten());
            items.push(Item { path, priority, link, mark: Some(mark) });
        }
    }
    items.extend(
        motion::messages(snapshot, layout)
            .into_iter()
            .filter_map(|path| pending(path, snapshot, layout)),
    );
    thin_out(&mut items, if layout.is_narrow { 2 } else { 3 });
    loop {
        if !has_cause && !layout.is_narrow {
            number_in_order(&mut items);
        }
        let (order, paths) = paths_by_priority(&items, snapshot, layout);
        let placed = labels::place(&paths, layout, occupied);
        // Leaving out a numbered mark would leave a gap in the numbers, so they are given again.
        let is_gap = |index: &usize| {
            placed[*index].is_none() && paths[*index].number.is_some() && !has_cause
        };
        let Some(gap) = (0..paths.len()).find(is_gap) else {
            let drawn = paths.into_iter().zip(placed);
            return drawn.filter(|(path, label)| label.is_some() || path.is_held).collect();
        };
        items.remove(order[gap]);
    }
}

/// The items' indexes and routed paths, in ascending priority.
fn paths_by_priority(
    items: &[Item<'_>],
    snapshot: &Snapshot,
    layout: &Layout,
) -> (Vec<usize>, Vec<MessagePath>) {
    let links: Vec<&Link<'_>> = items.iter().filter_map(|item| item.link.as_ref()).collect();
    let mut curves = (0..links.len()).map(|index| route(&links, index, snapshot, layout));
    let (mut order, mut paths) = (Vec::<usize>::new(), Vec::new());
    for (index, Item { path, priority, link, .. }) in items.iter().enumerate() {
        let curve = link.as_ref().and_then(|_| curves.next()).unwrap_or(path.curve);
        // The last path gets its label first, so of two notes on a node, the earlier is above it.
        let position = order.partition_point(|other| items[*other].priority < *priority);
        order.insert(position, index);
        paths.insert(position, MessagePath { curve, ..path.clone() });
    }
    (order, paths)
}

/// A message that is held or delayed, or a request that is waiting for its response.
fn pending<'a>(mut path: MessagePath, snapshot: &'a Snapshot, layout: &Layout) -> Option<Item<'a>> {
    let message = snapshot.messages.iter().find(|message| Some(&message.id) == path.id.as_ref())?;
    let is_sender_down = snapshot.object(&message.from).is_some_and(|from| from.host.is_down());
    if message.operation == "ack" {
        path.text.clone_from(&path.fallbacks[0]);
    } else if message.operation == "run" && message.phase == Phase::Requesting {
        (path.text, path.fallbacks, path.to_t) = ("waiting".to_owned(), Vec::new(), 1.0);
    } else if path.is_held && is_sender_down {
        // Beside a crashed sender, a bare COMMIT would seem to have got through.
        path.text = format!("{} undelivered", path.fallbacks[0]);
        path.fallbacks.insert(0, "undelivered".to_owned());
    }
    let link = Some(link(layout, [&message.from, &message.to], None)?);
    let priority = if path.is_held { u8::MAX } else { 0 };
    Some(Item { path: MessagePath { from_t: path.to_t, ..path }, priority, link, mark: None })
}

/// Numbers a step's actions, because the cards show only the state after the last one. The messages
/// of one phase share a number.
fn number_in_order(items: &mut [Item<'_>]) {
    let mut n_phases = 0;
    for position in 0..items.len() {
        let Some(mark) = items[position].mark else { continue };
        let is_same_phase =
            |other: &&Item<'_>| other.mark.is_some_and(|other| other.is_same_phase(mark));
        let shared =
            items[..position].iter().rfind(is_same_phase).and_then(|item| item.path.number);
        // A message that is sent again starts a new phase.
        let is_repeat = |other: &Item<'_>| {
            other.path.number == shared
                && other.mark.is_some_and(|other| other.nodes().eq(mark.nodes()))
        };
        let shared = shared.filter(|_| !items[..position].iter().any(is_repeat));
        n_phases += usize::from(shared.is_none());
        items[position].path.number = shared.or(Some(n_phases));
    }
    if n_phases < 2 {
        items.iter_mut().for_each(|item| item.path.number = None);
    }
}

/// Drops the least important arrows between two nodes that more than `n_max` join.
fn thin_out(items: &mut Vec<Item<'_>>, n_max: usize) {
    for priority in 0..weight::EFFECT {
        let is_crowded = |link: &Link<'_>| {
            let others = items.iter().filter_map(|item| item.link.as_ref());
            others.filter(|other| other.is_parallel_to(link)).count() > n_max
        };
        let is_dropped: Vec<bool> = items
            .iter()
            .map(|item| item.priority == priority && item.link.as_ref().is_some_and(is_crowded))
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
        is_cause: mark.number.is_some(),
        is_reply: false,
        from_t: to_t,
        to_t,
        bounces: mark.is_rejected(),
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
    let is_fenced = link.ends[end].object_kind() == Some(ObjectKind::Resource);
    let (length, spacing) = match is_side {
        // An arrow above or below the post would seem to bypass the fence.
        true if is_fenced => (frame.height - 2.0 * POST_INSET, SIDE_SPACING),
        true => (frame.height, SIDE_SPACING),
        false => (frame.width, TOP_SPACING),
    };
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
        let is_fenced = arrow.ending == Ending::Fenced;
        let has_several = resource.fences.len() > 1;
        // An accepted request also points at its key's plate, so that it crosses no other fence.
        let has_own_plate = has_several
            && !layout.is_narrow
            && motion::fence_of_key(&arrow.params, resource).is_some();
        if has_own_plate || is_fenced && (layout.is_narrow || has_several) {
            at = motion::fence_end_point(&arrow.params, true, at, resource, &post);
        } else if is_fenced {
            at.x = post.line() - 34.0;
        }
    }
    Anchor::new(at, out)
}

fn route(links: &[&Link<'_>], index: usize, snapshot: &Snapshot, layout: &Layout) -> Curve {
    let [start, end] = [0, 1].map(|end| port(links, index, end, snapshot, layout));
    let [from, to] = links[index].frames;
    motion::join(layout, [start, end], [from, to], bend(links, index))
}

/// Keeps steep arrows between the same two nodes apart, where their ports alone would not.
fn bend(links: &[&Link<'_>], index: usize) -> f64 {
    let link = links[index];
    if link.edges.iter().any(|edge| matches!(edge, Edge::Top | Edge::Bottom)) {
        return 0.0;
    }
    let is_parallel = |other: &&&Link<'_>| other.is_parallel_to(link);
    let [n_above, n] =
        [&links[..index], links].map(|links| links.iter().filter(is_parallel).count() as f64);
    let [from, to] = link.frames.map(|frame| frame.middle);
    let slope = ((to.y - from.y) / (to.x - from.x) * 1.6).clamp(-1.0, 1.0);
    -slope * (n_above - (n - 1.0) / 2.0) * SIDE_SPACING
}
