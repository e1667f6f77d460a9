//! The event log's format: what happened, where, in which order, and why.
//!
//! Every view (diagram, requests, tables, transcript, invariants) is a function of a list of these
//! events and a cursor. The lab assigns each event its `seq`. The pair of `node` and `local_seq`
//! identifies an event permanently, so resending a batch is idempotent.
//!
//! Happens-before edges are exact:
//! - a request: `request_sent` at the client → the first event at the object with the
//!   same `request`;
//! - a reply: the last event at the object with that `request` → `reply_received` at the
//!   client;
//! - a message between objects: `message_sent` → the recipient's events with the same `request`,
//!   starting with `message_delivered`. The sender's `message_delayed`, `message_held` and similar
//!   events fall in between;
//! - within a node, the order of `local_seq`.

mod event;
mod experiment_kind;
pub mod field;
mod value_names;
mod records;

use serde::{Deserialize, Serialize};

use crate::ids::NodeId;
pub use crate::object::ObjectRecord;
pub use event::{
    Basis, Code, CrashPoint, DecidedBy, DeliveryMode, Dependency, Facts, GrantedBy, Iteration,
    JobInput, JobState, JobTurn, Marker, MessageId, MessageParams, Note, RequestParams, Role,
    Storage, TraceKind, Verb, sender_of,
};
pub(crate) use event::{client_lifecycle, decided};
pub use experiment_kind::{ExperimentKind, OFF_SCRIPT_STEP};
pub use records::{DeltaEncoder, RecordChanges, Records, TableChanges};
pub use value_names::{VALUE_NAMES_MAX, ValueNames};

/// The maximum length of a note, in characters.
pub const NOTE_LENGTH_MAX: usize = 2000;

/// An event at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TraceEvent {
    /// The position in the lab's log, starting at 1; 0 until the lab assigns it.
    // Clients may send `null`.
    #[serde(default, deserialize_with = "crate::json::default_if_null")]
    #[cfg_attr(feature = "schema", schemars(!default))]
    pub seq: u64,
    /// The time by the node's clock, in Unix ms. Excludes any injected offset (see `clock_set`).
    /// It is real time, except in a `noted` event with the outcome `time_held`.
    pub at_ms: u64,
    /// The node at which the event happened.
    pub node: NodeId,
    /// The node's Lamport timestamp.
    pub lamport: u64,
    /// The node's own sequence number. Strictly increasing, but may have gaps.
    pub local_seq: u64,
    /// The ID of the request or message that the event belongs to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<MessageId>,
    /// What happened.
    #[serde(flatten)]
    pub kind: TraceKind,
    /// The rule and source line that caused the event.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decided_by: Option<DecidedBy>,
    /// The object's persisted state. Present on the last event of a step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "crate::json::buffered")]
    pub record: Option<ObjectRecord>,
    /// The changes to the persisted state. Replaces `record` if you request `changes=1`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub changes: Option<RecordChanges>,
}

impl TraceEvent {
    /// Whether this is a `write_applied` that a retry discovered in an external store. The write
    /// took effect at an unknown time between its first attempt and this event.
    pub fn is_recovered_write(&self) -> bool {
        matches!(self.kind, TraceKind::WriteApplied { .. })
            && self.decided_by.as_ref().is_some_and(|by| by.rule == "remember_write_ids")
    }

    /// A copy of the event without `record` and `changes`.
    fn without_record(&self) -> Self {
        Self {
            seq: self.seq,
            at_ms: self.at_ms,
            node: self.node.clone(),
            lamport: self.lamport,
            local_seq: self.local_seq,
            request: self.request.clone(),
            kind: self.kind.clone(),
            decided_by: self.decided_by.clone(),
            record: None,
            changes: None,
        }
    }
}
