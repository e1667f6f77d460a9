//! Handles attendees' messages and disconnects, over either transport.

use std::rc::Rc;

use room::plan::PLAN_BYTES_MAX;
use room::{AttendeeId, ClientMessage, Outcome, Recipients, ServerMessage};
use worker::console_warn;

use crate::problem::Problem;
use crate::room::attachment::Attachment;
use crate::room::broadcast::send_message;
use crate::room::connection::{CLOSE_REPLACED, Connection};
use crate::room::instance::RoomObject;
use crate::room::stored_room::{Attendee, StoredRoom};
use crate::runtime::clock::now_ms;
use crate::runtime::websocket::{CLOSE_GONE, CLOSE_INTERNAL_ERROR, CLOSE_POLICY};
use crate::storage::sql::Writes;

/// The maximum size of an incoming message.
const MESSAGE_BYTES_MAX: usize = 2_048;
/// The size limit for hosts and the presenter, whose messages can contain a plan.
const MODERATOR_MESSAGE_BYTES_MAX: usize = PLAN_BYTES_MAX + MESSAGE_BYTES_MAX;
/// The rate limit per connection and window. A fast presenter sends about five messages a second.
const RATE_LIMIT_MESSAGES: u32 = 150;
const RATE_LIMIT_WINDOW_MS: u64 = 10_000;

impl RoomObject {
    /// Handles a message. `text` is `None` for a binary one.
    pub(super) fn on_message(self: &Rc<Self>, socket: &Connection, text: Option<&str>) {
        let result = self.with_room(|stored| {
            // A polling client's messages are already counted as requests.
            stored.n_messages += u32::from(!socket.is_polling());
            let attachment = socket.attachment().ok().flatten();
            let attendee_id = attachment.as_ref().map(|attachment| attachment.attendee_id);
            let limit = match attendee_id {
                Some(attendee_id) if stored.is_moderator(attendee_id) => {
                    MODERATOR_MESSAGE_BYTES_MAX
                }
                _ => MESSAGE_BYTES_MAX,
            };
            let Some(text) = text.filter(|text| text.len() <= limit) else {
                let reason = format!("invalid message: send JSON text up to {limit} bytes");
                socket.close(CLOSE_POLICY, &reason);
                return Ok(());
            };
            match attachment {
                None => self.join(stored, socket, text)?,
                Some(attachment) => self.handle_message(stored, socket, attachment, text)?,
            }
            self.record_usage(stored, attendee_id)
        });
        match result {
            Ok(()) => {}
            Err(Problem::UnknownRoom) => socket.close(CLOSE_GONE, "the room has ended"),
            Err(problem) => {
                console_warn!("could not handle a room message: {problem:?}");
                socket.close(CLOSE_INTERNAL_ERROR, "internal server error: reconnect");
            }
        }
    }

    /// Handles a message from an attendee who has joined.
    fn handle_message(
        self: &Rc<Self>,
        stored: &mut StoredRoom,
        socket: &Connection,
        Attachment { attendee_id, connection, is_host, .. }: Attachment,
        text: &str,
    ) -> Result<(), Problem> {
        if !stored.room.admits(attendee_id, connection) {
            socket.close(CLOSE_REPLACED, "replaced by a newer connection");
            stored.save(&self.state, Writes::default())?;
            return stored.notify(&Recipients::Moderators, attendee_id);
        }
        if stored.exceeds_rate_limit(attendee_id) {
            socket.close(CLOSE_POLICY, "rate limit exceeded: send at most 150 messages in 10 s");
            return Ok(());
        }
        let message = match serde_json::from_str(text) {
            Ok(ClientMessage::Received) => return stored.acknowledge(attendee_id),
            Ok(message) => message,
            Err(error) => {
                let problem = format!("Invalid message ({error}). Reload the page.");
                return send_message(socket, &ServerMessage::Rejected(problem));
            }
        };
        if let ClientMessage::SetSoloPosition(position) = &message {
            stored.set_solo_position(attendee_id, position.clone())?;
        }
        let is_remote = is_host && stored.room.record().presenter() != Some(attendee_id);
        let screen_before = is_remote.then(|| stored.screen());
        let Outcome { reply, notify } =
            match stored.room.handle_message(attendee_id, is_host, message, now_ms()) {
                Ok(outcome) => outcome,
                Err(error) => {
                    return send_message(socket, &ServerMessage::Rejected(error.to_string()));
                }
            };
        stored.save(&self.state, Writes::default())?;
        let is_forwarded = matches!(notify, Some(Recipients::Presenter(_)));
        if is_forwarded || screen_before.is_some_and(|before| before != stored.screen()) {
            self.expect_acknowledgment(stored);
        }
        if let Some(reply) = reply {
            send_message(socket, &reply)?;
        }
        notify.map_or(Ok(()), |audience| stored.notify(&audience, attendee_id))
    }

    /// Handles a closed connection: the attendee left, or has a newer one.
    pub(super) fn on_disconnect(&self, socket: &Connection) {
        let result = self.with_room(|stored| {
            let Some(attachment) = socket.attachment()? else {
                return Ok(());
            };
            let is_newest =
                |present: &Attendee| present.attachment.connection == attachment.connection;
            if !stored.present.get(&attachment.attendee_id).is_some_and(is_newest) {
                return Ok(());
            }
            stored.present.remove(&attachment.attendee_id);
            if stored.present.is_empty() {
                stored.metadata.active_at_ms = now_ms();
                stored.write_metadata(&self.state, Writes::default())?;
            }
            self.record_usage(stored, None)?;
            stored.notify_presence(attachment.attendee_id)
        });
        if let Err(problem) = result {
            console_warn!("could not record a closed room socket: {problem:?}");
        }
    }
}

impl StoredRoom {
    /// Counts a message, and returns whether the attendee has exceeded the rate limit.
    fn exceeds_rate_limit(&mut self, attendee_id: AttendeeId) -> bool {
        let now_ms = now_ms();
        let Some(attendee) = self.present.get_mut(&attendee_id) else { return false };
        let (since_ms, n) = &mut attendee.attachment.rate_window;
        if now_ms > *since_ms + RATE_LIMIT_WINDOW_MS {
            (*since_ms, *n) = (now_ms, 0);
        }
        *n += 1;
        *n > RATE_LIMIT_MESSAGES
    }
}
