//! Places the diagram's nodes in the available space.
//!
//! The wide layout has clients on the left, leases at the top, and stores (resources, shards and
//! similar objects) on the right. The narrow layout stacks leases, clients and stores vertically.
//! Quorum members get rows above everything else ([`quorum`]), and transfers have their own layout
//! ([`transfer`]).
//!
//! Coordinates are in diagram pixels. The component scales them by [`Layout::zoom`]: up on large
//! screens and down on short ones.

use protocol::ids::ObjectKind;

use super::fence::FENCE_GAP;
use super::frame::{Frame, Point};
use super::placement::{Layout, Placed, ZOOM_MIN, client_nodes, nodes_of};
use crate::playback::Snapshot;

mod quorum;
mod transfer;

/// The minimum width of the wide layout.
const WIDE_WIDTH_MIN: f64 = 560.0;

/// The maximum number of clients per column in the wide layout.
const CLIENTS_PER_COLUMN: usize = 4;
/// The maximum number of clients per row in the narrow layout.
const CLIENTS_PER_ROW: usize = 3;

/// The space taken by each additional column or row of clients.
const COLUMN: f64 = 160.0;
const ROW: f64 = 100.0;

/// Whether a kind is placed with the stores. Leases and quorum members are placed separately.
fn is_store(kind: ObjectKind) -> bool {
    !matches!(kind, ObjectKind::Lease) && !quorum::is_quorum_member(kind)
}

/// The minimum width and height of the wide layout. Each additional lease widens it.
fn wide_min(snapshot: &Snapshot) -> (f64, f64) {
    let n_leases = snapshot.leases().count();
    let n_stores = nodes_of(snapshot, is_store).len();
    let lines = Lines::new(snapshot.clients.len(), CLIENTS_PER_COLUMN);
    let clients = lines.length() * 112.0 + 24.0;
    let store_height = if n_stores > 2 { 158.0 } else { 190.0 };
    let stores = n_stores as f64 * store_height + if n_leases > 0 { 96.0 } else { 24.0 };
    let width = WIDE_WIDTH_MIN + n_leases.saturating_sub(1) as f64 * 170.0;
    let width = width + (lines.n - 1) as f64 * COLUMN;
    (width, clients.max(stores).max(360.0))
}

/// The minimum height of the narrow layout.
fn narrow_min(snapshot: &Snapshot) -> f64 {
    let n_leases = snapshot.leases().count();
    let n_stores = nodes_of(snapshot, is_store).len();
    let leases = if n_leases > 0 { 168.0 } else { 16.0 };
    let n_rows = Lines::new(snapshot.clients.len(), CLIENTS_PER_ROW).n;
    let clients = if snapshot.clients.is_empty() { 0.0 } else { 160.0 + (n_rows - 1) as f64 * ROW };
    leases + clients + n_stores as f64 * 168.0
}

/// An even distribution of clients over lines (columns or rows).
#[derive(Clone, Copy)]
struct Lines {
    /// The number of lines, at least one.
    n: usize,
    /// The number of clients per line. The last line may have fewer.
    per_line: usize,
}

impl Lines {
    fn new(n: usize, n_max: usize) -> Self {
        let n_lines = n.div_ceil(n_max).max(1);
        Self { n: n_lines, per_line: n.div_ceil(n_lines) }
    }

    /// The length of the lines, in slots. Every second line is offset by half a slot, so that
    /// messages from the line behind it pass between its cards.
    fn length(self) -> f64 {
        self.per_line as f64 + if self.n > 1 { 0.5 } else { 0.0 }
    }

    /// The line and slot of the client at `index`.
    fn slot(self, index: usize) -> (usize, f64) {
        let (line, slot) = (index / self.per_line, index % self.per_line);
        (line, slot as f64 + (line % 2) as f64 / 2.0)
    }
}

/// Lays out a snapshot to fit the given screen area without clipping.
pub fn layout(snapshot: &Snapshot, screen_width: f64, screen_height: f64) -> Layout {
    if let Some(columns) = transfer::Columns::from_snapshot(snapshot) {
        let quorum_height = quorum::height(snapshot, screen_width);
        return quorum::add_above(
            snapshot,
            columns.layout(screen_width, screen_height - quorum_height),
        );
    }
    let (wide_w, wide_h) = wide_min(snapshot);
    let quorum_height = |width: f64| quorum::height(snapshot, width);
    let wide_h = wide_h + quorum_height(wide_w);
    let wide_zoom = (screen_width / wide_w).min(screen_height / wide_h);
    let narrow_zoom =
        (screen_height / (narrow_min(snapshot) + quorum_height(screen_width))).min(1.0);
    if screen_width < wide_w && narrow_zoom >= wide_zoom.min(1.0) {
        let zoom = narrow_zoom.max(ZOOM_MIN);
        let (width, height) = (screen_width / zoom, screen_height / zoom);
        return quorum::add_above(
            snapshot,
            narrow(snapshot, width, height - quorum_height(width), zoom),
        );
    }
    let preferred_zoom =
        (screen_width / 760.0).min(screen_height / wide_h.max(430.0)).clamp(1.0, 1.6);
    let zoom = preferred_zoom.min(wide_zoom).max(ZOOM_MIN);
    let (width, height) = (screen_width / zoom, screen_height / zoom);
    quorum::add_above(snapshot, wide(snapshot, width, height - quorum_height(width), zoom))
}

/// The height of a client's card. It includes a third line if the client may read a value or
/// receive an outcome. The line is reserved from the start, so that cards do not grow mid-run.
fn client_height(snapshot: &Snapshot) -> f64 {
    let has_memory = !nodes_of(snapshot, is_store).is_empty()
        || snapshot
            .clients
            .iter()
            .any(|client| !client.reads.is_empty() || client.last_outcome.is_some());
    if has_memory { 82.0 } else { 66.0 }
}

fn wide(snapshot: &Snapshot, width: f64, height: f64, zoom: f64) -> Layout {
    let mut nodes = Vec::new();
    let margin = if width > 900.0 { (width - 860.0) / 2.0 } else { 26.0 };
    let clients = client_nodes(snapshot);
    let leases = nodes_of(snapshot, |kind| kind == ObjectKind::Lease);
    let stores = nodes_of(snapshot, is_store);
    let (client_w, client_h) = (136.0, client_height(snapshot));
    let top = 30.0;
    let lines = Lines::new(clients.len(), CLIENTS_PER_COLUMN);
    let pitch = ((height - top - 30.0) / lines.length().max(1.0)).clamp(100.0, 184.0);
    let first = height / 2.0 - pitch * (lines.length() - 1.0) / 2.0 - 2.0;
    for (index, node) in clients.into_iter().enumerate() {
        let (column, slot) = lines.slot(index);
        let x = margin + client_w / 2.0 + COLUMN * column as f64;
        let middle = Point::new(x, first + pitch * slot);
        nodes.push(Placed { node, frame: Frame { middle, width: client_w, height: client_h } });
    }
    let store_w = 204.0;
    let has_leases = !leases.is_empty();
    // Stores get their own column beside the leases. One or two look better slightly lower.
    let is_low = has_leases && stores.len() < 3;
    let from = if is_low { (height * 0.36).clamp(118.0, 190.0) } else { 20.0 };
    let available = height - from - 26.0;
    let pitch = (available / stores.len().max(1) as f64).min(214.0);
    let first = from + available / 2.0 - pitch * (stores.len() as f64 - 1.0) / 2.0;
    let has_stores = !stores.is_empty();
    for (index, node) in stores.into_iter().enumerate() {
        let middle = Point::new(width - margin - store_w / 2.0, first + pitch * index as f64);
        let frame = Frame { middle, width: store_w, height: (pitch - 34.0).clamp(120.0, 152.0) };
        nodes.push(Placed { node, frame });
    }
    let left = margin + client_w + COLUMN * (lines.n - 1) as f64;
    let right = width - margin - if has_stores { store_w + FENCE_GAP } else { 0.0 };
    let n = leases.len() as f64;
    for (index, node) in leases.into_iter().enumerate() {
        let offset = index as f64 - (n - 1.0) / 2.0;
        let middle = if has_stores {
            let lower = if height > 470.0 { (height - 470.0) * 0.14 } else { 0.0 };
            Point::new((left + right) / 2.0 + offset * 142.0, 92.0 + lower)
        } else {
            Point::new(right - 90.0, height / 2.0 - 8.0 + offset * 190.0)
        };
        nodes.push(Placed { node, frame: Frame { middle, width: 108.0, height: 108.0 } });
    }
    Layout { is_narrow: false, width, height, zoom, nodes }
}

fn narrow(snapshot: &Snapshot, width: f64, height: f64, zoom: f64) -> Layout {
    let mut nodes = Vec::new();
    let leases = nodes_of(snapshot, |kind| kind == ObjectKind::Lease);
    let stores = nodes_of(snapshot, is_store);
    let clients = client_nodes(snapshot);
    let spare = (height - narrow_min(snapshot)).clamp(0.0, 120.0) / 3.0;
    let mut y = 0.0;
    if !leases.is_empty() {
        let n = leases.len() as f64;
        for (index, node) in leases.into_iter().enumerate() {
            let middle = Point::new(width * (index as f64 + 0.5) / n, 80.0);
            nodes.push(Placed { node, frame: Frame { middle, width: 88.0, height: 88.0 } });
        }
        y = 168.0 + spare;
    }
    if !clients.is_empty() {
        let lines = Lines::new(clients.len(), CLIENTS_PER_ROW);
        let n = lines.per_line as f64;
        let client_w = ((width - 20.0 - (n - 1.0) * 8.0) / n).min(136.0);
        let pitch = if n > 1.0 { (width - 20.0 - client_w) / (n - 1.0) } else { 0.0 };
        let pitch = pitch.min(client_w + 40.0);
        let first = width / 2.0 - pitch * (n - 1.0) / 2.0;
        for (index, node) in clients.into_iter().enumerate() {
            let (row, slot) = (index / lines.per_line, index % lines.per_line);
            let middle = Point::new(first + pitch * slot as f64, y + 50.0 + ROW * row as f64);
            let frame = Frame { middle, width: client_w, height: client_height(snapshot) };
            nodes.push(Placed { node, frame });
        }
        y += 160.0 + ROW * (lines.n - 1) as f64 + spare;
    }
    let store_w = (width - 40.0).min(320.0);
    for node in stores {
        let middle = Point::new(width / 2.0, y + 84.0);
        nodes.push(Placed { node, frame: Frame { middle, width: store_w, height: 112.0 } });
        y += 168.0;
    }
    Layout { is_narrow: true, width, height, zoom, nodes }
}

#[cfg(test)]
mod tests;
