//! A host's request metadata ([`Envelope`]) and the result of handling one input ([`Turn`]).
//!
//! Invariant: the shell executes a turn's fields in order and makes no protocol decisions.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

use super::Outgoing;
use crate::control::FollowUp;
use crate::ids::Label;
use crate::machine::Machine;
use crate::trace::{CrashPoint, MessageId, TraceEvent};

/// Request metadata: the sender's identity and the events that it has not reported yet.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope {
    /// The sender's Lamport clock.
    #[serde(default)]
    pub lamport: u64,
    /// The request's ID in the event log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<MessageId>,
    /// The client, by name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Label>,
    /// The sender's unreported events, which the lab must sequence before the object's.
    #[serde(default)]
    pub events: Vec<TraceEvent>,
    /// The sender is a transparent proxy: its client must get the same response as from a direct
    /// call.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    #[serde(rename = "is_handed_on")]
    pub is_proxied: bool,
    /// The sender logs no events, so the object logs any fault that hits the call.
    #[serde(skip)]
    pub is_untraced: bool,
    /// No lease authority recognizes the grant in the request.
    #[serde(skip)]
    pub has_unknown_grant: bool,
}

impl Envelope {
    /// Encodes the envelope as ASCII-only JSON for an HTTP header. Other characters occur only
    /// inside strings, where they can be escaped.
    pub fn to_header(&self) -> String {
        let json = serde_json::to_string(self).expect("map keys are strings");
        let mut header = String::with_capacity(json.len());
        for unit in json.encode_utf16() {
            match u8::try_from(unit) {
                Ok(byte @ b' '..=b'~') => header.push(byte.into()),
                _ => header += &format!("\\u{unit:04x}"),
            }
        }
        header
    }
}

/// Why a request got no response from the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum Unavailable {
    /// The object is down until it is restarted.
    Down,
    /// An injected network partition blocked the request.
    Unreachable,
    /// The object crashed while handling the request.
    Crashed,
    /// An injected fault dropped the request or the response.
    Lost,
}

impl Unavailable {
    /// The name used in error responses and in the event log.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The result of one input, which the shell executes in field order.
#[derive(Debug)]
pub struct Turn<M: Machine> {
    /// The state machine's record to persist, if it changed.
    pub record: Option<M::Record>,
    /// Entries to archive by key, in the same write as the record.
    pub archived: Vec<(String, String)>,
    /// Whether to simulate storage loss, leaving only `record`.
    pub loses_storage: bool,
    /// Messages to send before the crash. They will not be resent.
    pub sent_before_crash: Vec<Outgoing>,
    /// Whether the host's record changed and must be persisted too.
    pub host_changed: bool,
    /// Events to persist with the records, then send to the lab.
    pub events: Vec<TraceEvent>,
    /// Where to crash. `Now` and `AfterPersist`: after the writes, before the response.
    /// `BeforePersist`: after persisting everything but `record`. `AfterSend`: after the response.
    pub crash: Option<CrashPoint>,
    /// Set if the input never reached the state machine.
    pub unavailable: Option<Unavailable>,
    /// A delay in ms, and an input to feed back after it as part of the same request.
    pub deferred: Option<(u64, M::Input)>,
    /// Whether to drop the response and report the loss to the caller.
    pub loses_reply: bool,
    /// How long to delay the response, in ms.
    pub reply_delay_ms: u64,
    /// The fault's follow-up action on the lease named in the request.
    pub then: Option<FollowUp>,
    /// The response.
    pub reply: Option<M::Reply>,
    /// Set if a later turn will provide the response under this ticket.
    pub waits: Option<Ticket>,
    /// Responses to earlier requests.
    pub answers: Vec<(Ticket, M::Reply)>,
    /// How to crash once the step completes.
    pub(super) passed: Option<CrashPoint>,
    /// How many events preceded the crash point, if they must be kept.
    pub(super) passed_at: Option<usize>,
    /// The outbox IDs of this step's messages, excluding piggybacked responses.
    pub(super) sent: Vec<u64>,
}

/// Identifies a caller that awaits a response. Numbering restarts with the object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket(pub u64);

impl<M: Machine> Turn<M> {
    pub(super) fn empty() -> Self {
        Self {
            record: None,
            archived: Vec::new(),
            loses_storage: false,
            loses_reply: false,
            reply_delay_ms: 0,
            then: None,
            sent_before_crash: Vec::new(),
            host_changed: false,
            events: Vec::new(),
            crash: None,
            unavailable: None,
            deferred: None,
            reply: None,
            waits: None,
            answers: Vec::new(),
            passed: None,
            passed_at: None,
            sent: Vec::new(),
        }
    }

    /// Whether the turn's only output is messages to other objects.
    pub fn only_sends(&self) -> bool {
        !self.sent.is_empty()
            && self.crash.is_none()
            && self.unavailable.is_none()
            && self.deferred.is_none()
            && self.reply.is_none()
            && self.answers.is_empty()
    }

    /// Whether the turn is visible only in the event log, not to any caller or other object.
    pub fn is_unseen(&self) -> bool {
        self.crash.is_none()
            && self.deferred.is_none()
            && self.reply.is_none()
            && self.answers.is_empty()
            && self.sent.is_empty()
    }
}
