//! Draws one row: an arrow with its label, a note, or a line of text across the diagram.

use protocol::ids::{NodeId, ObjectKind};

use super::{Entry, Grid, Held, Placed};
use crate::layout::measure;
use crate::layout::shape::{Group, Rect, Shape, circle, fence};
use crate::playback::Tone;
use crate::sequence::{Arrow, Content, End, Loss, Note, Part, Row, fold};
use crate::wording::round_span;

/// The space between a label and the frame.
const MARGIN: f64 = 4.0;
/// An arrow starts and ends this far from a lifeline, which leaves room for a bar.
const CLEARANCE: f64 = 7.0;
/// The width of a held message's three buttons.
const CONTROLS_WIDTH: f64 = 190.0;

/// Gives `entry` its shapes and the place of its buttons.
pub(super) fn draw(grid: &Grid, row: &Row<'_>, label: &str, entry: &mut Entry) {
    let group = match &row.content {
        Content::Arrow(arrow) => draw_arrow(grid, row, arrow, label, entry),
        Content::Note(nodes, note) => draw_note(grid, row.tone, nodes, note, label),
        Content::Gap(_) => across(grid, "event gap", label),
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

pub(super) fn across(grid: &Grid, class: &'static str, label: &str) -> Group {
    let mut group = Group::new(class, Tone::Plain);
    let y = grid.metrics.pitch / 2.0 + 1.0;
    group.path("elision", format!("M8 {y:.1}H{:.1}", grid.view.width - 8.0));
    pill(grid, &mut group, grid.view.width / 2.0, label);
    group
}

/// The name of a node whose lifeline is one of several in its column.
fn member_name<'a>(grid: &Grid, node: &'a NodeId) -> Option<&'a str> {
    grid.column_of(node)?.is_shared().then(|| node.name())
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
    let Route { start, target, direction } = route;
    let is_response = arrow.part == Part::Response || arrow.call.reports.is_some();
    let mut group =
        Group::new(if is_response { "event arrow response" } else { "event arrow" }, row.tone);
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
        End::Lost(Loss::Down | Loss::Unreachable) => {
            route.before_target(super::bars::WALL_DISTANCE + 9.0)
        }
        End::Lost(_) => route.waiting_place(grid),
    };
    let line = if arrow.part == Part::Departure || is_lost(end) { "line dashed" } else { "line" };
    group.path(line, format!("M{from:.1} {y}H{to:.1}"));
    match end {
        End::Arrived => group.path("tip", format!("M{to:.1} {y}l{:.0} -4.5v9z", -9.0 * direction)),
        End::Lost(_) => group.path("tip cross", cross(to, y, 4.5)),
        End::Late => {}
        End::InTransit | End::Held(_) => group.path("tip", circle((to, y), 4.0)),
    }
    draw_members(grid, arrow, route, &mut group);
    let is_fenced =
        arrow.part == Part::Response && arrow.legs[0].result.and_then(fold::fenced_by).is_some();
    if is_fenced {
        group.path("fence", fence((start, y - 12.0)));
    }
    entry.travel = Some((from, to));

    let (text, width) = fitted(grid, &with_members(grid, arrow, label), 3.0);
    // A label starts at its sender. That of a late message ends where the message has waited.
    let x = match arrow.departure {
        Some(_) => from - direction * (width / 2.0 + 2.0),
        None => {
            let column =
                grid.column_of(&arrow.legs[0].from).map_or(&[][..], |column| &column.nodes);
            let senders = column.iter().map(|node| grid.x_of(node) * direction);
            senders.fold(f64::MIN, f64::max) * direction
                + direction * (width / 2.0 + if is_fenced { 14.0 } else { 10.0 })
        }
    };
    let (x, size) = (inside(grid, x, width), grid.metrics.text);
    let baseline = if arrow.departure.is_some() { y + 1.0 } else { y - 6.0 };
    group.path("backing", Rect::centered(x, baseline - size + 1.0, width, size + 2.0).path(3.0));
    group.text("label", (x, baseline), size, text);

    if let Some(took_ms) = row.took_ms {
        let is_doubt = arrow.legs[0].to.object_kind() == Some(ObjectKind::Account);
        let text = format!(
            "{} {}",
            if is_doubt { "in doubt for" } else { "held for" },
            round_span(took_ms)
        );
        let (text, took_width) = fitted(grid, &text, 3.0);
        let label_end = (x + direction * width / 2.0) * direction;
        let beside = (target * direction + 10.0).max(label_end + 4.0) * direction
            + direction * took_width / 2.0;
        if inside(grid, beside, took_width) == beside {
            group.path(
                "backing",
                Rect::centered(beside, y - size + 1.0, took_width, size + 2.0).path(3.0),
            );
            group.text("duration", (beside, y), size, text);
        }
    }
    entry.held = row.held().map(|number| Held {
        from: arrow.legs[0].from.clone(),
        number,
        left: controls_middle(grid, route, (x, width)) - CONTROLS_WIDTH / 2.0,
    });
    group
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

/// Puts a held message's buttons behind its sender, or else beyond its tip, or else on its arrow. On a
/// phone, they are below the label.
fn controls_middle(grid: &Grid, route: Route, (x, width): (f64, f64)) -> f64 {
    let reach = route.direction * (CONTROLS_WIDTH / 2.0 + 14.0);
    let label_end = x + route.direction * width / 2.0;
    let tip = route.waiting_place(grid);
    let front = if (tip - label_end) * route.direction > 0.0 { tip } else { label_end };
    let fits = |middle: &f64| inside(grid, *middle, CONTROLS_WIDTH) == *middle;
    let beside = [route.start - reach, front + reach].into_iter().find(fits);
    let middle = if grid.metrics.is_compact { x } else { beside.unwrap_or(label_end + reach) };
    inside(grid, middle, CONTROLS_WIDTH)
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
        let (class, x, from) = match (arrow.departure, arrow.broadcast()) {
            (Some(index), _) => {
                let is_departure = |it: &&Placed<'_, '_>| {
                    it.row.index == index
                        && it.row.arrow().is_some_and(|it| it.part == Part::Departure)
                };
                (
                    "waiting",
                    route.waiting_place(grid),
                    earlier.find(is_departure).map_or(grid.metrics.head, y_of),
                )
            }
            (None, Some(broadcast)) => {
                // A note between them shows that they did not arrive together.
                let mut arrows = earlier.map_while(|it| Some((it, it.row.arrow()?)));
                let sibling = arrows.find(|(_, other)| other.broadcast() == Some(broadcast));
                let Some((sibling, _)) = sibling else { continue };
                ("bracket", route.start, y_of(sibling))
            }
            (None, None) => continue,
        };
        let (to, stub) = (y_of(own), route.direction * CLEARANCE);
        if from < to {
            let ends = if class == "bracket" {
                format!("h{stub:.0}M{x:.1} {from:.1}h{stub:.0}")
            } else {
                String::new()
            };
            links.path(class, format!("M{x:.1} {from:.1}V{to:.1}{ends}"));
        }
    }
    links
}
