//! An attendee's connection. The rest of the room treats both transports alike.

use std::rc::Rc;

use worker::WebSocket;

use crate::problem::Problem;
use crate::room::attachment::Attachment;
use crate::room::mailbox::Mailbox;
use crate::runtime::websocket;

/// The attendee has a newer connection.
pub(super) const CLOSE_REPLACED: u16 = 4409;
/// The room admits no attendees until a host joins.
pub(super) const CLOSE_CLOSED: u16 = 4403;
pub(super) const CLOSE_FULL: u16 = 4429;
/// The client should join again.
pub(super) const CLOSE_SERVICE_RESTART: u16 = 1012;

#[derive(Clone)]
pub(super) enum Connection {
    Socket(WebSocket),
    Polling(Rc<Mailbox>),
}

impl From<WebSocket> for Connection {
    fn from(socket: WebSocket) -> Self {
        Self::Socket(socket)
    }
}

impl Connection {
    /// Ignores failures: a disconnected client gets the current state when it reconnects.
    pub(super) fn send(&self, text: &str) {
        match self {
            Self::Socket(socket) => _ = socket.send_with_str(text),
            Self::Polling(mailbox) => mailbox.push(text),
        }
    }

    pub(super) fn close(&self, code: u16, reason: &str) {
        match self {
            Self::Socket(socket) => websocket::close(socket, code, reason),
            Self::Polling(mailbox) => mailbox.close(code, reason),
        }
    }

    /// Returns `None` until the attendee has joined.
    pub(super) fn attachment(&self) -> Result<Option<Attachment>, Problem> {
        match self {
            Self::Socket(socket) => Ok(socket.deserialize_attachment()?),
            Self::Polling(mailbox) => Ok(mailbox.attachment.borrow().clone()),
        }
    }

    pub(super) fn set_attachment(&self, attachment: &Attachment) -> Result<(), Problem> {
        match self {
            Self::Socket(socket) => socket.serialize_attachment(attachment)?,
            Self::Polling(mailbox) => *mailbox.attachment.borrow_mut() = Some(attachment.clone()),
        }
        Ok(())
    }

    /// Keeps a closed connection out of the room. If the client never completes the close
    /// handshake, the runtime still lists its socket after hibernation.
    pub(super) fn clear_attachment(&self) -> Result<(), Problem> {
        match self {
            Self::Socket(socket) => socket.serialize_attachment(())?,
            Self::Polling(mailbox) => *mailbox.attachment.borrow_mut() = None,
        }
        Ok(())
    }

    pub(super) fn is_polling(&self) -> bool {
        matches!(self, Self::Polling(_))
    }
}
