//! Accepts attendees' WebSockets, and passes their events to the room.

use std::rc::Rc;

use worker::{Request, Response, WebSocket, WebSocketPair};

use crate::http::response::respond;
use crate::problem::Problem;
use crate::room::connection::{CLOSE_SERVICE_RESTART, Connection};
use crate::room::instance::RoomObject;
use crate::runtime::websocket::{CLOSE_NORMAL, close};

/// At this many sockets, the ones that have not joined are closed, so that they cannot keep a host
/// out. It exceeds the number of places, because a client may reconnect before its old socket closes.
const SOCKETS_CROWDED: usize = 1_200;
/// Leaves space for sockets that are still closing.
const SOCKETS_MAX: usize = 2 * SOCKETS_CROWDED;

impl RoomObject {
    /// Accepts a WebSocket. The attendee is identified by its first message.
    pub(crate) async fn fetch(&self, _request: Request) -> worker::Result<Response> {
        let opened = self.with_room(|stored| {
            let sockets = self.state.get_websockets();
            if sockets.len() >= SOCKETS_MAX {
                return Err(Problem::RoomFull { sockets_max: SOCKETS_MAX });
            }
            if sockets.len() >= SOCKETS_CROWDED {
                for socket in sockets.into_iter().map(Connection::from) {
                    if socket.attachment()?.is_none() {
                        socket.close(CLOSE_SERVICE_RESTART, "not joined in time: connect again");
                    }
                }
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
    pub(crate) fn socket_message(self: &Rc<Self>, socket: &WebSocket, text: Option<&str>) {
        self.expire_polling_clients();
        self.on_message(&socket.clone().into(), text);
    }

    /// Completes the close handshake. The attendee left, or has a newer connection.
    pub(crate) fn socket_closed(&self, socket: &WebSocket) {
        close(socket, CLOSE_NORMAL, "");
        self.on_disconnect(&socket.clone().into());
    }
}
