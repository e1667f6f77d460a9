//! Reroutes a message path around the cards between its endpoints.

use super::curve::Curve;
use super::frame::{Frame, Point};

/// Candidate control point distances, as fractions of the distance between the endpoints.
const REACHES: [f64; 4] = [0.1, 0.3, 0.55, 0.9];
/// The number of segments into which a curve is divided for collision and length checks.
const N_POINTS: u32 = 28;

/// A point where a path can attach to a card, and the outward direction there.
#[derive(Clone, Copy, Debug)]
pub(super) struct Anchor {
    at: Point,
    out: Point,
}

impl Anchor {
    pub(super) fn new(at: Point, out: Point) -> Self {
        Self { at, out }
    }

    /// The anchor at which a curve already ends.
    pub(super) fn from_curve_end(Curve([.., from, at]): Curve) -> Self {
        let (dx, dy) = (from.x - at.x, from.y - at.y);
        let length = dx.hypot(dy).max(1.0);
        Self { at, out: Point::new(dx / length, dy / length) }
    }

    /// The anchor itself, and the same point with its direction turned to either side.
    pub(super) fn fanned(self) -> [Self; 3] {
        let Point { x, y } = self.out;
        [(1.0, 0.0), (0.5, 0.866), (0.5, -0.866)].map(|(cos, sin)| Self {
            at: self.at,
            out: Point::new(x * cos - y * sin, x * sin + y * cos),
        })
    }

    /// Three anchors on each edge of a card.
    pub(super) fn on_card(card: Frame) -> Vec<Self> {
        let anchor = |x, y, dx, dy| Self { at: Point::new(x, y), out: Point::new(dx, dy) };
        let anchors = [0.0, -0.3, 0.3].map(|offset| {
            let (x, y) =
                (card.middle.x + offset * card.width, card.middle.y + offset * card.height);
            [
                anchor(card.right() + 4.0, y, 1.0, 0.0),
                anchor(card.left() - 4.0, y, -1.0, 0.0),
                anchor(x, card.bottom() + 4.0, 0.0, 1.0),
                anchor(x, card.top() - 4.0, 0.0, -1.0),
            ]
        });
        anchors.into_iter().flatten().collect()
    }
}

/// Returns `direct` if it avoids all cards, or else the shortest candidate that does. If none does,
/// returns `direct`, because a line over a card is better than no line.
pub(super) fn around(
    direct: Curve,
    starts: &[Anchor],
    ends: &[Anchor],
    cards: &[Frame],
    bounds: Frame,
) -> Curve {
    if is_clear(&direct, cards, bounds) {
        return direct;
    }
    let candidates = starts.iter().flat_map(|start| ends.iter().map(move |end| (start, end)));
    let reaches = || REACHES.iter().flat_map(|a| REACHES.iter().map(move |b| (a, b)));
    let candidates = candidates
        .flat_map(|(start, end)| reaches().map(move |(a, b)| between(start, end, *a, *b)));
    let clear = candidates.filter(|curve| is_clear(curve, cards, bounds));
    clear.min_by(|a, b| length(a).total_cmp(&length(b))).unwrap_or(direct)
}

/// An S-curve between two anchors, which stays between them.
pub(super) fn direct(start: &Anchor, end: &Anchor) -> Curve {
    let (dx, dy) = (end.at.x - start.at.x, end.at.y - start.at.y);
    let reach = |anchor: &Anchor| {
        0.42 * (dx * anchor.out.x + dy * anchor.out.y).abs() / dx.hypot(dy).max(1.0)
    };
    between(start, end, reach(start), reach(end))
}

fn between(start: &Anchor, end: &Anchor, from_start: f64, from_end: f64) -> Curve {
    let distance = (end.at.x - start.at.x).hypot(end.at.y - start.at.y);
    let pull = |anchor: &Anchor, reach: f64| {
        let reach = distance * reach;
        Point::new(anchor.at.x + anchor.out.x * reach, anchor.at.y + anchor.out.y * reach)
    };
    Curve([start.at, pull(start, from_start), pull(end, from_end), end.at])
}

fn points(curve: &Curve) -> impl Iterator<Item = Point> {
    (0..=N_POINTS).map(|index| curve.at(f64::from(index) / f64::from(N_POINTS)))
}

/// Whether `curve` avoids all cards and stays within `bounds`.
pub(super) fn is_clear(curve: &Curve, cards: &[Frame], bounds: Frame) -> bool {
    points(curve).all(|middle| {
        let point = Frame { middle, width: 0.0, height: 0.0 };
        bounds.overlaps(&point) && !cards.iter().any(|card| card.overlaps(&point))
    })
}

fn length(curve: &Curve) -> f64 {
    let points: Vec<Point> = points(curve).collect();
    points.windows(2).map(|pair| (pair[1].x - pair[0].x).hypot(pair[1].y - pair[0].y)).sum()
}
