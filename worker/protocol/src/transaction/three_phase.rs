//! The termination rule of three-phase commit: how participants decide without the coordinator.
//!
//! Source: Skeen, *Nonblocking Commit Protocols*, cited by the 2PC paper. After a unanimous yes
//! vote, the coordinator sends PRECOMMIT. No participant commits until all live participants have
//! received it, so one that has not received it can conclude that none has committed.
//!
//! Invariant: all live participants reach the same decision, provided that nodes fail only by
//! crashing and message delay is bounded by the alarm interval. In a network partition, the two
//! sides can reach different decisions.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::Decision;

/// A participant's state, as reported during the termination protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ParticipantState {
    /// The participant has no record of the transaction.
    Unknown,
    /// The participant voted yes and does not know the other votes.
    Prepared,
    /// The participant knows that all votes were yes.
    Precommitted,
    /// The participant has committed.
    Committed,
    /// The participant has aborted.
    Aborted,
}

impl ParticipantState {
    /// The participant's outcome, if it has one.
    pub(crate) const fn decision(self) -> Option<Decision> {
        match self {
            Self::Committed => Some(Decision::Commit),
            Self::Aborted => Some(Decision::Abort),
            Self::Unknown | Self::Prepared | Self::Precommitted => None,
        }
    }
}

/// Adopts the outcome of any participant that has one. Otherwise commits if any participant is
/// precommitted, and aborts if none is.
pub(super) fn outcome(states: impl IntoIterator<Item = ParticipantState>) -> Decision {
    let mut outcome = Decision::Abort;
    for state in states {
        if let Some(decision) = state.decision() {
            return decision;
        }
        if state == ParticipantState::Precommitted {
            outcome = Decision::Commit;
        }
    }
    outcome
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn existing_outcome_wins_and_precommit_otherwise_commits() {
        use ParticipantState::{Aborted, Committed, Precommitted, Prepared, Unknown};
        for (states, expected) in [
            (vec![Prepared, Prepared], Decision::Abort),
            (vec![Prepared, Unknown], Decision::Abort),
            (vec![Prepared, Precommitted], Decision::Commit),
            (vec![Precommitted, Aborted], Decision::Abort),
            (vec![Prepared, Committed], Decision::Commit),
        ] {
            assert_eq!(outcome(states.clone()), expected, "{states:?}");
        }
    }
}
