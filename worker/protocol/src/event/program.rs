//! What the event log records about a program under test.

use serde::{Deserialize, Serialize};
use strum::{EnumString, IntoStaticStr};

/// The task that a client under test performs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Task {
    /// Each round adds one to a counter, under a lease.
    Count,
    /// Each order is paid once.
    Pay,
    /// Nothing is written after the lease expires.
    Lead,
}

/// A lifecycle event of a client under test.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Told {
    /// The client is starting.
    Begun {
        /// The task to perform.
        task: Task,
        /// The number of rounds or orders.
        n_times: u64,
    },
    /// The client has exited.
    Ended {
        /// The exit code, or null if the trial killed the client at a time or request limit.
        code: Option<i64>,
        /// Whether the case's fault was injected.
        has_met: bool,
    },
}
