//! Inspecting a Durable Object.

use serde::Serialize;
use serde_json::Value as Json;

use crate::control::Fault;
use crate::host::Outgoing;
use crate::ids::{Name, NodeId, ObjectKind};
use crate::rules::RuleValue;
use crate::sorted::SortedMap;
use crate::trace::{DeliveryMode, ObjectRecord};

/// The state of a Durable Object.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ObjectInfo {
    /// The kind of Durable Object.
    pub kind: ObjectKind,
    /// The object's name.
    pub name: Name,
    /// The Durable Object ID, as 64 hexadecimal digits.
    pub id: String,
    /// The object's persisted state.
    pub record: ObjectRecord,
    /// In-flight state that a crash discards. For display only: its fields may change.
    #[cfg_attr(feature = "schema", schemars(with = "Option<SortedMap<String, Json>>"))]
    pub memory: Json,
    /// The current rules, by name.
    pub rules: SortedMap<String, RuleValue>,
    /// Starts at 1 and increases with each restart after an injected crash.
    pub incarnation: u64,
    /// Whether the object is down until it is restarted.
    pub down: bool,
    /// The injected clock offset, in ms.
    pub clock_offset_ms: i64,
    /// The active faults.
    pub faults: Vec<Fault>,
    /// The time at which the clock is held, in Unix ms without the offset; `null` on real time.
    pub held_at_ms: Option<u64>,
    /// Whether the alarm is suspended.
    pub alarm_suppressed: bool,
    /// When the alarm fires, in Unix ms without the clock offset; `null` if none is set.
    pub alarm_at_ms: Option<u64>,
    /// How messages to other objects are delivered.
    pub delivery: DeliveryMode,
    /// The number of undelivered messages.
    pub n_outbox: u64,
    /// An account's in-doubt holds, or a transaction's unacknowledged legs.
    pub in_doubt: Vec<InDoubtLeg>,
    /// Accounts only: the balance that is not reserved.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub available: Option<i64>,
    /// Accounts only: the amount reserved for undecided transactions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reserved: Option<i64>,
}

/// An unresolved leg of a transaction.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct InDoubtLeg {
    /// Accounts only: the coordinator that the account is waiting for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub coordinator: Option<NodeId>,
    /// Transactions only: the participant that has not acknowledged.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub account: Option<Name>,
    /// The change to the balance.
    pub delta: i64,
    /// The time spent waiting, in ms.
    pub age_ms: u64,
    /// The number of attempts to resolve the leg.
    pub attempts: u64,
    /// Why the last attempt failed.
    pub last_error: Option<String>,
    /// Transactions only: whether the leg's outcome contradicts the decision.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mixed: Option<bool>,
}

/// An object's undelivered messages.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Outbox {
    /// The undelivered messages.
    pub messages: Vec<Outgoing>,
}

/// An object's stored tables.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Tables {
    /// The tables, each with its name, columns and rows.
    pub tables: Vec<Table>,
}

/// A SQLite table.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Table {
    /// The table's name.
    pub name: String,
    /// The names of its columns.
    pub columns: Vec<String>,
    /// Each row's cells in column order: integers, text or `null`.
    pub rows: Vec<Vec<Json>>,
}
