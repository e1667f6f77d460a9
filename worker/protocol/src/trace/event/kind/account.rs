//! The events of an account.

use super::Role::{Other, Rejection};
use super::{Code, Decision, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* account {
            AccountOpened {
                balance: i64,
            },
            /// The participant voted yes and is in doubt until it learns the decision.
            Prepared {
                transaction: Name,
                leg: u64,
                delta: i64,
                /// The balance that is not reserved.
                available: i64,
                /// The grant under which the transfer runs.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                under: Option<Grant>,
            },
            /// The participant voted no.
            PrepareRefused {
                transaction: Name,
                leg: u64,
                delta: i64,
                reason: Code,
                available: i64,
                /// The grant under which the transfer runs.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                under: Option<Grant>,
            },
            HoldCommitted {
                transaction: Name,
                delta: i64,
                /// The resulting balance.
                balance: i64,
            },
            HoldAborted {
                transaction: Name,
                delta: i64,
                available: i64,
            },
            /// The participant stored a tombstone for an ABORT of an unknown transaction.
            TombstoneLeft {
                transaction: Name,
            },
            /// The participant rejected a decision: the hold is unknown, finished or from a later epoch.
            DecisionRefused {
                transaction: Name,
                decision: Decision,
                answer: Answer,
            },
            /// An in-doubt participant asked the coordinator for the decision.
            DecisionInquired {
                transaction: Name,
                in_doubt_ms: u64,
            },
            /// Three-phase commit: the participant received PRECOMMIT.
            Precommitted {
                transaction: Name,
            },
            /// Three-phase commit: the participant timed out and decided without the coordinator.
            DecidedAlone {
                transaction: Name,
                decision: Decision,
                /// Whether this or another participant had received PRECOMMIT.
                was_precommitted: bool,
            },
            /// Paxos Commit: a participant or a recovering coordinator started a ballot.
            BallotBegun {
                /// The transaction. Present only at a participant.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                transaction: Option<Name>,
                ballot: u64,
            },
            /// A majority of the acceptors accepted this ballot's votes.
            OutcomeLearned {
                /// The transaction. Present only at a participant.
                #[serde(default, skip_serializing_if = "Option::is_none")]
                transaction: Option<Name>,
                ballot: u64,
                decision: Decision,
            },
            /// An operator made a heuristic decision.
            HoldResolved {
                transaction: Name,
                decision: Decision,
                reason: String,
            },
            /// A heuristic decision (`by_hand`) contradicts the coordinator's decision.
            MixedFound {
                /// The transaction. Present only at a participant.
                #[serde(skip_serializing_if = "Option::is_none")]
                transaction: Option<Name>,
                /// The participant. Present only at the coordinator.
                #[serde(skip_serializing_if = "Option::is_none")]
                account: Option<Name>,
                decision: Decision,
                #[serde(rename = "by_hand")]
                heuristic_decision: Decision,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        AccountOpened { .. } => Facts::of(&Verb::Open).with(Other, &Code::Opened),
        Prepared { .. } => Facts::of(&Verb::Prepare),
        PrepareRefused { .. } => Facts::of(&Verb::Prepare).with(Rejection, &Code::No),
        HoldCommitted { .. } => Facts::of(&Verb::Commit),
        HoldAborted { .. } | TombstoneLeft { .. } => Facts::of(&Verb::Abort),
        DecisionRefused { decision, .. } => {
            let operation =
                if *decision == Decision::Commit { &Verb::Commit } else { &Verb::Abort };
            Facts::of(operation).with(Rejection, Code::of(event))
        }
        HoldResolved { .. } => Facts::of(&Verb::Resolve),
        DecisionInquired { .. } | Precommitted { .. } => Facts::NONE,
        DecidedAlone { .. } | BallotBegun { .. } | OutcomeLearned { .. } | MixedFound { .. } => {
            Facts::INCIDENTAL
        }
        _ => Facts::NONE,
    }
}
