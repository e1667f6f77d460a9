//! Links a read that was out of date to the request that used it, along their client's lifeline.

use super::arrows::line_y;
use super::{Grid, Placed};
use crate::diagram::layout::shape::{Shape, circle};
use crate::playback::cause::Cause;
use crate::playback::{Playback, Snapshot, Tone};

/// How far the link runs from the lifeline, which clears the bar of a pause.
const DISTANCE: f64 = 17.0;
const RADIUS: f64 = 5.0;

/// Empty unless a card shows damage that such a read has caused.
pub(super) fn draw(
    grid: &Grid,
    log: &Playback,
    snapshot: &Snapshot,
    placed: &[Placed<'_, '_>],
) -> Vec<Shape> {
    let damage =
        snapshot.emphasis.shown().filter(|it| it.tone == Tone::Harm).filter_map(|it| it.since);
    let findings = damage.flat_map(|index| log.damage_at(index));
    let mut causes = findings
        .map(|(finding, _)| Cause::of_finding(log, finding, snapshot.emphasis.scenario_start));
    let Some((read, used)) = causes.find_map(|cause| cause.stale_read()) else { return Vec::new() };
    let client = log.trip(read).and_then(|trip| trip.message.client());
    let Some(column) = client.and_then(|it| grid.column_of(it)) else { return Vec::new() };
    let slot =
        |index: usize| placed.iter().find(|it| it.row.events.contains(&index)).map(|it| it.slot);
    let (first, Some(last)) = (slot(read), slot(used)) else { return Vec::new() };
    let top = first.map_or(grid.metrics.head, |slot| grid.y_in(slot, line_y(grid)));
    let bottom = grid.y_in(last, line_y(grid));
    if bottom - top < 2.0 * RADIUS || column.is_shared() {
        return Vec::new();
    }
    // It runs on the side that the arrows don't leave by.
    let x = column.x;
    let side = if grid.x_of(&log.at(read).node) < x { 1.0 } else { -1.0 };
    let (near, far) = (x + side * (DISTANCE - RADIUS), x + side * DISTANCE);
    let start = match first.is_some_and(|slot| grid.is_visible(slot)) {
        true => {
            format!("M{x:.1} {top:.1}H{near:.1}Q{far:.1} {top:.1} {far:.1} {:.1}", top + RADIUS)
        }
        false => format!("M{far:.1} {top:.1}"),
    };
    let end = match grid.is_visible(last) {
        true => {
            format!("V{:.1}Q{far:.1} {bottom:.1} {near:.1} {bottom:.1}H{x:.1}", bottom - RADIUS)
        }
        false => format!("V{bottom:.1}"),
    };
    let ends = first.into_iter().chain([last]).filter(|slot| grid.is_visible(*slot));
    let dots = ends.map(|slot| circle((x, grid.y_in(slot, line_y(grid))), 3.0)).collect();
    vec![
        Shape::Path { class: "stale", d: start + &end },
        Shape::Path { class: "stale end", d: dots },
    ]
}
