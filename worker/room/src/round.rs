//! One round of voting on one question.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::plan::Choices;
use super::{AttendeeId, Poll, PresenterPosition};
use protocol::ids::Name;

/// The number of earlier rounds that a room keeps. Beyond it, the oldest is dropped.
pub const ROUNDS_MAX: usize = 500;

/// Identifies a round within its room. Never reused.
pub type RoundId = u32;

/// What a round is about. Returning to the same topic resumes its latest round.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Topic {
    /// The question before a step of a lesson.
    Lesson {
        /// The lesson's slug.
        lesson: Name,
        /// The variant's ID.
        variant: Name,
        /// The step's number.
        step: u32,
    },
    /// A question that the presenter wrote.
    Custom {
        /// The question.
        text: String,
        /// Its answers.
        choices: Choices,
        /// Distinguishes repetitions, such as the same question before and after a lesson.
        occurrence: u32,
    },
}

impl From<&PresenterPosition> for Topic {
    fn from(PresenterPosition { lesson, variant, step, .. }: &PresenterPosition) -> Self {
        Self::Lesson { lesson: lesson.clone(), variant: variant.clone(), step: *step }
    }
}

/// A round with its votes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// The round's ID.
    pub id: RoundId,
    /// The question that the round is about.
    pub topic: Topic,
    /// The round's status and totals.
    pub poll: Poll,
    /// Whether the room has seen the answer.
    pub is_revealed: bool,
    /// Each attendee's answer. A client receives only its own.
    pub votes: BTreeMap<AttendeeId, u8>,
}

/// One vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ballot {
    /// The round, so that a retried vote never counts in a later one.
    pub round: RoundId,
    /// The answer's zero-based index.
    pub answer: u8,
}

/// Writes the totals of `votes` into `poll`.
pub(super) fn tally(poll: &mut Poll, votes: &BTreeMap<AttendeeId, u8>) {
    let count = |answer| votes.values().filter(|vote| **vote == answer).count() as u32;
    poll.n_voted = votes.len() as u32;
    poll.split = Some((0..poll.question.n_answers).map(count).collect());
}
