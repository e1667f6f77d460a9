//! What coordinator and participants say to each other.
//!
//! Every message is one way. A peer's answer is a message too, thus another input of the
//! machine, so that losing, holding or repeating it needs no case of its own. The name of
//! the transaction is the name of its coordinator: the envelope says who speaks.

use core::fmt;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::three_phase::Standing;
use super::{Decision, Grant, Reason, Termination};
use crate::ids::{Name, NodeId, ObjectKind};

/// Why a participant votes No.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum NoReason {
    /// Less is available than the leg takes.
    InsufficientFunds,
    /// The account was never opened (P7).
    NotOpened,
    /// The transaction was aborted here before.
    AlreadyAborted,
    /// It was committed here before.
    AlreadyCommitted,
    /// It was prepared here with another leg (P5).
    OtherLeg,
    /// A later round of the coordinator has been here.
    StaleCoordinator,
    /// A newer grant of the lease has been here.
    Fenced,
    /// Which grants of the lease have been here is lost.
    StorageLost,
    /// The balance would leave the safe range, or the account has as many holds as it may.
    Full,
    /// No answer: the participant could not be reached.
    Unreachable,
    /// No answer in time.
    VoteDeadline,
}

impl NoReason {
    /// The word used in replies: `insufficient_funds`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// A participant's vote. After Yes it decides nothing alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Vote {
    /// It can commit, and will if told to.
    Yes,
    /// It cannot.
    No(NoReason),
}

/// How accounts have voted, by name.
pub type Votes = BTreeMap<Name, Vote>;

/// What an acceptor has accepted for an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Accepted {
    /// In which ballot; 0 is the account's own.
    pub ballot: u64,
    /// What.
    pub vote: Vote,
}

/// What a participant says about a decision it was told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Answer {
    /// Done now.
    Applied,
    /// Done before.
    Already,
    /// Nothing is known of the transaction here.
    Unknown,
    /// It was aborted here, so it cannot be committed.
    Aborted,
    /// It was committed here, so it cannot be aborted (FC-18).
    Committed,
    /// A later round of the coordinator has been here.
    Stale,
}

impl Answer {
    /// The word in the log.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether it says that the decision is in force there. Only a positive record does
    /// (FC-10); having nothing to abort is as good as having aborted.
    pub(crate) fn acknowledges(self, decision: Decision) -> bool {
        match decision {
            Decision::Commit => matches!(self, Self::Applied | Self::Already),
            Decision::Abort => matches!(self, Self::Applied | Self::Already | Self::Unknown),
        }
    }

    /// What is in force there, for good, if this answers such a decision.
    pub(crate) fn in_force(self, decision: Decision) -> Option<Decision> {
        match self {
            Self::Applied | Self::Already => Some(decision),
            Self::Aborted => Some(Decision::Abort),
            Self::Committed => Some(Decision::Commit),
            Self::Unknown | Self::Stale => None,
        }
    }

    /// Whether it says that the opposite is in force there, for good.
    pub(crate) fn contradicts(self, decision: Decision) -> bool {
        self.in_force(decision) == Some(decision.opposite())
    }
}

/// One message between those who take part in a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(tag = "message", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "fields are named after the records' own")]
pub enum Message {
    // ---- to an account ---------------------------------------------------------------
    /// Can you do your leg? `attempt` names the activation that waits for the vote.
    Prepare {
        leg: u64,
        delta: i64,
        fence: u64,
        attempt: u64,
        /// The lease that the caller says it holds.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        under: Option<Grant>,
        /// What you can do when nobody tells you the outcome.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        termination: Option<Termination>,
    },
    /// Everybody has said yes. The third phase, between the two.
    Precommit { fence: u64, attempt: u64 },
    /// Do it.
    Commit { fence: u64, attempt: u64 },
    /// Drop it.
    Abort { fence: u64, attempt: u64 },
    /// A person decided for you.
    Resolve { decision: Decision, reason: Reason },
    /// It is over everywhere: you need not remember it much longer.
    Forget,
    /// The answer to an inquiry; `None`: not decided yet, or the log is lost.
    Status {
        decision: Option<Decision>,
        fence: u64,
        /// Nobody can say any more what was decided.
        #[serde(default, skip_serializing_if = "is_false")]
        is_lost: bool,
    },
    // ---- to a coordinator ------------------------------------------------------------
    /// The answer to `prepare`.
    Vote { leg: u64, fence: u64, attempt: u64, vote: Vote },
    /// The answer to `commit`, `abort`, or to a status that says either.
    Ack { decision: Decision, attempt: u64, answer: Answer },
    /// The answer to `resolve`.
    Resolved { decision: Decision, answer: Answer },
    /// I am in doubt: what was decided? `fence` is what counts there.
    Inquire { fence: u64 },
    /// The answer to `precommit`.
    Precommitted { attempt: u64 },
    // ---- three-phase commit, when the coordinator is silent ----------------------------
    /// How far are you with this transaction? Without a name: with mine.
    StateRequest {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
    },
    /// The answer.
    StateReport { transaction: Name, standing: Standing },
    // ---- Paxos Commit: to an acceptor ---------------------------------------------------
    /// I lead this ballot: promise to accept nothing of a lower one, and say what you have.
    /// Without a name it is about the transaction of the coordinator that asks.
    Ballot {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
    },
    /// Accept these votes, unless you have promised a higher ballot.
    Accept {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        transaction: Option<Name>,
        ballot: u64,
        votes: Votes,
    },
    // ---- Paxos Commit: from an acceptor -------------------------------------------------
    /// The answer to `ballot`: the promise, with what was accepted before.
    Promise { transaction: Name, ballot: u64, votes: BTreeMap<Name, Accepted> },
    /// The answer to `ballot` when this higher one was promised.
    Outvoted { transaction: Name, ballot: u64 },
    /// These votes are accepted. Of an account's own vote its coordinator is told.
    Accepted { transaction: Name, ballot: u64, votes: Votes },
}

impl Message {
    /// Its word in faults and in the log.
    pub fn operation(&self) -> &'static str {
        self.into()
    }

    /// The word of what it answers; `None` for what is asked.
    pub fn answers(&self) -> Option<&'static str> {
        match self {
            Self::Vote { .. } => Some("prepare"),
            Self::Ack { decision, .. } => Some(decision.as_str()),
            Self::Resolved { .. } => Some("resolve"),
            Self::Status { .. } => Some("inquire"),
            Self::Precommitted { .. } => Some("precommit"),
            Self::StateReport { .. } => Some("state_request"),
            Self::Promise { .. } | Self::Outvoted { .. } => Some("ballot"),
            // An account's own vote is accepted for its coordinator to know, not for the account.
            Self::Accepted { ballot: 1.., .. } => Some("accept"),
            _ => None,
        }
    }

    /// The transaction that it is about: the one that it names, else that of the coordinator who
    /// says it.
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

    /// What objects of a kind send to others. Those that take part in a transaction talk to each
    /// other; nobody else does.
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

    /// What objects of a kind are sent and answer.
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

    /// What objects of a kind are sent.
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

    /// The words on its arrow, with its round from the second on: `commit · round 2`.
    pub fn summary_of_round(&self) -> String {
        let words = self.summary();
        match self {
            Self::Prepare { fence, .. }
            | Self::Commit { fence, .. }
            | Self::Abort { fence, .. }
                if *fence > 1 =>
            {
                format!("{words} · epoch {fence}")
            }
            _ => words,
        }
    }

    /// What it says: `prepare -30`, `yes`, `commit`.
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
                let votes = votes.iter().map(|(name, one)| (name, &one.vote));
                format!("PROMISE · {}", in_words(votes))
            }
            Self::Outvoted { ballot, .. } => format!("NACK · promised ballot {ballot}"),
            Self::Accept { ballot: 0, votes, .. } => format!("ACCEPT {}", in_words(votes)),
            Self::Accept { ballot, votes, .. } => {
                format!("ACCEPT {} · ballot {ballot}", in_words(votes))
            }
            Self::Accepted { votes, .. } => format!("ACCEPTED {}", in_words(votes)),
        }
    }
}

/// Formats a balance change: `+$30`, `-$30`.
fn signed_dollars(delta: i64) -> String {
    let sign = if delta < 0 { '-' } else { '+' };
    format!("{sign}${}", delta.unsigned_abs())
}

/// `alice yes, bob no`
fn in_words<'a>(votes: impl IntoIterator<Item = (&'a Name, &'a Vote)>) -> String {
    let word = |vote: &Vote| if *vote == Vote::Yes { "yes" } else { "no" };
    let words: Vec<_> =
        votes.into_iter().map(|(name, vote)| format!("{name} {}", word(vote))).collect();
    if words.is_empty() { "none accepted".to_owned() } else { words.join(", ") }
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
