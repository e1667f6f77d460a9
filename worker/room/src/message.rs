//! The messages between an attendee and a room: one enum in each direction.
//!
//! A message that changes the room names the state that it applies to, such as a visit or a round.
//! The room ignores it once that state has passed, so duplicates and late messages are harmless.

use serde::{Deserialize, Serialize};

use super::plan::Plan;
use super::presentation::{Notes, Projection, WhatIfCommand, Win};
use super::{AttendeeId, Ballot, Bookmark, Round, RoundId, Snapshot, SoloPosition, Target};
use protocol::ids::{Label, Name};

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

/// A message to the room from an attendee who has joined.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClientMessage {
    /// Casts or changes a vote. The reply is [`ServerMessage::Counted`] or [`ServerMessage::NotCounted`].
    Cast(Ballot),
    /// Asks for [`ServerMessage::MyVotes`].
    MyVotes,
    /// Saves the presenter's position within the current stop.
    Report {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// The position.
        bookmark: Bookmark,
    },
    /// Moves the room to another stop.
    Go {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// Where to go.
        to: Target,
    },
    /// Closes this round.
    CloseRound(RoundId),
    /// Follows this round with another one, unless the answer has been revealed.
    RepeatRound(RoundId),
    /// Closes this round and reveals the answer.
    Reveal(RoundId),
    /// Undoes [`ClientMessage::CloseRound`] and keeps the votes, unless the answer has been revealed.
    ReopenRound(RoundId),
    /// Hides the answer, and reopens voting. A round keeps the votes that were cast before its
    /// answer was revealed, so later votes go into a new round.
    UndoReveal(RoundId),
    /// Replaces the plan. Hosts only. The reply is [`ServerMessage::Plan`].
    SetPlan {
        /// The version being replaced.
        version: u32,
        /// The new plan.
        plan: Plan,
    },
    /// Asks for [`ServerMessage::Plan`]. Hosts only.
    GetPlan,
    /// Asks for [`ServerMessage::Results`]. Hosts only.
    GetResults,
    /// Describes the presenter's screen. Ignored from an earlier stop or an earlier presenter.
    Project {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// The screen.
        projection: Projection,
    },
    /// Submits a win in the current stop's challenge. The room keeps each attendee's shortest.
    /// Ignored from an earlier run.
    SubmitWin {
        /// The [`Workshop::run`](super::Workshop::run) in which the attendee won.
        #[serde(default)]
        run: u32,
        /// The challenge's slug.
        challenge: Name,
        /// The IDs of the moves, separated by periods.
        moves: String,
    },
    /// Asks for the wins after this [`Win::seq`]. Hosts and the presenter only.
    GetWins(u32),
    /// Asks for [`ServerMessage::Notes`].
    GetNotes,
    /// Asks for [`ServerMessage::Synced`] with this number.
    Sync(u32),
    /// Makes Next and Back pass over a stop, or visit it again. Hosts only.
    SkipStop {
        /// The stop's index in the plan.
        index: usize,
        /// Whether to pass over it.
        is_skipped: bool,
    },
    /// Passes a command to the presenter's page. Hosts only. Ignored from an earlier stop.
    WhatIf {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// The command.
        command: WhatIfCommand,
    },
    /// Sets [`Presentation::replay`](super::presentation::Presentation::replay). Hosts and the presenter only. Ignored from an earlier stop.
    Replay {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// The what-if's ID. `None` returns to the lesson.
        what_if: Option<Name>,
    },
    /// Sets [`Presentation::is_blank`](super::presentation::Presentation::is_blank). Hosts and the presenter only.
    Blank(bool),
    /// Lowers an attendee's hand. Hosts and the presenter only.
    LowerHand(AttendeeId),
    /// Raises or lowers the attendee's hand.
    RaiseHand(bool),
    /// Reports the attendee's position in their own lab; `None` follows the presenter again.
    #[serde(rename = "step_out")]
    SetSoloPosition(Option<SoloPosition>),
    /// Makes this attendee the presenter.
    #[serde(rename = "drive")]
    SetPresenter(AttendeeId),
    /// Assigns a client role to an attendee.
    #[serde(rename = "give_part")]
    AssignRole {
        /// The client in the lesson.
        client: Label,
        /// The attendee; `None` unassigns the role.
        #[serde(default)]
        #[serde(rename = "seat")]
        attendee: Option<AttendeeId>,
    },
    /// A script command from an attendee with a client role. The presenter's page runs it, so the
    /// lab ID stays secret.
    #[serde(rename = "act")]
    RunCommand(String),
    /// Brings all attendees to the presenter's position.
    #[serde(rename = "call_all")]
    RecallAll,
    /// Forwards a remote control command to the presenter's page.
    Press(Press),
    /// Acknowledges every command so far. A presenter's connection opts in with its first
    /// acknowledgment, and from then on must acknowledge each forwarded command, and each change of
    /// stop or round. Otherwise the room closes it.
    Received,
}

/// A message from the room to an attendee.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ServerMessage {
    /// The response to a join request.
    #[serde(rename = "seated")]
    Joined(Joined),
    /// A snapshot of the room.
    Room(Box<Snapshot>),
    /// A remote control command from a host.
    Press(Press),
    /// A command from an attendee with a client role. Sent only to the presenter.
    #[serde(rename = "act")]
    RunCommand {
        /// The client in the lesson.
        client: Label,
        /// The script command.
        line: String,
    },
    /// The attendee's message was rejected. Contains the cause and the next step.
    #[serde(rename = "refused")]
    Rejected(String),
    /// The vote is stored.
    Counted(Ballot),
    /// The round did not accept the vote. Any earlier vote stands.
    NotCounted(Ballot),
    /// The rounds in which the sender voted, oldest first.
    MyVotes(Vec<Round>),
    /// The plan, with its notes and correct answers.
    Plan {
        /// The plan's version.
        version: u32,
        /// The plan.
        plan: Plan,
    },
    /// The totals of every round, oldest first.
    Results(Vec<Round>),
    /// The next batch of wins, oldest first.
    Wins(Vec<Win>),
    /// The sender's notes.
    Notes(Notes),
    /// The room has handled every message that the sender sent before [`ClientMessage::Sync`].
    Synced(u32),
}

/// An attendee's private session details.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Joined {
    /// The attendee's ID.
    #[serde(rename = "seat")]
    pub attendee: AttendeeId,
    /// The secret for resuming the session.
    pub secret: String,
    /// The attendee's nickname.
    pub name: String,
    /// Whether the attendee has the room's key.
    #[serde(rename = "leads")]
    pub is_host: bool,
    /// The attendee's vote in the current poll.
    pub answer: Option<u8>,
    /// The room's clock, in Unix milliseconds. Timers use it, because a device's clock can be wrong.
    #[serde(default)]
    pub now_ms: u64,
}
