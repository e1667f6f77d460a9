//! The coordinator's in-memory state for an attempt: a `run` call or an alarm that awaits
//! responses.
//!
//! This state is lost in a crash but must survive idle eviction, so it is serializable.

use serde::{Deserialize, Serialize};

use crate::ids::Name;
use crate::sorted::{SortedMap, SortedSet};
use crate::transaction::Decision;
use crate::transaction::ballot::Ballot;
use crate::transaction::message::Vote;
use crate::transaction::three_phase::ParticipantState;

/// One attempt that has sent messages to the participants and awaits their responses.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Flight {
    /// The epoch carried by this attempt's messages.
    pub(super) fence: u64,
    /// The votes so far, by leg.
    pub(super) votes: SortedMap<u64, Vote>,
    /// What the attempt is waiting for before the decision.
    #[serde(default)]
    pub(super) stage: Stage,
    /// The state of phase two; `None` until the decision.
    pub(super) finishing: Option<Finishing>,
}

/// What an undecided attempt is waiting for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) enum Stage {
    /// Votes. In Paxos Commit, tracks which acceptors have accepted each participant's vote.
    Votes(SortedMap<Name, SortedSet<Name>>),
    /// Three-phase commit: PRECOMMIT acknowledgments from these participants.
    Precommits(SortedSet<Name>),
    /// Three-phase commit, after a crash: state reports from the participants.
    Reports(SortedMap<Name, ParticipantState>),
    /// Paxos Commit: responses from a majority of the acceptors.
    Ballot(Ballot),
}

impl Default for Stage {
    fn default() -> Self {
        Self::Votes(SortedMap::new())
    }
}

/// Phase two of an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct Finishing {
    pub(super) decision: Decision,
    /// The participants that have not responded, with one entry per leg.
    pub(super) outstanding: Vec<Name>,
    /// The participants that have responded. As in the paper, read at the start and written back at
    /// the end.
    pub(super) acked: SortedSet<Name>,
    /// Whether an alarm started this attempt.
    pub(super) by_alarm: bool,
}

impl Flight {
    pub(super) fn voting(fence: u64) -> Self {
        Self { fence, votes: SortedMap::new(), stage: Stage::default(), finishing: None }
    }

    /// Whether votes still count.
    pub(super) fn counts_votes(&self) -> bool {
        self.is_voting() && matches!(self.stage, Stage::Votes(_))
    }

    pub(super) fn is_voting(&self) -> bool {
        self.finishing.is_none()
    }
}
