//! Handles attendees' WebSockets: connecting, joining, messages and leaving.

use protocol::room::{Concerns, Refusal, Said, Seat, Seated, Sit, Told, name_of};
use worker::{Request, Response, WebSocket, WebSocketPair, console_warn};

use crate::http::response::respond;
use crate::problem::Problem;
use crate::room::broadcast::send_message;
use crate::room::instance::RoomObject;
use crate::room::stored_room::{Attachment, Attendee, StoredRoom};
use crate::runtime::clock::now_ms;
use crate::runtime::random;
use crate::runtime::websocket::{
    CLOSE_GONE, CLOSE_INTERNAL_ERROR, CLOSE_NORMAL, CLOSE_POLICY, close,
};
use crate::storage::sql::Writes;
use crate::storage::usage;

/// Higher than the attendee limit, because a client may reconnect before its old socket closes.
const SOCKETS_MAX: usize = 1_200;
/// The maximum size of an incoming message.
const MESSAGE_BYTES_MAX: usize = 2_048;
/// The rate limit per connection and window. A fast presenter sends about five messages a second.
const RATE_LIMIT_MESSAGES: u32 = 150;
const RATE_LIMIT_WINDOW_MS: u64 = 10_000;
/// This many incoming WebSocket messages are billed as one request.
const MESSAGES_PER_REQUEST: u32 = 20;

/// The attendee has a newer connection.
const CLOSE_REPLACED: u16 = 4409;
const CLOSE_FULL: u16 = 4429;

impl RoomObject {
    /// Accepts a WebSocket. The attendee is identified by its first message.
    pub(crate) async fn fetch(&self, _request: Request) -> worker::Result<Response> {
        let opened = self.with_room(|stored| {
            if self.state.get_websockets().len() >= SOCKETS_MAX {
                return Err(Problem::RoomFull { sockets_max: SOCKETS_MAX });
            }
            stored.used.requests += 1;
            stored.save_counters(None)?;
            let WebSocketPair { client, server } = WebSocketPair::new()?;
            self.state.accept_web_socket(&server);
            Ok(client)
        });
        match opened {
            Ok(client) => Response::from_websocket(client),
            Err(problem) => respond(Err(problem)),
        }
    }

    /// Handles a WebSocket message. `text` is `None` for a binary one.
    pub(crate) fn socket_message(&self, socket: &WebSocket, text: Option<&str>) {
        let result = self.with_room(|stored| {
            stored.n_messages += 1;
            let text = text.filter(|text| text.len() <= MESSAGE_BYTES_MAX);
            let Some(text) = text else {
                close(socket, CLOSE_POLICY, "invalid message: send JSON text up to 2,048 bytes");
                return Ok(());
            };
            let attachment = socket.deserialize_attachment::<Attachment>().ok().flatten();
            let seat = attachment.as_ref().map(|attachment| attachment.seat);
            match attachment {
                None => self.join(stored, socket, text)?,
                Some(attachment) => self.handle_message(stored, socket, attachment, text)?,
            }
            stored.save_counters(seat)
        });
        match result {
            Ok(()) => {}
            Err(Problem::UnknownRoom) => close(socket, CLOSE_GONE, "the room has ended"),
            Err(problem) => {
                console_warn!("could not handle a room message: {problem:?}");
                close(socket, CLOSE_INTERNAL_ERROR, "internal server error: reconnect");
            }
        }
    }

    /// Handles a socket's first message, which joins or rejoins the room.
    fn join(&self, stored: &mut StoredRoom, socket: &WebSocket, text: &str) -> Result<(), Problem> {
        let Ok(Sit { secret: known, is_mine, key }) = serde_json::from_str(text) else {
            let reason = r#"not joined yet: first send {"secret":…,"is_mine":…,"key":…}"#;
            close(socket, CLOSE_POLICY, reason);
            return Ok(());
        };
        let known = known.and_then(|secret| Some((stored.seats.get(&secret).copied()?, secret)));
        // A second tab of the same browser is a new attendee while the first is still connected.
        let known = known.filter(|(seat, _)| is_mine || !stored.present.contains_key(seat));
        let was_host = known.as_ref().is_some_and(|(seat, _)| stored.hosts.contains(seat));
        let leads = was_host || key.is_some_and(|key| key == stored.metadata.key);
        let (seat, connection) = match stored.room.sit(known.as_ref().map(|(seat, _)| *seat), leads)
        {
            Ok(joined) => joined,
            Err(rejection) => {
                send_message(socket, &Told::Refused(rejection.to_string()))?;
                close(socket, CLOSE_FULL, "the room is full");
                return Ok(());
            }
        };
        let secret = known.map_or_else(random::secret, |(_, secret)| Ok(secret))?;
        stored.save_attendee(&self.state, seat, &secret, connection, leads)?;
        stored.seats.insert(secret.clone(), seat);
        if leads {
            stored.hosts.insert(seat);
        }
        let attachment = Attachment {
            seat,
            connection,
            leads,
            apart: None,
            rate_window: (0, 0),
            used: stored.used,
            n_messages: stored.n_messages,
        };
        socket.serialize_attachment(&attachment)?;
        let present = Attendee { attachment, socket: socket.clone() };
        if let Some(before) = stored.present.insert(seat, present) {
            close(&before.socket, CLOSE_REPLACED, "replaced by a newer connection");
        }
        let answer = stored.room.vote_of(seat);
        send_message(
            socket,
            &Told::Seated(Seated { seat, secret, name: name_of(seat), leads, answer }),
        )?;
        send_message(socket, &if leads { stored.host_snapshot() } else { stored.snapshot() })?;
        stored.notify_hosts(seat)
    }

    /// Handles a message from an attendee who has joined.
    fn handle_message(
        &self,
        stored: &mut StoredRoom,
        socket: &WebSocket,
        Attachment { seat, connection, leads, .. }: Attachment,
        text: &str,
    ) -> Result<(), Problem> {
        if !stored.room.admits(seat, connection) {
            close(socket, CLOSE_REPLACED, "replaced by a newer connection");
            stored.save(&self.state, Writes::default())?;
            return stored.notify_hosts(seat);
        }
        if stored.exceeds_rate_limit(seat) {
            close(socket, CLOSE_POLICY, "rate limit exceeded: send at most 150 messages in 10 s");
            return Ok(());
        }
        let message: Said = match serde_json::from_str(text) {
            Ok(message) => message,
            Err(error) => {
                let problem = format!("Invalid message ({error}). Reload the page.");
                return send_message(socket, &Told::Refused(problem));
            }
        };
        let audience = match stored.room.hear(seat, leads, message.clone()) {
            Ok(audience) => audience,
            Err(rejection) => {
                send_message(socket, &Told::Refused(rejection.to_string()))?;
                // These rejections mean that the client's state is stale, so send it again.
                if matches!(rejection, Refusal::Closed | Refusal::NotAsked | Refusal::NotDriving(_))
                {
                    send_message(socket, &stored.snapshot())?;
                }
                return Ok(());
            }
        };
        let mut writes = Writes::default();
        match message {
            Said::Vote { answer, .. } => stored.stage_vote(&mut writes, seat, answer),
            Said::StepOut(place) => stored.set_own_place(seat, place)?,
            _ => {}
        }
        stored.save(&self.state, writes)?;
        match audience {
            Concerns::All => stored.notify_all(),
            Concerns::Leaders => stored.notify_hosts(seat),
            Concerns::Driver(message) => stored.notify_presenter(&message),
        }
    }

    /// Handles a closed socket: the attendee left, or a replaced connection finished closing.
    pub(crate) fn socket_closed(&self, socket: &WebSocket) {
        close(socket, CLOSE_NORMAL, "");
        let result = self.with_room(|stored| {
            let Some(attachment) = socket.deserialize_attachment::<Attachment>()? else {
                return Ok(());
            };
            let is_newest =
                |present: &Attendee| present.attachment.connection == attachment.connection;
            if !stored.present.get(&attachment.seat).is_some_and(is_newest) {
                return Ok(());
            }
            stored.present.remove(&attachment.seat);
            if stored.present.is_empty() {
                stored.metadata.active_at_ms = now_ms();
                stored.write_metadata(&self.state, Writes::default())?;
                let n_messages = core::mem::take(&mut stored.n_messages);
                stored.used.requests += u64::from(n_messages / MESSAGES_PER_REQUEST);
                let used = core::mem::take(&mut stored.used);
                self.state.wait_until(usage::add(self.env.clone(), used));
                return Ok(());
            }
            stored.save_counters(None)?;
            stored.notify_hosts(attachment.seat)
        });
        if let Err(problem) = result {
            console_warn!("could not record a closed room socket: {problem:?}");
        }
    }
}

impl StoredRoom {
    /// Counts a message, and returns whether the attendee has exceeded the rate limit.
    fn exceeds_rate_limit(&mut self, seat: Seat) -> bool {
        let now_ms = now_ms();
        let Some(attendee) = self.present.get_mut(&seat) else { return false };
        let (since_ms, n) = &mut attendee.attachment.rate_window;
        if now_ms > *since_ms + RATE_LIMIT_WINDOW_MS {
            (*since_ms, *n) = (now_ms, 0);
        }
        *n += 1;
        *n > RATE_LIMIT_MESSAGES
    }
}
