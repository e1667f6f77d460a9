//! Places the diagram's nodes in the available space, in columns ([`wide`]) or rows ([`narrow`]).
//!
//! Coordinates are in diagram pixels, which the component scales by [`Layout::zoom`]. When space is
//! short, cards and gaps shrink first, and the cards drop details. The zoom falls below 1 only for
//! a phone, or when even the smallest cards do not fit.

use protocol::ids::ObjectKind;

use super::frame::{Frame, Point};
use super::placement::Layout;
use crate::playback::Snapshot;

mod groups;
mod narrow;
mod track;
mod wide;

use track::Span;

/// The margin around the nodes.
const MARGIN: f64 = 8.0;
/// A narrower screen always gets rows, so that a phone never switches layouts.
const PHONE_WIDTH_MAX: f64 = 440.0;
/// On a wider screen, rows must be larger than columns by [`ROWS_ADVANTAGE_MIN`] to be chosen,
/// because their arrows can cross cards.
const TABLET_WIDTH_MAX: f64 = 800.0;
const ROWS_ADVANTAGE_MIN: f64 = 1.25;
/// The minimum zoom. It keeps the layout finite before the container has a measured size.
const ZOOM_MIN: f64 = 0.2;
/// The height of a coordinator that the step does not involve. It shows only its decision.
const COLLAPSED_HEIGHT: f64 = 56.0;

/// Lays out a snapshot to fit the given screen area without clipping.
pub fn layout(snapshot: &Snapshot, screen_width: f64, screen_height: f64) -> Layout {
    let groups = groups::Groups::of(snapshot);
    let columns = wide::Columns::new(&groups);
    let rows = narrow::Rows::new(&groups, snapshot.emphasis.hides_timers);
    let zoom_to_fit = |width: f64, height: f64| {
        (screen_width / (width + 2.0 * MARGIN)).min(screen_height / (height + 2.0 * MARGIN))
    };
    let zoom = |(width, height): (Span, Span), lowest: f64, highest: f64| {
        let ideal = zoom_to_fit(width.1 + 2.0 * MARGIN, height.1).clamp(lowest, highest);
        ideal.min(zoom_to_fit(width.0, height.0)).max(ZOOM_MIN)
    };
    let wide_zoom = zoom(columns.size(), 1.0, (screen_width / 720.0).clamp(1.0, 1.6));
    let narrow_zoom = zoom(rows.size(), 0.82, 1.0);
    let advantage_min = if screen_width > TABLET_WIDTH_MAX { ROWS_ADVANTAGE_MIN } else { 1.0 };
    let is_narrow = screen_width <= PHONE_WIDTH_MAX || narrow_zoom > wide_zoom * advantage_min;
    let zoom = if is_narrow { narrow_zoom } else { wide_zoom };
    let (width, height) = (screen_width / zoom, screen_height / zoom);
    let area =
        Frame { middle: Point::new(width / 2.0, height / 2.0), width, height }.grown(-MARGIN);
    let mut nodes = if is_narrow { rows.place(area) } else { columns.place(area) };
    let emphasis = &snapshot.emphasis;
    nodes.retain(|placed| !emphasis.upcoming.contains(&placed.node));
    for placed in &mut nodes {
        let is_coordinator = placed.node.object_kind() == Some(ObjectKind::Transaction);
        if is_coordinator && emphasis.is_uninvolved(&placed.node) {
            placed.frame.height = COLLAPSED_HEIGHT;
        }
    }
    Layout { is_narrow, width, height, zoom, nodes }
}

#[cfg(test)]
mod tests;
