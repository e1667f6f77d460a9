//! A short script embedded in a lesson or article, which the learner runs with one button.
//!
//! The static HTML has a table of PostgreSQL's recorded output for each step, and the button. Once
//! the wasm bundle mounts, the button runs the script and adds the results from the lab's D1 table.

use serde::{Deserialize, Serialize};

/// The attribute on the table's wrapper element that holds an [`Experiment`] as JSON.
pub const ATTRIBUTE: &str = "data-experiment";

/// The heading of the column with the lab's results.
pub const LAB: &str = "The lab's D1 table";
/// The heading of the column with PostgreSQL's results.
pub const POSTGRES: &str = "PostgreSQL (recorded)";
/// The status text beside the button before the first run.
pub const READY: &str = "Runs on real Durable Objects and writes to a real D1 table.";

/// An experiment's script and reference results.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Experiment {
    /// The script. Each step performs a write, and the variant's title labels the button.
    pub script: String,
    /// PostgreSQL's recorded output for each step, which the PostgreSQL tests verify.
    pub postgres: Vec<String>,
}
