//! What can happen at a node, and what decided it: the words that machines, hosts and the log
//! share.

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr, VariantArray};

use crate::ids::Label;

mod asked;
mod kind;
pub(crate) mod program;
mod words;

pub use asked::Asked;
pub use kind::TraceKind;
pub use words::Remark;

/// Names one request of one client: `A.1732999.3`. Its reply has the same id.
pub type MessageId = Label;

/// The client that a request's name begins with: `A` of `A.1732999.3`.
pub fn sender_of(request: &MessageId) -> Option<Label> {
    let mut parts = request.as_str().rsplitn(3, '.');
    let (_, _) = (parts.next()?, parts.next()?);
    Label::try_from(parts.next()?).ok()
}

/// The rule and the line that decided an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DecidedBy {
    /// The rule, as in the rules of the object: `guard`, `renew_proves_grant`, …
    pub rule: String,
    /// The source file, from the root of the repository.
    pub file: String,
    /// The line in it, from 1.
    pub line: u32,
}

/// Makes a [`DecidedBy`] of a rule's name and the line where it is written, which
/// therefore cannot drift from the source.
macro_rules! decided {
    ($rule:literal) => {
        Some($crate::event::DecidedBy {
            rule: $rule.to_owned(),
            file: file!().replace('\\', "/"),
            line: line!(),
        })
    };
}
pub(crate) use decided;

/// How a new grant came about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum GrantedBy {
    /// The lease was free.
    Acquire,
    /// The candidate has the holder's name, and names were enough (case B2).
    ReEntry,
    /// A renewal, where renewing is acquiring (case B1).
    Renewal,
    /// The candidate was first in the queue.
    Queue,
}

/// What a crash does to what an object has stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Storage {
    /// All of it is gone: the object comes back empty. Its rules, its clock and its faults stay,
    /// since they are the lab's.
    Lost,
}

/// Where a crash is injected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum CrashPoint {
    /// At once.
    Now,
    /// The step is done in memory and its writes are issued, but nothing is durable.
    BeforePersist,
    /// The step is durable, nobody has been told.
    AfterPersist,
    /// The step is durable and the reply is on its way.
    AfterSend,
    /// PREPARING is durable, no prepare has left.
    AfterPreparing,
    /// The n-th vote is in, and whatever it led to is durable.
    AfterNthVote,
    /// The last vote is in, the decision is not durable.
    BeforeDecision,
    /// The decision is durable, nobody has been told.
    AfterDecision,
    /// The n-th acknowledgement is in.
    AfterNthAck,
    /// Everybody has acknowledged, that it is done is not durable.
    BeforeDone,
}

impl CrashPoint {
    /// Every point: first those that every step passes, in their order, then those of a
    /// transaction, in theirs.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// The word in bodies and scripts: `after_nth_vote`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether it counts: the first vote, or the second.
    pub const fn is_counted(self) -> bool {
        matches!(self, Self::AfterNthVote | Self::AfterNthAck)
    }

    /// Whether only the coordinator of a transaction passes it.
    pub const fn is_of_transaction(self) -> bool {
        !matches!(self, Self::Now | Self::BeforePersist | Self::AfterPersist | Self::AfterSend)
    }
}

/// How messages between objects leave.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(Display)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum DeliveryMode {
    /// At once.
    #[default]
    Auto,
    /// When a person delivers them.
    Manual,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sender_is_the_name_before_two_numbers() {
        let sender = |text: &str| {
            let sender = sender_of(&Label::try_from(text).expect("a label"));
            sender.map_or_else(String::new, String::from)
        };
        assert_eq!(sender("A.1732.3"), "A");
        assert_eq!(sender("a.b.1732.3"), "a.b");
        assert_eq!(sender("r1"), "");
    }
}
