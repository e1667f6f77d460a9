//! Held time: clocks that stand still until a caller advances them.
//!
//! An object that [can](can_hold) holds its clock from its first [`HoldTime`] request. A run
//! holds its clients' clocks itself. Both log a marker whose `at_ms` is the held time, the run at
//! the node `lab`. Every other event keeps its real timestamp, and [`HeldClocks`] converts it.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::control::ControlCall;
use crate::ids::{NodeId, ObjectKind};
use crate::sorted::SortedMap;
use crate::trace::TraceEvent;

/// Whether this kind of object can hold its clock. These send no messages, so advancing one of them
/// never has to wait for another object.
pub fn can_hold(kind: ObjectKind) -> bool {
    use ObjectKind::{Cache, Database, Lease, Provider, Server};
    matches!(kind, Lease | Server | Provider | Database | Cache)
}

/// Holds an object's clock, or advances a held one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct HoldTime {
    /// The time to hold, in Unix ms. A clock that is held at a later time stays there.
    #[cfg_attr(feature = "schema", schemars(range(max = Self::MAX_MS)))]
    pub at_ms: u64,
}

impl HoldTime {
    /// The end of the year 9999, which leaves room to add any TTL and clock offset.
    pub const MAX_MS: u64 = 253_402_300_799_999;

    /// Creates the request.
    pub fn new(at_ms: u64) -> Self {
        Self { at_ms }
    }

    /// Returns an error message if the request is invalid for this kind of object.
    pub fn problem(self, kind: ObjectKind) -> Option<String> {
        if !can_hold(kind) {
            let kind = kind.as_str();
            return Some(format!(
                "the kind `{kind}` runs on real time: hold a `lease`, a `server`, a `provider`, a \
                 `database` or a `cache`"
            ));
        }
        (self.at_ms > Self::MAX_MS).then(|| {
            format!("`at_ms` is {}: use Unix milliseconds, at most {}", self.at_ms, Self::MAX_MS)
        })
    }

    /// The HTTP request that sends this to an object.
    pub fn to_call(self, to: &NodeId) -> ControlCall {
        let body = serde_json::to_string(&self).expect("a struct with one number");
        ControlCall { method: "PUT", path: format!("/objects/{to}/time"), body }
    }
}

/// The response to [`HoldTime`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TimeHeld {
    /// The time at which the clock is now held, in Unix ms without the clock offset.
    pub held_at_ms: u64,
}

/// A lab's held clocks, reconstructed from its log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HeldClocks {
    held_ms: SortedMap<NodeId, u64>,
}

impl HeldClocks {
    /// Takes the log's next event, and returns the held time that it skips. An object that only
    /// catches up with its run skips nothing more.
    pub fn observe(&mut self, event: &TraceEvent) -> Option<Range<u64>> {
        if !event.kind.is_time_marker() {
            return None;
        }
        let before_ms = self.held_ms(&event.node).max(self.run_ms());
        let held_ms = self.held_ms.entry(event.node.clone()).or_default();
        *held_ms = event.at_ms.max(*held_ms);
        Some(before_ms?..event.at_ms).filter(|skip_ms| !skip_ms.is_empty())
    }

    /// The time of a run that holds its clocks. It follows any object that another caller advances.
    pub fn run_ms(&self) -> Option<u64> {
        self.held_ms.get(&NodeId::Lab).and(self.held_ms.values().copied().max())
    }

    /// The held time that applies at `node`: its own if it can hold one, and otherwise the run's.
    pub fn held_ms(&self, node: &NodeId) -> Option<u64> {
        match node.object_kind().is_some_and(can_hold) {
            true => self.held_ms.get(node).copied(),
            false => self.run_ms(),
        }
    }

    /// The time by which to measure a lease at `node`, when the real time is `real_ms`.
    pub fn time_ms(&self, node: &NodeId, real_ms: u64) -> u64 {
        self.held_ms(node).unwrap_or(real_ms)
    }

    /// The objects that hold their clocks.
    pub fn objects(&self) -> impl Iterator<Item = &NodeId> {
        self.held_ms.keys().filter(|node| node.object_kind().is_some())
    }

    /// Sets every held clock, to show a moment within a skip.
    pub fn set_all(&mut self, at_ms: u64) {
        self.held_ms.values_mut().for_each(|held_ms| *held_ms = at_ms);
    }
}
