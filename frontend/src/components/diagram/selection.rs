//! What a person can take hold of in the picture: a card, or a letter that waits.
//!
//! The picture knows where things are and which has the focus. What can be done to them is for the
//! page to say, which hands in a [`Hold`]. What offers nothing is part of the picture, and no
//! control.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::trace::MessageId;

use super::messages::Shown;
use crate::browser::focus::focus;
use crate::layout::placement::Layout;
use crate::playback::Snapshot;

/// Something in the picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// A client or an object.
    Node(NodeId),
    /// A letter that waits for a person.
    Letter(MessageId),
}

impl Target {
    /// The id of its control in the page.
    pub(super) fn control_id(&self) -> String {
        match self {
            Self::Node(node) => format!("hold-{node}"),
            Self::Letter(message) => format!("hold-{message}"),
        }
    }
}

/// What a page lets its reader take hold of.
#[derive(Clone, Copy)]
pub struct Selection {
    /// What has been taken hold of.
    pub(crate) taken: RwSignal<Option<Target>>,
    /// Whether something can be done to it.
    pub(crate) offers: Callback<Target, bool>,
    /// What can be done to it; nothing where to take hold of it is all.
    pub(crate) menus: Option<Menus>,
}

impl Selection {
    /// Everything is only to be looked at.
    pub(crate) fn nothing() -> Self {
        Self { taken: RwSignal::new(None), offers: Callback::new(|_| false), menus: None }
    }
}

/// The picture as it is drawn.
#[derive(Clone, Copy)]
pub struct Picture {
    pub(super) snapshot: Signal<Snapshot>,
    pub(super) layout: Memo<Layout>,
    pub(super) shown: Memo<Shown>,
}

/// Menus in the picture. They are handed in, since the program of the first page does without.
#[derive(Clone, Copy)]
pub struct Menus {
    /// The controls of one thing.
    pub(super) acts: Callback<Target, AnyView>,
    /// Draws what opens the menus of letters.
    pub(super) letters: fn(Picture, Selection) -> AnyView,
    /// Draws the menu that is open.
    pub(super) open: fn(Picture, Selection, Callback<Target, AnyView>) -> AnyView,
}

impl Selection {
    /// Takes hold of it, or lets it go.
    pub(super) fn toggle(self, thing: &Target) {
        self.taken.update(|taken| {
            *taken = if taken.as_ref() == Some(thing) { None } else { Some(thing.clone()) };
        });
    }

    /// Whether it is taken hold of.
    pub(super) fn is_taken(self, thing: &Target) -> bool {
        self.taken.with(|taken| taken.as_ref() == Some(thing))
    }
}

/// Moves the focus to the first thing in the picture that something can be done to.
pub(crate) fn focus_first() {
    let first = document().query_selector(".stage .hit[tabindex]").ok().flatten();
    first.iter().for_each(|first| focus(&first.id()));
}

/// Enter and the space bar take hold of what has the focus, as they press a button.
pub(super) fn on_key(event: &web_sys::KeyboardEvent, take: impl FnOnce()) {
    if event.key() == "Enter" || event.key() == " " {
        event.prevent_default();
        event.stop_propagation();
        take();
    }
}
