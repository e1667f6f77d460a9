//! The WebSocket messages between an attendee and a room.

use serde::{Deserialize, Serialize};

use super::{AttendeeId, PresenterPosition, RoomState, SoloPosition};
use crate::ids::{Label, Name};

/// A remote control command from a host to the presenter's page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Press {
    /// Goes to the next step.
    Next,
    /// Goes to the previous step.
    Back,
}

/// The join request, which is the first message on a connection.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct JoinRequest {
    /// The secret of an earlier session in this browser.
    #[serde(default)]
    pub secret: Option<String>,
    /// Whether this tab owned that session, and so replaces its connection. Otherwise, a session
    /// that is still connected is left alone.
    #[serde(default)]
    pub is_mine: bool,
    /// The room's key, which makes the attendee a host.
    #[serde(default)]
    pub key: Option<String>,
}

/// A message from an attendee to the room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum ClientMessage {
    /// Updates the presenter's position.
    Show(PresenterPosition),
    /// Casts or changes a vote.
    Vote {
        /// The question's ID.
        question: Name,
        /// The answer's zero-based index in the lesson's source.
        answer: u8,
    },
    /// Closes the poll.
    Close,
    /// Starts a revote on the same question.
    VoteAgain,
    /// Raises or lowers the attendee's hand.
    RaiseHand(bool),
    /// Reports the attendee's position in their own lab; `None` follows the presenter again.
    StepOut(Option<SoloPosition>),
    /// Makes this attendee the presenter.
    Drive(AttendeeId),
    /// Assigns a client role to an attendee.
    GivePart {
        /// The client in the lesson.
        client: Label,
        /// The attendee; `None` unassigns the role.
        #[serde(default)]
        seat: Option<AttendeeId>,
    },
    /// A script command from an attendee with a client role. The presenter's page runs it, so the
    /// lab ID stays secret.
    Act(String),
    /// Brings all attendees to the presenter's position.
    CallAll,
    /// Forwards a remote control command to the presenter's page.
    Press(Press),
}

/// A message from the room to an attendee.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServerMessage {
    /// The response to a join request.
    Seated(Joined),
    /// A snapshot of the room.
    Room(Box<RoomState>),
    /// A remote control command from a host.
    Press(Press),
    /// A command from an attendee with a client role. Sent only to the presenter.
    Act {
        /// The client in the lesson.
        client: Label,
        /// The script command.
        line: String,
    },
    /// The attendee's message was rejected. Contains the cause and the next step.
    Refused(String),
}

/// An attendee's private session details.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Joined {
    /// The attendee's ID.
    pub seat: AttendeeId,
    /// The secret for resuming the session.
    pub secret: String,
    /// The attendee's nickname.
    pub name: String,
    /// Whether the attendee has the room's key.
    pub leads: bool,
    /// The attendee's vote in the current poll.
    pub answer: Option<u8>,
    /// The room's clock, in Unix milliseconds. Timers use it, because a device's clock can be wrong.
    #[serde(default)]
    pub now_ms: u64,
}
