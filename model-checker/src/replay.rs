//! A schedule that was found, as a script for real objects: what all searches write in the end.

use core::fmt::Write as _;

use serde::{Deserialize, Serialize};

/// Why a schedule cannot be done to real objects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unplayable {
    /// Something else happens between two writes of one step, for which nobody can wait.
    BetweenTwoWrites,
    /// It has more callers than there are names for.
    TooManyCallers,
    /// It is about two processes that call themselves by one name.
    OneName,
}

impl core::fmt::Display for Unplayable {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str(match self {
            Self::BetweenTwoWrites => {
                "This schedule can't be replayed, because it has an event between two writes of \
                 one step. The current Durable Objects runtime commits both writes together, \
                 unless the object awaits external I/O between them."
            }
            Self::OneName => {
                "This schedule can't be replayed: it needs two processes with the same holder \
                 name, and scripted clients have distinct names."
            }
            Self::TooManyCallers => {
                "This schedule can't be replayed: it needs more clients than a replay supports."
            }
        })
    }
}

/// One step of the script, with what a reader is told about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Step {
    /// As in the script.
    pub id: String,
    /// As in the script.
    pub title: String,
    /// One or two sentences.
    pub meaning: String,
}

/// A schedule that real objects can be put through.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replay {
    /// In the script language of the lessons.
    pub script: String,
    /// Its steps, in order.
    pub steps: Vec<Step>,
}

impl Replay {
    pub(crate) fn begin(&mut self, id: String, title: &str, meaning: &str) {
        self.line(format_args!("\nstep {id} \"{title}\""));
        self.steps.push(Step { id, title: title.to_owned(), meaning: meaning.to_owned() });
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
