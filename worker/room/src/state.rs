//! The snapshot of a room that attendees receive.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::AttendeeId;
use protocol::ids::{Label, Name};

/// The maximum number of attendees listed as working on their own.
const SOLO_ATTENDEES_MAX: usize = 20;

/// The presenter's position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PresenterPosition {
    /// The lesson's slug.
    pub lesson: Name,
    /// The variant's ID.
    pub variant: Name,
    /// The step; 0 is the introduction.
    pub step: u32,
    /// The number of events to play in the diagram; `null` follows the newest event.
    #[serde(default)]
    pub until: Option<u32>,
    /// The read-only ID of the presenter's lab; `null` if it is simulated in the browser.
    #[serde(default)]
    pub view: Option<Name>,
    /// The question to ask before the step runs.
    #[serde(default)]
    pub question: Option<Question>,
}

/// The position of an attendee who is working in their own lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SoloPosition {
    /// The lesson's slug.
    pub lesson: Name,
    /// The step; 0 is the introduction.
    pub step: u32,
}

/// An attendee who is working in their own lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SoloAttendee {
    /// The attendee's ID.
    #[serde(rename = "seat")]
    pub attendee: AttendeeId,
    /// The attendee's position.
    #[serde(rename = "place")]
    pub position: SoloPosition,
    /// The time spent on this step, in ms.
    pub for_ms: u64,
}

/// A question in a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Question {
    /// The question's ID.
    pub id: Name,
    /// The number of answers.
    pub n_answers: u8,
}

/// A poll on a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Poll {
    /// The question.
    pub question: Question,
    /// Whether the poll accepts votes.
    pub is_open: bool,
    /// The number of votes.
    pub n_voted: u32,
    /// The votes for each answer; `null` until the poll closes.
    pub split: Option<Vec<u32>>,
    /// The results of the first poll, if this one is a revote.
    pub before: Option<Vec<u32>>,
}

/// A snapshot of a workshop room.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RoomState {
    /// The snapshot's version. Individual votes do not increment it.
    pub seq: u64,
    /// The number of connected attendees.
    pub n_present: u32,
    /// The number of connected attendees who neither present nor have the room's key.
    pub n_voters: u32,
    /// The presenter's attendee ID.
    #[serde(rename = "driver")]
    pub presenter: Option<AttendeeId>,
    /// The presenter's position.
    #[serde(rename = "shown")]
    pub position: Option<PresenterPosition>,
    /// The poll for the current step.
    pub poll: Option<Poll>,
    /// The attendees with a raised hand, earliest first.
    pub hands: Vec<AttendeeId>,
    /// The attendee assigned to each client role.
    #[serde(rename = "parts")]
    pub roles: BTreeMap<Label, AttendeeId>,
    /// How many times all attendees were brought to the presenter's position.
    #[serde(rename = "n_calls")]
    pub n_recalls: u32,
    /// The number of messages rejected from stale connections.
    pub n_fenced: u32,
    /// The attendees in their own labs, longest on one step first. Hidden from regular attendees.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "apart")]
    pub solo_attendees: Vec<SoloAttendee>,
}

impl RoomState {
    /// Adds the attendees who are in their own labs, so that a host can see who is stuck.
    pub fn with_solo_attendees(mut self, mut attendees: Vec<SoloAttendee>) -> Self {
        attendees.sort_by_key(|attendee| core::cmp::Reverse(attendee.for_ms));
        attendees.truncate(SOLO_ATTENDEES_MAX);
        self.solo_attendees = attendees;
        self
    }
}
