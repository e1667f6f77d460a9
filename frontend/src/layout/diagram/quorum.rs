//! Lays out quorum members (lock servers and acceptors) in rows above all other nodes, because a
//! request goes to all of them at once.

use protocol::ids::{NodeId, ObjectKind};

use super::super::frame::{Frame, Point};
use super::super::placement::{Layout, Placed, nodes_of};
use crate::playback::{Snapshot, State};

/// Space above the rows for the "Replay step" button.
const TOP: f64 = 40.0;
/// The margin on each side of the rows.
const MARGIN: f64 = 12.0;
/// The gap between cards.
const GAP: f64 = 8.0;
/// Extra space below acceptors, for messages from the account and coordinator columns.
const ACCEPTOR_CLEARANCE: f64 = 38.0;
const CARD_WIDTH_MIN: f64 = 98.0;
const CARD_WIDTH_MAX: f64 = 150.0;
const CARD_HEIGHT: f64 = 66.0;

/// Whether objects of this kind form a quorum.
pub(super) const fn is_quorum_member(kind: ObjectKind) -> bool {
    matches!(kind, ObjectKind::Server | ObjectKind::Acceptor)
}

/// The members to draw. An acceptor is hidden until it is contacted, as most transfers use none.
fn visible_members(snapshot: &Snapshot) -> Vec<NodeId> {
    let mut nodes = nodes_of(snapshot, is_quorum_member);
    nodes.retain(|node| {
        let object = snapshot.object(node);
        let is_involved = |state: &State| match state {
            State::Acceptor(acceptor) => acceptor.latest.is_some(),
            _ => true,
        };
        object.is_some_and(|object| is_involved(&object.state))
            || snapshot.messages.iter().any(|message| message.to == *node)
    });
    nodes
}

/// The number of cards per row that fits `width` and keeps the rows as even as possible.
fn cards_per_row(n: usize, width: f64) -> usize {
    let available = width - 2.0 * MARGIN + GAP;
    let n_fit = ((available / (CARD_WIDTH_MIN + GAP)) as usize).max(1);
    n.div_ceil(n.div_ceil(n_fit).max(1)).max(1)
}

/// The total height of the rows in a diagram of this width.
pub(super) fn height(snapshot: &Snapshot, width: f64) -> f64 {
    let members = visible_members(snapshot);
    let has_acceptors = members.iter().any(|node| node.object_kind() == Some(ObjectKind::Acceptor));
    let clearance = if has_acceptors { ACCEPTOR_CLEARANCE } else { 0.0 };
    match members.len() {
        0 => 0.0,
        n => n.div_ceil(cards_per_row(n, width)) as f64 * (CARD_HEIGHT + GAP) + TOP + clearance,
    }
}

/// Shifts `others` down and adds the quorum rows above it.
pub(super) fn add_above(snapshot: &Snapshot, mut others: Layout) -> Layout {
    let (members, rows_height) = (visible_members(snapshot), height(snapshot, others.width));
    for placed in &mut others.nodes {
        placed.frame.middle.y += rows_height;
    }
    others.height += rows_height;
    let per_row = cards_per_row(members.len(), others.width);
    let pitch = (others.width - 2.0 * MARGIN + GAP) / per_row as f64;
    let width = (pitch - GAP).min(CARD_WIDTH_MAX);
    for (row, nodes) in members.chunks(per_row).enumerate() {
        let first = others.width / 2.0 - (width + GAP) * (nodes.len() as f64 - 1.0) / 2.0;
        let y = TOP + CARD_HEIGHT / 2.0 + row as f64 * (CARD_HEIGHT + GAP);
        for (index, node) in nodes.iter().enumerate() {
            let middle = Point::new(first + (width + GAP) * index as f64, y);
            let frame = Frame { middle, width, height: CARD_HEIGHT };
            others.nodes.push(Placed { node: node.clone(), frame });
        }
    }
    others
}
