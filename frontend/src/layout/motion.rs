//! Routes messages through the diagram and computes their animation.
//!
//! A path is a cubic Bézier curve, with `t` from 0 to 1. Animation shows only causality, not
//! timing: the current event's request or response plays once, and all other messages are static.

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::trace::{MessageId, RequestParams};

use super::curve::Curve;
use super::detour::{self, Anchor};
use super::fence::{FencePost, fence_post};
use super::frame::{Frame, Point};
use super::message_label;
use super::placement::{Layout, Placed, RING_RADIUS, ring_title};
use crate::playback::{Fence, Message, Phase, Resource, Snapshot, State};
use crate::wording::span;

/// The `t` at which an in-flight request is drawn.
pub const IN_FLIGHT_AT: f64 = 0.56;
/// The `t` at which a lost message stops.
pub const LOST_AT: f64 = 0.72;
/// The animation progress at which the message arrives. The remainder shows its effect.
pub const ARRIVED: f64 = 0.68;
/// The minimum distance between a path and an unrelated card.
const CLEARANCE: f64 = 3.0;
/// The number of most recently finished messages that stay visible.
const PAST_SHOWN: usize = 3;

/// The path, state and label of a message in the diagram.
#[derive(Clone, Debug, PartialEq)]
pub struct MessagePath {
    /// `None` for a note that no message caused.
    pub id: Option<MessageId>,
    /// The curve of the request or the response, whichever is shown.
    pub curve: Curve,
    /// Set for a note, which is a label beside this node without a line.
    pub note_on: Option<NodeId>,
    /// The position in a cause, or else among a step's actions.
    pub number: Option<usize>,
    /// Whether a sentence below the diagram has the same number.
    pub is_cause: bool,
    /// Whether this is a response.
    pub is_reply: bool,
    /// The `t` at which the animation starts. Equals `to_t` for a static message.
    pub from_t: f64,
    /// The `t` at which the animation ends.
    pub to_t: f64,
    /// Whether the message is rejected, and so bounces off the fence or ring.
    pub bounces: bool,
    /// Whether the message is lost at `to_t`.
    pub is_lost: bool,
    /// Whether the message is lost, or the note is about a fault.
    pub is_fault: bool,
    /// Whether the message is held for manual delivery. Its whole path is drawn, without animation.
    pub is_held: bool,
    /// Whether the message is finished and drawn faded.
    pub is_past: bool,
    /// Whether the current event belongs to this message.
    pub is_spotlit: bool,
    /// Whether the current event belongs to this message and violated an invariant.
    pub is_harmful: bool,
    /// The full label.
    pub text: String,
    /// Shorter labels for when `text` does not fit, longest first.
    pub fallbacks: Vec<String>,
}

impl MessagePath {
    /// The duration of the animation, or 0 for a static message.
    pub fn duration_ms(&self) -> f64 {
        let distance = (self.to_t - self.from_t).abs();
        if distance < 0.01 { 0.0 } else { (260.0 + 420.0 * distance) / ARRIVED }
    }

    /// The `t` of the path's tip at the given animation progress.
    pub fn head(&self, progress: f64) -> f64 {
        self.from_t + (self.to_t - self.from_t) * ease(progress / ARRIVED)
    }

    /// How far a rejected message has bounced back at the given progress, as an offset in `t`.
    pub fn bounce(&self, progress: f64) -> f64 {
        if !self.bounces || progress < ARRIVED {
            return 0.0;
        }
        let fraction = (progress - ARRIVED) / (1.0 - ARRIVED);
        0.13 * (1.0 - (1.0 - fraction) * (1.0 - fraction))
    }
}

fn ease(t: f64) -> f64 {
    let t = t.clamp(0.0, 1.0);
    if t < 0.5 { 2.0 * t * t } else { 1.0 - (2.0 - 2.0 * t) * (2.0 - 2.0 * t) / 2.0 }
}

/// The snapshot's visible messages in paint order: finished, then active, then spotlit.
pub fn messages(snapshot: &Snapshot, layout: &Layout) -> Vec<MessagePath> {
    let spotlit = snapshot.spotlight.as_ref().and_then(|event| event.request.as_ref());
    let mut paths: Vec<MessagePath> = Vec::new();
    let n_finished = snapshot.messages.iter().filter(|message| message.is_over()).count();
    let mut n_to_skip = n_finished.saturating_sub(PAST_SHOWN);
    for message in &snapshot.messages {
        let is_spotlit = spotlit == Some(&message.id);
        if message.is_over() && !is_spotlit && n_to_skip > 0 {
            n_to_skip -= 1;
            continue;
        }
        // Held messages that look alike share the first one's arrow.
        let is_alike = |other: &&Message| {
            message.phase == Phase::Held
                && (&other.phase, &other.from, &other.to, &other.request)
                    == (&message.phase, &message.from, &message.to, &message.request)
        };
        let mut alike = snapshot.messages.iter().filter(is_alike);
        if alike.next().is_some_and(|first| first.id != message.id) {
            continue;
        }
        let Some(mut path) = draw(snapshot, layout, message, is_spotlit) else { continue };
        if let n_more @ 1.. = alike.count() {
            for text in path.fallbacks.iter_mut().chain([&mut path.text]) {
                *text = format!("{text} ×{}", n_more + 1);
            }
        }
        let rank = |path: &MessagePath| (path.is_spotlit, !path.is_past);
        let previous = paths.iter().rposition(|other| rank(other) <= rank(&path));
        paths.insert(previous.map_or(0, |index| index + 1), path);
    }
    paths
}

fn draw(
    snapshot: &Snapshot,
    layout: &Layout,
    message: &Message,
    is_spotlit: bool,
) -> Option<MessagePath> {
    let is_now = is_spotlit && message.changed_at + 1 == snapshot.cursor;
    let is_first = message.sent_at + 1 == snapshot.cursor;
    let is_held = message.phase == Phase::Held;
    let sender = snapshot.object(&message.from);
    if message.phase == Phase::Requesting && sender.is_some_and(|sender| !sender.unsent.is_empty())
    {
        // The sender crashed before sending it. The sender's card shows that instead.
        return None;
    }
    let (is_reply, from_t, to_t, is_lost) = match &message.phase {
        Phase::Held => (false, 1.0, 1.0, false),
        Phase::Requesting | Phase::Delayed(_) => {
            (false, if is_first { 0.0 } else { IN_FLIGHT_AT }, IN_FLIGHT_AT, false)
        }
        Phase::Handled | Phase::Rejected(_) => {
            let arrives = is_now && is_arrival(snapshot, message);
            // Playback skips a message's send event between objects, so animate the whole path.
            let from_t = if message.is_rpc() { 0.0 } else { IN_FLIGHT_AT };
            (false, if arrives { from_t } else { 1.0 }, 1.0, false)
        }
        Phase::RequestLost => (false, if is_now { IN_FLIGHT_AT } else { LOST_AT }, LOST_AT, true),
        Phase::ReplyLost => (true, if is_now { 0.0 } else { LOST_AT }, LOST_AT, true),
        Phase::Failed(_) => (false, if is_now { IN_FLIGHT_AT } else { 1.0 }, 1.0, true),
        Phase::Answered(_) => (true, if is_now { 0.0 } else { 1.0 }, 1.0, false),
    };
    let is_rejected = matches!(message.phase, Phase::Rejected(_));
    let is_past = message.is_over() && !is_spotlit;
    let text = match (is_reply, &message.reply) {
        (true, Some(reply)) if has_outdated_ack_count(snapshot, message, reply) => {
            "committed".to_owned()
        }
        (true, Some(reply)) => message_label::with_currency(message, reply, "value "),
        (true, None) => "reply".to_owned(),
        (false, _) => message_label::with_currency(message, &message.request, " = "),
    };
    let text = match &message.phase {
        Phase::Delayed(ms) => format!("{text} · delayed {}", span(*ms)),
        Phase::Requesting if message.n_duplicates > 0 => format!("{text} · duplicated"),
        Phase::Failed(reason) => format!("{text} · {reason}"),
        _ => text,
    };
    let fallbacks = message_label::fallbacks(message, is_reply);
    // A protocol exchange leaves many finished messages. Their names are enough.
    let text = if is_past && message.is_rpc() { fallbacks[0].clone() } else { text };
    Some(MessagePath {
        id: Some(message.id.clone()),
        note_on: None,
        number: None,
        is_cause: false,
        curve: route(snapshot, layout, message, is_reply)?,
        is_reply: is_reply || message.is_response,
        from_t,
        to_t,
        bounces: is_rejected,
        is_lost,
        is_fault: is_lost,
        is_held,
        is_past,
        is_spotlit,
        is_harmful: is_spotlit && !snapshot.violations.is_empty(),
        fallbacks,
        text,
    })
}

/// Whether a coordinator's response counts pending ACKs, of which some have since arrived.
fn has_outdated_ack_count(snapshot: &Snapshot, message: &Message, reply: &str) -> bool {
    let state = snapshot.object(&message.to).map(|object| &object.state);
    reply.ends_with(" pending")
        && matches!(state, Some(State::Transaction(transaction)) if !transaction.acks.is_empty())
}

/// Whether the current event is the recipient's first event for `message`.
fn is_arrival(snapshot: &Snapshot, message: &Message) -> bool {
    let event = snapshot.spotlight.as_ref();
    event.is_some_and(|event| event.node == message.to) && snapshot.is_arrival_of(message)
}

/// The direct path between two objects. Opposite directions are offset so that they do not overlap.
fn between(from: Frame, to: Frame, is_narrow: bool) -> Curve {
    let is_beside = to.left() >= from.right() || to.right() <= from.left();
    let is_in_other_row = is_narrow && (to.top() >= from.bottom() || to.bottom() <= from.top());
    if is_beside && !is_in_other_row {
        let (start_x, end_x, side) = if to.left() >= from.right() {
            (from.right() + 3.0, to.left() - 4.0, -9.0)
        } else {
            (from.left() - 3.0, to.right() + 4.0, 9.0)
        };
        let start = Point::new(start_x, from.middle.y + side);
        return horizontal_curve(start, Point::new(end_x, to.middle.y + side));
    }
    let is_below = to.middle.y > from.middle.y;
    let side = if is_below { -9.0 } else { 9.0 };
    // Use the middle of the cards' horizontal overlap, so that the path is vertical if it can be.
    let (low, high) = (from.left().max(to.left()), from.right().min(to.right()));
    let x =
        |card: Frame| ((low + high) / 2.0).max(card.left() + 32.0).min(card.right() - 32.0) + side;
    let (start_y, end_y) = if is_below {
        (from.bottom() + 3.0, to.top() - 4.0)
    } else {
        (from.top() - 3.0, to.bottom() + 4.0)
    };
    vertical_curve(Point::new(x(from), start_y), Point::new(x(to), end_y))
}

/// Routes a request or its response. The two are offset so that they do not overlap.
fn route(snapshot: &Snapshot, layout: &Layout, message: &Message, is_reply: bool) -> Option<Curve> {
    let client = layout.frame(&message.from)?;
    let frame = layout.frame(&message.to)?;
    if message.is_rpc() {
        let direct = between(client, frame, layout.is_narrow);
        let anchors = [client, frame].map(Anchor::on_card);
        return Some(avoid_cards(layout, direct, [client, frame], &anchors[0], &anchors[1]));
    }
    let object = snapshot.object(&message.to)?;
    let side = if is_reply { 9.0 } else { -9.0 };
    let curve = match (message.to.object_kind()?, layout.is_narrow) {
        (_, narrow) if layout.is_ring(&message.to) => {
            to_ring(client, frame, RING_RADIUS, narrow, side)
        }
        (ObjectKind::Lease, false) => between(client, frame, false),
        (ObjectKind::Lease, true) => up_to(client, frame, side),
        (ObjectKind::Server, _) => up_to(client, frame, side),
        (_, true) => {
            let end = match &object.state {
                State::Resource(resource) if !is_reply => {
                    let from = Point::new(attach_x(client), client.middle.y);
                    fence_end_point(
                        &message.params,
                        message.rejected,
                        from,
                        resource,
                        &fence_post(resource, frame, true),
                    )
                }
                _ => Point::new(
                    attach_x(client).clamp(frame.left() + 24.0, frame.right() - 24.0) + side,
                    frame.top() - 3.0,
                ),
            };
            vertical_curve(Point::new(attach_x(client) + side, client.bottom() + 3.0), end)
        }
        (_, false) => {
            let end = match &object.state {
                State::Resource(resource) if !is_reply => fence_end_point(
                    &message.params,
                    message.rejected,
                    client.middle,
                    resource,
                    &fence_post(resource, frame, false),
                ),
                State::Resource(_) => Point::new(frame.left() - 3.0, frame.top() + 8.0),
                _ => Point::new(frame.left() - 4.0, frame.middle.y + side),
            };
            let start = Point::new(client.right() + 3.0, client.middle.y + side);
            below_leases(layout, horizontal_curve(start, end))
        }
    };
    // The end point on a fence or ring is meaningful, so a detour must keep it.
    let ends = match object.state {
        State::Resource(_) => vec![Anchor::from_curve_end(curve)],
        _ if layout.is_ring(&message.to) => vec![Anchor::from_curve_end(curve)],
        _ => Anchor::on_card(frame),
    };
    let curve = avoid_cards(layout, curve, [client, frame], &Anchor::on_card(client), &ends);
    let Curve([a, b, c, d]) = curve;
    Some(if is_reply { Curve([d, c, b, a]) } else { curve })
}

/// Joins two ports of the cards `frames`, with the middle of the curve moved right by `bend`. A detour
/// keeps the ports if it can.
pub(super) fn join(
    layout: &Layout,
    [start, end]: [Anchor; 2],
    frames: [Frame; 2],
    bend: f64,
) -> Curve {
    let mut direct = detour::direct(&start, &end);
    direct.0[1..3].iter_mut().for_each(|control| control.x += bend);
    let through_ports = avoid_cards(layout, direct, frames, &[start], &[end]);
    let [starts, ends] = frames.map(Anchor::on_card);
    avoid_cards(layout, through_ports, frames, &starts, &ends)
}

/// Reroutes `direct` around other cards and the titles of rings, if necessary. A detour joins one of
/// `starts` to one of `ends`.
fn avoid_cards(
    layout: &Layout,
    direct: Curve,
    [from, to]: [Frame; 2],
    starts: &[Anchor],
    ends: &[Anchor],
) -> Curve {
    let others = layout.nodes.iter().filter(|placed| placed.frame != from && placed.frame != to);
    let mut cards: Vec<Frame> = others.map(|placed| placed.frame.grown(CLEARANCE)).collect();
    let rings =
        layout.nodes.iter().filter(|placed| layout.is_ring(&placed.node) && !layout.is_narrow);
    cards.extend(rings.filter(|ring| ring.frame != from && ring.frame != to).map(ring_title));
    // The path must not double back over its own two cards either.
    let is_ring = |own: Frame| {
        layout.nodes.iter().any(|placed| placed.frame == own && layout.is_ring(&placed.node))
    };
    // A path can end inside the corners of a ring's frame.
    cards.extend(
        [from, to].map(|own| own.grown(if is_ring(own) { -0.3 * RING_RADIUS } else { -CLEARANCE })),
    );
    let middle = Point::new(layout.width / 2.0, layout.height / 2.0);
    let bounds = Frame { middle, width: layout.width, height: layout.height };
    let curve = detour::around(direct, starts, ends, &cards, bounds);
    // The wider search is slow, and on a phone the cards often leave no way around.
    if layout.is_narrow || detour::is_clear(&curve, &cards, bounds) {
        return curve;
    }
    let fan = |anchors: &[Anchor]| -> Vec<Anchor> {
        anchors.iter().flat_map(|anchor| anchor.fanned()).collect()
    };
    detour::around(direct, &fan(starts), &fan(ends), &cards, bounds)
}

/// The x at which messages attach to a client in the narrow layout, to the left of its note.
fn attach_x(client: Frame) -> f64 {
    client.middle.x - client.width * 0.24
}

/// The index of the fence that guards only the request's key, if there is one.
pub(super) fn fence_of_key(params: &RequestParams, resource: &Resource) -> Option<usize> {
    let key = params.key.as_ref().map(Label::as_str)?;
    resource.fences.iter().position(|fence: &Fence| fence.scope.strip_prefix("key/") == Some(key))
}

/// The end point of a request at a resource's fence. With per-key fences, it uses its key's fence.
pub(super) fn fence_end_point(
    params: &RequestParams,
    is_rejected: bool,
    from: Point,
    resource: &Resource,
    post: &FencePost,
) -> Point {
    let index = fence_of_key(params, resource).unwrap_or(0);
    let mark = resource.fences.get(index).map_or(0, |fence| fence.high_water_mark);
    let is_at_mark = params.token.is_some_and(|token| token.get() == mark);
    post.end_point(from, is_rejected, index, is_at_mark)
}

fn horizontal_curve(start: Point, end: Point) -> Curve {
    let dx = end.x - start.x;
    Curve([
        start,
        Point::new(start.x + dx * 0.45, start.y),
        Point::new(end.x - dx * 0.38, end.y),
        end,
    ])
}

/// Bends `curve` down until it passes below the lease titles. Returns it unchanged if that fails.
fn below_leases(layout: &Layout, curve: Curve) -> Curve {
    let Curve([start, mut control1, mut control2, end]) = curve;
    let is_lease = |placed: &&Placed| layout.is_ring(&placed.node);
    let names = layout.nodes.iter().filter(is_lease).map(|placed| {
        let ring = placed.frame;
        Frame {
            middle: Point::new(ring.middle.x, ring.bottom() + 18.0),
            width: 128.0,
            height: 34.0,
        }
    });
    let names: Vec<Frame> = names.collect();
    let is_clear = |curve: &Curve| {
        let points = (1..20).map(|index| curve.at(f64::from(index) / 20.0));
        let mut points = points.map(|middle| Frame { middle, width: 0.0, height: 0.0 });
        points.all(|point| !names.iter().any(|name| name.overlaps(&point)))
    };
    for _ in 0..14 {
        let bent = Curve([start, control1, control2, end]);
        if is_clear(&bent) {
            return bent;
        }
        control1 = Point::new(start.x + (control1.x - start.x) * 0.9, control1.y + 14.0);
        control2.y += 10.0;
    }
    curve
}

fn vertical_curve(start: Point, end: Point) -> Curve {
    let dy = end.y - start.y;
    Curve([
        start,
        Point::new(start.x, start.y + dy * 0.45),
        Point::new(end.x, end.y - dy * 0.4),
        end,
    ])
}

/// A path from the top of a client's card to the bottom of a card above it.
fn up_to(client: Frame, card: Frame, side: f64) -> Curve {
    let end = Point::new(card.middle.x + side, card.bottom() + 4.0);
    let x = end.x.clamp(client.left() + 14.0, client.right() - 14.0);
    let start = Point::new(x, client.top() - 3.0);
    let rise = end.y - start.y;
    Curve([
        start,
        Point::new(start.x, start.y + rise * 0.5),
        Point::new(end.x, end.y - rise * 0.5),
        end,
    ])
}

/// A path from a client's card to the edge of a lease's ring.
fn to_ring(client: Frame, ring: Frame, radius: f64, is_narrow: bool, side: f64) -> Curve {
    let start = if is_narrow {
        Point::new(attach_x(client) + side, client.top() - 3.0)
    } else {
        let is_above = client.middle.y - ring.middle.y > 120.0;
        let dy = if is_above { -client.height / 4.0 } else { 0.0 };
        Point::new(client.right() + 3.0, client.middle.y + dy + side * 0.6)
    };
    let (dx, dy) = (start.x - ring.middle.x, start.y - ring.middle.y);
    let angle = if is_narrow {
        // Aim for the lower half of the ring, beside the title below it.
        let lean = if dx.abs() < 8.0 { -1.0 } else { dx.signum() };
        (std::f64::consts::FRAC_PI_2 - lean * 0.9) + side * 0.02
    } else {
        (dy * 0.6).atan2(dx) - side * 0.016
    };
    let out = |distance: f64| {
        Point::new(ring.middle.x + angle.cos() * distance, ring.middle.y + angle.sin() * distance)
    };
    let reach = (dx.hypot(dy) * 0.4).min(110.0);
    let start_pull = if is_narrow {
        Point::new(start.x, start.y - reach * 0.6)
    } else {
        Point::new(start.x + reach, start.y)
    };
    Curve([start, start_pull, out(radius + 8.0 + reach), out(radius + 9.0)])
}
