//! Those of whom a majority counts stand in rows above everything else: who asks one of them asks
//! all. They are lock servers, or the acceptors of transfers.

use protocol::ids::{NodeId, ObjectKind};

use super::super::frame::{Frame, Point};
use super::super::placement::{Layout, Placed, nodes_of};
use crate::playback::{Snapshot, State};

/// Room above the rows, for the button that shows a step again.
const TOP: f64 = 40.0;
/// Beside the rows, and between two cards.
const MARGIN: f64 = 12.0;
const GAP: f64 = 8.0;
/// Below acceptors: accounts and coordinators, which turn to them, stand in columns of their own.
const PASSAGE: f64 = 38.0;
const CARD_WIDTH_MIN: f64 = 98.0;
const CARD_WIDTH_MAX: f64 = 150.0;
const CARD_HEIGHT: f64 = 66.0;

/// Whether it is a kind of which several are asked at once.
pub(super) const fn is_one(kind: ObjectKind) -> bool {
    matches!(kind, ObjectKind::Server | ObjectKind::Acceptor)
}

/// Acceptors have no place before somebody turns to them: most transfers do without.
fn all(snapshot: &Snapshot) -> Vec<NodeId> {
    let mut nodes = nodes_of(snapshot, is_one);
    nodes.retain(|node| {
        let object = snapshot.object(node);
        let has_part = |state: &State| match state {
            State::Acceptor(acceptor) => acceptor.latest.is_some(),
            _ => true,
        };
        object.is_some_and(|object| has_part(&object.state))
            || snapshot.messages.iter().any(|message| message.to == *node)
    });
    nodes
}

/// How many cards fit beside each other, in rows that are as even as can be.
fn in_a_row(n: usize, width: f64) -> usize {
    let room = width - 2.0 * MARGIN + GAP;
    let n_fit = ((room / (CARD_WIDTH_MIN + GAP)) as usize).max(1);
    n.div_ceil(n.div_ceil(n_fit).max(1)).max(1)
}

/// What the rows take of the height, in a drawing of this width.
pub(super) fn height(snapshot: &Snapshot, width: f64) -> f64 {
    let all = all(snapshot);
    let asks_below = all.iter().any(|node| node.object_kind() == Some(ObjectKind::Acceptor));
    let passage = if asks_below { PASSAGE } else { 0.0 };
    match all.len() {
        0 => 0.0,
        n => n.div_ceil(in_a_row(n, width)) as f64 * (CARD_HEIGHT + GAP) + TOP + passage,
    }
}

/// The layout of all the others, moved down, and these above it.
pub(super) fn above(snapshot: &Snapshot, mut others: Layout) -> Layout {
    let (all, head) = (all(snapshot), height(snapshot, others.width));
    for placed in &mut others.nodes {
        placed.frame.middle.y += head;
    }
    others.height += head;
    let n_in_a_row = in_a_row(all.len(), others.width);
    let room = (others.width - 2.0 * MARGIN + GAP) / n_in_a_row as f64;
    let width = (room - GAP).min(CARD_WIDTH_MAX);
    for (row, nodes) in all.chunks(n_in_a_row).enumerate() {
        let first = others.width / 2.0 - (width + GAP) * (nodes.len() as f64 - 1.0) / 2.0;
        let y = TOP + CARD_HEIGHT / 2.0 + row as f64 * (CARD_HEIGHT + GAP);
        for (nth, node) in nodes.iter().enumerate() {
            let middle = Point::new(first + (width + GAP) * nth as f64, y);
            let frame = Frame { middle, width, height: CARD_HEIGHT };
            others.nodes.push(Placed { node: node.clone(), frame });
        }
    }
    others
}
