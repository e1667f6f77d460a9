//! Sends the room's state to its attendees.

use protocol::room::{AttendeeId, Recipients, ServerMessage, Snapshot, SoloAttendee};

use crate::problem::Problem;
use crate::room::connection::Connection;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::runtime::clock::now_ms;

impl StoredRoom {
    fn attendance(&self) -> Vec<(AttendeeId, bool)> {
        self.present.values().map(|user| (user.attachment.seat, user.attachment.leads)).collect()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        self.room.snapshot(&self.attendance())
    }

    /// The snapshot for hosts and the presenter.
    fn moderator_snapshot(&self) -> Snapshot {
        let now_ms = now_ms();
        let apart = self.present.values().filter_map(|present| {
            let (place, since_ms) = present.attachment.apart.clone()?;
            let for_ms = now_ms.saturating_sub(since_ms);
            Some(SoloAttendee { seat: present.attachment.seat, place, for_ms })
        });
        let attendance = self.attendance();
        let Snapshot { state, mut workshop, presentation } = self.room.snapshot(&attendance);
        workshop.backstage = Some(self.room.backstage(&attendance));
        Snapshot { state: state.with_solo_attendees(apart.collect()), workshop, presentation }
    }

    fn encode_snapshot(&self, is_moderator: bool) -> Result<String, Problem> {
        let mut snapshot = if is_moderator { self.moderator_snapshot() } else { self.snapshot() };
        snapshot.presentation = self.room.presentation(is_moderator);
        Ok(serde_json::to_string(&ServerMessage::Room(Box::new(snapshot)))?)
    }

    /// Whether the attendee is a host or the presenter.
    pub(super) fn is_moderator(&self, seat: AttendeeId) -> bool {
        self.room.record().presenter() == Some(seat) || self.hosts.contains(&seat)
    }

    /// Sends one attendee the snapshot for their role.
    pub(super) fn send_snapshot(
        &self,
        socket: &Connection,
        seat: AttendeeId,
    ) -> Result<(), Problem> {
        socket.send(&self.encode_snapshot(self.is_moderator(seat))?);
        Ok(())
    }

    /// Announces a change that `sender` made.
    pub(super) fn notify(&self, audience: &Recipients, sender: AttendeeId) -> Result<(), Problem> {
        match audience {
            Recipients::All => {
                self.send(&self.encode_snapshot(false)?, |seat| !self.is_moderator(seat));
                self.send(&self.encode_snapshot(true)?, |seat| self.is_moderator(seat));
            }
            Recipients::Leaders => self.send(&self.encode_snapshot(true)?, |seat| {
                seat != sender && self.is_moderator(seat)
            }),
            Recipients::Driver(message) => self.send(&serde_json::to_string(message)?, |seat| {
                self.room.record().presenter() == Some(seat)
            }),
        }
        Ok(())
    }

    /// Announces that `seat` connected or disconnected. Attendees hear only about the presenter.
    pub(super) fn notify_presence(&self, seat: AttendeeId) -> Result<(), Problem> {
        if self.room.record().presenter() == Some(seat) {
            self.send(&self.encode_snapshot(false)?, |seat| !self.is_moderator(seat));
        }
        self.notify(&Recipients::Leaders, seat)
    }

    fn send(&self, text: &str, is_recipient: impl Fn(AttendeeId) -> bool) {
        for (seat, Attendee { socket, .. }) in &self.present {
            if is_recipient(*seat) {
                socket.send(text);
            }
        }
    }
}

pub(super) fn send_message(socket: &Connection, message: &ServerMessage) -> Result<(), Problem> {
    socket.send(&serde_json::to_string(message)?);
    Ok(())
}
