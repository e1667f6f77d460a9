//! A short script in the middle of a text, which the reader runs with one button.
//!
//! It is part of the text's HTML: a table of what PostgreSQL said at each step, and the button,
//! which works once the page's program has taken its place. That adds what the lab's own table says.

use serde::{Deserialize, Serialize};

/// The attribute of the element around the table. It holds an [`Experiment`] as JSON.
pub const ATTRIBUTE: &str = "data-experiment";

/// What stands above the lab's answers.
pub const LAB: &str = "The lab's D1 table";
/// What stands above those of PostgreSQL.
pub const POSTGRES: &str = "PostgreSQL (recorded)";
/// Beside the button, until it has been pressed.
pub const READY: &str = "Runs on real Durable Objects and writes to a real D1 table.";

/// One of them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Experiment {
    /// In each of its steps something is written. The title of its variant is on the button.
    pub script: String,
    /// What PostgreSQL said at each step; its tests compare that with what it says.
    pub postgres: Vec<String>,
}
