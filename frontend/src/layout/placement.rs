//! The places on the stage, however they were found.

use protocol::ids::{NodeId, ObjectKind};

use super::frame::Frame;
use crate::playback::Snapshot;

/// The drawing is never smaller than this share: before it has been measured it has no size.
pub(super) const ZOOM_MIN: f64 = 0.4;

/// One node on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Placed {
    /// Which.
    pub node: NodeId,
    /// Its box, or the square around its ring.
    pub frame: Frame,
}

/// Everything's place.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// Parts stand one below the other.
    pub is_narrow: bool,
    /// Width of the drawing.
    pub width: f64,
    /// Height of the drawing.
    pub height: f64,
    /// Pixels of the screen for one of the drawing.
    pub zoom: f64,
    /// The nodes.
    pub nodes: Vec<Placed>,
}

impl Layout {
    /// Where this node stands.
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

/// The clients, in their order.
pub(super) fn client_nodes(snapshot: &Snapshot) -> Vec<NodeId> {
    snapshot.clients.iter().map(|client| client.node.clone()).collect()
}

/// The objects of these kinds, in their order.
pub(super) fn nodes_of(snapshot: &Snapshot, wanted: impl Fn(ObjectKind) -> bool) -> Vec<NodeId> {
    let nodes = snapshot.objects.iter().map(|object| &object.node);
    nodes.filter(|node| node.object_kind().is_some_and(&wanted)).cloned().collect()
}
