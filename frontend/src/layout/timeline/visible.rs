//! Chooses the timeline's rows.
//!
//! Every transfer adds a coordinator, so a large lab has hundreds of rows. Most are empty at any
//! scroll position, and would push the active ones off the screen.

use protocol::ids::ObjectKind;

use super::scale::Scale;
use super::shapes::View;
use crate::playback::tracks::{At, EdgeStatus, Tracks};

/// Up to this many rows, all are shown, so that none moves during scrolling.
const FIXED_ROWS_MAX: usize = 32;
/// How far beyond the view a row counts as active, in pixels. It covers all that is drawn there.
const OVERSCAN: f64 = 40.0 + super::IN_FLIGHT_WIDTH_MAX;

/// The lanes to show, from top to bottom. A large lab omits coordinators that have nothing in view.
pub(super) fn lanes(tracks: &Tracks, scale: &Scale, view: View) -> Vec<usize> {
    let mut order = tracks.order();
    if order.len() <= FIXED_ROWS_MAX {
        return order;
    }
    let (left, right) = (view.from_x - OVERSCAN, view.from_x + view.width + OVERSCAN);
    let is_in_view = |from: At, to: Option<At>| {
        scale.x(from) <= right && to.is_none_or(|to| scale.x(to) >= left)
    };
    let mut is_active = vec![false; tracks.lanes.len()];
    let (low, high) = scale.in_view(left, right);
    for lane in tracks.lane_of.iter().take(high).skip(low).flatten() {
        is_active[*lane] = true;
    }
    for bar in tracks.bars.iter().filter(|bar| is_in_view(bar.from, bar.to)) {
        is_active[bar.lane] = true;
    }
    for edge in tracks.edges.iter().filter(|edge| edge.status != EdgeStatus::Held) {
        let ((sender, sent), (recipient, arrived)) = (edge.from, edge.to);
        if is_in_view(sent, arrived.or(Some(sent))) {
            (is_active[sender], is_active[recipient]) = (true, true);
        }
    }
    order.retain(|lane| {
        is_active[*lane] || tracks.lanes[*lane].object_kind() != Some(ObjectKind::Transaction)
    });
    order
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::timeline::{Axis, HIDDEN, layout_view};
    use crate::test_logs::transfers;

    #[test]
    fn a_large_lab_has_few_rows_and_draws_nothing_on_a_hidden_one() {
        let log = transfers(FIXED_ROWS_MAX);
        let scale = Scale::new(log.tracks(), Axis::Order, 900.0, 1.0);
        for from_x in (0..scale.width as u32 - 900).step_by(170).map(f64::from) {
            let layout = layout_view(&log, &scale, View { from_x, width: 900.0, height: 230.0 }, 0);
            let n_rows = layout.rows.iter().filter(|y| **y != HIDDEN).count();
            assert!((4..16).contains(&n_rows), "{n_rows} rows at {from_x}");
            assert!(layout.dots.iter().all(|dot| dot.y > 0.0));
            assert!(layout.bars.iter().all(|bar| bar.y > 0.0));
            assert!(layout.edges.iter().flat_map(|edge| edge.ends).all(|(_, y)| y > 0.0));
        }
    }
}
