//! The way of a message over the stage, and where it is at a moment of its motion.
//!
//! A way is a cubic curve. Motion only shows causality: the half that the event in the
//! spotlight stands for is played once, 0 to 1; everything else stands still.

use protocol::ids::{Label, ObjectKind};
use protocol::trace::MessageId;

use super::curve::Curve;
use super::detour::{self, Door};
use super::fence::{FencePost, fence_post};
use super::frame::{Frame, Point};
use super::message_label;
use super::placement::{Layout, Placed, ring_radius};
use crate::playback::{Fence, Message, Phase, Resource, Snapshot, State};
use crate::wording::span;

/// How far along its way a request on its way is drawn.
pub const UNDER_WAY: f64 = 0.56;
/// How far a lost message gets.
pub const LOST_AT: f64 = 0.72;
/// The share of a motion's time after which the message has arrived. The rest belongs to what
/// it leads to.
pub const ARRIVED: f64 = 0.68;
/// How close to somebody else's card a way may pass.
const PASSING: f64 = 3.0;
/// How many finished messages are shown, the latest ones.
const PAST_SHOWN: usize = 3;

/// One message as it is drawn.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawn {
    /// Which.
    pub id: MessageId,
    /// The way of the half that is shown.
    pub curve: Curve,
    /// A reply, not a request.
    pub is_reply: bool,
    /// From which share to which it moves; equal when it stands still.
    pub from_t: f64,
    /// See `from_t`.
    pub to_t: f64,
    /// It hits a fence, or a ring, and is thrown back.
    pub bounces: bool,
    /// It is lost where it ends.
    pub is_lost: bool,
    /// It has not left: it waits for a person. All of its way is shown, and nothing moves on it.
    pub is_held: bool,
    /// It is over, and shown faintly for memory.
    pub is_past: bool,
    /// The event in the spotlight is about it.
    pub is_spotlit: bool,
    /// What it says.
    pub text: String,
    /// Shorter labels for when `text` does not fit, longest first.
    pub fallbacks: Vec<String>,
}

impl Drawn {
    /// How long its motion takes, in ms.
    pub fn duration_ms(&self) -> f64 {
        let way = (self.to_t - self.from_t).abs();
        if way < 0.01 { 0.0 } else { (260.0 + 420.0 * way) / ARRIVED }
    }

    /// Where the head of the line is at this moment, 0 to 1.
    pub fn head(&self, progress: f64) -> f64 {
        self.from_t + (self.to_t - self.from_t) * ease(progress / ARRIVED)
    }

    /// How far the message itself has been thrown back, as a share of its way.
    pub fn thrown_back(&self, progress: f64) -> f64 {
        if !self.bounces || progress < ARRIVED {
            return 0.0;
        }
        let share = (progress - ARRIVED) / (1.0 - ARRIVED);
        0.13 * (1.0 - (1.0 - share) * (1.0 - share))
    }
}

fn ease(t: f64) -> f64 {
    let t = t.clamp(0.0, 1.0);
    if t < 0.5 { 2.0 * t * t } else { 1.0 - (2.0 - 2.0 * t) * (2.0 - 2.0 * t) / 2.0 }
}

/// Every message of the scene as it is drawn, the spotlit one last.
pub fn messages(snapshot: &Snapshot, layout: &Layout) -> Vec<Drawn> {
    let spotlit = snapshot.spotlight.as_ref().and_then(|event| event.request.as_ref());
    let mut drawn: Vec<Drawn> = Vec::new();
    let n_over = snapshot.messages.iter().filter(|message| message.is_over()).count();
    let mut n_to_skip = n_over.saturating_sub(PAST_SHOWN);
    for message in &snapshot.messages {
        let is_spotlit = spotlit == Some(&message.id);
        if message.is_over() && !is_spotlit && n_to_skip > 0 {
            n_to_skip -= 1;
            continue;
        }
        let Some(one) = draw(snapshot, layout, message, is_spotlit) else { continue };
        let rank = |one: &Drawn| (one.is_spotlit, !one.is_past);
        let place = drawn.iter().rposition(|other| rank(other) <= rank(&one));
        drawn.insert(place.map_or(0, |before| before + 1), one);
    }
    drawn
}

fn draw(
    snapshot: &Snapshot,
    layout: &Layout,
    message: &Message,
    is_spotlit: bool,
) -> Option<Drawn> {
    let is_now = is_spotlit && message.changed_at + 1 == snapshot.cursor;
    let is_first = message.sent_at + 1 == snapshot.cursor;
    let is_held = message.phase == Phase::Held;
    let sender = snapshot.object(&message.from);
    if message.phase == Phase::Requesting && sender.is_some_and(|one| !one.unsent.is_empty()) {
        // It is inside its sender, whose card tells.
        return None;
    }
    let (is_reply, from_t, to_t, is_lost) = match &message.phase {
        Phase::Held => (false, 1.0, 1.0, false),
        Phase::Requesting | Phase::Delayed(_) => {
            (false, if is_first { 0.0 } else { UNDER_WAY }, UNDER_WAY, false)
        }
        Phase::Handled | Phase::Refused(_) => {
            let arrives = is_now && is_arrival(snapshot, message);
            // Nobody stops to look at a letter that has only been sent: it makes its way at once.
            let from_t = if message.is_letter() { 0.0 } else { UNDER_WAY };
            (false, if arrives { from_t } else { 1.0 }, 1.0, false)
        }
        Phase::RequestLost => (false, if is_now { UNDER_WAY } else { LOST_AT }, LOST_AT, true),
        Phase::ReplyLost => (true, if is_now { 0.0 } else { LOST_AT }, LOST_AT, true),
        Phase::Failed(_) => (false, if is_now { UNDER_WAY } else { 1.0 }, 1.0, true),
        Phase::Answered(_) => (true, if is_now { 0.0 } else { 1.0 }, 1.0, false),
    };
    let refused_here = matches!(message.phase, Phase::Refused(_));
    let is_past = message.is_over() && !is_spotlit;
    let text = match (is_reply, &message.reply) {
        (true, Some(reply)) => reply.clone(),
        (true, None) => "reply".to_owned(),
        (false, _) => message.request.clone(),
    };
    let text = match &message.phase {
        Phase::Delayed(ms) => format!("{text} · delayed {}", span(*ms)),
        Phase::Requesting if message.n_duplicates > 0 => format!("{text} · duplicated"),
        Phase::Failed(reason) => format!("{text} · {reason}"),
        _ => text,
    };
    Some(Drawn {
        id: message.id.clone(),
        curve: way(snapshot, layout, message, is_reply)?,
        is_reply: is_reply || message.is_answer,
        from_t,
        to_t,
        bounces: refused_here,
        is_lost,
        is_held,
        is_past,
        is_spotlit,
        fallbacks: message_label::fallbacks(message, is_reply),
        text,
    })
}

/// Whether the event in the spotlight is the first of the handling.
fn is_arrival(snapshot: &Snapshot, message: &Message) -> bool {
    let event = snapshot.spotlight.as_ref();
    event.is_some_and(|event| event.node == message.to) && snapshot.is_arrival_of(message)
}

/// The way of a letter from one box to another; to and fro keep to their own side.
fn between(from: Frame, to: Frame) -> Curve {
    let is_beside = to.left() >= from.right() || to.right() <= from.left();
    if is_beside {
        let (start_x, end_x, side) = if to.left() >= from.right() {
            (from.right() + 3.0, to.left() - 4.0, -9.0)
        } else {
            (from.left() - 3.0, to.right() + 4.0, 9.0)
        };
        let start = Point::new(start_x, from.middle.y + side);
        return across(start, Point::new(end_x, to.middle.y + side));
    }
    let is_below = to.middle.y > from.middle.y;
    let side = if is_below { -9.0 } else { 9.0 };
    // Where both have an edge, so that the way leads straight down or up.
    let (low, high) = (from.left().max(to.left()), from.right().min(to.right()));
    let x = (low + high) / 2.0 + side;
    let (start_y, end_y) = if is_below {
        (from.bottom() + 3.0, to.top() - 4.0)
    } else {
        (from.top() - 3.0, to.bottom() + 4.0)
    };
    down(Point::new(x, start_y), Point::new(x, end_y))
}

/// The way between a client and an object; requests and replies keep to their own side.
fn way(snapshot: &Snapshot, layout: &Layout, message: &Message, is_reply: bool) -> Option<Curve> {
    let client = layout.frame(&message.from)?;
    let frame = layout.frame(&message.to)?;
    if message.is_letter() {
        let usual = between(client, frame);
        return Some(past_others(layout, usual, client, frame, &Door::of_card(frame)));
    }
    let object = snapshot.object(&message.to)?;
    let side = if is_reply { 9.0 } else { -9.0 };
    let curve = match (message.to.object_kind()?, layout.is_narrow) {
        (ObjectKind::Lease, narrow) => to_ring(client, frame, ring_radius(layout), narrow, side),
        (ObjectKind::Server, _) => up_to(client, frame, side),
        (_, true) => {
            let end = match &object.state {
                State::Resource(resource) if !is_reply => {
                    let from = Point::new(door(client), client.middle.y);
                    gate(message, from, resource, &fence_post(resource, frame, true))
                }
                _ => Point::new(
                    door(client).clamp(frame.left() + 24.0, frame.right() - 24.0) + side,
                    frame.top() - 3.0,
                ),
            };
            down(Point::new(door(client) + side, client.bottom() + 3.0), end)
        }
        (_, false) => {
            let end = match &object.state {
                State::Resource(resource) if !is_reply => {
                    gate(message, client.middle, resource, &fence_post(resource, frame, false))
                }
                State::Resource(_) => Point::new(frame.left() - 3.0, frame.bottom() - 12.0),
                _ => Point::new(frame.left() - 4.0, frame.middle.y + side),
            };
            let start = Point::new(client.right() + 3.0, client.middle.y + side);
            below_leases(layout, across(start, end))
        }
    };
    // At a fence, and at a ring, it matters where a message arrives.
    let ends = match object.state {
        State::Resource(_) | State::Lease(_) => vec![Door::last(curve)],
        _ => Door::of_card(frame),
    };
    let curve = past_others(layout, curve, client, frame, &ends);
    let Curve([a, b, c, d]) = curve;
    Some(if is_reply { Curve([d, c, b, a]) } else { curve })
}

/// The same way, around all cards that are not its own. It ends at one of these doors.
fn past_others(layout: &Layout, usual: Curve, from: Frame, to: Frame, ends: &[Door]) -> Curve {
    let others = layout.nodes.iter().filter(|placed| placed.frame != from && placed.frame != to);
    let mut cards: Vec<Frame> = others.map(|placed| placed.frame.grown(PASSING)).collect();
    // Nor does it lead back over its own.
    cards.extend([from, to].map(|own| own.grown(-PASSING)));
    let middle = Point::new(layout.width / 2.0, layout.height / 2.0);
    let room = Frame { middle, width: layout.width, height: layout.height };
    detour::around(usual, &Door::of_card(from), ends, &cards, room)
}

/// Where messages leave and enter a card when things stand one below the other: left of
/// its note.
fn door(client: Frame) -> f64 {
    client.middle.x - client.width * 0.24
}

/// Where a request ends at the fence that it comes to: that of its key, if keys have their own.
fn gate(message: &Message, from: Point, resource: &Resource, post: &FencePost) -> Point {
    let key = message.asked.key.as_ref().map(Label::as_str);
    let is_of_key = |fence: &Fence| key.is_some() && fence.scope.strip_prefix("key/") == key;
    let nth = resource.fences.iter().position(is_of_key).unwrap_or(0);
    let mark = resource.fences.get(nth).map_or(0, |fence| fence.high_water_mark);
    let is_at_mark = message.asked.token.is_some_and(|token| token.get() == mark);
    post.gate(from, message.refused, nth, is_at_mark)
}

fn across(start: Point, end: Point) -> Curve {
    let dx = end.x - start.x;
    Curve([
        start,
        Point::new(start.x + dx * 0.45, start.y),
        Point::new(end.x - dx * 0.38, end.y),
        end,
    ])
}

/// The same way, bent down until it passes below the names of the leases between its ends.
fn below_leases(layout: &Layout, curve: Curve) -> Curve {
    let Curve([start, mut one, mut two, end]) = curve;
    let is_lease = |placed: &&Placed| placed.node.object_kind() == Some(ObjectKind::Lease);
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
        let points = (1..20).map(|nth| curve.at(f64::from(nth) / 20.0));
        let mut points = points.map(|middle| Frame { middle, width: 0.0, height: 0.0 });
        points.all(|point| !names.iter().any(|name| name.overlaps(&point)))
    };
    for _ in 0..14 {
        let bent = Curve([start, one, two, end]);
        if is_clear(&bent) {
            return bent;
        }
        one = Point::new(start.x + (one.x - start.x) * 0.9, one.y + 14.0);
        two.y += 10.0;
    }
    curve
}

fn down(start: Point, end: Point) -> Curve {
    let dy = end.y - start.y;
    Curve([
        start,
        Point::new(start.x, start.y + dy * 0.45),
        Point::new(end.x, end.y - dy * 0.4),
        end,
    ])
}

/// From the side of a client's card up to the lower edge of one above it.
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

fn to_ring(client: Frame, ring: Frame, radius: f64, is_narrow: bool, side: f64) -> Curve {
    let start = if is_narrow {
        Point::new(door(client) + side, client.top() - 3.0)
    } else {
        let is_above = client.middle.y - ring.middle.y > 120.0;
        let dy = if is_above { -client.height / 4.0 } else { 0.0 };
        Point::new(client.right() + 3.0, client.middle.y + dy + side * 0.6)
    };
    let (dx, dy) = (start.x - ring.middle.x, start.y - ring.middle.y);
    let angle = if is_narrow {
        // Into the lower half, beside the title under the ring.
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
