//! What can take the place of the presenter's screen: a what-if's replay, and a black screen.
//!
//! The room stores both, so either window can set them, and they survive a reload. A page also applies
//! its own change at once, so that a projector that has lost the room can still end them.

use leptos::prelude::*;
use protocol::ids::Name;
use room::presentation::Cue;
use room::{ClientMessage, Press};

use super::connection::RoomConnection;
use super::context::InRoom;
use super::projection::{FINISH_EFFECT, FINISH_LABEL, cue};

impl RoomConnection {
    /// The ID of the what-if that is shown.
    pub(crate) fn replay(self) -> Option<Name> {
        self.presentation.read().replay.clone()
    }

    pub(crate) fn set_replay(self, what_if: Option<Name>) {
        let visit = self.workshop.read_untracked().visit;
        self.presentation.write().replay.clone_from(&what_if);
        self.send(&ClientMessage::Replay { visit, what_if });
    }

    pub(crate) fn is_blank(self) -> bool {
        self.presentation.read().is_blank
    }

    pub(crate) fn set_blank(self, is_blank: bool) {
        self.presentation.write().is_blank = is_blank;
        self.send(&ClientMessage::Blank(is_blank));
    }
}

impl InRoom {
    /// Finishes a what-if's animation, or else leaves it. Returns false if none is shown.
    pub(crate) fn press_in_replay(self, press: Press) -> bool {
        match untrack(|| self.connection.replay()) {
            None => return false,
            Some(_) if press == Press::Next && self.is_replaying.get_untracked() => {
                self.projection.write().n_skips += 1
            }
            Some(_) => self.connection.set_replay(None),
        }
        true
    }

    pub(super) fn replay_cue(self) -> Option<Cue> {
        self.connection.replay().map(|_| match self.is_replaying.get() {
            true => cue(FINISH_LABEL, FINISH_EFFECT, false),
            false => cue("Back to the talk", "returns to the talk", false),
        })
    }
}
