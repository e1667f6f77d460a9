//! Schemas for the bodies that the Worker builds without a shared wire type.

#![expect(dead_code, reason = "the fields are read by the derived schemas alone")]

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde_json::Value as Json;

use protocol::control::Fault;
use protocol::host::Outgoing;
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::rules::{Preset, RuleValue};
use protocol::trace::{DeliveryMode, ObjectRecord, TraceEvent};

/// Options for a new lab. All fields are optional.
#[derive(JsonSchema)]
#[schemars(deny_unknown_fields)]
pub(super) struct CreateLab {
    /// Whether to record events. Defaults to true.
    tracing: Option<bool>,
    /// The initial rules of new objects. Defaults to `repaired`.
    preset: Option<Preset>,
}

/// A new lab.
#[derive(JsonSchema)]
pub(super) struct Created {
    /// The lab's secret ID. Save it, because labs cannot be listed.
    lab: String,
    /// When the lab will be deleted if it stays idle, in Unix ms.
    expires_at_ms: u64,
    /// The server's time, in Unix ms.
    now_ms: u64,
}

/// A new workshop room.
#[derive(JsonSchema)]
pub(super) struct Opened {
    /// The join code. Attendees open `/room/{code}`.
    code: String,
    /// The presenter's secret. The presenter opens `/room/{code}#{key}`.
    key: String,
}

/// A lab.
#[derive(JsonSchema)]
pub(super) struct About {
    /// The lab ID.
    lab: String,
    /// The lab's read-only ID. It works for the lab's page, log, WebSocket and this call.
    view: String,
    /// The server's time, in Unix ms.
    now_ms: u64,
    /// When the lab was created, in Unix ms.
    created_at_ms: u64,
    /// When the lab will be deleted if it stays idle, in Unix ms.
    expires_at_ms: u64,
    /// Whether events are recorded.
    tracing: bool,
    /// The initial rules of new objects.
    preset: Preset,
    /// How messages between objects are delivered.
    delivery: DeliveryMode,
    /// The lab's Durable Objects.
    objects: Vec<ObjectName>,
    usage: Usage,
    /// In a guest's lab, what is left of its lifetime limit. Otherwise `null`.
    guest_usage_left: Option<u64>,
    /// The sequence number of the latest event.
    last_seq: u64,
}

/// A Durable Object in a lab.
#[derive(JsonSchema)]
pub(super) struct ObjectName {
    kind: ObjectKind,
    name: Name,
}

/// A lab's resource usage.
#[derive(JsonSchema)]
pub(super) struct Usage {
    /// The number of events, out of a limit of 20,000.
    events: u64,
    /// The number of requests to Durable Objects, including those between objects.
    requests: u64,
    /// The number of rows written.
    rows_written: u64,
    /// The total active time of the Durable Objects, in ms.
    awake_ms: u64,
    /// The largest fraction used of Cloudflare's free daily quota: requests, rows or active time.
    share_of_free_day: f64,
}

/// The lab or room was deleted.
#[derive(JsonSchema)]
pub(super) struct Forgotten {
    /// Always `forgotten`.
    outcome: String,
}

/// A page of the event log.
#[derive(JsonSchema)]
pub(super) struct EventsPage {
    /// The events, in log order.
    events: Vec<TraceEvent>,
    /// The value of `after` for the next page.
    next_after: u64,
    /// Whether there is another page.
    more: bool,
    /// An explanation, present only if `after` is past the end of the log.
    detail: Option<String>,
}

/// A client's events, in the order in which they happened.
#[derive(JsonSchema)]
#[schemars(deny_unknown_fields)]
pub(super) struct Report {
    /// Events at `client/…` nodes, or `noted` events at node `lab`. `local_seq` must increase for
    /// each node: start it at the client's start time in ms, multiplied by 1000.
    events: Vec<TraceEvent>,
}

/// The result of reporting events.
#[derive(JsonSchema)]
pub(super) struct Recorded {
    /// `recorded`, or `not_recorded` in a lab without tracing.
    outcome: String,
    /// The number of events appended. An event is skipped unless its `local_seq` is higher than its
    /// node's latest.
    n_new: u64,
    /// The sequence number of the latest event.
    last_seq: u64,
}

/// The state of a Durable Object.
#[derive(JsonSchema)]
pub(super) struct Inspected {
    kind: ObjectKind,
    name: Name,
    /// The Durable Object ID, as 64 hexadecimal digits.
    id: String,
    record: ObjectRecord,
    /// In-flight state that a crash discards. For display only: its fields may change.
    memory: Option<BTreeMap<String, serde_json::Value>>,
    /// The current rules, by name.
    rules: BTreeMap<String, RuleValue>,
    /// Starts at 1 and increases with each restart after an injected crash.
    incarnation: u64,
    /// Whether the object is down until it is restarted.
    down: bool,
    /// The injected clock offset, in ms.
    clock_offset_ms: i64,
    /// The active faults.
    faults: Vec<Fault>,
    /// The time at which the clock is held, in Unix ms without the offset; `null` on real time.
    held_at_ms: Option<u64>,
    /// Whether the alarm is suspended.
    alarm_suppressed: bool,
    /// When the alarm fires, in Unix ms without the clock offset; `null` if none is set.
    alarm_at_ms: Option<u64>,
    /// How messages to other objects are delivered.
    delivery: DeliveryMode,
    /// The number of undelivered messages.
    n_outbox: u64,
    /// An account's in-doubt holds, or a transaction's unacknowledged legs.
    in_doubt: Vec<Doubt>,
    /// Accounts only: the balance that is not reserved.
    available: Option<i64>,
    /// Accounts only: the amount reserved for undecided transactions.
    reserved: Option<i64>,
}

/// An unresolved leg of a transaction.
#[derive(JsonSchema)]
pub(super) struct Doubt {
    /// Accounts only: the coordinator that the account is waiting for.
    coordinator: Option<NodeId>,
    /// Transactions only: the participant that has not acknowledged.
    account: Option<Name>,
    delta: i64,
    /// The time spent waiting, in ms.
    age_ms: u64,
    /// The number of attempts to resolve the leg.
    attempts: u64,
    last_error: Option<String>,
    /// Transactions only: whether the leg's outcome contradicts the decision.
    mixed: Option<bool>,
}

/// An object's undelivered messages.
#[derive(JsonSchema)]
pub(super) struct Waiting {
    /// The undelivered messages.
    messages: Vec<Outgoing>,
}

/// An object's stored tables.
#[derive(JsonSchema)]
pub(super) struct Tables {
    /// The tables, each with its name, columns and rows.
    tables: Vec<Table>,
}

/// A SQLite table.
#[derive(JsonSchema)]
pub(super) struct Table {
    name: String,
    columns: Vec<String>,
    /// Each row's cells in column order: integers, text or `null`.
    rows: Vec<Vec<Json>>,
}

/// The deployment's usage since 00:00 UTC. The figures are `null` without a database.
#[derive(JsonSchema)]
pub(super) struct Today {
    /// The current day in UTC.
    day: String,
    /// The number of requests to Durable Objects.
    requests: Option<u64>,
    /// The number of rows written.
    rows_written: Option<u64>,
    /// The total active time of the Durable Objects, in ms.
    awake_ms: Option<u64>,
    /// The largest fraction used of Cloudflare's free daily quota: requests, rows or active time.
    share_of_free_day: Option<f64>,
    /// The daily limit on requests, on rows and on seconds of active time, or `null` if there is none.
    budget: Option<u64>,
    /// The usage that counts toward `budget`. It leaves out what guests have used beyond `guest_budget`.
    budget_usage: Option<u64>,
    /// The daily limit for visitors without the access code, or `null` if they cannot create labs.
    guest_budget: Option<u64>,
    /// The requests, rows or seconds of active time of those visitors, whichever is most.
    guest_usage: Option<u64>,
    /// How much of the guest budget a new lab could reserve, or `null` if there is no such budget.
    guest_available: Option<u64>,
}

/// The access code was accepted.
#[derive(JsonSchema)]
pub(super) struct Admitted {
    /// Always true.
    ok: bool,
}

/// The server's status.
#[derive(JsonSchema)]
pub(super) struct Health {
    /// Always true.
    ok: bool,
    /// The Fencepost version.
    version: String,
    /// The Git commit of the build, if known.
    commit: Option<String>,
    /// Whether creating a lab or room requires an access code.
    needs_access_code: bool,
    /// Why the deployment creates no labs or rooms, or `null` if it does. Do not parse it.
    closed_because: Option<String>,
    /// Whether this is a local server, to which Cloudflare's quotas do not apply.
    is_local: bool,
    /// Whether the deployment has a bucket, which `store=bucket` requires.
    has_bucket: bool,
    /// The public URL and local network URLs of a self-hosted server.
    addresses: Vec<String>,
}

/// An error response.
#[derive(JsonSchema)]
pub(super) struct Problem {
    /// A stable identifier that starts with `urn:fencepost:problem:`.
    #[schemars(rename = "type")]
    kind: String,
    title: String,
    status: u16,
    /// The cause and the next step. Do not parse it.
    detail: String,
    /// For an injected fault: `down`, `unreachable`, `crashed` or `lost`. For `used-up`: `budget`,
    /// `guest-budget`, `spending-limit`, or absent for Cloudflare's quota. For `quota`: `guest-lab`,
    /// or absent. For `access-code`: `missing` or `incorrect`. For `interrupted`: `overloaded`,
    /// `throttled`, or absent.
    reason: Option<String>,
    /// For a rate limit, quota or budget: when it resets, in Unix ms.
    until_ms: Option<u64>,
}
