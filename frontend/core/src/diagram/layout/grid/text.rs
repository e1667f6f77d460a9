//! Fits the text of a row into its frame.

use protocol::ids::NodeId;

use super::{Grid, MARGIN};
use crate::diagram::layout::measure;

/// Truncates `text` to the frame, and returns it with its width.
pub(super) fn fitted(grid: &Grid, text: &str, padding: f64) -> (String, f64) {
    let text = measure::fit(text, grid.metrics.text, grid.view.width - 2.0 * (MARGIN + padding));
    let width = measure::sans(&text, grid.metrics.text) + 2.0 * padding;
    (text, width)
}

/// The nearest middle to `x` at which something this wide is inside the frame.
pub(super) fn inside(grid: &Grid, x: f64, width: f64) -> f64 {
    x.min(grid.view.width - MARGIN - width / 2.0).max(MARGIN + width / 2.0)
}

pub(super) fn pill_width(grid: &Grid, label: &str) -> f64 {
    measure::sans(label, grid.metrics.text) + 1.2 * grid.metrics.text
}

/// The name of a node whose lifeline is one of several in its column.
pub(super) fn member_name(grid: &Grid, node: &NodeId) -> Option<String> {
    grid.column_of(node)?.is_shared().then(|| grid.names.short(node))
}
