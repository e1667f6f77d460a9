//! What an object and its lab tell each other.
//!
//! An object reports what has happened and what it has cost, either to the lab itself or to whoever
//! has called it, who then tells the lab of both. The lab answers how things stand.

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::usage::Used;

/// An event as JSON. Between its object and the log nobody looks at more of it than its numbers.
pub(crate) type WrittenEvent = Box<RawValue>;

/// From an object.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ObjectReport {
    /// Who reports; nobody when it is left to a caller, whose own report it goes into.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) node: String,
    /// Nothing if the object has told the lab itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) events: Option<Vec<WrittenEvent>>,
    /// What it has cost.
    pub(crate) usage: Used,
    /// Somebody outside has asked it for something.
    pub(crate) is_in_use: bool,
}

/// From the lab, which has the events now.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LabAnswer {
    /// How far its log has come.
    pub(crate) last_seq: u64,
    /// The log holds as many events as it may: no more operations.
    pub(crate) is_full: bool,
    /// No more operations until then, in ms since 1970.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) busy_until_ms: Option<u64>,
    /// Nobody is there: the object may take its alarm back until it is asked something, or woken.
    pub(crate) is_at_rest: bool,
}
