//! Requests and responses of the coordinator.
//!
//! Messages between the coordinator and participants are in [`crate::transaction::message`].

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::ids::{FencingToken, Name, VoteWithinMs};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::transaction::message::Message;
use crate::transaction::{Acceptors, Decision, Legs, Reason, Termination};

/// Runs the transaction. A retry returns its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Run {
    /// The balance change for each account.
    pub legs: Legs,
    /// The vote timeout, in ms. Defaults to 5 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vote_within_ms: Option<VoteWithinMs>,
    /// The lease under which the transfer runs. Send `lease` and `token` together, or neither. A
    /// participant that has seen a higher fencing token votes no.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<Name>,
    /// The grant's fencing token, at least 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
    /// Use three-phase commit. Participants receive PRECOMMIT before COMMIT, and decide on their
    /// own if the coordinator stops responding. If messages can be lost silently, they can reach
    /// different decisions.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub three_phase: bool,
    /// Use Paxos Commit, with these three or five acceptors storing the votes. Participants can
    /// finish without the coordinator as long as a majority of the acceptors responds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub acceptors: Option<Acceptors>,
}

impl Run {
    /// A two-phase commit with no lease and the default vote timeout.
    pub const fn new(legs: Legs) -> Self {
        Self {
            legs,
            vote_within_ms: None,
            lease: None,
            token: None,
            three_phase: false,
            acceptors: None,
        }
    }

    /// The termination protocol's configuration; `None` for two-phase commit.
    pub(super) fn termination(&self) -> Option<Termination> {
        if !self.three_phase && self.acceptors.is_none() {
            return None;
        }
        let accounts = self.legs.as_slice().iter().map(|leg| leg.account.clone()).collect();
        let acceptors = self.acceptors.as_ref().map_or(&[][..], Acceptors::as_slice).to_vec();
        Some(Termination { accounts, acceptors })
    }
}

/// Makes a heuristic decision for an in-doubt participant, without waiting for the coordinator's
/// decision.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResolveLeg {
    /// The participant.
    pub account: Name,
    /// Whether to commit or abort.
    pub decision: Decision,
    /// The reason to record in the event log.
    pub reason: Reason,
}

/// Stops waiting for a participant that has lost its storage or will never return. Its part of the
/// transaction is lost.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WriteOff {
    /// The participant.
    pub account: Name,
    /// The reason to record in the event log.
    pub reason: Reason,
}

/// Runs recovery now instead of waiting for the alarm. Takes no fields.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Recover {}

/// Lets the participants discard their records of a completed transaction. Takes no fields.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ForgetTxn {}

/// An input to the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum TxnInput {
    /// Runs the transaction.
    Run(Run),
    /// Runs recovery now instead of waiting for the alarm.
    Recover,
    /// Makes a heuristic decision for one participant.
    Resolve(ResolveLeg),
    /// Stops waiting for a participant.
    WriteOff(WriteOff),
    /// Lets participants and acceptors discard a completed transaction.
    Forget,
    /// A message from the named participant.
    Received(Name, Message),
    /// A message from the named acceptor.
    Message(Name, Message),
    /// A message could not be delivered to the named participant.
    Undelivered(Name, Message),
    /// Sets the alarm and broadcasts the decision. A separate step only with
    /// `atomic_phase_and_alarm` off.
    Announce {
        /// The attempt that made the decision.
        attempt: u64,
        /// The decision.
        decision: Decision,
    },
    /// Logs DONE after the alarm is cleared. A separate step only with `atomic_phase_and_alarm`
    /// off.
    MarkDone {
        /// The decision that was carried out.
        decision: Decision,
    },
    /// Message delivery switched from manual back to automatic.
    DeliveryResumed,
    /// The alarm fired.
    Tick,
}

/// A response from the coordinator.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum TxnReply {
    /// The transaction committed. Some participants may not have applied it yet.
    Committed {
        /// The number of participants that have not yet acknowledged.
        n_pending: u64,
        /// The participants that aborted because of a heuristic decision. Omitted if empty.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        mixed: Vec<Name>,
        /// The participants that an operator wrote off. Omitted if empty.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        written_off: Vec<Name>,
    },
    /// The transaction aborted.
    Aborted {
        /// The reason code and the account, such as `insufficient_funds: a`.
        reason: String,
        /// The participants that committed because of a heuristic decision. Omitted if empty.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        mixed: Vec<Name>,
    },
    /// There is no decision yet. Retry the request.
    InDoubt {
        /// The time since the transaction started, in ms.
        age_ms: u64,
    },
    /// This transaction was already run with different legs, a different lease or a different
    /// protocol.
    Conflict {
        /// How the request differs from the logged transaction.
        difference: String,
    },
    /// The request was rejected. Nothing was changed.
    Refused {
        /// The cause and the next step.
        reason: String,
    },
    /// Recovery has started.
    Recovering {
        /// The number of attempts, including this one.
        attempt: u64,
    },
    /// The heuristic decision was sent. The participant's response will appear in the event log.
    Resolving {
        /// The participant.
        account: Name,
    },
    /// The coordinator has stopped waiting for this participant.
    WrittenOff {
        /// The participant.
        account: Name,
    },
    /// The participants may discard the transaction. The coordinator keeps its decision.
    Forgotten,
}
