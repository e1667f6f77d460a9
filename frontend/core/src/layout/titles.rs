//! Gives each column a title, and the width that the title needs.

use protocol::ids::{NodeId, ObjectKind};

use super::measure;
use super::metrics::Metrics;
use crate::playback::Names;
use crate::wording::role;

/// The room around a title, for its card's border and the gap to the next card.
const PADDING: f64 = 8.0;
/// The part of the usual minimum width that a column keeps when its neighbors have long titles.
const SQUEEZE_MAX: f64 = 0.8;

/// The title and the width of each group of nodes. The widths add up to `width`.
pub(super) fn fit(
    groups: &[Vec<NodeId>],
    names: &Names,
    metrics: Metrics,
    width: f64,
) -> Vec<(String, f64)> {
    let mut titles: Vec<_> = groups.iter().map(|nodes| title(nodes, names)).collect();
    // Objects of different kinds can have one ID.
    for position in duplicates(&titles) {
        if let [NodeId::Object(kind, _)] = groups[position].as_slice() {
            titles[position] += &format!(" ({})", role(*kind));
        }
    }
    let needs: Vec<_> = titles.iter().map(|title| need(title, metrics)).collect();
    let widths = widths(&needs, width);
    let shorten = |position: usize, end: &str| {
        let room = widths[position] - PADDING - measure::sans(end, metrics.text);
        measure::fit(&titles[position], metrics.text, room) + end
    };
    let mut fitted: Vec<_> = (0..titles.len()).map(|position| shorten(position, "")).collect();
    // Long names often differ only at their end.
    for position in duplicates(&fitted).into_iter().filter(|it| needs[*it] > widths[*it]) {
        let title = &titles[position];
        fitted[position] =
            shorten(position, title.get(title.len().saturating_sub(3)..).unwrap_or_default());
    }
    for (position, number) in duplicates(&fitted).into_iter().zip(1..) {
        fitted[position] = shorten(position, &format!(" #{number}"));
    }
    fitted.into_iter().zip(widths).collect()
}

/// Whether no title would be cut.
pub(super) fn have_room(
    groups: &[Vec<NodeId>],
    names: &Names,
    metrics: Metrics,
    width: f64,
) -> bool {
    groups.iter().map(|nodes| need(&title(nodes, names), metrics)).sum::<f64>() <= width
}

fn need(title: &str, metrics: Metrics) -> f64 {
    (measure::sans(title, metrics.text).ceil() + PADDING).max(metrics.column_min * SQUEEZE_MAX)
}

fn duplicates(titles: &[String]) -> Vec<usize> {
    let count = |title: &String| titles.iter().filter(|other| *other == title).count();
    (0..titles.len()).filter(|position| count(&titles[*position]) > 1).collect()
}

fn title(nodes: &[NodeId], names: &Names) -> String {
    let kind = nodes[0].object_kind();
    let members = match kind {
        _ if nodes.len() == 1 => return names.title(&nodes[0]),
        _ if nodes.iter().any(|node| node.object_kind() != kind) => "other",
        None => "client",
        Some(ObjectKind::Transaction) => "coordinator",
        Some(kind) => kind.as_str(),
    };
    format!("{} {members}s", nodes.len())
}

/// Widths that are as even as the `needs` allow. If those exceed `total`, the longest are cut.
fn widths(needs: &[f64], total: f64) -> Vec<f64> {
    let has_room = needs.iter().sum::<f64>() <= total;
    let mut order: Vec<_> = (0..needs.len()).collect();
    order.sort_by_key(|position| needs[*position] as usize);
    if has_room {
        order.reverse();
    }
    let (mut widths, mut left) = (needs.to_vec(), total);
    for (n_done, position) in order.into_iter().enumerate() {
        let (even, need) = (left / (needs.len() - n_done) as f64, needs[position]);
        widths[position] = if has_room { even.max(need) } else { even.min(need) };
        left -= widths[position];
    }
    widths
}
