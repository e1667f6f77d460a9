//! The messages exchanged by coordinators, participants and acceptors.
//!
//! Every message is one-way. A response is just another message, so dropping, holding or
//! duplicating one needs no special case. A transaction has the same name as its coordinator, so
//! most messages identify it by their sender or recipient.

use core::fmt;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::three_phase::ParticipantState;
use super::{Decision, Grant, Reason, Termination};
use crate::ids::{Name, NodeId, ObjectKind};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::sorted::SortedMap;

/// Why a participant votes no.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum NoVoteReason {
    /// The debit exceeds the available balance.
    InsufficientFunds,
    /// The account was never opened (P7).
    NotOpened,
    /// The participant has already aborted this transaction.
    AlreadyAborted,
    /// The participant has already committed this transaction.
    AlreadyCommitted,
    /// The participant has already prepared this transaction with a different leg (P5).
    OtherLeg,
    /// The participant has seen a higher coordinator epoch.
    StaleCoordinator,
    /// The participant has seen a higher fencing token for the lease.
    Fenced,
    /// The participant lost its storage, including the lease's high-water mark.
    StorageLost,
    /// The balance would exceed the safe integer range, or the account has reached its limit of
    /// holds or leases.
    Full,
    /// The participant could not be reached.
    Unreachable,
    /// The vote timed out.
    VoteDeadline,
}

impl NoVoteReason {
    /// The code used in responses, such as `insufficient_funds`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A participant's vote. After voting yes, a participant cannot decide unilaterally.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Vote {
    /// The participant can commit, and will if told to.
    Yes,
    /// The participant cannot commit.
    No(NoVoteReason),
}

/// Votes by account name.
pub type Votes = SortedMap<Name, Vote>;

/// A participant's vote, as accepted by an acceptor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Accepted {
    /// The ballot in which the vote was accepted. Ballot 0 is the participant's own proposal.
    pub ballot: u64,
    /// The vote.
    pub vote: Vote,
}

/// A participant's response to COMMIT or ABORT.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Answer {
    /// The decision was applied.
    Applied,
    /// The decision had already been applied.
    Already,
    /// The participant has no record of the transaction.
    Unknown,
    /// The participant has already aborted, so it cannot commit.
    Aborted,
    /// The participant has already committed, so it cannot abort (FC-18).
    Committed,
    /// The participant has seen a higher coordinator epoch.
    Stale,
}

impl Answer {
    /// The name used in the event log.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether this response acknowledges `decision`. COMMIT needs positive confirmation (FC-10).
    /// For ABORT, having no record of the transaction is enough.
    pub(crate) fn acknowledges(self, decision: Decision) -> bool {
        match decision {
            Decision::Commit => matches!(self, Self::Applied | Self::Already),
            Decision::Abort => matches!(self, Self::Applied | Self::Already | Self::Unknown),
        }
    }

    /// The participant's final outcome, if this response to `decision` reveals it.
    pub(crate) fn final_outcome(self, decision: Decision) -> Option<Decision> {
        match self {
            Self::Applied | Self::Already => Some(decision),
            Self::Aborted => Some(Decision::Abort),
            Self::Committed => Some(Decision::Commit),
            Self::Unknown | Self::Stale => None,
        }
    }

    /// Whether the participant's final outcome is the opposite of `decision`.
    pub(crate) fn contradicts(self, decision: Decision) -> bool {
        self.final_outcome(decision) == Some(decision.opposite())
    }
}

/// A message of the commit protocol.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(tag = "message", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "fields are named after the records' own")]
pub enum Message {
    // ---- to a participant ------------------------------------------------------------
    /// Requests a vote on one leg. `attempt` identifies the attempt that awaits the vote.
    Prepare {
        leg: u64,
        delta: i64,
        fence: u64,
        attempt: u64,
        /// The lease grant that the client presented.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
        /// How to finish if the coordinator stops responding.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        termination: Option<Termination>,
    },
    /// Three-phase commit: all participants voted yes. Sent between PREPARE and COMMIT.
    Precommit { fence: u64, attempt: u64 },
    /// Tells the participant to commit.
    Commit { fence: u64, attempt: u64 },
    /// Tells the participant to abort.
    Abort { fence: u64, attempt: u64 },
    /// Carries an operator's heuristic decision.
    Resolve { decision: Decision, reason: Reason },
    /// The transaction is complete. The participant may discard it after the retention period.
    Forget,
    /// The response to `inquire`. Has no decision if the coordinator is undecided or lost its log.
    Status {
        decision: Option<Decision>,
        fence: u64,
        /// Whether the coordinator lost its log, so that the decision is unknown.
        #[serde(default, skip_serializing_if = "is_false")]
        is_lost: bool,
    },
    // ---- to a coordinator ------------------------------------------------------------
    /// The response to `prepare`.
    Vote { leg: u64, fence: u64, attempt: u64, vote: Vote },
    /// The response to `commit`, `abort`, or a `status` that carries a decision.
    Ack { decision: Decision, attempt: u64, answer: Answer },
    /// The response to `resolve`.
    Resolved { decision: Decision, answer: Answer },
    /// An in-doubt participant asks for the decision. `fence` is the epoch it has stored.
    Inquire { fence: u64 },
    /// The response to `precommit`.
    Precommitted { attempt: u64 },
    // ---- three-phase commit, when the coordinator is silent ----------------------------
    /// Asks for a participant's state. A coordinator omits `transaction` to mean its own.
    StateRequest {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
    },
    /// The response to `state_request`.
    StateReport { transaction: Name, standing: ParticipantState },
    // ---- Paxos Commit: to an acceptor ---------------------------------------------------
    /// Paxos phase 1a: asks the acceptor to reject lower ballots and report its accepted votes. A
    /// coordinator omits `transaction` to mean its own.
    Ballot {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
    },
    /// Paxos phase 2a: asks the acceptor to accept these votes, unless it has promised a higher
    /// ballot.
    Accept {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
        votes: Votes,
    },
    // ---- Paxos Commit: from an acceptor -------------------------------------------------
    /// Paxos phase 1b: promises the ballot and reports the votes accepted earlier.
    Promise { transaction: Name, ballot: u64, votes: SortedMap<Name, Accepted> },
    /// Rejects a ballot because the acceptor has promised this higher one.
    Outvoted { transaction: Name, ballot: u64 },
    /// Paxos phase 2b: the votes were accepted. For ballot 0, this goes to the coordinator.
    Accepted { transaction: Name, ballot: u64, votes: Votes },
}

impl Message {
    /// The operation name used in faults and in the event log.
    pub fn operation(&self) -> &'static str {
        self.into()
    }

    /// The operation that this message responds to; `None` if it is not a response.
    pub fn answers(&self) -> Option<&'static str> {
        match self {
            Self::Vote { .. } => Some("prepare"),
            Self::Ack { decision, .. } => Some(decision.as_str()),
            Self::Resolved { .. } => Some("resolve"),
            Self::Status { .. } => Some("inquire"),
            Self::Precommitted { .. } => Some("precommit"),
            Self::StateReport { .. } => Some("state_request"),
            Self::Promise { .. } | Self::Outvoted { .. } => Some("ballot"),
            // For ballot 0, ACCEPTED goes to the coordinator, not back to the sender.
            Self::Accepted { ballot: 1.., .. } => Some("accept"),
            _ => None,
        }
    }

    /// The transaction named in the message, or else that of the coordinator that sent it.
    pub(crate) fn transaction(&self, from: &NodeId) -> Option<Name> {
        match (self, from) {
            (
                Self::StateRequest { transaction: Some(name) }
                | Self::Ballot { transaction: Some(name), .. }
                | Self::Accept { transaction: Some(name), .. }
                | Self::StateReport { transaction: name, .. }
                | Self::Promise { transaction: name, .. }
                | Self::Outvoted { transaction: name, .. }
                | Self::Accepted { transaction: name, .. },
                _,
            )
            | (_, NodeId::Object(ObjectKind::Transaction, name)) => Some(name.clone()),
            _ => None,
        }
    }

    /// The operations that this kind of object sends. Only coordinators, participants and acceptors
    /// send messages.
    pub const fn sent_by(kind: ObjectKind) -> &'static [&'static str] {
        match kind {
            ObjectKind::Transaction => &[
                "prepare",
                "precommit",
                "commit",
                "abort",
                "resolve",
                "forget",
                "status",
                "state_request",
                "ballot",
                "accept",
            ],
            ObjectKind::Account => &[
                "vote",
                "precommitted",
                "ack",
                "resolved",
                "inquire",
                "state_request",
                "state_report",
                "ballot",
                "accept",
            ],
            ObjectKind::Acceptor => &["promise", "outvoted", "accepted"],
            _ => &[],
        }
    }

    /// The operations that this kind of object responds to.
    pub const fn answered_by(kind: ObjectKind) -> &'static [&'static str] {
        match kind {
            ObjectKind::Transaction => &["inquire"],
            ObjectKind::Account => {
                &["prepare", "precommit", "commit", "abort", "resolve", "state_request"]
            }
            ObjectKind::Acceptor => &["ballot", "accept"],
            _ => &[],
        }
    }

    /// The operations that this kind of object receives.
    pub const fn sent_to(kind: ObjectKind) -> &'static [&'static str] {
        match kind {
            ObjectKind::Transaction => &[
                "vote",
                "precommitted",
                "ack",
                "resolved",
                "inquire",
                "state_report",
                "promise",
                "outvoted",
                "accepted",
            ],
            ObjectKind::Account => &[
                "prepare",
                "precommit",
                "commit",
                "abort",
                "resolve",
                "forget",
                "status",
                "state_request",
                "state_report",
                "promise",
                "outvoted",
                "accepted",
            ],
            ObjectKind::Acceptor => &["ballot", "accept", "forget"],
            _ => &[],
        }
    }

    /// The summary, with the epoch if it is above 1: `COMMIT · epoch 2`.
    pub fn summary_with_epoch(&self) -> String {
        let summary = self.summary();
        match self {
            Self::Prepare { fence, .. }
            | Self::Commit { fence, .. }
            | Self::Abort { fence, .. }
                if *fence > 1 =>
            {
                format!("{summary} · epoch {fence}")
            }
            _ => summary,
        }
    }

    /// A short description: `PREPARE -$30`, `YES`, `COMMIT`.
    pub fn summary(&self) -> String {
        match self {
            Self::Prepare { delta, under: Some(Grant { token, .. }), .. } => {
                format!("PREPARE {} · token {token}", signed_dollars(*delta))
            }
            Self::Prepare { delta, .. } => format!("PREPARE {}", signed_dollars(*delta)),
            Self::Commit { .. } => "COMMIT".to_owned(),
            Self::Abort { .. } => "ABORT".to_owned(),
            Self::Resolve { decision, .. } => format!("RESOLVE {decision}"),
            Self::Forget => "FORGET".to_owned(),
            Self::Status { decision: Some(decision), .. } => format!("STATUS {decision}"),
            Self::Status { is_lost: true, .. } => "STATUS log lost".to_owned(),
            Self::Status { decision: None, .. } => "STATUS undecided".to_owned(),
            Self::Vote { vote: Vote::Yes, .. } => "YES".to_owned(),
            Self::Vote { vote: Vote::No(reason), .. } => {
                format!("NO · {}", reason.as_str().replace('_', " "))
            }
            Self::Ack { decision, answer, .. } => {
                let name = if answer.acknowledges(*decision) { "ACK" } else { "NACK" };
                format!("{name} {decision} · {}", answer.as_str())
            }
            Self::Resolved { decision, answer } => {
                format!("RESOLVED {decision} · {}", answer.as_str())
            }
            Self::Inquire { .. } => "INQUIRE".to_owned(),
            Self::Precommit { .. } => "PRECOMMIT".to_owned(),
            Self::Precommitted { .. } => "ACK precommit".to_owned(),
            Self::StateRequest { .. } => "STATE?".to_owned(),
            Self::StateReport { standing, .. } => format!("STATE {}", <&str>::from(*standing)),
            Self::Ballot { ballot, .. } => format!("BALLOT {ballot}"),
            Self::Promise { votes, .. } => {
                let votes = votes.iter().map(|(name, accepted)| (name, &accepted.vote));
                format!("PROMISE · {}", format_votes(votes))
            }
            Self::Outvoted { ballot, .. } => format!("NACK · promised ballot {ballot}"),
            Self::Accept { ballot: 0, votes, .. } => format!("ACCEPT {}", format_votes(votes)),
            Self::Accept { ballot, votes, .. } => {
                format!("ACCEPT {} · ballot {ballot}", format_votes(votes))
            }
            Self::Accepted { votes, .. } => format!("ACCEPTED {}", format_votes(votes)),
        }
    }
}

/// Formats a balance change: `+$30`, `-$30`.
fn signed_dollars(delta: i64) -> String {
    let sign = if delta < 0 { '-' } else { '+' };
    format!("{sign}${}", delta.unsigned_abs())
}

/// Formats votes as a list: `alice yes, bob no`.
fn format_votes<'a>(votes: impl IntoIterator<Item = (&'a Name, &'a Vote)>) -> String {
    let label = |vote: &Vote| if *vote == Vote::Yes { "yes" } else { "no" };
    let parts: Vec<_> =
        votes.into_iter().map(|(name, vote)| format!("{name} {}", label(vote))).collect();
    if parts.is_empty() { "none accepted".to_owned() } else { parts.join(", ") }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_false(value: &bool) -> bool {
    !*value
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.summary())
    }
}
