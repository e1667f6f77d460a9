//! The durable state that every Durable Object has besides its state machine's record.
//!
//! Every new field needs a default, so that records from earlier releases still deserialize.

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

use super::Outgoing;
use crate::control::{Crash, Fault};
use crate::rules::Rules;
use crate::table::is_zero;
use crate::trace::DeliveryMode;

/// The durable part of a host.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound = "R: Rules")]
pub struct HostRecord<R> {
    /// The active rules.
    pub rules: R,
    /// Starts at 1 and increases with each restart after a crash.
    pub incarnation: u64,
    /// The number of storage losses.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub n_losses: u64,
    /// A crash was injected and the next start has not yet been recorded.
    pub crashed: bool,
    /// Whether the object is down until explicitly restarted.
    pub down: bool,
    /// The armed crash, which triggers at its crash point.
    pub crash: Option<Crash>,
    /// The clock skew added to the real time, in ms.
    pub clock_offset_ms: i64,
    /// The active faults.
    pub faults: Vec<Fault>,
    /// Whether the state machine's alarm is suspended.
    pub alarm_suppressed: bool,
    /// Whether events are recorded at all.
    pub tracing: bool,
    /// Lamport clock.
    pub lamport: u64,
    /// The number of events that this object has emitted.
    pub local_seq: u64,
    /// Whether outgoing messages are delivered automatically or manually.
    #[serde(default)]
    pub delivery: DeliveryMode,
    /// Undelivered messages, in ID order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub outbox: Vec<Outgoing>,
    /// The counter for outbox IDs.
    #[serde(default)]
    pub n_messages: u64,
    /// The state machine's saved in-flight state, or `null` if there is none.
    #[serde(default, skip_serializing_if = "Json::is_null")]
    pub memory: Json,
}

impl<R: Rules> HostRecord<R> {
    /// The record of a new object with the given rules.
    pub fn new(rules: R, tracing: bool) -> Self {
        Self {
            rules,
            incarnation: 1,
            n_losses: 0,
            crashed: false,
            down: false,
            crash: None,
            clock_offset_ms: 0,
            faults: Vec::new(),
            alarm_suppressed: false,
            tracing,
            lamport: 0,
            local_seq: 0,
            delivery: DeliveryMode::Auto,
            outbox: Vec::new(),
            n_messages: 0,
            memory: Json::Null,
        }
    }
}
