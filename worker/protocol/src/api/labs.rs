//! Creating, inspecting and deleting a lab.

use serde::{Deserialize, Serialize};

use crate::ids::{Name, ObjectKind};
use crate::rules::Preset;
use crate::trace::DeliveryMode;

/// Options for a new lab. All fields are optional.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
pub struct CreateLab {
    /// Whether to record events. Defaults to true.
    pub tracing: bool,
    /// The initial rules of new objects. Defaults to `repaired`.
    pub preset: Preset,
}

impl Default for CreateLab {
    fn default() -> Self {
        Self { tracing: true, preset: Preset::Repaired }
    }
}

/// A new lab.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LabCreated {
    /// The lab's secret ID. Save it, because labs cannot be listed.
    pub lab: String,
    /// When the lab will be deleted if it stays idle, in Unix ms.
    pub expires_at_ms: u64,
    /// The server's time, in Unix ms.
    pub now_ms: u64,
}

/// A lab.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LabInfo {
    /// The lab ID.
    pub lab: String,
    /// The lab's read-only ID. It works for the lab's page, log, WebSocket and this call.
    pub view: String,
    /// The server's time, in Unix ms.
    pub now_ms: u64,
    /// When the lab was created, in Unix ms.
    pub created_at_ms: u64,
    /// When the lab will be deleted if it stays idle, in Unix ms.
    pub expires_at_ms: u64,
    /// Whether events are recorded.
    pub tracing: bool,
    /// The initial rules of new objects.
    pub preset: Preset,
    /// How messages between objects are delivered.
    pub delivery: DeliveryMode,
    /// The lab's Durable Objects.
    pub objects: Vec<ObjectName>,
    /// The lab's resource usage.
    pub usage: LabUsage,
    /// In a guest's lab, what is left of its lifetime limit. Otherwise `null`.
    pub guest_usage_left: Option<u64>,
    /// The sequence number of the latest event.
    pub last_seq: u64,
}

/// A Durable Object in a lab.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ObjectName {
    /// The kind of Durable Object.
    pub kind: ObjectKind,
    /// The object's name.
    pub name: Name,
}

/// A lab's resource usage.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LabUsage {
    /// The number of events, out of a limit of 20,000.
    pub events: u64,
    /// The number of requests to Durable Objects, including those between objects.
    pub requests: u64,
    /// The number of rows written.
    pub rows_written: u64,
    /// The total active time of the Durable Objects, in ms.
    pub awake_ms: u64,
    /// The largest fraction used of Cloudflare's free daily quota: requests, rows or active time.
    pub share_of_free_day: f64,
}

/// The lab or room was deleted.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Deleted {
    /// Always `forgotten`.
    pub outcome: &'static str,
}

impl Default for Deleted {
    fn default() -> Self {
        Self { outcome: "forgotten" }
    }
}
