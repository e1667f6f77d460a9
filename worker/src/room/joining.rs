//! Handles a connection's first message, which joins or rejoins the room.

use room::{
    Admission, AttendeeId, JoinRequest, Joined, POLLING_ATTENDEES_MAX, ServerMessage, name_of,
};

use crate::problem::Problem;
use crate::room::attachment::Attachment;
use crate::room::broadcast::send_message;
use crate::room::connection::{CLOSE_CLOSED, CLOSE_FULL, CLOSE_REPLACED, Connection};
use crate::room::instance::RoomObject;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::runtime::clock::now_ms;
use crate::runtime::random;
use crate::runtime::websocket::CLOSE_POLICY;

impl RoomObject {
    pub(super) fn join(
        &self,
        stored: &mut StoredRoom,
        socket: &Connection,
        text: &str,
    ) -> Result<(), Problem> {
        let Ok(JoinRequest { secret: known, is_mine, key }) = serde_json::from_str(text) else {
            let reason = r#"not joined yet: first send {"secret":…,"is_mine":…,"key":…}"#;
            socket.close(CLOSE_POLICY, reason);
            return Ok(());
        };
        let known = known.and_then(|secret| Some((stored.secrets.get(&secret).copied()?, secret)));
        // Without `is_mine`, a session that is still connected is left alone.
        let known =
            known.filter(|(attendee_id, _)| is_mine || !stored.present.contains_key(attendee_id));
        let existing = known.as_ref().map(|(attendee_id, _)| *attendee_id);
        let was_host = existing.is_some_and(|attendee_id| stored.hosts.contains(&attendee_id));
        let is_host = was_host || key.is_some_and(|key| key == stored.metadata.key);
        if self.is_closed(stored) {
            if !is_host {
                socket.close(CLOSE_CLOSED, "the room is closed until its presenter joins");
                return Ok(());
            }
            self.reopen(stored)?;
        }
        if socket.is_polling() && !is_host && !stored.can_poll(existing) {
            let reason =
                format!("the room has {POLLING_ATTENDEES_MAX} polling clients: use a WebSocket");
            socket.close(CLOSE_FULL, &reason);
            return Ok(());
        }
        let is_connected = |attendee_id| stored.present.contains_key(&attendee_id);
        let admission = match stored.room.admit(existing, is_host, &stored.hosts, is_connected) {
            Ok(admission) => admission,
            Err(rejection) => {
                send_message(socket, &ServerMessage::Rejected(rejection.to_string()))?;
                socket.close(CLOSE_FULL, "the room is full");
                return Ok(());
            }
        };
        let secret = known.map_or_else(random::secret, |(_, secret)| Ok(secret))?;
        stored.save_attendee(&self.state, admission, &secret, is_host)?;
        let Admission { attendee: attendee_id, connection, .. } = admission;
        let attachment = Attachment {
            attendee_id,
            connection,
            is_host,
            solo_position: None,
            rate_window: (0, 0),
            acknowledges: false,
            used: stored.used,
            n_messages: stored.n_messages,
        };
        socket.set_attachment(&attachment)?;
        let present = Attendee { attachment, socket: socket.clone() };
        if let Some(before) = stored.present.insert(attendee_id, present) {
            before.socket.close(CLOSE_REPLACED, "replaced by a newer connection");
        }
        let answer = stored.room.vote_of(attendee_id);
        let joined = Joined {
            attendee: attendee_id,
            secret,
            name: name_of(attendee_id),
            is_host,
            answer,
            now_ms: now_ms(),
        };
        send_message(socket, &ServerMessage::Joined(joined))?;
        stored.send_snapshot(socket, attendee_id)?;
        stored.notify_presence(attendee_id)
    }
}

impl StoredRoom {
    /// Whether an attendee fits within the polling limit. The presenter always does, and a
    /// reconnecting attendee's old connection does not count.
    fn can_poll(&self, existing: Option<AttendeeId>) -> bool {
        let others =
            self.present.iter().filter(|(attendee_id, Attendee { attachment, socket })| {
                socket.is_polling() && !attachment.is_host && existing != Some(**attendee_id)
            });
        existing.is_some_and(|attendee_id| self.is_moderator(attendee_id))
            || others.count() < POLLING_ATTENDEES_MAX
    }
}
