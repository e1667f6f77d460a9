//! What the two runs must agree on: outcomes, stored records, event counts and violations. Times
//! are left out, because they depend on latency.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::NodeId;
use protocol::invariant::Checkers;
use protocol::trace::TraceEvent;
use script::Command;
use script::client::Outcome;
use script::driver::Driver;
use script::runner::{RunError, Runner};
use serde_json::{Value, json};

/// A larger version is a bucket's content hash, which the simulator computes differently.
const COUNTED_VERSION_MAX: u64 = 1_000;

/// The result of one command.
pub(super) struct CommandResult {
    pub(super) outcome: Value,
    pub(super) passes_checks: bool,
    pub(super) took_ms: u64,
}

pub(super) async fn perform<D: Driver + 'static>(
    runner: &mut Runner<D>,
    driver: &D,
    command: &Command,
) -> Result<CommandResult, RunError> {
    let started_at_ms = driver.now_ms();
    let report = runner.perform(command.clone()).await?;
    let passes_checks = report.checks.iter().all(|check| check.met);
    let response = match &report.outcome {
        Some(Outcome::Reply(reply)) => json!(reply),
        other => json!(other.as_ref().map(Outcome::summary)),
    };
    let outcome = comparable(json!([response, report.control, passes_checks]));
    Ok(CommandResult { outcome, passes_checks, took_ms: driver.now_ms() - started_at_ms })
}

/// A lab's state, as its log shows it.
#[derive(Clone, Default)]
pub(super) struct State {
    last_seq: u64,
    /// The number of events of each type at each node.
    counts: BTreeMap<(NodeId, &'static str), u64>,
    records: BTreeMap<NodeId, Value>,
    checkers: Checkers,
}

impl State {
    pub(super) fn last_seq(&self) -> u64 {
        self.last_seq
    }

    /// Adds the log's next events.
    pub(super) fn extend(&mut self, events: &[TraceEvent]) {
        let mut records = BTreeMap::new();
        for event in events {
            self.last_seq = event.seq;
            *self.counts.entry((event.node.clone(), event.kind.tag())).or_default() += 1;
            records.extend(event.record.as_ref().map(|record| (&event.node, record)));
            self.checkers.observe(event);
        }
        for (node, record) in records {
            self.records.insert(node.clone(), comparable(json!(record)));
        }
    }

    /// The number of events that show that a request has arrived: those of objects, and responses.
    pub(super) fn n_arrivals(&self) -> u64 {
        let shows_arrival =
            |(node, tag): &(NodeId, &str)| node.object_kind().is_some() || tag.starts_with("reply");
        self.counts.iter().filter(|(key, _)| shows_arrival(key)).map(|(_, n)| n).sum()
    }

    /// Whether this log has an event that `other` lacks, so that waiting cannot make them equal.
    pub(super) fn has_event_beyond(&self, other: &Self) -> bool {
        self.counts.iter().any(|(key, n)| other.counts.get(key).is_none_or(|other| n > other))
    }

    /// One line for each difference, with this state's value first.
    pub(super) fn differences(&self, other: &Self) -> Vec<String> {
        let mut lines = Vec::new();
        for ((node, tag), own, other) in unequal(&self.counts, &other.counts) {
            lines.push(format!("{tag} events at {node}: {own}, {other}"));
        }
        for (node, own, other) in unequal(&self.records, &other.records) {
            lines.push(format!("record of {node}:\n  {own}\n  {other}"));
        }
        let [own, other] = [self, other].map(|state| {
            let violations = state.checkers.violations().iter();
            violations.map(|violation| violation.invariant).collect::<BTreeSet<_>>()
        });
        if own != other {
            lines.push(format!("violations: {own:?}, {other:?}"));
        }
        lines
    }
}

/// The keys whose values differ, with both values. A missing value is the default.
fn unequal<'a, K: Ord, V: Clone + Default + PartialEq>(
    left: &'a BTreeMap<K, V>,
    right: &'a BTreeMap<K, V>,
) -> Vec<(&'a K, V, V)> {
    if left == right {
        return Vec::new();
    }
    let value = |map: &BTreeMap<K, V>, key| map.get(key).cloned().unwrap_or_default();
    let keys: BTreeSet<&K> = left.keys().chain(right.keys()).collect();
    let entries = keys.into_iter().map(|key| (key, value(left, key), value(right, key)));
    entries.filter(|(_, left, right)| left != right).collect()
}

/// Removes times and content hashes.
fn comparable(value: Value) -> Value {
    match value {
        Value::Object(fields) => {
            let is_hash = |name: &str, value: &Value| {
                matches!(name, "version" | "over") && value.as_u64() > Some(COUNTED_VERSION_MAX)
            };
            let kept = fields.into_iter();
            let kept = kept.filter(|(name, value)| !name.ends_with("_ms") && !is_hash(name, value));
            kept.map(|(name, value)| (name, comparable(value))).collect()
        }
        Value::Array(items) => items.into_iter().map(comparable).collect(),
        other => other,
    }
}
