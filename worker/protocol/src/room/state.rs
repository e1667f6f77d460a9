//! The snapshot of a room that attendees receive.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Seat;
use crate::ids::{Label, Name};

/// Nor a longer list of those who have stepped out.
const APART_MAX: usize = 20;

/// Where the driver is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Shown {
    /// In which lesson.
    pub lesson: Name,
    /// Under which rules.
    pub variant: Name,
    /// At which step; 0 is the introduction.
    pub step: u32,
    /// The picture walks to this many events of the log, and stays there. Nothing: to the newest.
    #[serde(default)]
    pub until: Option<u32>,
    /// The driver's lab, by its name for those who look on. Nothing: it is in the driver's page.
    #[serde(default)]
    pub view: Option<Name>,
    /// What is asked before the step runs.
    #[serde(default)]
    pub question: Option<Question>,
}

/// Where somebody is who has stepped out into a lab of their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OwnPlace {
    /// In which lesson.
    pub lesson: Name,
    /// At which step; 0 is the introduction.
    pub step: u32,
}

/// Somebody who has stepped out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Apart {
    /// Who.
    pub seat: Seat,
    /// Where.
    pub place: OwnPlace,
    /// For how long they have been at this step, in ms.
    pub for_ms: u64,
}

/// A question of a lesson.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Question {
    /// Its name there.
    pub id: Name,
    /// How many answers there are to choose from.
    pub n_answers: u8,
}

/// A vote on a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Poll {
    /// On which.
    pub question: Question,
    /// Votes are taken.
    pub is_open: bool,
    /// How many there are.
    pub n_voted: u32,
    /// How many are for each answer, once the vote is closed.
    pub split: Option<Vec<u32>>,
    /// The same of the vote before this one, where the room has voted again.
    pub before: Option<Vec<u32>>,
}

/// What everybody is told.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RoomState {
    /// Rises with each change, but not with each vote: those are kept one by one.
    pub seq: u64,
    /// How many seats are connected.
    pub n_present: u32,
    /// How many of them are there to vote: neither who drives nor who leads.
    pub n_voters: u32,
    /// Who drives.
    pub driver: Option<Seat>,
    /// Where.
    pub shown: Option<Shown>,
    /// The vote on the question there.
    pub poll: Option<Poll>,
    /// Who would like to drive, the first one first.
    pub hands: Vec<Seat>,
    /// Who acts as which client of the lesson.
    pub parts: BTreeMap<Label, Seat>,
    /// How often everybody has been called.
    pub n_calls: u32,
    /// How often something came over a connection that had been replaced.
    pub n_fenced: u32,
    /// Who has stepped out, and who has been at one step the longest first. Only whoever leads is told.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub apart: Vec<Apart>,
}

impl RoomState {
    /// The same for whoever leads: they can see who is stuck.
    pub fn with_apart(mut self, mut apart: Vec<Apart>) -> Self {
        apart.sort_by_key(|one| core::cmp::Reverse(one.for_ms));
        apart.truncate(APART_MAX);
        self.apart = apart;
        self
    }
}
