//! Sends the room's state to its attendees.

use room::{AttendeeId, Recipients, ServerMessage, Snapshot, SoloAttendee};

use crate::problem::Problem;
use crate::room::connection::Connection;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::runtime::clock::now_ms;

impl StoredRoom {
    fn attendance(&self) -> Vec<(AttendeeId, bool)> {
        self.present
            .values()
            .map(|user| (user.attachment.attendee_id, user.attachment.is_host))
            .collect()
    }

    pub(super) fn snapshot(&self) -> Snapshot {
        self.room.snapshot(&self.attendance())
    }

    /// The snapshot for hosts and the presenter.
    fn moderator_snapshot(&self) -> Snapshot {
        let now_ms = now_ms();
        let solo_attendees = self.present.values().filter_map(|present| {
            let (position, since_ms) = present.attachment.solo_position.clone()?;
            let for_ms = now_ms.saturating_sub(since_ms);
            Some(SoloAttendee { attendee: present.attachment.attendee_id, position, for_ms })
        });
        let attendance = self.attendance();
        let Snapshot { state, mut workshop, presentation } = self.room.snapshot(&attendance);
        workshop.backstage = Some(self.room.backstage(&attendance));
        Snapshot {
            state: state.with_solo_attendees(solo_attendees.collect()),
            workshop,
            presentation,
        }
    }

    fn encode_snapshot(&self, is_moderator: bool) -> Result<String, Problem> {
        let mut snapshot = if is_moderator { self.moderator_snapshot() } else { self.snapshot() };
        snapshot.presentation = self.room.presentation(is_moderator);
        Ok(serde_json::to_string(&ServerMessage::Room(Box::new(snapshot)))?)
    }

    /// Whether the attendee is a host or the presenter.
    pub(super) fn is_moderator(&self, attendee_id: AttendeeId) -> bool {
        self.room.record().presenter() == Some(attendee_id) || self.hosts.contains(&attendee_id)
    }

    /// Sends one attendee the snapshot for their role.
    pub(super) fn send_snapshot(
        &self,
        socket: &Connection,
        attendee_id: AttendeeId,
    ) -> Result<(), Problem> {
        socket.send(&self.encode_snapshot(self.is_moderator(attendee_id))?);
        Ok(())
    }

    /// Announces a change that `sender` made.
    pub(super) fn notify(&self, audience: &Recipients, sender: AttendeeId) -> Result<(), Problem> {
        match audience {
            Recipients::All => {
                self.send(&self.encode_snapshot(false)?, |attendee_id| {
                    !self.is_moderator(attendee_id)
                });
                self.send(&self.encode_snapshot(true)?, |attendee_id| {
                    self.is_moderator(attendee_id)
                });
            }
            Recipients::Moderators => self.send(&self.encode_snapshot(true)?, |attendee_id| {
                attendee_id != sender && self.is_moderator(attendee_id)
            }),
            Recipients::Presenter(message) => self
                .send(&serde_json::to_string(message)?, |attendee_id| {
                    self.room.record().presenter() == Some(attendee_id)
                }),
        }
        Ok(())
    }

    /// Announces that `attendee_id` connected or disconnected. Attendees hear only about the presenter.
    pub(super) fn notify_presence(&self, attendee_id: AttendeeId) -> Result<(), Problem> {
        if self.room.record().presenter() == Some(attendee_id) {
            self.send(&self.encode_snapshot(false)?, |attendee_id| !self.is_moderator(attendee_id));
        }
        self.notify(&Recipients::Moderators, attendee_id)
    }

    fn send(&self, text: &str, is_recipient: impl Fn(AttendeeId) -> bool) {
        for (attendee_id, Attendee { socket, .. }) in &self.present {
            if is_recipient(*attendee_id) {
                socket.send(text);
            }
        }
    }
}

pub(super) fn send_message(socket: &Connection, message: &ServerMessage) -> Result<(), Problem> {
    socket.send(&serde_json::to_string(message)?);
    Ok(())
}
