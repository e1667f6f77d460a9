//! Messages for plans and acknowledged votes.
//!
//! They share a connection with [`ClientMessage`](super::ClientMessage) and
//! [`ServerMessage`](super::ServerMessage). A [`Reply`] is sent only in response to a [`Request`],
//! so clients that predate them never receive one. Each request names the state that it applies to,
//! which makes duplicates harmless.

use core::fmt;

use serde::{Deserialize, Serialize};

use super::plan::{Plan, Stop};
use super::{PresenterPosition, Refusal, Round, RoundId};
use crate::ids::Name;

/// A request from a client to the room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Request {
    /// Casts or changes a vote. The reply is [`Reply::Counted`] or [`Reply::NotCounted`].
    Cast(Ballot),
    /// Asks for [`Reply::MyVotes`].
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
    /// Replaces the plan. Hosts only. The reply is [`Reply::Plan`].
    SetPlan {
        /// The version being replaced.
        version: u32,
        /// The new plan.
        plan: Plan,
    },
    /// Asks for [`Reply::Plan`]. Hosts only.
    GetPlan,
    /// Asks for [`Reply::Results`]. Hosts only.
    GetResults,
}

/// Further requests about a round. They are separate from [`Request`], which is exhaustive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum RoundRequest {
    /// Undoes [`Request::CloseRound`] and keeps the votes, unless the answer has been revealed.
    ReopenRound(RoundId),
    /// Hides the answer, and reopens voting. A round keeps the votes that were cast before its
    /// answer was revealed, so later votes go into a new round.
    UndoReveal(RoundId),
}

/// The response to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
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
}

/// One vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ballot {
    /// The round, so that a retried vote never counts in a later one.
    pub round: RoundId,
    /// The answer's zero-based index.
    pub answer: u8,
}

/// Everything that a presenter's page needs to resume a lesson or scenario.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bookmark {
    /// The position that attendees see.
    pub shown: PresenterPosition,
    /// The lab's ID, which grants write access; `None` if the lab is simulated.
    pub lab: Option<Name>,
    /// Whether a step is running.
    pub is_running: bool,
}

/// Where [`Request::Go`] moves the room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Target {
    /// The next stop, or the stop that an aside interrupted.
    Next,
    /// The previous stop, or the stop that an aside interrupted.
    Back,
    /// The plan's stop with this index.
    Stop(usize),
    /// A lesson, which need not be in the plan.
    Lesson(Name),
    /// An unplanned stop that interrupts the current one.
    Aside(Stop),
    /// The join screen.
    Lobby,
    /// The closing screen.
    End,
    /// The join screen, after deleting all votes and bookmarks. Hosts only.
    Reset,
}

/// Why a [`Request`] was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestError {
    /// The request broke a rule that all messages share.
    Refused(Refusal),
    /// The sender does not have the room's key.
    NotHost,
    /// The plan has a newer version.
    PlanChanged,
    /// A plan or stop is invalid. Contains the explanation.
    Invalid(String),
}

impl From<Refusal> for RequestError {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl fmt::Display for RequestError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refused(refusal) => refusal.fmt(f),
            Self::NotHost => f.write_str("That needs the room's key. Open the presenter link."),
            Self::PlanChanged => {
                f.write_str("The plan changed before your edit arrived. Check it and try again.")
            }
            Self::Invalid(problem) => f.write_str(problem),
        }
    }
}
