//! The output types and helpers shared by the diagram layouts.

use protocol::ids::{NodeId, ObjectKind};

use super::frame::Frame;
use crate::playback::Snapshot;

/// The minimum zoom. It keeps the layout finite before the container has a measured size.
pub(super) const ZOOM_MIN: f64 = 0.4;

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
}

pub(super) const RADIUS_NARROW: f64 = 44.0;
pub(super) const RADIUS_WIDE: f64 = 54.0;

/// Radius of a lease's ring.
pub fn ring_radius(layout: &Layout) -> f64 {
    if layout.is_narrow { RADIUS_NARROW } else { RADIUS_WIDE }
}

/// The clients, in snapshot order.
pub(super) fn client_nodes(snapshot: &Snapshot) -> Vec<NodeId> {
    snapshot.clients.iter().map(|client| client.node.clone()).collect()
}

/// The objects whose kind matches `predicate`, in snapshot order.
pub(super) fn nodes_of(snapshot: &Snapshot, predicate: impl Fn(ObjectKind) -> bool) -> Vec<NodeId> {
    let nodes = snapshot.objects.iter().map(|object| &object.node);
    nodes.filter(|node| node.object_kind().is_some_and(&predicate)).cloned().collect()
}
