//! Sends the room's state to its attendees.

use protocol::room::{Apart, RoomState, Seat, Told};
use worker::WebSocket;

use crate::problem::Problem;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::runtime::clock::now_ms;

impl StoredRoom {
    pub(super) fn state(&self) -> RoomState {
        self.room
            .state(self.present.values().map(|one| (one.attachment.seat, one.attachment.leads)))
    }

    pub(super) fn snapshot(&self) -> Told {
        Told::Room(Box::new(self.state()))
    }

    /// Like [`Self::snapshot`], plus the attendees who are working independently.
    pub(super) fn host_snapshot(&self) -> Told {
        let now_ms = now_ms();
        let apart = self.present.values().filter_map(|present| {
            let (place, since_ms) = present.attachment.apart.clone()?;
            let for_ms = now_ms.saturating_sub(since_ms);
            Some(Apart { seat: present.attachment.seat, place, for_ms })
        });
        Told::Room(Box::new(self.state().with_apart(apart.collect())))
    }

    pub(super) fn notify_all(&self) -> Result<(), Problem> {
        self.send(&self.snapshot(), |present| !present.attachment.leads)?;
        self.send(&self.host_snapshot(), |present| present.attachment.leads)
    }

    /// Sends the state to the hosts and the presenter, skipping the attendee `except`.
    pub(super) fn notify_hosts(&self, except: Seat) -> Result<(), Problem> {
        let presenter = self.room.record().driver();
        self.send(&self.host_snapshot(), |Attendee { attachment, .. }| {
            attachment.seat != except && (attachment.leads || presenter == Some(attachment.seat))
        })
    }

    fn send(&self, message: &Told, wants: impl Fn(&Attendee) -> bool) -> Result<(), Problem> {
        let text = serde_json::to_string(message)?;
        for present in self.present.values().filter(|present| wants(present)) {
            // A disconnected client gets the current state when it reconnects.
            _ = present.socket.send_with_str(&text);
        }
        Ok(())
    }

    pub(super) fn notify_presenter(&self, message: &Told) -> Result<(), Problem> {
        let presenter =
            self.room.record().driver().and_then(|presenter| self.present.get(&presenter));
        presenter.map_or(Ok(()), |presenter| send_message(&presenter.socket, message))
    }
}

pub(super) fn send_message(socket: &WebSocket, message: &Told) -> Result<(), Problem> {
    _ = socket.send_with_str(serde_json::to_string(message)?);
    Ok(())
}
