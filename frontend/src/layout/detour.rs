//! A way around the cards that stand between two others.

use super::curve::Curve;
use super::frame::{Frame, Point};

/// How far a way swings out from either end, as shares of the distance between them.
const REACHES: [f64; 4] = [0.1, 0.3, 0.55, 0.9];
/// At how many points a way is looked at.
const N_POINTS: u32 = 28;

/// Where a way may begin or end, and in which direction it leaves the card there.
#[derive(Clone, Copy, Debug)]
pub(super) struct Door {
    at: Point,
    out: Point,
}

impl Door {
    /// The one at which a way ends already.
    pub(super) fn last(Curve([.., from, at]): Curve) -> Self {
        let (dx, dy) = (from.x - at.x, from.y - at.y);
        let length = dx.hypot(dy).max(1.0);
        Self { at, out: Point::new(dx / length, dy / length) }
    }

    /// Three in each edge of a card.
    pub(super) fn of_card(card: Frame) -> Vec<Self> {
        let door = |x, y, dx, dy| Self { at: Point::new(x, y), out: Point::new(dx, dy) };
        let doors = [0.0, -0.3, 0.3].map(|aside| {
            let (x, y) = (card.middle.x + aside * card.width, card.middle.y + aside * card.height);
            [
                door(card.right() + 4.0, y, 1.0, 0.0),
                door(card.left() - 4.0, y, -1.0, 0.0),
                door(x, card.bottom() + 4.0, 0.0, 1.0),
                door(x, card.top() - 4.0, 0.0, -1.0),
            ]
        });
        doors.into_iter().flatten().collect()
    }
}

/// The usual way if it is clear of all cards, else the shortest one that is. Where there is none, a
/// line over a card says more than no line.
pub(super) fn around(
    usual: Curve,
    starts: &[Door],
    ends: &[Door],
    cards: &[Frame],
    room: Frame,
) -> Curve {
    if is_clear(&usual, cards, room) {
        return usual;
    }
    let ways = starts.iter().flat_map(|start| ends.iter().map(move |end| (start, end)));
    let reaches = || REACHES.iter().flat_map(|one| REACHES.iter().map(move |other| (one, other)));
    let ways = ways.flat_map(|(start, end)| {
        reaches().map(move |(one, other)| between(start, end, *one, *other))
    });
    let clear = ways.filter(|way| is_clear(way, cards, room));
    clear.min_by(|one, other| length(one).total_cmp(&length(other))).unwrap_or(usual)
}

fn between(start: &Door, end: &Door, from_start: f64, from_end: f64) -> Curve {
    let distance = (end.at.x - start.at.x).hypot(end.at.y - start.at.y);
    let pull = |door: &Door, reach: f64| {
        let reach = distance * reach;
        Point::new(door.at.x + door.out.x * reach, door.at.y + door.out.y * reach)
    };
    Curve([start.at, pull(start, from_start), pull(end, from_end), end.at])
}

fn points(way: &Curve) -> impl Iterator<Item = Point> {
    (0..=N_POINTS).map(|nth| way.at(f64::from(nth) / f64::from(N_POINTS)))
}

/// Whether it crosses no card and stays in the picture.
pub(super) fn is_clear(way: &Curve, cards: &[Frame], room: Frame) -> bool {
    points(way).all(|middle| {
        let point = Frame { middle, width: 0.0, height: 0.0 };
        room.overlaps(&point) && !cards.iter().any(|card| card.overlaps(&point))
    })
}

fn length(way: &Curve) -> f64 {
    let points: Vec<Point> = points(way).collect();
    points.windows(2).map(|two| (two[1].x - two[0].x).hypot(two[1].y - two[0].y)).sum()
}
