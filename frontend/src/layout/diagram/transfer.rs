//! Where everybody stands in a transfer: callers, coordinators and accounts, each in a column
//! of their own, so that the letters between coordinators and accounts have room for their words.
//!
//! A lease stands among its callers. On a narrow screen the columns become rows, accounts two by two.

use protocol::ids::{NodeId, ObjectKind};
use protocol::transaction::coordinator::Phase;

use crate::layout::frame::{Frame, Point};
use crate::layout::placement::{
    Layout, Placed, RADIUS_NARROW, RADIUS_WIDE, ZOOM_MIN, client_nodes, nodes_of,
};
use crate::playback::{Snapshot, State};

/// Width and height of the cards.
const CALLER: (f64, f64) = (98.0, 80.0);
/// A caller that has something to say about a lease.
const HOLDER: (f64, f64) = (136.0, 82.0);
/// What a ring needs besides its diameter: its own words above and below, and what its callers
/// have below their cards.
const AROUND_RING: f64 = 56.0;
const LEASE_ROW: f64 = 2.0 * RADIUS_NARROW + AROUND_RING;
/// Above a first column that is full: the button "Show again".
const HEAD: f64 = 40.0;
/// Above coordinators on one machine: its frame, with a word in it.
const MACHINE_HEAD: f64 = 20.0;
const COORDINATOR: (f64, f64) = (186.0, 116.0);
const ACCOUNT: (f64, f64) = (208.0, 90.0);
/// Height of a coordinator that is done, where there are more than two: its decision, no more.
const DONE_HEIGHT: f64 = 62.0;

/// Between two cards of a column: room for what the upper one has just decided.
const GAP: f64 = 26.0;
/// The same where there are many: then their words need the height more.
const GAP_CROWDED: f64 = 12.0;
/// The least width with the columns beside each other.
const WIDTH_MIN: f64 = 700.0;
/// A wider drawing has wider margins instead of longer ways.
const WIDTH_MAX: f64 = 860.0;
const MARGIN: f64 = 16.0;
const ZOOM_MAX: f64 = 1.6;
/// Between two rows of a narrow screen: room for a letter with its words.
const ROW_GAP: f64 = 40.0;

/// Who takes part.
pub(super) struct Columns {
    leases: Vec<NodeId>,
    callers: Vec<NodeId>,
    /// Each with the height of its card.
    coordinators: Vec<(NodeId, f64)>,
    accounts: Vec<NodeId>,
    share_a_machine: bool,
}

impl Columns {
    /// Nothing when there is no transfer, or something beside it that is neither a lease nor one of
    /// its acceptors, which stand above.
    pub(super) fn of(snapshot: &Snapshot) -> Option<Self> {
        let coordinators = nodes_of(snapshot, |kind| kind == ObjectKind::Transaction);
        let accounts = nodes_of(snapshot, |kind| kind == ObjectKind::Account);
        let leases = nodes_of(snapshot, |kind| kind == ObjectKind::Lease);
        let acceptors = nodes_of(snapshot, |kind| kind == ObjectKind::Acceptor);
        let n_known = coordinators.len() + accounts.len() + leases.len() + acceptors.len();
        let is_all = n_known == snapshot.objects.len();
        if !is_all || accounts.is_empty() {
            return None;
        }
        let phase = |node: &NodeId| match &snapshot.object(node)?.state {
            State::Transaction(record) => Some(record.phase),
            _ => None,
        };
        // A coordinator comes into being with its transaction.
        let has_come = |node: &NodeId| {
            let is_asked = snapshot.messages.iter().any(|one| one.to == *node || one.from == *node);
            let has_record = phase(node).is_some_and(|phase| phase != Phase::None);
            let is_down = snapshot.object(node).is_some_and(|object| object.condition.is_down());
            is_asked || has_record || is_down
        };
        let coordinators: Vec<NodeId> = coordinators.into_iter().filter(has_come).collect();
        let is_crowded = coordinators.len() > 2;
        let is_done = |node: &NodeId| phase(node).is_some_and(Phase::is_over);
        let with_height = |node: NodeId| {
            let height = if is_crowded && is_done(&node) { DONE_HEIGHT } else { COORDINATOR.1 };
            (node, height)
        };
        let coordinators = coordinators.into_iter().map(with_height).collect();
        let (callers, share_a_machine) = (client_nodes(snapshot), !snapshot.machines.is_empty());
        Some(Self { leases, callers, coordinators, accounts, share_a_machine })
    }

    fn account_gap(&self) -> f64 {
        if self.accounts.len() > 4 { GAP_CROWDED } else { GAP }
    }

    fn caller(&self) -> (f64, f64) {
        if self.leases.is_empty() { CALLER } else { HOLDER }
    }

    /// The first column: the leases in the middle, so that each caller's way is short.
    fn first_column(&self) -> Vec<(NodeId, f64)> {
        let height = self.caller().1;
        let mut cards: Vec<_> = self.callers.iter().map(|node| (node.clone(), height)).collect();
        let middle = cards.len() / 2;
        let lease_height = 2.0 * RADIUS_WIDE + AROUND_RING;
        cards.splice(middle..middle, self.leases.iter().map(|node| (node.clone(), lease_height)));
        cards
    }

    /// Places everybody into so many pixels of the screen; nothing is ever cut off.
    pub(super) fn layout(self, screen_width: f64, screen_height: f64) -> Layout {
        let as_wide = (screen_width / WIDTH_MIN).min(screen_height / self.wide_height());
        let as_narrow = (screen_height / self.narrow_height()).min(1.0);
        if screen_width < WIDTH_MIN && as_narrow >= as_wide {
            let zoom = as_narrow.max(ZOOM_MIN);
            return self.narrow(screen_width / zoom, screen_height / zoom, zoom);
        }
        let zoom = as_wide.clamp(ZOOM_MIN, ZOOM_MAX);
        self.wide(screen_width / zoom, screen_height / zoom, zoom)
    }

    fn head(&self) -> f64 {
        let is_full = !self.leases.is_empty() || self.callers.len() > 1;
        if is_full { HEAD } else { 0.0 }
    }

    fn coordinators_head(&self) -> f64 {
        if self.share_a_machine { MACHINE_HEAD } else { 0.0 }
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
        leases + MARGIN + CALLER.1 + ROW_GAP + coordinators + n_rows * (ACCOUNT.1 + GAP)
    }

    fn wide(self, width: f64, height: f64, zoom: f64) -> Layout {
        let margin = MARGIN + ((width - WIDTH_MAX) / 2.0).max(0.0);
        let caller_w = self.caller().0;
        let (first, last) = (margin + caller_w / 2.0, width - margin - ACCOUNT.0 / 2.0);
        let ways = last - first - caller_w / 2.0 - COORDINATOR.0 - ACCOUNT.0 / 2.0;
        // The second gap is wider, so that a label such as "PREPARE +$30" fits in it.
        let second = first + caller_w / 2.0 + ways * 0.34 + COORDINATOR.0 / 2.0;
        let (head, second_head) = (self.head(), self.coordinators_head());
        let accounts = self.accounts.iter().map(|node| (node.clone(), ACCOUNT.1)).collect();
        let columns = [
            column(self.first_column(), caller_w, first, height - head),
            column(self.coordinators, COORDINATOR.0, second, height - second_head),
            column(accounts, ACCOUNT.0, last, height),
        ];
        let [mut callers, mut coordinators, accounts] = columns;
        for placed in &mut coordinators {
            placed.frame.middle.y += second_head;
        }
        for placed in &mut callers {
            placed.frame.middle.y += head;
            if self.leases.contains(&placed.node) {
                (placed.frame.width, placed.frame.height) = (2.0 * RADIUS_WIDE, 2.0 * RADIUS_WIDE);
            }
        }
        let nodes = callers.into_iter().chain(coordinators).chain(accounts).collect();
        Layout { is_narrow: false, width, height, zoom, nodes }
    }

    fn narrow(self, width: f64, height: f64, zoom: f64) -> Layout {
        let spare = (height - self.narrow_height()).clamp(0.0, 90.0) / 3.0;
        let mut y = MARGIN / 2.0;
        let caller = self.caller();
        let mut nodes = Vec::new();
        if !self.leases.is_empty() {
            let size = (2.0 * RADIUS_NARROW, 2.0 * RADIUS_NARROW);
            nodes.extend(row(self.leases, size, width, y + 20.0));
            y += LEASE_ROW;
        }
        nodes.extend(row(self.callers, caller, width, y));
        y += CALLER.1 + ROW_GAP + spare;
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

/// Cards below each other, each with its height, in the middle of the room.
fn column(cards: Vec<(NodeId, f64)>, width: f64, x: f64, room: f64) -> Vec<Placed> {
    let n = cards.len().max(1) as f64;
    let heights: f64 = cards.iter().map(|(_, height)| height).sum();
    // The last card has room for its words below it, too.
    let gap = ((room - 4.0 - heights) / n).clamp(0.0, 2.4 * GAP);
    let mut y = (room - 4.0 - heights - gap * n) / 2.0 + gap / 4.0;
    let place = |(node, height): (NodeId, f64)| {
        let middle = Point::new(x, y + height / 2.0);
        y += height + gap;
        Placed { node, frame: Frame { middle, width, height } }
    };
    cards.into_iter().map(place).collect()
}

/// Cards beside each other, in the middle of the width.
fn row(nodes: Vec<NodeId>, size: (f64, f64), width: f64, top: f64) -> Vec<Placed> {
    let n = nodes.len().max(1) as f64;
    let size = (size.0.min((width - MARGIN) / n - MARGIN / 2.0), size.1);
    let pitch = size.0 + MARGIN / 2.0;
    let first = (width - pitch * (n - 1.0)) / 2.0;
    let place = |(nth, node): (usize, NodeId)| {
        let middle = Point::new(first + pitch * nth as f64, top + size.1 / 2.0);
        Placed { node, frame: Frame { middle, width: size.0, height: size.1 } }
    };
    nodes.into_iter().enumerate().map(place).collect()
}
