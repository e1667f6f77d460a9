//! The result of laying out a diagram.

use protocol::ids::{NodeId, ObjectKind};

use super::frame::{Frame, Point};
use super::measure;
use crate::wording::title;

/// The radius of a lease's ring.
pub const RING_RADIUS: f64 = 54.0;

/// A node and its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    pub node: NodeId,
    /// The node's card, or the bounding square of a lease's ring.
    pub frame: Frame,
}

/// The size of a diagram and the positions of its nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// Whether the nodes are stacked vertically for a narrow screen.
    pub is_narrow: bool,
    /// The width in diagram pixels.
    pub width: f64,
    /// The height in diagram pixels.
    pub height: f64,
    /// Screen pixels per diagram pixel.
    pub zoom: f64,
    pub nodes: Vec<Placed>,
}

impl Layout {
    /// The frame of `node`, or `None` if it is not in the layout.
    pub fn frame(&self, node: &NodeId) -> Option<Frame> {
        self.nodes.iter().find(|placed| placed.node == *node).map(|placed| placed.frame)
    }

    /// Whether `node` is a lease that is drawn as a ring instead of a card.
    pub fn is_ring(&self, node: &NodeId) -> bool {
        node.object_kind() == Some(ObjectKind::Lease)
            && self.frame(node).is_some_and(|frame| frame.height >= 2.0 * RING_RADIUS)
    }
}

/// The area of the title below a ring, which can be wider than the ring.
pub(super) fn ring_title(ring: &Placed) -> Frame {
    let middle = Point::new(ring.frame.middle.x, ring.frame.bottom() + 19.0);
    Frame { middle, width: measure::sans(&title(&ring.node), measure::TEXT) + 12.0, height: 21.0 }
}
