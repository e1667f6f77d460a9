//! What the event log records about a program under test.

use serde::{Deserialize, Serialize};

use crate::json::{DeserializeTagged, macro_rules_derive};
use strum::{EnumString, IntoStaticStr};

/// The task that a program under test performs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Task {
    /// Increment a counter once per round, under a lease.
    Count,
    /// Pay each order exactly once.
    Pay,
    /// Stop writing when the lease expires.
    Lead,
}

/// A lifecycle event of a program under test.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "state", rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ClientLifecycle {
    /// The program started.
    Begun {
        /// The program's task.
        task: Task,
        /// The number of rounds or orders.
        n_times: u64,
    },
    /// The program exited.
    Ended {
        /// The exit code, or 128 + N after signal N; `null` if the trial stopped the program.
        code: Option<i64>,
        /// Whether the test case's fault was triggered.
        has_met: bool,
    },
}
