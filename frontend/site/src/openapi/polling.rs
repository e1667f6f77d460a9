//! The endpoints that replace a room's WebSocket on networks that block it.

use protocol::api::RoomMessages;
use protocol::ids::MAX_SAFE_INTEGER;
use serde_json::json;

use super::{Api, Endpoint};

pub(super) fn rooms(api: &mut Api) {
    let from = |minimum: u64| json!({ "type": "integer", "minimum": minimum, "maximum": MAX_SAFE_INTEGER });
    let endpoints = [
        Endpoint::new(
            "POST /api/rooms/{code}/messages",
            "send-room-message",
            "Send a message to a room",
            "Sends one message. Without `connection`, opens a connection and joins the room.",
        )
        .query("seq", from(1), "Numbers your messages, so that the room can skip duplicates.")
        .body(json!({ "type": ["object", "string"] }), json!({})),
        long_poll(Endpoint::new(
            "GET /api/rooms/{code}/messages",
            "read-room-messages",
            "Poll a room",
            "Returns the unacknowledged messages. A connection expires 45 seconds after its last \
             request arrived.",
        ))
        .query("after", from(0), "Acknowledges the messages up to this number.")
        .example("/messages", "/messages?connection=$CONNECTION"),
        Endpoint::new(
            "DELETE /api/rooms/{code}/messages",
            "leave-room",
            "Leave a room",
            "Closes the connection.",
        )
        .example("/messages", "/messages?connection=$CONNECTION"),
    ];
    let endpoints = endpoints.map(|endpoint| {
        endpoint
            .query(
                "connection",
                json!({ "type": "string" }),
                "The connection's ID. Required except to join.",
            )
            .returns(200, api.schema::<RoomMessages>())
    });
    api.section(
        "Room polling",
        "These calls carry a room's messages on networks that block WebSockets.",
        endpoints.into(),
    );
}

pub(super) fn long_poll(endpoint: Endpoint) -> Endpoint {
    let schema = json!({ "type": "integer", "minimum": 0, "maximum": 25_000, "default": 0 });
    endpoint.query("wait_ms", schema, "How long to wait if there is nothing new (long polling).")
}
