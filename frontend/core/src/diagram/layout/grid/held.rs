//! Places a held message's buttons: Deliver at the tip of its arrow, and the others in the same line.
//!
//! The row takes two slots, which makes the buttons large enough to tap. The label has the upper slot
//! to itself.

use std::ops::Range;

use protocol::ids::NodeId;

use super::{Grid, MARGIN};
use crate::diagram::sequence::Row;

/// The width of Deliver, as a multiple of the text size.
const DELIVER_EM: f64 = 5.5;
/// The least room for the other buttons, as a multiple of the text size.
const OTHERS_EM: f64 = 7.5;
/// An arrow between close lifelines starts early enough to be this long.
const ARROW_MIN: f64 = 16.0;
/// The distance from an arrow's tail to a button behind it, which clears the sender's bar.
const TAIL_CLEARANCE: f64 = 18.0;

/// A held message, and the horizontal extent of its buttons.
#[derive(Clone, Debug, PartialEq)]
pub struct Held {
    pub from: NodeId,
    pub number: u64,
    pub deliver: Range<f64>,
    /// The room for Drop and Duplicate, which start at the end that is nearer to Deliver.
    pub others: Range<f64>,
    /// Whether its row is in view.
    pub is_visible: bool,
}

pub(super) fn has_buttons(grid: &Grid, row: &Row<'_>) -> bool {
    grid.view.has_controls && row.held().is_some()
}

/// The height of the arrow, which points at the middle of Deliver.
pub(super) fn line_y(grid: &Grid) -> f64 {
    2.0 * grid.metrics.pitch - 16.0
}

/// Moves an arrow's ends so that Deliver fits between its tip and the frame.
pub(super) fn make_room(grid: &Grid, (tail, tip): (f64, f64), direction: f64) -> (f64, f64) {
    let room = MARGIN + DELIVER_EM * grid.metrics.text;
    let tip = if direction > 0.0 { tip.min(grid.view.width - room) } else { tip.max(room) };
    (tip - direction * ((tip - tail) * direction).max(ARROW_MIN), tip)
}

/// The other buttons follow Deliver if they fit there. Otherwise they stand behind the arrow or, if
/// that spans the frame, on it.
pub(super) fn place(
    grid: &Grid,
    row: &Row<'_>,
    (tail, tip): (f64, f64),
    is_visible: bool,
) -> Option<Held> {
    let (left, right) = (MARGIN, grid.view.width - MARGIN);
    let width = DELIVER_EM * grid.metrics.text;
    let (deliver, free, on_arrow) = match tail < tip {
        true => (
            tip..tip + width,
            [tip + width + MARGIN..right, left..tail - TAIL_CLEARANCE],
            left..tip - ARROW_MIN,
        ),
        false => (
            tip - width..tip,
            [left..tip - width - MARGIN, tail + TAIL_CLEARANCE..right],
            tip + ARROW_MIN..right,
        ),
    };
    let fits = |room: &Range<f64>| room.end - room.start >= OTHERS_EM * grid.metrics.text;
    let others = free.into_iter().find(fits).unwrap_or(on_arrow);
    let from = row.arrow()?.legs[0].from.clone();
    Some(Held { from, number: row.held()?, deliver, others, is_visible })
}
