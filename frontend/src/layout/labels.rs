//! Where the words of a message go: beside its way, and on nothing else.

use protocol::ids::ObjectKind;

use super::frame::{Frame, Point};
use super::measure;
use super::motion::Drawn;
use super::placement::{Layout, Placed};

/// Size of the words.
pub const SIZE: f64 = 11.5;
const HEIGHT: f64 = 21.0;
/// On a phone, a longer label would cover the neighboring arrows.
const NARROW_CHARS_MAX: usize = 24;
/// A way that is shorter has room for words only in its middle.
const SHORT_WAY: f64 = 220.0;
/// At so many points a line is looked at: closer together than words are high.
const LINE_POINTS: u32 = 48;

/// A label with its place.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedText {
    /// Its box.
    pub frame: Frame,
    /// What it says.
    pub text: String,
}

/// A place for the words of each message; `None` for one that finds no room.
pub fn place(drawn: &[Drawn], layout: &Layout, taken: &[Frame]) -> Vec<Option<PlacedText>> {
    let mut taken: Vec<Frame> = layout.nodes.iter().map(around).chain(taken.to_vec()).collect();
    // The cross of what was lost is the news.
    taken.extend(drawn.iter().filter(|one| one.is_lost).map(|one| Frame {
        middle: one.curve.at(one.to_t),
        width: 18.0,
        height: 18.0,
    }));
    let lines: Vec<Vec<Point>> = drawn.iter().map(line).collect();
    let mut placed = vec![None; drawn.len()];
    // The spotlit message is the last one and chooses first.
    for index in (0..drawn.len()).rev() {
        let others = lines.iter().enumerate().filter(|(other, _)| *other != index);
        let others: Vec<&[Point]> = others.map(|(_, line)| line.as_slice()).collect();
        // Between the lines of others, if there is such a place.
        let found = find(&drawn[index], layout, &taken, &others)
            .or_else(|| find(&drawn[index], layout, &taken, &[]));
        if let Some(found) = &found {
            taken.push(found.frame);
        }
        placed[index] = found;
    }
    placed
}

/// The points of a message's line, as far as it is drawn.
fn line(drawn: &Drawn) -> Vec<Point> {
    (0..=LINE_POINTS)
        .map(|nth| drawn.curve.at(drawn.to_t * f64::from(nth) / f64::from(LINE_POINTS)))
        .collect()
}

/// A node with its title and notes.
fn around(node: &Placed) -> Frame {
    let frame = node.frame;
    let (above, below, left) = match node.node.object_kind() {
        Some(ObjectKind::Lease) => (24.0, 32.0, 0.0),
        Some(ObjectKind::Resource) if frame.height < 118.0 => (44.0, 4.0, 0.0),
        Some(ObjectKind::Resource) => (4.0, 24.0, 60.0),
        Some(ObjectKind::Shard) => (4.0, 24.0, 0.0),
        Some(_) => (4.0, 4.0, 0.0),
        None => (4.0, 20.0, 0.0),
    };
    let middle = Point::new(frame.middle.x - left / 2.0, frame.middle.y + (below - above) / 2.0);
    Frame { middle, width: frame.width + left + 8.0, height: frame.height + above + below }
}

fn find(drawn: &Drawn, layout: &Layout, taken: &[Frame], lines: &[&[Point]]) -> Option<PlacedText> {
    const SHARES: [f64; 7] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.28, 0.74];
    let texts = [&drawn.text].into_iter().chain(&drawn.fallbacks);
    for text in texts.filter(|text| !layout.is_narrow || text.chars().count() <= NARROW_CHARS_MAX) {
        let width = measure::mono(text, SIZE) + 16.0;
        // A message under way has its words behind its head, if its way is long enough for both.
        let (start, end) = (drawn.curve.at(0.0), drawn.curve.at(1.0));
        let is_short = (end.x - start.x).hypot(end.y - start.y) < SHORT_WAY;
        let reach = if drawn.to_t < 0.9 && !is_short { drawn.to_t * 0.86 } else { 1.0 };
        for share in SHARES.map(|share| share * reach) {
            for (dx, dy) in offsets(layout.is_narrow, width) {
                let on = drawn.curve.at(share);
                // Between two cards there is room only in the middle.
                let on = if is_short { Point::new((start.x + end.x) / 2.0, on.y) } else { on };
                let half = width / 2.0 + 4.0;
                let x = (on.x + dx).clamp(half, (layout.width - half).max(half));
                let frame = Frame { middle: Point::new(x, on.y + dy), width, height: HEIGHT };
                let is_inside = frame.top() > 2.0 && frame.bottom() < layout.height - 2.0;
                let is_free = || !taken.iter().any(|other| other.overlaps(&frame));
                let is_crossed = || lines.iter().any(|line| line.iter().any(|at| frame.has(*at)));
                if is_inside && is_free() && !is_crossed() {
                    return Some(PlacedText { frame, text: text.clone() });
                }
            }
        }
    }
    None
}

fn offsets(is_narrow: bool, width: f64) -> Vec<(f64, f64)> {
    if is_narrow {
        let aside = width / 2.0 + 6.0;
        return vec![(0.0, 0.0), (aside, 0.0), (-aside, 0.0)];
    }
    vec![(0.0, 0.0), (0.0, -16.0), (0.0, 16.0), (0.0, -30.0), (0.0, 30.0)]
}
