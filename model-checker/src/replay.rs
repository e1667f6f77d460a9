//! A counterexample as a script that runs on Durable Objects. Shared by all models.

use core::fmt::Write as _;

use protocol::rules::Rules;
use serde::{Deserialize, Serialize};

use crate::model::Property;

/// Why a schedule cannot be replayed on Durable Objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unplayable {
    /// An event occurs between two writes of one step, where a script cannot pause.
    BetweenTwoWrites,
    /// The schedule needs more clients than a replay has names for.
    TooManyCallers,
}

impl core::fmt::Display for Unplayable {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(match self {
            Self::BetweenTwoWrites => {
                "This schedule can't be replayed, because it has an event between two writes of \
                 one step. The current Durable Objects runtime commits both writes together, \
                 unless the object awaits external I/O between them."
            }
            Self::TooManyCallers => {
                "This schedule can't be replayed: it needs more clients than a replay supports."
            }
        })
    }
}

/// A step of the script, with its explanation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// The step's ID in the script.
    pub id: String,
    /// The step's title in the script.
    pub title: String,
    /// An explanation of one or two sentences.
    #[serde(rename = "meaning")]
    pub description: String,
}

/// A schedule that can run on Durable Objects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replay {
    /// Source text in the lessons' script language.
    pub script: String,
    /// The script's steps, in order.
    pub steps: Vec<Step>,
}

impl Replay {
    pub(crate) fn begin_step(&mut self, id: String, title: &str, description: &str) {
        self.line(format_args!("\nstep {id} \"{title}\""));
        self.steps.push(Step { id, title: title.to_owned(), description: description.to_owned() });
    }

    /// Ends the script by asserting each violation, which also makes the page check for it.
    pub(crate) fn expect_broken(&mut self, violated: &[impl Property]) {
        for invariant in violated.iter().filter_map(|property| property.invariant()) {
            self.line(format_args!("  expect broken {}", invariant.keyword()));
        }
    }

    pub(crate) fn line(&mut self, line: core::fmt::Arguments<'_>) {
        // Writing to a string cannot fail.
        let _ = writeln!(self.script, "{line}");
    }
}

pub(crate) fn capitalized(text: &str) -> String {
    let mut chars = text.chars();
    let first = chars.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(chars).collect()
}

/// Formats the rules that differ from `repaired`, to end a `rules` line: ` guard=none`.
pub(crate) fn rule_overrides<R: Rules>(rules: R) -> String {
    let repaired = R::repaired().entries();
    let changed = rules.entries().into_iter().filter(|entry| !repaired.contains(entry));
    changed.map(|(rule, value)| format!(" {rule}={value}")).collect()
}
