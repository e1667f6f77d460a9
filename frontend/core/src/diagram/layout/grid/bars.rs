//! Draws the intervals: a bar on a lifeline for a lock, a transaction, a batch, a pause, a crash or a doubt, and a wall
//! beside it for a partition.

use super::arrows::line_y;
use super::{Bar, Grid, Placed, WALL_DISTANCE};
use crate::diagram::layout::shape::{Group, Rect};
use crate::diagram::sequence::Part;
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::{Playback, Snapshot, Tone};

const BAR_WIDTH: f64 = 15.0;

pub(super) fn draw(
    grid: &Grid,
    log: &Playback,
    snapshot: &Snapshot,
    placed: &[Placed<'_, '_>],
) -> Vec<Bar> {
    let first = placed.first().map_or(snapshot.cursor, |first| first.row.index);
    let intervals = log
        .intervals()
        .before(snapshot.cursor)
        .iter()
        .filter(|it| !snapshot.emphasis.masks(&it.node));
    let mut bars: Vec<(&Interval, Bar)> = Vec::new();
    for interval in intervals.filter(|interval| interval.end.is_none_or(|end| end >= first)) {
        let Some(column) = grid.column_of(&interval.node) else { continue };
        let is_open = interval.is_open_at(snapshot.cursor);
        let y_of = |index: usize| y_of_event(grid, placed, interval, index);
        let top = y_of(interval.start);
        let bottom = interval.end.filter(|_| !is_open).map_or(grid.floor, y_of);
        if bottom - top < 1.0 {
            continue;
        }
        let overlaps = |other: &&Interval| {
            other.node == interval.node
                && other.end.is_none_or(|end| end > interval.start)
                && !is_wall(other)
        };
        // A participant has one bar, however many transactions it is in doubt about.
        let (doubts, others): (Vec<_>, Vec<_>) = (bars.iter().map(|(other, _)| *other))
            .filter(overlaps)
            .partition(|other| is_doubt(other) && is_doubt(interval));
        let end_of = |it: &Interval| it.end.unwrap_or(usize::MAX).min(snapshot.cursor);
        if doubts.iter().any(|other| end_of(other) >= end_of(interval)) {
            continue;
        }
        let width = if column.is_shared() {
            (column.spacing() - 5.0).clamp(2.0, BAR_WIDTH)
        } else {
            BAR_WIDTH
        };
        // Other bars that overlap on one lifeline are staggered.
        let x = grid.x_of(&interval.node) + others.len().min(3) as f64 * width / 2.0;
        let area = Rect::centered(x, top, width, bottom - top);
        let (class, tone) = match interval.kind {
            IntervalKind::Held(_) | IntervalKind::Transaction(_) => ("interval", Tone::Held),
            IntervalKind::Doubt(_) => ("interval", Tone::Warning),
            IntervalKind::Busy => ("interval", Tone::Plain),
            IntervalKind::Paused => ("interval", Tone::Fault),
            IntervalKind::Down => ("interval down", Tone::Fault),
            IntervalKind::Partition(_) if column.is_shared() => ("interval wall thin", Tone::Fault),
            IntervalKind::Partition(_) => ("interval wall", Tone::Fault),
        };
        let holder = interval.holder().and_then(|holder| grid.names.badge(holder));
        let mut group = Group::new(class, tone).of(holder);
        group.path(
            "span",
            if is_wall(interval) { walls(grid, interval, top, bottom) } else { area.path(4.0) },
        );
        // The A of a lone App could be taken for Alice.
        let has_letter =
            interval.holder().is_some_and(|it| it.len() == 1) || grid.names.n_clients() > 1;
        if let Some((holder, y)) = holder.zip(place_for_letter(grid, area)).filter(|_| has_letter) {
            group.text("holder", (x, y), grid.metrics.text, holder.letter.into());
        }
        let n_alike = bars.iter().filter(|(other, _)| other.start == interval.start).count();
        let is_open_lock = is_open && interval.tenure().is_some() && !column.is_shared();
        let open_lock = is_open_lock.then(|| (interval.node.clone(), area));
        bars.push((interval, Bar { key: (interval.start, n_alike), group, open_lock }));
    }
    bars.into_iter().map(|(_, bar)| bar).collect()
}

/// The first baseline in a bar at which no row covers it.
fn place_for_letter(grid: &Grid, Rect { left, top, width, height }: Rect) -> Option<f64> {
    let size = grid.metrics.text;
    let is_clear = |group: &Group| !group.has_text_in(left - size..left + width + size);
    let slots = (grid.first_slot..grid.first_slot + grid.n_slots).filter(|slot| {
        grid.entry_at(*slot).and_then(|entry| entry.group.as_ref()).is_none_or(is_clear)
    });
    let mut baselines = slots.map(|slot| grid.y_of(slot) + line_y(grid) - 6.0);
    baselines.find(|y| width >= size && (top + size..top + height).contains(y))
}

fn is_doubt(interval: &Interval) -> bool {
    matches!(interval.kind, IntervalKind::Doubt(_))
}

fn is_wall(interval: &Interval) -> bool {
    matches!(interval.kind, IntervalKind::Partition(_))
}

/// The height at which the event at `index` begins or ends `interval`: at its row or, if it has
/// none, between the rows around it.
fn y_of_event(grid: &Grid, placed: &[Placed<'_, '_>], interval: &Interval, index: usize) -> f64 {
    let is_own = |placed: &&Placed<'_, '_>| {
        let row = placed.row;
        row.events.contains(&index)
            && row.nodes().contains(&&interval.node)
            && row.arrow().is_none_or(|arrow| arrow.part == Part::Request)
    };
    let mut own = placed.iter().filter(is_own);
    // A lock begins with its arrow, and everything else ends or begins with its note, if it has one.
    let is_grant = interval.start == index && !matches!(interval.kind, IntervalKind::Down);
    let note = own.clone().find(|placed| placed.row.arrow().is_none()).filter(|_| !is_grant);
    let is_summary = |slot| grid.entry_at(slot).is_some_and(|entry| entry.is_summary);
    match note.or_else(|| own.next()) {
        Some(Placed { row, slot }) if row.arrow().is_some() && !is_summary(*slot) => {
            grid.y_in(*slot, line_y(grid) + if interval.start == index { -6.0 } else { 5.0 })
        }
        Some(Placed { slot, .. }) => grid.y_in(*slot, grid.metrics.pitch / 2.0),
        None => {
            let next = placed.iter().find(|placed| placed.row.index > index);
            grid.y_in(next.map_or(grid.end_slot(), |next| next.slot), 0.0)
        }
    }
}

/// A zigzag on the side of the sender that is cut off, or on each side that has a column.
fn walls(grid: &Grid, interval: &Interval, top: f64, bottom: f64) -> String {
    let x = grid.x_of(&interval.node);
    let IntervalKind::Partition(sender) = &interval.kind else { return String::new() };
    let others = grid.columns.iter().flat_map(|column| &column.nodes);
    let others =
        others.filter(|node| sender.as_ref().is_none_or(|sender| sender.as_str() == node.name()));
    let column = grid.column_of(&interval.node).filter(|column| column.is_shared());
    let (distance, swing) =
        column.map_or((WALL_DISTANCE, 5.0), |column| (column.spacing() / 2.0, 3.0));
    let wall = |side: &f64| {
        let n_teeth = ((bottom - top) / 6.0).ceil();
        let tooth = |n: usize| {
            format!(
                "l{} {:.2}",
                if n.is_multiple_of(2) { swing } else { -swing },
                (bottom - top) / n_teeth
            )
        };
        format!("M{:.1} {top:.1}", x + side * distance - swing / 2.0)
            + &(0..n_teeth as usize).map(tooth).collect::<String>()
    };
    let has_other = |side: &&f64| others.clone().any(|node| (grid.x_of(node) - x) * **side > 0.0);
    [-1.0, 1.0].iter().filter(has_other).map(wall).collect()
}
