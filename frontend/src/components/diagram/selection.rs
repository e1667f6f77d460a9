//! Selection of the diagram's cards.
//!
//! The diagram handles position and focus. The page passes in a [`Selection`], which says which nodes
//! can be selected, and what that does.

use leptos::prelude::*;
use protocol::ids::NodeId;

use crate::browser::focus::focus;

/// The selection state of a diagram, and the page's rules for it.
#[derive(Clone, Copy)]
pub struct Selection {
    /// The nodes of the selected card. Empty if there is none.
    pub(crate) selected: RwSignal<Vec<NodeId>>,
    pub(crate) is_selectable: Callback<NodeId, bool>,
    /// Renders a node's actions. Without it, selecting a card opens no menu.
    pub(crate) actions: Option<Callback<NodeId, AnyView>>,
}

impl Selection {
    pub(crate) fn new(is_selectable: impl Fn(NodeId) -> bool + Send + Sync + 'static) -> Self {
        Self {
            selected: RwSignal::default(),
            is_selectable: Callback::new(is_selectable),
            actions: None,
        }
    }

    /// Those of `nodes` that can be selected.
    pub(super) fn selectable(self, nodes: &[NodeId]) -> Vec<NodeId> {
        nodes.iter().filter(|node| self.is_selectable.run((*node).clone())).cloned().collect()
    }

    pub(crate) fn clear(self) {
        self.selected.set(Vec::new());
    }
}

/// The DOM ID of the button on the card whose first selectable node is `node`.
pub(super) fn control_id(node: &NodeId) -> String {
    format!("card-{node}")
}

/// Focuses the first selectable card in the diagram.
pub(crate) fn focus_first() {
    let first = document().query_selector("button.stage-card").ok().flatten();
    first.iter().for_each(|first| focus(&first.id()));
}
