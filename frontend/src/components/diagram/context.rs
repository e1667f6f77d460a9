//! What the stage hands to everything that is drawn on it.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::layout::frame::Frame;
use crate::layout::placement::Layout;
use crate::playback::Snapshot;

/// Draws an object into its frame. The page hands it in: the program of the first page has the
/// drawings of few kinds.
pub type DrawObject = fn(NodeId, ObjectKind, Context, Memo<Option<Frame>>) -> AnyView;

/// What every node of the stage needs.
#[derive(Clone, Copy)]
pub struct Context {
    /// How things stand.
    pub(crate) snapshot: Signal<Snapshot>,
    /// Where everything is.
    pub(crate) layout: Memo<Layout>,
    /// The time that rings and spans are counted by.
    pub(crate) now_ms: Signal<f64>,
    /// The nodes that the event in the spotlight concerns.
    pub(crate) spotlit: Memo<Vec<NodeId>>,
}
