//! Draws a message: its arrow, its label, what stands beside them, and the lines that join arrows.

use protocol::ids::ObjectKind;

use super::text::{fitted, inside, member_name, pill_width};
use super::{Entry, Grid, Metrics, Placed, WALL_DISTANCE, held};
use crate::diagram::layout::measure;
use crate::diagram::layout::shape::{Group, Rect, circle, fence};
use crate::diagram::sequence::labels::bar_name;
use crate::diagram::sequence::{Arrow, End, Loss, Part, Row};
use crate::playback::Tone;
use crate::playback::verdict::fenced_by;

/// An arrow starts and ends this far from a lifeline, which leaves room for a bar.
const CLEARANCE: f64 = 8.0;
/// Half the width of the cross that ends a lost message.
const CROSS_RADIUS: f64 = 3.5;

/// Where an arrow runs. `direction` is 1 to the right, and -1 to the left.
#[derive(Clone, Copy)]
struct Route {
    start: f64,
    /// The first lifeline that the arrow is meant for.
    target: f64,
    direction: f64,
}

impl Route {
    fn of(grid: &Grid, arrow: &Arrow<'_>) -> Self {
        let first = &arrow.legs[0];
        let direction = (grid.x_of(&first.to) - grid.x_of(&first.from)).signum();
        let foremost = |ends: Vec<f64>| {
            ends.into_iter().min_by(|a, b| (a * direction).total_cmp(&(b * direction)))
        };
        Self {
            start: foremost(arrow.legs.iter().map(|leg| grid.x_of(&leg.from)).collect())
                .unwrap_or_default(),
            target: foremost(arrow.legs.iter().map(|leg| grid.x_of(&leg.to)).collect())
                .unwrap_or_default(),
            direction,
        }
    }

    /// The point this far before the target, or halfway if the lifelines are close.
    fn before_target(self, distance: f64) -> f64 {
        self.target - self.direction * distance.min((self.target - self.start).abs() / 2.0)
    }

    /// Where a message waits while it is held or delayed.
    fn waiting_place(self, grid: &Grid) -> f64 {
        self.before_target(grid.columns[0].width * 0.3)
    }
}

pub(super) fn draw(
    grid: &Grid,
    row: &Row<'_>,
    arrow: &Arrow<'_>,
    (label, change): (&str, Option<&str>),
    entry: &mut Entry,
) -> Group {
    let (route, has_buttons) = (Route::of(grid, arrow), held::has_buttons(grid, row));
    let y = if has_buttons { held::line_y(grid) } else { line_y(grid) };
    let Route { start, direction, .. } = route;
    let is_response = arrow.part == Part::Response || arrow.call.reports.is_some();
    let class = match is_response {
        _ if has_buttons => "event arrow striped",
        true => "event arrow response",
        false => "event arrow",
    };
    let mut group = Group::new(class, row.tone);
    let is_lost = |end: End| matches!(end, End::Lost(_));
    let end = arrow
        .legs
        .iter()
        .map(|leg| leg.end)
        .find(|end| !is_lost(*end))
        .unwrap_or(arrow.legs[0].end);
    let from = if arrow.departure.is_some() {
        route.waiting_place(grid)
    } else {
        start + direction * CLEARANCE
    };
    let to = match end {
        End::Arrived => route.before_target(CLEARANCE),
        End::InTransit if arrow.part == Part::Request => route.before_target(2.0 * CLEARANCE),
        End::InTransit | End::Held(_) | End::Late => route.waiting_place(grid),
        End::Lost(Loss::Down | Loss::Unreachable) => route.before_target(WALL_DISTANCE + 9.0),
        End::Lost(_) => route.waiting_place(grid),
    };
    let (from, to) =
        if has_buttons { held::make_room(grid, (from, to), direction) } else { (from, to) };
    // The label comes first, so that its backing hides no part of the arrow.
    let (x, width) = draw_label(grid, arrow, route, label, is_lost(end).then_some(to), &mut group);
    let line = if arrow.part == Part::Departure || is_lost(end) { "line dashed" } else { "line" };
    group.path(line, format!("M{from:.1} {y}H{to:.1}"));
    let head = format!("M{to:.1} {y}l{:.0} -4.5v9z", -9.0 * direction);
    match end {
        End::Arrived => group.path("tip", head),
        End::Lost(_) => group.path("tip cross", cross(to, y)),
        End::Late => {}
        End::InTransit => group.path("tip", circle((to, y), 4.0)),
        End::Held(_) => group.path("tip hollow", head),
    }
    draw_members(grid, arrow, route, &mut group);
    if is_fenced(arrow) {
        // It reaches up to the row of the request, whose arrow ends at its first picket.
        let scale = grid.metrics.text / 6.0;
        let x = inside(grid, start - direction * (12.0 * scale - CLEARANCE), 24.0 * scale);
        group.path("fence", fence((x, y + 3.0 - 9.0 * scale), scale));
    }
    entry.travel = Some((from, to));

    let label_end = x + direction * width / 2.0;
    match (change, bar_name(row, arrow)) {
        (Some(change), _) => draw_change(grid, route, change, &mut group),
        (None, Some(name)) => draw_beyond(grid, route, label_end, name, &mut group),
        (None, None) => {}
    }
    if has_buttons {
        entry.held = held::place(grid, row, (from, to), grid.shows(entry));
    }
    group
}

fn is_fenced(arrow: &Arrow<'_>) -> bool {
    arrow.part == Part::Response && arrow.legs[0].result.and_then(fenced_by).is_some()
}

/// Writes an arrow's label, and returns its middle and its width. A label starts at its sender.
/// That of a late message ends where the message has waited. A label that reaches the cross at
/// `cross_x` moves up.
fn draw_label(
    grid: &Grid,
    arrow: &Arrow<'_>,
    route: Route,
    label: &str,
    cross_x: Option<f64>,
    group: &mut Group,
) -> (f64, f64) {
    let (text, width) = fitted(grid, &with_members(grid, arrow, label), 3.0);
    let (Route { target, direction, .. }, sender) = (route, &arrow.legs[0].from);
    let (x, baseline) = match arrow.departure {
        Some(_) => {
            (route.waiting_place(grid) - direction * (width / 2.0 + 2.0), line_y(grid) + 1.0)
        }
        None => {
            // These positions grow in the arrow's direction.
            let members = grid.column_of(sender).into_iter().flat_map(|column| &column.nodes);
            let start = members.map(|node| grid.x_of(node) * direction).fold(f64::MIN, f64::max);
            let mut end = start + width + if is_fenced(arrow) { 14.0 } else { 10.0 };
            // A coordinator that sends has no bar for a long label to hide, but its target has.
            if sender.object_kind() == Some(ObjectKind::Transaction) {
                end = end.min(target * direction - CLEARANCE - 2.0);
            }
            ((end - width / 2.0) * direction, line_y(grid) - 6.0)
        }
    };
    let (x, size) = (inside(grid, x, width), grid.metrics.text);
    let reaches_cross = cross_x.is_some_and(|it| (it - x).abs() < width / 2.0 + CROSS_RADIUS);
    let baseline = if reaches_cross { line_y(grid) - CROSS_RADIUS - 4.5 } else { baseline };
    group.path("backing", Rect::centered(x, baseline - size + 1.0, width, size + 2.0).path(3.0));
    group.text("label", (x, baseline), size, text);
    (x, width)
}

/// Writes `text` beyond an arrow's target, if it fits between the label and the next lifeline.
fn draw_beyond(
    grid: &Grid,
    Route { target, direction, .. }: Route,
    label_end: f64,
    (class, text): (&'static str, String),
    group: &mut Group,
) {
    let (size, y) = (grid.metrics.text, line_y(grid));
    let width = measure::sans(&text, size);
    let near = ((label_end - target) * direction + 4.0).max(CLEARANCE + 6.0);
    let x = target + direction * (near + width / 2.0);
    if near <= 2.0 * CLEARANCE && is_between_lifelines(grid, x, width) {
        group.text(class, (x, y + 1.5), size, text);
    }
}

fn is_between_lifelines(grid: &Grid, x: f64, width: f64) -> bool {
    let mut nodes = grid.columns.iter().flat_map(|column| &column.nodes);
    inside(grid, x, width) == x
        && nodes.all(|node| (grid.x_of(node) - x).abs() >= width / 2.0 + CLEARANCE)
}

/// The middle of a change this wide, beside the lifeline that its request reaches.
fn change_x(Route { target, direction, .. }: Route, width: f64) -> f64 {
    target + direction * (CLEARANCE + 1.0 + width / 2.0)
}

/// Whether `change` fits between the target of the labeled arrow and the next lifeline.
pub(super) fn has_room_beyond(grid: &Grid, arrow: &Arrow<'_>, label: &str, change: &str) -> bool {
    let (route, width) = (Route::of(grid, arrow), pill_width(grid, change));
    let (x, mut labeled) = (change_x(route, width), Group::default());
    draw_label(grid, arrow, route, label, None, &mut labeled);
    is_between_lifelines(grid, x, width) && !labeled.has_text_in(x - width / 2.0..x + width / 2.0)
}

/// A tag that hangs on the target's lifeline, level with the arrow.
fn draw_change(grid: &Grid, route: Route, change: &str, group: &mut Group) {
    let (size, width) = (grid.metrics.text, pill_width(grid, change));
    let (x, height) = (inside(grid, change_x(route, width), width), size + 7.0);
    let y = line_y(grid).min(grid.metrics.pitch - height / 2.0);
    group.path("tag", format!("M{:.1} {y:.1}H{x:.1}", route.target));
    group.path("tag", Rect::centered(x, y - height / 2.0, width, height).path(height));
    group.text("change", (x, y + size * 0.35), size, change.to_owned());
}

fn cross(x: f64, y: f64) -> String {
    let r = CROSS_RADIUS;
    format!("M{:.1} {:.1}l{d} {d}m0 -{d}l-{d} {d}", x - r, y - r, d = 2.0 * r)
}

/// Marks each member of a quorum that sent or got the message with a dot, and each that it never
/// reached with a cross.
fn draw_members(grid: &Grid, arrow: &Arrow<'_>, route: Route, group: &mut Group) {
    let y = line_y(grid);
    let is_fan_out = arrow.legs.iter().any(|leg| leg.to != arrow.legs[0].to);
    for leg in arrow.legs.iter().filter(|_| arrow.legs.len() > 1) {
        let x = grid.x_of(if is_fan_out { &leg.to } else { &leg.from });
        match leg.end {
            End::Lost(_) if is_fan_out => group.path("member cross", cross(x, y)),
            _ => group.path("member", circle((x, y), 3.0)),
        }
        if is_fan_out && leg.end == End::Arrived {
            group.path("line", format!("M{:.1} {y}H{x:.1}", route.target));
        }
    }
}

/// Names the sender or the recipient, if the arrow alone does not show which member it is.
fn with_members(grid: &Grid, arrow: &Arrow<'_>, label: &str) -> String {
    let [leg] = arrow.legs.as_slice() else { return label.to_owned() };
    match (member_name(grid, &leg.from), member_name(grid, &leg.to)) {
        (Some(from), Some(to)) => format!("{from} to {to}: {label}"),
        (Some(from), None) => format!("{from}: {label}"),
        (None, Some(to)) => format!("to {to}: {label}"),
        (None, None) => label.to_owned(),
    }
}

/// Brackets the messages that were sent together, and joins each late message to its departure.
pub(super) fn links(grid: &Grid, placed: &[Placed<'_, '_>]) -> Group {
    let mut links = Group::new("links", Tone::Plain);
    let y_of = |placed: &Placed<'_, '_>| grid.y_in(placed.slot, line_y(grid));
    for (position, own) in placed.iter().enumerate() {
        let Some(arrow) = own.row.arrow() else { continue };
        let mut earlier = placed[..position].iter().rev();
        let route = Route::of(grid, arrow);
        let to = y_of(own);
        match (arrow.departure, arrow.broadcast()) {
            (Some(index), _) => {
                let is_departure = |it: &&Placed<'_, '_>| {
                    it.row.index == index
                        && it.row.arrow().is_some_and(|it| it.part == Part::Departure)
                };
                let from = earlier.find(is_departure).map_or(grid.metrics.head, y_of);
                if from < to {
                    let x = route.waiting_place(grid);
                    links.path("waiting", format!("M{x:.1} {from:.1}V{to:.1}"));
                }
            }
            (None, Some(broadcast)) if grid.is_visible(own.slot) => {
                // A note between them shows that they did not arrive together.
                let earlier = earlier.take_while(|it| grid.is_visible(it.slot));
                let mut arrows = earlier.map_while(|it| Some((y_of(it), it.row.arrow()?)));
                let sibling = arrows.find(|(_, other)| other.broadcast() == Some(broadcast));
                if let Some((from, sibling)) = sibling.filter(|(from, _)| *from < to) {
                    let x = route.start;
                    let [top, bottom] =
                        [Route::of(grid, sibling), route].map(|it| x + it.direction * CLEARANCE);
                    let d = format!("M{top:.1} {from:.1}H{x:.1}V{to:.1}H{bottom:.1}");
                    links.path("bracket", d);
                    // Without these dots, two opposite arrows would read as one between their targets.
                    links.path("member", [from, to].map(|y| circle((x, y), 3.5)).concat());
                }
            }
            (None, _) => {}
        }
    }
    links
}

/// Puts a client's letter at the start of its request, unless the label is there.
pub(super) fn sign(grid: &Grid, row: &Row<'_>, group: &mut Group) {
    let (sender, size) = (row.nodes()[0], grid.metrics.text);
    let (x, r) = (grid.x_of(sender), size / 2.0 + 1.5);
    let y = line_y(grid).min(grid.metrics.pitch - r + 1.0);
    if let Some(badge) = grid.column_of(sender).and_then(|column| column.badge)
        && !group.has_text_in(x - r..x + r)
    {
        group.path("disc", circle((x, y), r));
        group.text("initial", (x, y + size * 0.33), size, badge.letter.into());
    }
}

/// The height of a row's arrow, below its label.
pub(super) fn line_y(grid: &Grid) -> f64 {
    let Metrics { pitch, text, .. } = grid.metrics;
    ((pitch + text) / 2.0 + 1.0).min(pitch - 4.5)
}
