//! Messages about what the projector shows, attendees' wins and their notes.
//!
//! The room stores and forwards these without interpreting them. In particular, it cannot tell
//! whether a list of moves wins a challenge: the presenter's page replays it.

use serde::{Deserialize, Serialize};

use super::{AttendeeId, Round};
use crate::ids::Name;

/// The maximum size of a win's moves, in bytes.
pub const MOVES_BYTES_MAX: usize = 1_800;
/// The maximum number of wins in a room.
pub const WINS_MAX: usize = 4_096;
/// The maximum size of all the text in a [`Projection`], in bytes.
pub const PROJECTION_BYTES_MAX: usize = 6_000;

/// A request from a client to the room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, strum::VariantNames)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[non_exhaustive]
pub enum PresentationRequest {
    /// Describes the presenter's screen. Ignored from an earlier stop or an earlier presenter.
    Project {
        /// The current [`Workshop::visit`](super::Workshop::visit).
        visit: u32,
        /// The screen.
        projection: Projection,
    },
    /// Submits a win in the current stop's challenge. The room keeps each attendee's shortest.
    SubmitWin {
        /// The challenge's slug.
        challenge: Name,
        /// The IDs of the moves, separated by periods.
        moves: String,
    },
    /// Asks for the wins after this [`Win::seq`]. Hosts and the presenter only.
    GetWins(u32),
    /// Asks for [`PresentationReply::Notes`].
    GetNotes,
}

/// The response to a [`PresentationRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum PresentationReply {
    /// The next batch of wins, oldest first.
    Wins(Vec<Win>),
    /// The sender's notes.
    Notes(Notes),
}

/// The `presentation` field of a snapshot on a connection. Absent while it has its default value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Presentation {
    /// The presenter's screen at the current stop.
    pub projection: Projection,
    /// The [`Win::seq`] of the newest win. Sent only to hosts and the presenter.
    pub last_win: u32,
    /// The value of `last_win` when the room was last reset, which deleted all wins.
    pub last_deleted_win: u32,
}

/// What the presenter's screen shows, beyond its [position](super::PresenterPosition).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Projection {
    /// In a text with pages, the index of the open page's first block.
    pub block: u32,
    /// How often the presenter has skipped to the end of an animation.
    pub n_skips: u32,
    /// In a challenge, the presenter's attempt as a URL fragment.
    pub attempt: String,
    /// Sent only to hosts and the presenter.
    pub cue: Option<Cue>,
}

/// What the presenter's next press does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Cue {
    /// The label of Next.
    pub label: String,
    /// The effect of Next, as a sentence.
    pub effect: String,
    /// Whether Back reopens voting.
    pub back_reopens: bool,
}

/// An attendee's claim to have won a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Win {
    /// Increases with each win in the room. Never reused.
    pub seq: u32,
    /// The attendee's ID.
    pub attendee: AttendeeId,
    /// The challenge's slug.
    pub challenge: Name,
    /// The IDs of the moves, separated by periods.
    pub moves: String,
}

impl Win {
    /// Whether both are by one attendee in one challenge, so that the newer replaces the older.
    pub fn competes_with(&self, other: &Self) -> bool {
        self.attendee == other.attendee && self.challenge == other.challenge
    }

    /// The IDs of the moves.
    pub fn move_ids(&self) -> impl Iterator<Item = &str> {
        self.moves.split('.')
    }
}

/// What an attendee takes home.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Notes {
    /// The plan's title. May be empty.
    pub title: String,
    /// When the plan started, in Unix milliseconds.
    pub started_at_ms: Option<u64>,
    /// The rounds that were revealed or in which the attendee voted, oldest first.
    pub rounds: Vec<Round>,
}
