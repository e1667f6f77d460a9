//! Draws one row: an arrow with its label, a note, or a line of text across the diagram.

use protocol::ids::{NodeId, ObjectKind};

use super::{Entry, Grid, Held, Placed, WALL_DISTANCE};
use crate::layout::measure;
use crate::layout::shape::{Group, Rect, Shape, circle, fence};
use crate::playback::Tone;
use crate::playback::verdict::fenced_by;
use crate::sequence::{Arrow, Content, End, Loss, Note, Part, Row};
use crate::wording::round_span;

/// The space between a label and the frame.
const MARGIN: f64 = 4.0;
/// Where a line across the diagram starts, after the marks of folded rows.
const TEXT_LEFT: f64 = 18.0;
/// An arrow starts and ends this far from a lifeline, which leaves room for a bar.
const CLEARANCE: f64 = 7.0;
/// The room for a held message's three buttons.
const CONTROLS_WIDTH: f64 = 190.0;
/// The room for Deliver and the button that shows the other two.
const COLLAPSED_WIDTH: f64 = 84.0;

/// Gives `entry` its shapes and the place of its buttons.
pub(super) fn draw(grid: &Grid, row: &Row<'_>, label: &str, entry: &mut Entry) {
    let group = match &row.content {
        Content::Arrow(arrow) => draw_arrow(grid, row, arrow, label, entry),
        Content::Note(nodes, note) => draw_note(grid, row.tone, nodes, note, label),
        Content::Gap(_) => across(grid, "event gap", grid.view.width / 2.0, label),
    };
    entry.group = grid.is_visible(entry.slot).then_some(group);
}

/// The height of a row's arrow, below its label.
pub(super) fn line_y(grid: &Grid) -> f64 {
    (grid.metrics.pitch + grid.metrics.text) / 2.0 + 1.0
}

/// Truncates `text` to the frame, and returns it with its width.
fn fitted(grid: &Grid, text: &str, padding: f64) -> (String, f64) {
    let text = measure::fit(text, grid.metrics.text, grid.view.width - 2.0 * (MARGIN + padding));
    let width = measure::sans(&text, grid.metrics.text) + 2.0 * padding;
    (text, width)
}

/// The nearest middle to `x` at which something this wide is inside the frame.
fn inside(grid: &Grid, x: f64, width: f64) -> f64 {
    x.min(grid.view.width - MARGIN - width / 2.0).max(MARGIN + width / 2.0)
}

/// A label in the middle of its row, in a rounded box around `x`.
fn pill(grid: &Grid, group: &mut Group, x: f64, label: &str) {
    let (size, height) = (grid.metrics.text, grid.metrics.text + 7.0);
    let (text, width) = fitted(grid, label, size * 0.6);
    let (x, top) = (inside(grid, x, width), (grid.metrics.pitch - height) / 2.0 + 1.0);
    group.path("capsule", Rect::centered(x, top, width, height).path(height));
    group.text("label", (x, top + height / 2.0 + size * 0.35), size, text);
}

/// The row that opens the folded rows. It starts with the mark that shows where they were.
pub(super) fn fold(grid: &Grid, label: &str) -> Group {
    let (_, width) = fitted(grid, label, grid.metrics.text * 0.6);
    let mut group = across(grid, "event fold", TEXT_LEFT + width / 2.0, label);
    group.path("ellipsis", ellipsis(grid.metrics.pitch / 2.0 + 1.0));
    group
}

/// Three dots in the left margin, around `y`.
pub(super) fn ellipsis(y: f64) -> String {
    [-5.0, 0.0, 5.0].map(|offset| circle((TEXT_LEFT / 2.0, y + offset), 1.25)).concat()
}

fn across(grid: &Grid, class: &'static str, x: f64, label: &str) -> Group {
    let mut group = Group::new(class, Tone::Plain);
    let y = grid.metrics.pitch / 2.0 + 1.0;
    group.path("elision", format!("M{TEXT_LEFT} {y:.1}H{:.1}", grid.view.width - 8.0));
    pill(grid, &mut group, x, label);
    group
}

/// The name of a node whose lifeline is one of several in its column.
fn member_name(grid: &Grid, node: &NodeId) -> Option<String> {
    grid.column_of(node)?.is_shared().then(|| match node.object_kind() {
        // A name such as `three` would read as a number.
        Some(ObjectKind::Server) => format!("server {}", node.name()),
        _ => node.name().to_owned(),
    })
}

fn draw_note(grid: &Grid, tone: Tone, nodes: &[NodeId], note: &Note<'_>, label: &str) -> Group {
    let class = if matches!(note, Note::Damage(_)) { "event note damage" } else { "event note" };
    let mut group = Group::new(class, tone);
    let x = nodes.iter().map(|node| grid.x_of(node)).sum::<f64>() / nodes.len() as f64;
    match member_name(grid, &nodes[0]).filter(|_| nodes.len() == 1) {
        Some(name) => pill(grid, &mut group, x, &format!("{name}: {label}")),
        None => pill(grid, &mut group, x, label),
    }
    group
}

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

fn draw_arrow(
    grid: &Grid,
    row: &Row<'_>,
    arrow: &Arrow<'_>,
    label: &str,
    entry: &mut Entry,
) -> Group {
    let (route, y) = (Route::of(grid, arrow), line_y(grid));
    let Route { start, direction, .. } = route;
    let is_response = arrow.part == Part::Response || arrow.call.reports.is_some();
    let class = match is_response {
        _ if row.held().is_some() && grid.view.has_controls => "event arrow striped",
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
    // The label comes first, so that its backing hides no part of the arrow.
    let (x, width) = draw_label(grid, arrow, route, label, &mut group);
    let line = if arrow.part == Part::Departure || is_lost(end) { "line dashed" } else { "line" };
    group.path(line, format!("M{from:.1} {y}H{to:.1}"));
    let head = format!("M{to:.1} {y}l{:.0} -4.5v9z", -9.0 * direction);
    match end {
        End::Arrived => group.path("tip", head),
        End::Lost(_) => group.path("tip cross", cross(to, y, 4.5)),
        End::Late => {}
        End::InTransit => group.path("tip", circle((to, y), 4.0)),
        End::Held(_) => group.path("tip hollow", head),
    }
    draw_members(grid, arrow, route, &mut group);
    if is_fenced(arrow) {
        group.path("fence", fence((start, y - 12.0)));
    }
    entry.travel = Some((from, to));

    let label_end = x + direction * width / 2.0;
    if let Some(name) = bar_name(row, arrow) {
        draw_beyond(grid, route, label_end, name, &mut group);
    }
    let label = (x - width / 2.0, x + width / 2.0);
    let whole = (from.min(to).min(label.0), from.max(to).max(label.1));
    entry.held = row.held().map(|number| held(grid, &arrow.legs[0].from, number, [whole, label]));
    group
}

fn is_fenced(arrow: &Arrow<'_>) -> bool {
    arrow.part == Part::Response && arrow.legs[0].result.and_then(fenced_by).is_some()
}

/// Writes an arrow's label, and returns its middle and its width. A label starts at its sender.
/// That of a late message ends where the message has waited.
fn draw_label(
    grid: &Grid,
    arrow: &Arrow<'_>,
    route: Route,
    label: &str,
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
    let (mut x, size) = (inside(grid, x, width), grid.metrics.text);
    if grid.view.has_controls && matches!(arrow.legs[0].end, End::Held(_)) {
        x = clear_of_buttons(grid, x, width);
    }
    group.path("backing", Rect::centered(x, baseline - size + 1.0, width, size + 2.0).path(3.0));
    group.text("label", (x, baseline), size, text);
    (x, width)
}

/// Moves a held message's label off center, if neither side would have room for its buttons.
fn clear_of_buttons(grid: &Grid, x: f64, width: f64) -> f64 {
    let offset = x - grid.view.width / 2.0;
    let room = (grid.view.width - width) / 2.0 + offset.abs() - MARGIN;
    inside(grid, x + (COLLAPSED_WIDTH - room).max(0.0).ceil().copysign(offset), width)
}

/// The class and the text that explain the bar which an arrow begins or ends.
fn bar_name(row: &Row<'_>, arrow: &Arrow<'_>) -> Option<(&'static str, String)> {
    match (row.took_ms.map(round_span), arrow.legs[0].to.object_kind()) {
        (Some(took), Some(ObjectKind::Account)) => Some(("duration", format!("after {took}"))),
        (Some(took), _) => Some(("duration", format!("held for {took}"))),
        (None, _) => row.begins_doubt.then(|| ("duration doubt", "in doubt".to_owned())),
    }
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
    let mut nodes = grid.columns.iter().flat_map(|column| &column.nodes);
    let is_crossed = nodes.any(|node| (grid.x_of(node) - x).abs() < width / 2.0 + CLEARANCE);
    if !is_crossed && near <= 2.0 * CLEARANCE && inside(grid, x, width) == x {
        group.text(class, (x, y + 2.0), size, text);
    }
}

fn cross(x: f64, y: f64, r: f64) -> String {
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
            End::Lost(_) if is_fan_out => group.path("member cross", cross(x, y, 3.5)),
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

/// Places a held message's buttons. They keep clear of its whole extent if they can, and else of its
/// label. They line up at the left edge wherever they fit there.
fn held(grid: &Grid, from: &NodeId, number: u64, extents: [(f64, f64); 2]) -> Held {
    let rooms = extents.map(|(left, right)| [left - MARGIN, grid.view.width - right - MARGIN]);
    let is_collapsed = grid.metrics.is_compact || rooms[0].iter().all(|it| *it < CONTROLS_WIDTH);
    let fits = |room: &f64| *room >= controls_width(is_collapsed);
    let is_at_right = rooms.iter().find_map(|sides| sides.iter().position(fits)) == Some(1);
    Held { from: from.clone(), number, is_at_right, is_collapsed }
}

/// The room that a held message's buttons need.
pub(super) fn controls_width(is_collapsed: bool) -> f64 {
    if is_collapsed { COLLAPSED_WIDTH } else { CONTROLS_WIDTH }
}

/// Says how to read a diagram that has no rows yet, around an arrow that points down. A thumbnail has
/// no room for it.
pub(super) fn hint(grid: &Grid, ground: &mut Group) {
    let (size, x) = (grid.metrics.text, grid.view.width / 2.0);
    let height = grid.floor() - grid.metrics.head;
    if height < 5.0 * grid.metrics.pitch {
        return;
    }
    let top = grid.metrics.head + height * 0.3;
    let first =
        if grid.columns.is_empty() { "No events yet." } else { "Requests will appear as arrows." };
    let width = measure::sans(first, size).max(110.0) + 24.0;
    ground.path("backing", Rect::centered(x, top - size - 6.0, width, 2.0 * size + 76.0).path(8.0));
    ground.text("name", (x, top), size, first.to_owned());
    ground.text("name", (x, top + size + 6.0), size, "Time runs down.".to_owned());
    ground.path("time", format!("M{x:.1} {:.1}v40m-6 -7l6 7 6 -7", top + size + 18.0));
}

/// Names the band of the open step, if its first row leaves room at the right edge.
pub(super) fn name_band(grid: &Grid, first: &Entry, ground: &mut Group) {
    const NAME: &str = "This step";
    let (size, right) = (grid.metrics.text, grid.view.width - 2.0 * MARGIN);
    let left = right - measure::sans(NAME, size);
    let reaches = |shape: &Shape| matches!(shape, Shape::Text { x, text, .. } if x + measure::sans(text, size) / 2.0 + 12.0 > left);
    let is_clear = first.held.is_none()
        && first.group.as_ref().is_some_and(|it| !it.shapes.iter().any(reaches));
    if is_clear && grid.columns.last().is_some_and(|last| last.x + 12.0 < left && !last.is_shared())
    {
        ground.text(
            "name",
            ((left + right) / 2.0, grid.y_of(first.slot) + size + 2.0),
            size,
            NAME.to_owned(),
        );
    }
}

/// Brackets the messages that were sent together, and joins each late message to its departure.
pub(super) fn links(grid: &Grid, placed: &[Placed<'_, '_>]) -> Group {
    let mut links = Group::new("links", Tone::Plain);
    let y_of = |placed: &Placed<'_, '_>| grid.clip(grid.y_of(placed.slot) + line_y(grid));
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
            (None, Some(broadcast)) => {
                // A note between them shows that they did not arrive together.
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
            (None, None) => {}
        }
    }
    links
}
