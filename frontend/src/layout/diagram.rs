//! Where everything on the stage stands, for the objects present and the room there is.
//!
//! Wide: clients left, leases above, stores and shards right behind their fences. Narrow:
//! leases, clients and stores one below the other. Those of whom a majority counts stand in rows above all
//! else ([`majority`]), and transfers have a layout of their own ([`transfer`]). Units are pixels of the drawing; the component scales the drawing up on
//! large screens and down on low ones ([`Layout::zoom`]).

use protocol::ids::ObjectKind;

use super::fence::FENCE_GAP;
use super::frame::{Frame, Point};
use super::placement::{Layout, Placed, ZOOM_MIN, client_nodes, nodes_of};
use crate::playback::Snapshot;

mod quorum;
mod transfer;

/// Below this width the parts stand one below the other.
const NARROW_BELOW: f64 = 560.0;

/// So many clients stand one below the other, and so many side by side where that is narrow. More make
/// another line.
const CLIENTS_BELOW: usize = 4;
const CLIENTS_BESIDE: usize = 3;

/// The room that another column or row of clients takes.
const COLUMN: f64 = 160.0;
const ROW: f64 = 100.0;

/// Leases, and those of whom a majority counts, have places of their own.
fn is_store(kind: ObjectKind) -> bool {
    !matches!(kind, ObjectKind::Lease) && !quorum::is_one(kind)
}

/// The least width and height of the drawing with its parts side by side: each further
/// lease needs its own room.
fn wide_min(snapshot: &Snapshot) -> (f64, f64) {
    let n_leases = snapshot.leases().count();
    let n_stores = nodes_of(snapshot, is_store).len();
    let lines = Lines::of(snapshot.clients.len(), CLIENTS_BELOW);
    let clients = lines.length() * 112.0 + 24.0;
    let store_room = if n_stores > 2 { 158.0 } else { 190.0 };
    let stores = n_stores as f64 * store_room + if n_leases > 0 { 96.0 } else { 24.0 };
    let width = NARROW_BELOW + n_leases.saturating_sub(1) as f64 * 170.0;
    let width = width + (lines.n - 1) as f64 * COLUMN;
    (width, clients.max(stores).max(360.0))
}

/// The least height of the drawing with its parts one below the other.
fn narrow_min(snapshot: &Snapshot) -> f64 {
    let n_leases = snapshot.leases().count();
    let n_stores = nodes_of(snapshot, is_store).len();
    let leases = if n_leases > 0 { 168.0 } else { 16.0 };
    let n_rows = Lines::of(snapshot.clients.len(), CLIENTS_BESIDE).n;
    let clients = if snapshot.clients.is_empty() { 0.0 } else { 160.0 + (n_rows - 1) as f64 * ROW };
    leases + clients + n_stores as f64 * 168.0
}

/// How many clients are spread over lines.
#[derive(Clone, Copy)]
struct Lines {
    /// How many lines there are, at least one.
    n: usize,
    /// How many stand in each; the last may have fewer.
    n_in_one: usize,
}

impl Lines {
    fn of(n: usize, n_max: usize) -> Self {
        let n_lines = n.div_ceil(n_max).max(1);
        Self { n: n_lines, n_in_one: n.div_ceil(n_lines) }
    }

    /// In places. Every other line is moved on by half of one, so that what is sent from behind it
    /// passes between its cards.
    fn length(self) -> f64 {
        self.n_in_one as f64 + if self.n > 1 { 0.5 } else { 0.0 }
    }

    /// In which line the nth stands, and at which place of it.
    fn place(self, nth: usize) -> (usize, f64) {
        let (line, place) = (nth / self.n_in_one, nth % self.n_in_one);
        (line, place as f64 + (line % 2) as f64 / 2.0)
    }
}

/// Places everything into so many pixels of the screen; nothing is ever cut off.
pub fn layout(snapshot: &Snapshot, screen_width: f64, screen_height: f64) -> Layout {
    if let Some(columns) = transfer::Columns::of(snapshot) {
        let head = quorum::height(snapshot, screen_width);
        return quorum::above(snapshot, columns.layout(screen_width, screen_height - head));
    }
    let (wide_w, wide_h) = wide_min(snapshot);
    let head = |width: f64| quorum::height(snapshot, width);
    let wide_h = wide_h + head(wide_w);
    let as_wide = (screen_width / wide_w).min(screen_height / wide_h);
    let as_narrow = (screen_height / (narrow_min(snapshot) + head(screen_width))).min(1.0);
    if screen_width < wide_w && as_narrow >= as_wide.min(1.0) {
        let zoom = as_narrow.max(ZOOM_MIN);
        let (width, height) = (screen_width / zoom, screen_height / zoom);
        return quorum::above(snapshot, narrow(snapshot, width, height - head(width), zoom));
    }
    let roomy = (screen_width / 760.0).min(screen_height / wide_h.max(430.0)).clamp(1.0, 1.6);
    let zoom = roomy.min(as_wide).max(ZOOM_MIN);
    let (width, height) = (screen_width / zoom, screen_height / zoom);
    quorum::above(snapshot, wide(snapshot, width, height - head(width), zoom))
}

/// A card has a third line where there is something to read, or an outcome to be told. It has it
/// from the beginning, so that no card grows between two steps.
fn client_height(snapshot: &Snapshot) -> f64 {
    let has_memory = !nodes_of(snapshot, is_store).is_empty()
        || snapshot.clients.iter().any(|client| !client.reads.is_empty() || client.told.is_some());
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
    let lines = Lines::of(clients.len(), CLIENTS_BELOW);
    let pitch = ((height - top - 30.0) / lines.length().max(1.0)).clamp(100.0, 184.0);
    let first = height / 2.0 - pitch * (lines.length() - 1.0) / 2.0 - 2.0;
    for (nth, node) in clients.into_iter().enumerate() {
        let (column, place) = lines.place(nth);
        let x = margin + client_w / 2.0 + COLUMN * column as f64;
        let middle = Point::new(x, first + pitch * place);
        nodes.push(Placed { node, frame: Frame { middle, width: client_w, height: client_h } });
    }
    let store_w = 204.0;
    let has_leases = !leases.is_empty();
    // A column of its own beside the leases; a few stores look better a little lower.
    let is_low = has_leases && stores.len() < 3;
    let from = if is_low { (height * 0.36).clamp(118.0, 190.0) } else { 20.0 };
    let room = height - from - 26.0;
    let pitch = (room / stores.len().max(1) as f64).min(214.0);
    let first = from + room / 2.0 - pitch * (stores.len() as f64 - 1.0) / 2.0;
    let has_stores = !stores.is_empty();
    for (nth, node) in stores.into_iter().enumerate() {
        let middle = Point::new(width - margin - store_w / 2.0, first + pitch * nth as f64);
        let frame = Frame { middle, width: store_w, height: (pitch - 34.0).clamp(120.0, 152.0) };
        nodes.push(Placed { node, frame });
    }
    let left = margin + client_w + COLUMN * (lines.n - 1) as f64;
    let right = width - margin - if has_stores { store_w + FENCE_GAP } else { 0.0 };
    let n = leases.len() as f64;
    for (nth, node) in leases.into_iter().enumerate() {
        let aside = nth as f64 - (n - 1.0) / 2.0;
        let middle = if has_stores {
            let lower = if height > 470.0 { (height - 470.0) * 0.14 } else { 0.0 };
            Point::new((left + right) / 2.0 + aside * 142.0, 92.0 + lower)
        } else {
            Point::new(right - 90.0, height / 2.0 - 8.0 + aside * 190.0)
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
        for (nth, node) in leases.into_iter().enumerate() {
            let middle = Point::new(width * (nth as f64 + 0.5) / n, 80.0);
            nodes.push(Placed { node, frame: Frame { middle, width: 88.0, height: 88.0 } });
        }
        y = 168.0 + spare;
    }
    if !clients.is_empty() {
        let lines = Lines::of(clients.len(), CLIENTS_BESIDE);
        let n = lines.n_in_one as f64;
        let client_w = ((width - 20.0 - (n - 1.0) * 8.0) / n).min(136.0);
        let pitch = if n > 1.0 { (width - 20.0 - client_w) / (n - 1.0) } else { 0.0 };
        let pitch = pitch.min(client_w + 40.0);
        let first = width / 2.0 - pitch * (n - 1.0) / 2.0;
        for (nth, node) in clients.into_iter().enumerate() {
            let (row, place) = (nth / lines.n_in_one, nth % lines.n_in_one);
            let middle = Point::new(first + pitch * place as f64, y + 50.0 + ROW * row as f64);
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
