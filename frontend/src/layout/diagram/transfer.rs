//! The layout for transfers. Clients, coordinators and accounts each get a column, which leaves
//! space for the labels of the messages between coordinators and accounts.
//!
//! Leases share the clients' column. On a narrow screen, the columns become rows, with two accounts
//! per row.

use protocol::ids::{NodeId, ObjectKind};
use protocol::transaction::coordinator::Phase;

use crate::layout::frame::{Frame, Point};
use crate::layout::placement::{
    Layout, Placed, RADIUS_NARROW, RADIUS_WIDE, ZOOM_MIN, client_nodes, nodes_of,
};
use crate::playback::{Snapshot, State};

/// The width and height of a client's card.
const CLIENT: (f64, f64) = (98.0, 80.0);
/// A client's card in a lab with leases, where it also shows the lease state.
const HOLDER: (f64, f64) = (136.0, 82.0);
/// The vertical space that a ring needs beyond its diameter, for the text above and below it and
/// for the notes below its clients' cards.
const RING_PADDING: f64 = 56.0;
const LEASE_ROW: f64 = 2.0 * RADIUS_NARROW + RING_PADDING;
/// Space above a full first column for the "Replay step" button.
const HEAD: f64 = 40.0;
/// Space above coordinators that share a host, for the host's frame and label.
const SHARED_HOST_HEAD: f64 = 20.0;
const COORDINATOR: (f64, f64) = (186.0, 116.0);
const ACCOUNT: (f64, f64) = (208.0, 90.0);
/// The height of a finished coordinator when there are more than two. It shows only the decision.
const DONE_HEIGHT: f64 = 62.0;

/// The gap between cards in a column, which fits the upper card's verdict.
const GAP: f64 = 26.0;
/// A smaller gap for many accounts, so that the diagram stays legible instead of shrinking.
const GAP_CROWDED: f64 = 12.0;
/// The minimum width of the wide layout.
const WIDTH_MIN: f64 = 700.0;
/// Beyond this width, the margins grow instead of the message paths.
const WIDTH_MAX: f64 = 860.0;
const MARGIN: f64 = 16.0;
const ZOOM_MAX: f64 = 1.6;
/// The gap between rows in the narrow layout, which fits a message and its label.
const ROW_GAP: f64 = 40.0;

/// The nodes of a transfer layout, by role.
pub(super) struct Columns {
    leases: Vec<NodeId>,
    clients: Vec<NodeId>,
    /// Each coordinator and the height of its card.
    coordinators: Vec<(NodeId, f64)>,
    accounts: Vec<NodeId>,
    has_shared_host: bool,
}

impl Columns {
    /// Returns `None` if the snapshot has no accounts, or has objects other than accounts,
    /// coordinators, leases and acceptors. Acceptors are laid out separately, above the columns.
    pub(super) fn from_snapshot(snapshot: &Snapshot) -> Option<Self> {
        let coordinators = nodes_of(snapshot, |kind| kind == ObjectKind::Transaction);
        let accounts = nodes_of(snapshot, |kind| kind == ObjectKind::Account);
        let leases = nodes_of(snapshot, |kind| kind == ObjectKind::Lease);
        let acceptors = nodes_of(snapshot, |kind| kind == ObjectKind::Acceptor);
        let n_known = coordinators.len() + accounts.len() + leases.len() + acceptors.len();
        let covers_all = n_known == snapshot.objects.len();
        if !covers_all || accounts.is_empty() {
            return None;
        }
        let phase = |node: &NodeId| match &snapshot.object(node)?.state {
            State::Transaction(record) => Some(record.phase),
            _ => None,
        };
        // A coordinator appears only once its transaction starts.
        let has_started = |node: &NodeId| {
            let has_messages = snapshot
                .messages
                .iter()
                .any(|message| message.to == *node || message.from == *node);
            let has_record = phase(node).is_some_and(|phase| phase != Phase::None);
            let is_down = snapshot.object(node).is_some_and(|object| object.host.is_down());
            has_messages || has_record || is_down
        };
        let coordinators: Vec<NodeId> = coordinators.into_iter().filter(has_started).collect();
        let is_crowded = coordinators.len() > 2;
        let is_done = |node: &NodeId| phase(node).is_some_and(Phase::is_over);
        let with_height = |node: NodeId| {
            let height = if is_crowded && is_done(&node) { DONE_HEIGHT } else { COORDINATOR.1 };
            (node, height)
        };
        let coordinators = coordinators.into_iter().map(with_height).collect();
        let (clients, has_shared_host) = (client_nodes(snapshot), !snapshot.host_groups.is_empty());
        Some(Self { leases, clients, coordinators, accounts, has_shared_host })
    }

    fn account_gap(&self) -> f64 {
        if self.accounts.len() > 4 { GAP_CROWDED } else { GAP }
    }

    fn client_size(&self) -> (f64, f64) {
        if self.leases.is_empty() { CLIENT } else { HOLDER }
    }

    /// The clients, with the leases in the middle to keep the paths to them short.
    fn first_column(&self) -> Vec<(NodeId, f64)> {
        let height = self.client_size().1;
        let mut cards: Vec<_> = self.clients.iter().map(|node| (node.clone(), height)).collect();
        let middle = cards.len() / 2;
        let lease_height = 2.0 * RADIUS_WIDE + RING_PADDING;
        cards.splice(middle..middle, self.leases.iter().map(|node| (node.clone(), lease_height)));
        cards
    }

    /// Lays out the nodes to fit the given screen area without clipping.
    pub(super) fn layout(self, screen_width: f64, screen_height: f64) -> Layout {
        let wide_zoom = (screen_width / WIDTH_MIN).min(screen_height / self.wide_height());
        let narrow_zoom = (screen_height / self.narrow_height()).min(1.0);
        if screen_width < WIDTH_MIN && narrow_zoom >= wide_zoom {
            let zoom = narrow_zoom.max(ZOOM_MIN);
            return self.narrow(screen_width / zoom, screen_height / zoom, zoom);
        }
        let zoom = wide_zoom.clamp(ZOOM_MIN, ZOOM_MAX);
        self.wide(screen_width / zoom, screen_height / zoom, zoom)
    }

    fn head(&self) -> f64 {
        let is_full = !self.leases.is_empty() || self.clients.len() > 1;
        if is_full { HEAD } else { 0.0 }
    }

    fn coordinators_head(&self) -> f64 {
        if self.has_shared_host { SHARED_HOST_HEAD } else { 0.0 }
    }

    fn wide_height(&self) -> f64 {
        let column =
            |cards: &[(NodeId, f64)]| cards.iter().map(|(_, height)| height + GAP).sum::<f64>();
        let columns = [
            self.head() + column(&self.first_column()),
            self.coordinators_head() + column(&self.coordinators),
            self.accounts.len() as f64 * (ACCOUNT.1 + self.account_gap()),
        ];
        columns.into_iter().fold(290.0, f64::max) + 6.0
    }

    fn narrow_height(&self) -> f64 {
        let n_rows = self.accounts.len().div_ceil(2) as f64;
        let coordinators = self.coordinators.iter().map(|(_, height)| height + ROW_GAP);
        let coordinators: f64 = coordinators.sum();
        let leases = if self.leases.is_empty() { 0.0 } else { LEASE_ROW };
        leases + MARGIN + CLIENT.1 + ROW_GAP + coordinators + n_rows * (ACCOUNT.1 + GAP)
    }

    fn wide(self, width: f64, height: f64, zoom: f64) -> Layout {
        let margin = MARGIN + ((width - WIDTH_MAX) / 2.0).max(0.0);
        let client_w = self.client_size().0;
        let (first, last) = (margin + client_w / 2.0, width - margin - ACCOUNT.0 / 2.0);
        let gaps_width = last - first - client_w / 2.0 - COORDINATOR.0 - ACCOUNT.0 / 2.0;
        // The second gap is wider, so that a label such as "PREPARE +$30" fits in it.
        let second = first + client_w / 2.0 + gaps_width * 0.34 + COORDINATOR.0 / 2.0;
        let (head, second_head) = (self.head(), self.coordinators_head());
        let accounts = self.accounts.iter().map(|node| (node.clone(), ACCOUNT.1)).collect();
        let columns = [
            column(self.first_column(), client_w, first, height - head),
            column(self.coordinators, COORDINATOR.0, second, height - second_head),
            column(accounts, ACCOUNT.0, last, height),
        ];
        let [mut clients, mut coordinators, accounts] = columns;
        for placed in &mut coordinators {
            placed.frame.middle.y += second_head;
        }
        for placed in &mut clients {
            placed.frame.middle.y += head;
            if self.leases.contains(&placed.node) {
                (placed.frame.width, placed.frame.height) = (2.0 * RADIUS_WIDE, 2.0 * RADIUS_WIDE);
            }
        }
        let nodes = clients.into_iter().chain(coordinators).chain(accounts).collect();
        Layout { is_narrow: false, width, height, zoom, nodes }
    }

    fn narrow(self, width: f64, height: f64, zoom: f64) -> Layout {
        let spare = (height - self.narrow_height()).clamp(0.0, 90.0) / 3.0;
        let mut y = MARGIN / 2.0;
        let client_size = self.client_size();
        let mut nodes = Vec::new();
        if !self.leases.is_empty() {
            let size = (2.0 * RADIUS_NARROW, 2.0 * RADIUS_NARROW);
            nodes.extend(row(self.leases, size, width, y + 20.0));
            y += LEASE_ROW;
        }
        nodes.extend(row(self.clients, client_size, width, y));
        y += CLIENT.1 + ROW_GAP + spare;
        for (node, card_height) in self.coordinators {
            let size = ((width - 2.0 * MARGIN).min(320.0), card_height);
            nodes.extend(row(vec![node], size, width, y));
            y += card_height + ROW_GAP + spare;
        }
        let account_w = ((width - 3.0 * MARGIN / 2.0) / 2.0).min(ACCOUNT.0);
        for pair in self.accounts.chunks(2) {
            nodes.extend(row(pair.to_vec(), (account_w, ACCOUNT.1), width, y));
            y += ACCOUNT.1 + GAP;
        }
        Layout { is_narrow: true, width, height, zoom, nodes }
    }
}

/// Stacks cards of the given heights, centered vertically in the `available` height.
fn column(cards: Vec<(NodeId, f64)>, width: f64, x: f64, available: f64) -> Vec<Placed> {
    let n = cards.len().max(1) as f64;
    let heights: f64 = cards.iter().map(|(_, height)| height).sum();
    // The last card also gets a gap below it, for its verdict.
    let gap = ((available - 4.0 - heights) / n).clamp(0.0, 2.4 * GAP);
    let mut y = (available - 4.0 - heights - gap * n) / 2.0 + gap / 4.0;
    let place = |(node, height): (NodeId, f64)| {
        let middle = Point::new(x, y + height / 2.0);
        y += height + gap;
        Placed { node, frame: Frame { middle, width, height } }
    };
    cards.into_iter().map(place).collect()
}

/// Places cards side by side, centered in `width`.
fn row(nodes: Vec<NodeId>, size: (f64, f64), width: f64, top: f64) -> Vec<Placed> {
    let n = nodes.len().max(1) as f64;
    let size = (size.0.min((width - MARGIN) / n - MARGIN / 2.0), size.1);
    let pitch = size.0 + MARGIN / 2.0;
    let first = (width - pitch * (n - 1.0)) / 2.0;
    let place = |(index, node): (usize, NodeId)| {
        let middle = Point::new(first + pitch * index as f64, top + size.1 / 2.0);
        Placed { node, frame: Frame { middle, width: size.0, height: size.1 } }
    };
    nodes.into_iter().enumerate().map(place).collect()
}
