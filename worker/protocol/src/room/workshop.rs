//! The part of a snapshot that describes the plan and the current round.

use serde::{Deserialize, Serialize};

use super::plan::Stop;
use super::{AttendeeId, Bookmark, RoomState, RoundId};

/// A snapshot of a workshop room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Snapshot {
    /// The attendees, the presenter's position and the poll.
    #[serde(flatten)]
    pub state: RoomState,
    /// The current stop, the position in the plan and the round of voting.
    pub workshop: Workshop,
}

/// Where a room is in its workshop. Fields with default values are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Workshop {
    /// Increases whenever the room changes stops. It fences requests from an earlier stop.
    pub visit: u32,
    /// Increases whenever the room is reset. It fences wins from a rehearsal.
    #[serde(skip_serializing_if = "is_default")]
    pub run: u32,
    /// The current stop. Absent on the join screen and the closing screen.
    #[serde(skip_serializing_if = "is_default")]
    pub stop: Option<Stop>,
    /// Whether the current stop interrupts another one.
    #[serde(skip_serializing_if = "is_default")]
    pub is_aside: bool,
    /// Whether the room shows the closing screen.
    #[serde(skip_serializing_if = "is_default")]
    pub has_ended: bool,
    /// The index of the last planned stop that the room opened.
    #[serde(skip_serializing_if = "is_default")]
    pub position: Option<usize>,
    /// The number of stops in the plan.
    #[serde(skip_serializing_if = "is_default")]
    pub n_stops: usize,
    /// The ID of the current round of voting.
    #[serde(skip_serializing_if = "is_default")]
    pub round: Option<RoundId>,
    /// Whether the current question's answer has been revealed.
    #[serde(skip_serializing_if = "is_default")]
    pub is_revealed: bool,
    /// Whether the presenter is disconnected.
    #[serde(skip_serializing_if = "is_default")]
    pub is_presenter_away: bool,
    /// Sent only to hosts and the presenter.
    #[serde(skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(skip))]
    pub backstage: Option<Backstage>,
}

/// Details for hosts and the presenter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backstage {
    /// Increases whenever the plan changes.
    pub plan_version: u32,
    /// When the plan started, in Unix milliseconds.
    pub started_at_ms: Option<u64>,
    /// Where to resume the current lesson or scenario.
    pub bookmark: Option<Bookmark>,
    /// The correct answer to the presenter's own question.
    pub correct: Option<u8>,
    /// The host who last had the presenter role before handing it over.
    pub host: Option<AttendeeId>,
    /// The number of connected attendees who have not voted in the open round.
    pub n_waiting: u32,
    /// The first few of those attendees.
    pub waiting: Vec<AttendeeId>,
}

pub(super) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
