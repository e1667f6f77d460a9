//! The contents of a logged message between objects, as structured data.

use serde::{Deserialize, Serialize};

use crate::ids::{FencingToken, Name};
use crate::transaction::Decision;
use crate::transaction::message::{Answer, Message, Vote};
use crate::transaction::three_phase::ParticipantState;

/// The contents of a message between objects. A field is absent if the message has no such field.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MessageParams {
    /// The change to the balance that a PREPARE asks for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delta: Option<i64>,
    /// The fencing token of a PREPARE that runs under a lease.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
    /// The coordinator's epoch in a PREPARE, COMMIT or ABORT.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<u64>,
    /// A participant's vote.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub vote: Option<Vote>,
    /// The decision that the message reports, forces or acknowledges.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub decision: Option<Decision>,
    /// A participant's response to a decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answer: Option<Answer>,
    /// Whether the coordinator reports that it has lost its log.
    #[serde(skip_serializing_if = "core::ops::Not::not")]
    pub is_log_lost: bool,
    /// A participant's state in three-phase commit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<ParticipantState>,
    /// The Paxos ballot that the message starts, proposes in or has promised, unless it is 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ballot: Option<u64>,
    /// The participants in a Paxos message, each with whether it voted yes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub votes: Vec<(Name, bool)>,
}

impl MessageParams {
    /// Whether the message responds to a decision, and does not acknowledge it.
    pub fn is_nack(&self) -> bool {
        self.answer.zip(self.decision).is_some_and(|(answer, of)| !answer.acknowledges(of))
    }
}

impl From<&Message> for MessageParams {
    fn from(message: &Message) -> Self {
        let mut params = Self::default();
        let yes_or_no = |(name, vote): (&Name, &Vote)| (name.clone(), *vote == Vote::Yes);
        match message {
            Message::Prepare { delta, fence, under, .. } => {
                (params.delta, params.epoch) = (Some(*delta), Some(*fence));
                params.token = under.as_ref().map(|grant| grant.token);
            }
            Message::Commit { fence, .. } | Message::Abort { fence, .. } => {
                params.epoch = Some(*fence)
            }
            Message::Resolve { decision, .. } => params.decision = Some(*decision),
            Message::Status { decision, is_lost, .. } => {
                (params.decision, params.is_log_lost) = (*decision, *is_lost);
            }
            Message::Vote { vote, .. } => params.vote = Some(*vote),
            Message::Ack { decision, answer, .. } | Message::Resolved { decision, answer } => {
                (params.decision, params.answer) = (Some(*decision), Some(*answer));
            }
            Message::StateReport { standing, .. } => params.state = Some(*standing),
            Message::Ballot { ballot, .. } | Message::Outvoted { ballot, .. } => {
                params.ballot = Some(*ballot);
            }
            Message::Accept { ballot, votes, .. } => {
                params.ballot = Some(*ballot).filter(|ballot| *ballot > 0);
                params.votes = votes.iter().map(yes_or_no).collect();
            }
            Message::Accepted { votes, .. } => params.votes = votes.iter().map(yes_or_no).collect(),
            Message::Promise { votes, .. } => {
                params.votes = votes.iter().map(|(name, it)| yes_or_no((name, &it.vote))).collect();
            }
            Message::Precommit { .. }
            | Message::Precommitted { .. }
            | Message::Inquire { .. }
            | Message::StateRequest { .. }
            | Message::Forget => {}
        }
        params
    }
}
