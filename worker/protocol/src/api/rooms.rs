//! Creating a workshop room, and polling it. The `room` crate has its messages.

use serde::{Deserialize, Serialize};

/// A new workshop room.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RoomCreated {
    /// The join code. Attendees open `/room/{code}`.
    pub code: String,
    /// The presenter's secret. The presenter opens `/room/{code}#{key}`.
    pub key: String,
}

/// The unacknowledged messages of a polling connection.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RoomMessages {
    /// The connection's secret ID.
    pub connection: String,
    /// The text frames that a WebSocket would have received, oldest first.
    pub messages: Vec<String>,
    /// The value of `after` for the next poll.
    pub next_after: u64,
    /// The WebSocket close code, once the connection has ended. After 1012, join again.
    pub close_code: Option<u16>,
    /// Why the connection ended.
    pub close_reason: Option<String>,
}
