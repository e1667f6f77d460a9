//! The event types shared by the state machines, their host and the event log.

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr, VariantArray};

use crate::ids::Label;

mod request_params;
mod facts;
mod job_state;
mod kind;
pub(crate) mod client_lifecycle;
mod note;
mod code;
mod open_enum;
mod verb;
mod message_params;
mod upgrade;

pub use code::Code;
pub use facts::{Facts, Role};
pub use job_state::{Basis, Dependency, Iteration, JobInput, JobState, JobTurn};
pub use kind::TraceKind;
pub use message_params::MessageParams;
pub use note::{Marker, Note};
pub use request_params::RequestParams;
pub use verb::Verb;

/// The ID of a request and its response, such as `A.1732999.3`.
pub type MessageId = Label;

/// The client name in a request ID: `A` in `A.1732999.3`. A long name may be shortened.
pub fn sender_of(request: &MessageId) -> Option<Label> {
    let mut parts = request.as_str().rsplitn(3, '.');
    let (_, _) = (parts.next()?, parts.next()?);
    Label::try_from(parts.next()?).ok()
}

/// The rule and source line that caused an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DecidedBy {
    /// The rule's name, such as `guard` or `renew_proves_grant`.
    pub rule: String,
    /// The source file, relative to the repository root.
    pub file: String,
    /// The line number, starting at 1.
    pub line: u32,
}

/// Builds a [`DecidedBy`] from the call site, so that it cannot drift from the source.
macro_rules! decided {
    ($rule:literal) => {
        Some($crate::trace::DecidedBy {
            rule: $rule.to_owned(),
            file: file!().replace('\\', "/"),
            line: line!(),
        })
    };
}
pub(crate) use decided;

/// How a lease was granted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum GrantedBy {
    /// The lease was free.
    Acquire,
    /// The client has the holder's name, and the authority compares only names.
    ReEntry,
    /// A renewal was treated as an acquisition.
    Renewal,
    /// The client was first in the queue.
    Queue,
}

/// The effect of a crash on storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Storage {
    /// The object restarts with empty storage. Its rules, clock offset and faults are kept.
    Lost,
}

/// The point at which an injected crash happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum CrashPoint {
    /// Immediately.
    Now,
    /// After the step runs in memory, before its writes are durable.
    BeforePersist,
    /// After the step is durable, before anything is sent.
    AfterPersist,
    /// After the step is durable and the response is sent.
    AfterSend,
    /// After PREPARING is logged, before any PREPARE is sent.
    AfterPreparing,
    /// After the nth vote arrives and its effects are durable.
    AfterNthVote,
    /// After the last vote arrives, before the decision is logged.
    BeforeDecision,
    /// After the decision is logged, before it is sent.
    AfterDecision,
    /// After the nth ACK arrives.
    AfterNthAck,
    /// After the last ACK arrives, before DONE is logged.
    BeforeDone,
}

impl CrashPoint {
    /// All crash points in execution order: the general ones, then the coordinator's.
    pub const ALL: &'static [Self] = Self::VARIANTS;

    /// The name in requests and scripts, such as `after_nth_vote`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether the crash point takes an `n`.
    pub const fn is_counted(self) -> bool {
        matches!(self, Self::AfterNthVote | Self::AfterNthAck)
    }

    /// Whether only a coordinator has this crash point.
    pub const fn is_coordinator_only(self) -> bool {
        !matches!(self, Self::Now | Self::BeforePersist | Self::AfterPersist | Self::AfterSend)
    }
}

/// How messages between objects are delivered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(Display)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum DeliveryMode {
    /// Deliver messages immediately.
    #[default]
    Auto,
    /// Hold messages for manual delivery.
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
