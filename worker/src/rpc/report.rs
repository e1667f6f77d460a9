//! The events and usage that an object reports, and the status that its lab returns.
//!
//! An object either sends its report to the lab, or piggybacks it on a response so that the caller
//! reports for both.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::storage::usage::Usage;

/// The node ID of the lab's own events and of clients' notes.
pub(crate) const LAB_NODE: &str = "lab";

/// A serialized event. Before it reaches the log, only its node and counters are parsed.
pub(crate) type RawEvent = Box<RawValue>;

/// An object's unreported events and usage.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ObjectReport {
    /// The reporting object. Empty in a piggybacked report, which is merged into the caller's.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) node: String,
    /// `None` if the object reports to the lab directly instead of piggybacking.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) events: Option<Vec<RawEvent>>,
    pub(crate) usage: Usage,
    /// A client has used the object since its last report.
    pub(crate) is_in_use: bool,
}

/// The lab's acknowledgment of a report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LabStatus {
    /// The last sequence number in the log.
    pub(crate) last_seq: u64,
    /// The log has reached its limit, so the object must reject operations.
    pub(crate) is_full: bool,
    /// The lab is rate limited until this time, in Unix milliseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) busy_until_ms: Option<u64>,
    /// The lab is dormant, so the object may cancel its alarm until it is called or woken.
    #[serde(rename = "is_at_rest")]
    pub(crate) is_dormant: bool,
}
