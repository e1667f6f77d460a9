//! Decodes the data that stored events carry only as text.
//!
//! A vote or an epoch exists only in its message's `summary`, so that wording is a stored format. A
//! round-trip test keeps each decoder in step with the code that writes the text.

use crate::ids::{FencingToken, Label, Name};
use crate::trace::TraceKind;
use crate::transaction::Decision;
use crate::transaction::message::{Answer, Vote};
use crate::transaction::three_phase::ParticipantState;

/// Stored logs contain this text, so it must not change.
const DIVERGENCE: &str = "Off script. ";
const LEADS: &str = " leads ";
const NO_ROUTE: &str = "there is no way through ";

/// The contents of a message between objects. A field is empty if the message has no such field.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MessageParams {
    /// The change to the balance that a PREPARE asks for.
    pub delta: Option<i64>,
    /// The fencing token of a PREPARE that runs under a lease.
    pub token: Option<FencingToken>,
    /// The coordinator's epoch in a PREPARE, COMMIT or ABORT.
    pub epoch: Option<u64>,
    /// A participant's vote.
    pub vote: Option<Vote>,
    /// The decision that the message reports, forces or acknowledges.
    pub decision: Option<Decision>,
    /// A participant's response to a decision.
    pub answer: Option<Answer>,
    /// Whether the coordinator reports that it has lost its log.
    pub is_log_lost: bool,
    /// A participant's state in three-phase commit.
    pub state: Option<ParticipantState>,
    /// The Paxos ballot, unless it is 0.
    pub ballot: Option<u64>,
    /// The participants in a Paxos message, each with whether it voted yes.
    pub votes: Vec<(Name, bool)>,
}

impl MessageParams {
    /// Whether the message responds to a decision, and does not acknowledge it.
    pub fn is_nack(&self) -> bool {
        self.answer.zip(self.decision).is_some_and(|(answer, of)| !answer.acknowledges(of))
    }
}

impl TraceKind {
    /// The contents of a `MessageSent` event's message; `None` for any other event.
    pub fn message_params(&self) -> Option<MessageParams> {
        let Self::MessageSent { operation, summary, .. } = self else { return None };
        let (head, detail) = summary.split_once(" · ").unwrap_or((summary, ""));
        let argument = head.split_once(' ').map_or("", |(_, argument)| argument);
        let mut params = MessageParams::default();
        match operation.as_str() {
            "prepare" | "commit" | "abort" => {
                params.delta = argument.replace('$', "").parse().ok();
                params.token = number_after("token", detail).and_then(|n| n.try_into().ok());
                params.epoch = number_after("epoch", detail).or(Some(1));
            }
            "vote" if head == "YES" => params.vote = Some(Vote::Yes),
            "vote" => params.vote = detail.replace(' ', "_").parse().ok().map(Vote::No),
            "ack" | "resolve" | "resolved" | "status" => {
                params.decision = argument.parse().ok();
                params.answer = detail.parse().ok();
                params.is_log_lost = argument == "log lost";
            }
            "state_report" => params.state = argument.parse().ok(),
            "ballot" => params.ballot = argument.parse().ok(),
            "promise" => params.votes = parse_votes(detail),
            "accept" | "accepted" | "outvoted" => {
                params.votes = parse_votes(argument);
                params.ballot = number_after("ballot", detail);
            }
            _ => {}
        }
        Some(params)
    }

    /// The value in a client's `write` request.
    pub fn written_value(&self) -> Option<i64> {
        self.request_word("write", 3)?.parse().ok()
    }

    /// The value with which a client's `lock` request identifies its attempt.
    pub fn lock_value(&self) -> Option<Label> {
        self.request_word("lock", 2)?.try_into().ok()
    }

    /// The version of the Kubernetes Lease in a response that a client received.
    pub fn lease_version(&self) -> Option<u64> {
        let Self::ReplyReceived { summary, .. } = self else { return None };
        summary.rsplit_once(", version ")?.1.parse().ok()
    }

    /// The note of a candidate that has seen another leader.
    pub fn leader_seen(leader: &str, lease: &str) -> Self {
        Self::noted_with_outcome(format!("{leader}{LEADS}{lease}"), "follows")
    }

    /// The leader and the Lease in a [`Self::leader_seen`] note.
    pub fn seen_leader(&self) -> Option<(&str, &str)> {
        self.note_with_conclusion("follows")?.rsplit_once(LEADS)
    }

    /// The note of a client whose request has no route through `gateway`.
    pub fn route_missing(gateway: &str) -> Self {
        Self::noted_with_outcome(format!("{NO_ROUTE}{gateway}"), "no_route")
    }

    /// The gateway in a [`Self::route_missing`] note.
    pub fn missing_route(&self) -> Option<&str> {
        self.note_with_conclusion("no_route")?.strip_prefix(NO_ROUTE)
    }

    /// The text of the note that records why a run no longer matches its script.
    pub fn divergence_text(reason: &str) -> String {
        format!("{DIVERGENCE}{reason}")
    }

    /// The reason in a note that has a [`Self::divergence_text`].
    pub fn divergence(&self) -> Option<&str> {
        let Self::Noted { text, .. } = self else { return None };
        text.strip_prefix(DIVERGENCE).filter(|_| !self.is_verbatim())
    }

    fn request_word(&self, wanted: &str, position: usize) -> Option<&str> {
        let Self::RequestSent { operation, summary, .. } = self else { return None };
        summary.split(' ').nth(position).filter(|_| operation.as_str() == wanted)
    }

    fn note_with_conclusion(&self, conclusion: &str) -> Option<&str> {
        let Self::Noted { text, .. } = self else { return None };
        (self.conclusion() == Some(conclusion.into())).then_some(text)
    }
}

fn number_after(word: &str, text: &str) -> Option<u64> {
    text.split(' ').skip_while(|other| *other != word).nth(1)?.parse().ok()
}

/// Parses a list such as `alice yes, bob no`.
fn parse_votes(text: &str) -> Vec<(Name, bool)> {
    let parse = |vote: &str| match vote.split_once(' ')? {
        (name, vote @ ("yes" | "no")) => Some((name.try_into().ok()?, vote == "yes")),
        _ => None,
    };
    text.split(", ").filter_map(parse).collect()
}

#[cfg(test)]
mod tests;
