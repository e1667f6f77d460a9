//! Places each message's label beside its path, clear of nodes and other labels.

use protocol::ids::{NodeId, ObjectKind};

use super::frame::{Frame, Point};
use super::measure;
use super::motion::MessagePath;
use super::placement::{Layout, Placed, ring_title};

const HEIGHT: f64 = 21.0;
/// On a phone, a longer label would cover the neighboring arrows.
const NARROW_CHARS_MAX: usize = 24;
/// A shorter path fits a label only at its midpoint.
const SHORT_PATH: f64 = 220.0;
/// The number of samples along a path, enough that a label cannot fit between two of them.
const LINE_POINTS: u32 = 48;

const ARROWHEAD_LENGTH: f64 = 8.0;
/// Hiding an arrowhead is as bad as hiding this many samples of a line.
const ARROWHEAD_COST: f64 = 6.0;
const STRANGER_DISTANCE: f64 = 28.0;
const STRANGER_COST: f64 = 5.0;

/// The width that a number adds to its label.
pub const NUMBER_WIDTH: f64 = 21.0;

/// A positioned label.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedText {
    pub frame: Frame,
    /// Empty if only the number fits.
    pub text: String,
}

/// Places one label per path, avoiding the nodes and the frames of other `text`. An entry is `None` if
/// no label fits.
pub fn place(paths: &[MessagePath], layout: &Layout, text: &[Frame]) -> Vec<Option<PlacedText>> {
    let mut occupied: Vec<Frame> = layout
        .nodes
        .iter()
        .map(|node| node_bounds(node, layout))
        .chain(layout.nodes.iter().filter(|node| layout.is_ring(&node.node)).map(ring_title))
        .chain(text.to_vec())
        .collect();
    // Never cover the cross that marks a lost or rejected message.
    occupied.extend(paths.iter().filter(|path| path.is_lost || path.bounces).map(|path| Frame {
        middle: path.curve.at(path.to_t),
        width: 18.0,
        height: 18.0,
    }));
    let lines: Vec<Vec<Point>> = paths.iter().map(line).collect();
    let mut placed: Vec<Option<PlacedText>> = vec![None; paths.len()];
    // Iterate in reverse, so that the spotlit message, which is last, is placed first.
    for (index, path) in paths.iter().enumerate().rev() {
        let strangers = strangers(path, layout);
        let cost = |frame: Frame| {
            // A held message's label is its button, and a cause needs its number.
            let is_optional = !path.is_held && !path.is_cause && path.note_on.is_none();
            if is_optional
                && lines[index].iter().all(|at| frame.grown(ARROWHEAD_LENGTH).contains(*at))
            {
                return f64::INFINITY;
            }
            let is_beside_stranger = strangers.iter().any(|card| card.overlaps(&frame));
            ambiguity(frame, &lines, index) + if is_beside_stranger { STRANGER_COST } else { 0.0 }
        };
        // On a crowded path, a value matters more than a clear background.
        let mut texts = [&path.text].into_iter().chain(&path.fallbacks);
        let mut found = texts.find_map(|text| find(path, text, layout, &occupied, &cost));
        // A note on an arrow, or between two nodes, has to say which node it is about.
        if let (Some(node), Some(note)) = (&path.note_on, &found)
            && cost(note.frame) > 0.0
        {
            let named = format!("{}: {}", node.name(), note.text);
            found = find(path, &named, layout, &occupied, &cost).or(found);
        }
        if found.is_none() && path.is_cause {
            found = find(path, "", layout, &occupied, &cost).or_else(|| {
                // A number may crowd the space around a node, but not cover the node or its fence.
                let labels = placed.iter().flatten().map(|label| label.frame);
                let solid: Vec<_> = layout
                    .nodes
                    .iter()
                    .map(|node| match node.node.object_kind() {
                        Some(ObjectKind::Resource) => node_bounds(node, layout),
                        _ => node.frame,
                    })
                    .chain(labels)
                    .chain(text.iter().copied())
                    .collect();
                let at_sender = MessagePath {
                    note_on: nearest_node(layout, path.curve.at(0.0)),
                    ..path.clone()
                };
                find(path, "", layout, &solid, &cost)
                    .or_else(|| find(&at_sender, "", layout, &solid, &cost))
            });
        }
        if let Some(found) = &found {
            occupied.push(found.frame);
        }
        placed[index] = found;
    }
    placed
}

/// The space around each node that `path` is not about. A label there would seem to be that node's.
fn strangers(path: &MessagePath, layout: &Layout) -> Vec<Frame> {
    let ends = [0.0, 1.0].map(|t| path.curve.at(t));
    let others = layout.nodes.iter().map(|node| node.frame.grown(STRANGER_DISTANCE));
    others.filter(|frame| !ends.iter().any(|end| frame.contains(*end))).collect()
}

fn nearest_node(layout: &Layout, point: Point) -> Option<NodeId> {
    let found = layout.nodes.iter().find(|node| node.frame.grown(12.0).contains(point))?;
    Some(found.node.clone())
}

/// Samples the drawn part of a path. A note has none.
fn line(path: &MessagePath) -> Vec<Point> {
    (0..=LINE_POINTS)
        .filter(|_| path.note_on.is_none())
        .map(|index| path.curve.at(path.to_t * f64::from(index) / f64::from(LINE_POINTS)))
        .collect()
}

/// The area of a node, including its title and notes.
fn node_bounds(node: &Placed, layout: &Layout) -> Frame {
    let frame = node.frame;
    let (above, below, left) = match node.node.object_kind() {
        _ if layout.is_ring(&node.node) => (26.0, 30.0, 0.0),
        Some(ObjectKind::Resource) if layout.is_narrow => (44.0, 2.0, 0.0),
        Some(ObjectKind::Resource) => (2.0, 2.0, 64.0),
        Some(_) => (2.0, 2.0, 0.0),
        None => (2.0, 22.0, 0.0),
    };
    let middle = Point::new(frame.middle.x - left / 2.0, frame.middle.y + (below - above) / 2.0);
    Frame { middle, width: frame.width + left + 4.0, height: frame.height + above + below }
}

/// Finds the free position for `text` with the lowest finite `cost`.
fn find(
    path: &MessagePath,
    text: &str,
    layout: &Layout,
    occupied: &[Frame],
    cost: &dyn Fn(Frame) -> f64,
) -> Option<PlacedText> {
    if layout.is_narrow && text.chars().count() > NARROW_CHARS_MAX {
        return None;
    }
    let text_width = if text.is_empty() { 0.0 } else { measure::sans(text, measure::TEXT) + 12.0 };
    let width = text_width + path.number.map_or(0.0, |_| NUMBER_WIDTH);
    let candidates = match &path.note_on {
        Some(node) => around_node(layout.frame(node)?, width),
        None => along_path(path, layout.is_narrow, width),
    };
    let half = width / 2.0 + 4.0;
    let frames = candidates.into_iter().map(|point| {
        let middle = Point::new(point.x.clamp(half, (layout.width - half).max(half)), point.y);
        Frame { middle, width, height: HEIGHT }
    });
    let free = frames.filter(|frame| {
        frame.top() > 2.0
            && frame.bottom() < layout.height - 2.0
            && !occupied.iter().any(|other| other.overlaps(frame))
    });
    let mut best: Option<(Frame, f64)> = None;
    for frame in free {
        let own = cost(frame);
        if own < best.map_or(f64::INFINITY, |(_, lowest)| lowest) {
            best = Some((frame, own));
        }
        if own == 0.0 {
            break;
        }
    }
    best.map(|(frame, _)| PlacedText { frame, text: text.to_owned() })
}

/// How hard a label at `frame` is to match with `lines[own]`: it should touch that line, and hide
/// no other line and no arrowhead.
fn ambiguity(frame: Frame, lines: &[Vec<Point>], own: usize) -> f64 {
    let distance = |at: &Point| {
        let across = (at.x - frame.middle.x).abs() - frame.width / 2.0;
        across.max((at.y - frame.middle.y).abs() - frame.height / 2.0).max(0.0)
    };
    let mut cost = lines[own].iter().map(distance).reduce(f64::min).unwrap_or(0.0) / 2.0;
    for (index, line) in lines.iter().enumerate() {
        if index != own {
            cost += line.iter().filter(|at| frame.contains(**at)).count() as f64;
        }
        if line.last().is_some_and(|tip| distance(tip) < ARROWHEAD_LENGTH) {
            cost += ARROWHEAD_COST;
        }
    }
    cost
}

/// The possible centers of a note: above its node, beside it, or below it.
fn around_node(node: Frame, width: f64) -> Vec<Point> {
    let Point { x, y } = node.middle;
    let across = [x, node.left() + width / 2.0, node.right() - width / 2.0];
    let row = |y: f64| across.map(|x| Point::new(x, y));
    let aside = (node.width + width) / 2.0 + 6.0;
    let sides = [node.top() + 12.0, y, node.bottom() - 12.0]
        .map(|y| [x + aside, x - aside].map(|x| Point::new(x, y)));
    let (above, below) = (node.top() - HEIGHT / 2.0 - 3.0, node.bottom() + HEIGHT / 2.0 + 3.0);
    let near = row(above).into_iter().chain(row(below)).chain(sides.into_iter().flatten());
    near.chain([above - HEIGHT - 3.0, below + HEIGHT + 1.0].into_iter().flat_map(row)).collect()
}

/// The possible centers of a message's label.
fn along_path(path: &MessagePath, is_narrow: bool, width: f64) -> Vec<Point> {
    const FRACTIONS: [f64; 11] = [0.5, 0.42, 0.58, 0.34, 0.66, 0.26, 0.74, 0.18, 0.82, 0.1, 0.9];
    // Keep an in-flight message's label behind its tip, if the path is long enough for both.
    let (start, end) = (path.curve.at(0.0), path.curve.at(1.0));
    let is_short = (end.x - start.x).hypot(end.y - start.y) < SHORT_PATH;
    let reach = if path.to_t < 0.9 && !is_short { path.to_t * 0.86 } else { 1.0 };
    let points = FRACTIONS.map(|t| path.curve.at(t * reach));
    let mut candidates = Vec::new();
    // A label on its own line cannot be mistaken for its neighbor's.
    for (dx, dy) in offsets(is_narrow, width) {
        candidates.extend(points.map(|point| Point::new(point.x + dx, point.y + dy)));
        // Between adjacent cards, a label fits only in the middle.
        if is_short {
            candidates
                .extend(points.map(|point| Point::new((start.x + end.x) / 2.0 + dx, point.y + dy)));
        }
    }
    candidates
}

fn offsets(is_narrow: bool, width: f64) -> Vec<(f64, f64)> {
    if is_narrow {
        let aside = width / 2.0 + 6.0;
        return vec![(0.0, 0.0), (aside, 0.0), (-aside, 0.0), (0.0, -12.0), (0.0, 12.0)];
    }
    vec![(0.0, 0.0), (0.0, -16.0), (0.0, 16.0), (0.0, -30.0), (0.0, 30.0)]
}
