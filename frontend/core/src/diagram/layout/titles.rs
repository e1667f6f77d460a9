//! Gives each column a title, and the width that the title needs.

use protocol::ids::{NodeId, ObjectKind};

use super::measure;
use super::metrics::{CARD_WIDTH_MAX, Metrics};
use crate::playback::Names;
use crate::wording::role;

/// The room around a title, for its card's padding and the gap to the next card.
const PADDING: f64 = 10.0;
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
    let fit = |position: usize, end: &str| {
        let room = widths[position].min(CARD_WIDTH_MAX - 2.0 * PADDING)
            - PADDING
            - measure::sans(end, metrics.text);
        shorten(&titles[position], titles.iter().map(String::as_str), metrics.text, room) + end
    };
    let mut fitted: Vec<_> = (0..titles.len()).map(|position| fit(position, "")).collect();
    for (position, number) in duplicates(&fitted).into_iter().zip(1..) {
        fitted[position] = fit(position, &format!(" #{number}"));
    }
    fitted.into_iter().zip(widths).collect()
}

/// Fits `name` into `width`, and keeps the word in which it first differs from the most similar of `all`.
pub(super) fn shorten<'a>(
    name: &str,
    all: impl Iterator<Item = &'a str>,
    size: f64,
    width: f64,
) -> String {
    if measure::sans(name, size) <= width {
        return name.to_owned();
    }
    let n_common =
        |other: &str| name.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
    let n_shared = all.filter(|other| *other != name).map(n_common).max().unwrap_or(0);
    let fit = |text: &str| measure::fit(text, size, width);
    // One differing letter is easy to miss.
    if n_shared == 0 || n_common(&fit(name)) > n_shared + 2 {
        return fit(name);
    }
    let shared: String = name.chars().take(n_shared).collect();
    let word = shared.rfind(['-', '_', '.', ' ']).map_or(0, |at| at + 1);
    let is_short = measure::sans(&shared[word..], size) < width / 2.0;
    fit(&format!("…{}", &name[if is_short { word } else { shared.len() }..]))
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

/// Widths that are as even as the `needs` allow. If those exceed `total`, they are all even.
fn widths(needs: &[f64], total: f64) -> Vec<f64> {
    if needs.iter().sum::<f64>() > total {
        return vec![total / needs.len() as f64; needs.len()];
    }
    let mut order: Vec<_> = (0..needs.len()).collect();
    order.sort_by_key(|position| needs[*position] as usize);
    order.reverse();
    let (mut widths, mut left) = (needs.to_vec(), total);
    for (n_done, position) in order.into_iter().enumerate() {
        let (even, need) = (left / (needs.len() - n_done) as f64, needs[position]);
        widths[position] = even.max(need);
        left -= widths[position];
    }
    widths
}
