//! The state that is stored with an attendee's connection.

use room::{AttendeeId, SoloPosition};
use serde::{Deserialize, Serialize};

use crate::storage::usage::Usage;

/// A socket's attachment, which survives hibernation. Serialized names must not change.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Attachment {
    #[serde(rename = "seat")]
    pub(super) attendee_id: AttendeeId,
    pub(super) connection: u32,
    /// Whether the attendee is a host.
    #[serde(rename = "leads")]
    pub(super) is_host: bool,
    /// Where the attendee is working independently of the presenter, and since when.
    #[serde(rename = "apart")]
    pub(super) solo_position: Option<(SoloPosition, u64)>,
    /// The rate limit's current window: its start time, and the messages counted in it.
    #[serde(default)]
    pub(super) rate_window: (u64, u32),
    /// Whether the client has opted in to acknowledging commands.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub(super) acknowledges: bool,
    /// A snapshot of `StoredRoom::used`.
    #[serde(default)]
    pub(super) used: Usage,
    /// A snapshot of `StoredRoom::n_messages`.
    #[serde(default)]
    pub(super) n_messages: u32,
}
