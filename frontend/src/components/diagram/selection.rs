//! Selection of nodes and held messages in the diagram.
//!
//! The diagram handles position and focus. The page passes in a [`Selection`], which defines the
//! selectable targets and their actions. Other targets are drawn but are not interactive.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::trace::MessageId;

use super::messages::VisibleMessages;
use crate::browser::focus::focus;
use crate::layout::placement::Layout;
use crate::playback::Snapshot;

/// A part of the diagram that can be selected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// A client or an object.
    Node(NodeId),
    /// A message that is held for manual delivery.
    Message(MessageId),
}

impl Target {
    /// The DOM ID of the target's button.
    pub(super) fn control_id(&self) -> String {
        match self {
            Self::Node(node) => format!("hold-{node}"),
            Self::Message(message) => format!("hold-{message}"),
        }
    }
}

/// The selection state of a diagram, and the page's rules for it.
#[derive(Clone, Copy)]
pub struct Selection {
    /// The selected target.
    pub(crate) selected: RwSignal<Option<Target>>,
    /// Whether a target can be selected.
    pub(crate) is_selectable: Callback<Target, bool>,
    /// The action menus, or `None` if selecting a target opens no menu.
    pub(crate) menus: Option<Menus>,
}

impl Selection {
    /// A selection in which no target is selectable.
    pub(crate) fn disabled() -> Self {
        Self { selected: RwSignal::new(None), is_selectable: Callback::new(|_| false), menus: None }
    }
}

/// The diagram state that menus and message buttons need.
#[derive(Clone, Copy)]
pub struct DiagramState {
    pub(super) snapshot: Signal<Snapshot>,
    pub(super) layout: Memo<Layout>,
    pub(super) visible: Memo<VisibleMessages>,
}

/// Renderers for the action menus. Pages pass them in, so that the home page's wasm bundle can omit
/// the code.
#[derive(Clone, Copy)]
pub struct Menus {
    /// Renders the actions for one target.
    pub(super) actions: Callback<Target, AnyView>,
    /// Renders the buttons that open the menus of held messages.
    pub(super) message_controls: fn(DiagramState, Selection) -> AnyView,
    /// Renders the open menu.
    pub(super) open: fn(DiagramState, Selection, Callback<Target, AnyView>) -> AnyView,
}

impl Selection {
    /// Selects `target`, or deselects it if it is already selected.
    pub(super) fn toggle(self, target: &Target) {
        self.selected.update(|selected| {
            *selected = if selected.as_ref() == Some(target) { None } else { Some(target.clone()) };
        });
    }

    pub(super) fn is_selected(self, target: &Target) -> bool {
        self.selected.with(|selected| selected.as_ref() == Some(target))
    }
}

/// Focuses the first selectable node in the diagram.
pub(crate) fn focus_first() {
    let first = document().query_selector(".stage .hit[tabindex]").ok().flatten();
    first.iter().for_each(|first| focus(&first.id()));
}

/// Calls `activate` on Enter or Space, as a native button would.
pub(super) fn on_key(event: &web_sys::KeyboardEvent, activate: impl FnOnce()) {
    if event.key() == "Enter" || event.key() == " " {
        event.prevent_default();
        event.stop_propagation();
        activate();
    }
}
