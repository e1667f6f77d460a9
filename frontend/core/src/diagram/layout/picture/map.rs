//! Draws a map's boxes in the cells of their grid, with straight links between them.

use protocol::ids::NodeId;

use super::{Drawing, Target};
use crate::diagram::layout::measure;
use crate::diagram::layout::shape::{Group, Rect};
use crate::diagram::map::{Link, MapState, Region, Tile};
use crate::playback::Tone;

type Point = (f64, f64);

/// These are multiples of the text size.
const LINE_EM: f64 = 1.25;
const BOX_WIDTH_EM: f64 = 11.0;
const ROW_MAX_EM: f64 = 13.0;

struct Layout<'a> {
    map_state: &'a MapState,
    /// The area of each of the map's tiles.
    areas: Vec<Rect>,
    em: f64,
}

pub(super) fn draw(map_state: MapState, area: Rect, em: f64) -> Drawing {
    let areas = map_state.tiles.iter().map(|tile| place(tile, &map_state, area, em)).collect();
    let layout = Layout { map_state: &map_state, areas, em };
    let mut drawing = Drawing { sentences: map_state.sentences(), ..Drawing::default() };
    drawing.groups.extend(map_state.regions.iter().map(|region| layout.region(region)));
    let mut idle = Group::new("link idle", Tone::Earlier);
    for ends in &map_state.idle_links {
        let [from, to] = ends.each_ref().map(|it| layout.bounds(std::slice::from_ref(it)));
        idle.path("line", polyline(&[anchor(from, to), anchor(to, from)]));
    }
    drawing.groups.push(idle);
    for link in &map_state.links {
        let (group, label) = layout.link(link);
        let node = link.from.clone();
        drawing.dependencies.extend(label.map(|area| Target { node, area }));
        drawing.groups.push(group);
    }
    for (tile, area) in map_state.tiles.iter().zip(layout.areas.iter().copied()) {
        let node = tile.place.node.clone();
        drawing.boxes.push(Target { node, area });
        drawing.groups.push(layout.tile(tile, area));
    }
    if !map_state.cycle.is_empty() {
        let (x, y) = layout.bounds(&map_state.cycle).center();
        let mut group = Group::new("cycle", Tone::Harm);
        group.text("value", (x, y + 0.8 * em), 1.35 * em, "cycle".to_owned());
        drawing.groups.push(group);
    }
    Drawing { tally: map_state.tally, ..drawing }
}

/// The outer rows go to the edges of the grid, which leaves the most room for links.
fn place(tile: &Tile, map_state: &MapState, area: Rect, em: f64) -> Rect {
    let cells = map_state.tiles.iter().map(|tile| tile.place.cell);
    let (last_column, last_row) = cells.fold((0, 1), |a, b| (a.0.max(b.0), a.1.max(b.1)));
    let cell_width = area.width / f64::from(last_column + 1);
    let has_headings = map_state.regions.iter().any(|region| region.title.is_some());
    let heading = if has_headings { LINE_EM * em } else { 0.0 };
    let pitch = ((area.height - heading - 4.6 * em) / f64::from(last_row)).min(ROW_MAX_EM * em);
    let (column, row) = (f64::from(tile.place.cell.0), f64::from(tile.place.cell.1));
    let y = area.center().1 + heading / 2.0 + (row - f64::from(last_row) / 2.0) * pitch;
    let widths = tile.lines.iter().chain([&tile.place.title]).map(|it| measure::sans(it, em));
    let usual = (0.74 * cell_width).min(BOX_WIDTH_EM * em);
    let width = widths.map(|width| width + 0.7 * em).fold(usual, f64::max);
    let height = ((1 + tile.lines.len()) as f64 * LINE_EM + 0.7) * em;
    Rect::centered(area.left + (column + 0.5) * cell_width, y - height / 2.0, width, height)
}

impl Layout<'_> {
    /// The smallest rectangle around these nodes' boxes.
    fn bounds(&self, nodes: &[NodeId]) -> Rect {
        let all = self.map_state.tiles.iter().zip(&self.areas);
        let own = all.filter(|(tile, _)| nodes.contains(&tile.place.node));
        own.map(|(_, area)| *area).reduce(Rect::union).unwrap_or_default()
    }

    fn tile(&self, tile: &Tile, area: Rect) -> Group {
        let mut group = Group::new("tile", tile.tone).of(tile.client);
        group.path("box", area.path(0.6 * self.em));
        for (index, text) in [&tile.place.title].into_iter().chain(&tile.lines).enumerate() {
            let at = (area.center().0, area.top + (1.32 + index as f64 * LINE_EM) * self.em);
            group.text(if index == 0 { "value" } else { "label" }, at, self.em, text.clone());
        }
        group
    }

    fn region(&self, region: &Region) -> Group {
        let (inner, padding) = (self.bounds(&region.members), self.em / 2.0 - 2.0);
        let heading = if region.title.is_some() { LINE_EM * self.em } else { 0.0 };
        let (x, top) = (inner.center().0, inner.top - padding - heading);
        let (width, height) = (inner.width + 2.0 * padding, inner.height + 2.0 * padding + heading);
        let mut group = Group::new("region", region.tone).of(region.client);
        group.path("box", Rect::centered(x, top, width, height).path(0.9 * self.em));
        if let Some(title) = region.title.clone() {
            group.text("label", (x, top + 1.2 * self.em), self.em, title);
        }
        group
    }

    /// Also returns the area of its label, if it has one.
    fn link(&self, link: &Link) -> (Group, Option<Rect>) {
        let [from, to] = [&link.from, &link.to].map(|it| self.bounds(std::slice::from_ref(it)));
        let (start, end, em) = (anchor(from, to), anchor(to, from), self.em);
        let along = |it: f64| (start.0 + it * (end.0 - start.0), start.1 + it * (end.1 - start.1));
        let mut group = Group::new("link", link.tone).of(link.client);
        group.path(if link.is_cut { "line dashed" } else { "line" }, polyline(&[start, end]));
        if link.is_cut {
            // The links of one box fan out, so their crosses are furthest apart near the other ends.
            let is_level = (start.1 - end.1).abs() < 1.0;
            let ((x, y), r) = (along(if is_level { 0.42 } else { 0.7 }), 0.3 * em);
            let strokes = [r, -r].map(|dy| polyline(&[(x - r, y - dy), (x + r, y + dy)]));
            group.path("cross", strokes.concat());
            return (group, None);
        }
        for (ends, path) in
            [((&link.from, &link.to), [start, end]), ((&link.to, &link.from), [end, start])]
        {
            if self.map_state.message.as_ref().is_some_and(|(from, to)| (from, to) == ends) {
                group.path("flow", polyline(&path));
            }
        }
        if !link.is_dependency {
            return (group, None);
        }
        let angle = (start.1 - end.1).atan2(start.0 - end.0);
        let [left, right] = [angle - 0.42, angle + 0.42]
            .map(|it| (end.0 + 0.75 * em * it.cos(), end.1 + 0.75 * em * it.sin()));
        group.path("tip", polyline(&[left, end, right]));
        let (x, y) = along(0.46);
        let label = Rect::centered(x, y - 0.75 * em, measure::sans(link.verb, em) + em, 1.5 * em);
        group.path("backing", label.path(em));
        group.text("label", (x, y + 0.35 * em), em, link.verb.to_owned());
        (group, Some(label))
    }
}

/// The point on the edge of `own` from which a link leads to `other`.
fn anchor(own: Rect, other: Rect) -> Point {
    let ((x, y), target) = (own.center(), other.center());
    let (dx, dy) = (target.0 - x, target.1 - y);
    if dy.abs() < 1.0 {
        return (x + (own.width / 2.0).copysign(dx), y);
    }
    let reach = own.width / 3.0;
    (x + (dx / 8.0).clamp(-reach, reach), y + (own.height / 2.0).copysign(dy))
}

fn polyline(points: &[Point]) -> String {
    let points: Vec<_> = points.iter().map(|(x, y)| format!("{x:.1} {y:.1}")).collect();
    format!("M{}", points.join("L"))
}
