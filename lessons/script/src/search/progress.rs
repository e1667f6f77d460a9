//! What a page and its search tell each other.

use serde::{Deserialize, Serialize};

use super::{Cue, Growth, Move};
use crate::compiler::Compiled;

/// What a page asks its Web Worker to search.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Request {
    /// The script's text.
    pub script: String,
    /// The variant whose setup runs.
    pub variant: String,
    /// Its models, because the Web Worker has no compiler.
    pub models: Vec<Compiled>,
    /// The moves that every run starts with.
    pub opening: Vec<Move>,
    /// The run that broke an earlier version, which a result without a failure repeats.
    pub cues: Vec<Cue>,
}

/// What a search has found so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Status {
    /// It has more states to visit.
    Searching,
    /// A run breaks a rule.
    Broken,
    /// It has found no broken rule, but after one run a client never finishes its work.
    Stuck,
    /// No run within the bounds breaks a rule, and some run has tested each.
    Holds,
    /// No run breaks a rule, but a [caveat](Caveat::is_inconclusive) keeps that from being a verdict.
    Inconclusive,
    /// It has reached [`BYTES_MAX`](super::BYTES_MAX). It has visited all runs with fewer faults
    /// than it reports.
    Incomplete,
}

impl Status {
    /// Whether the search has found a run that goes wrong.
    pub fn is_failure(self) -> bool {
        matches!(self, Self::Broken | Self::Stuck)
    }
}

/// What a search that found no failure has left unexercised. A line is named by its number in the
/// script, and a rule by its title.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Caveat {
    /// In some run, this client keeps working without ever ending its job.
    NeverEnds(String),
    /// The rule's condition was never true when the rule was due.
    RuleNeverApplied(String),
    /// No run changed a value that the rule compares.
    RuleNeverChanged(String),
    /// The line ran only past the bound on attempts, where the search injects no faults.
    LineBeyondBound(usize),
    /// No run sent the line's request, or checked its assertion.
    LineNeverRan(usize),
    /// No run took the line's `return`, `throw`, `break` or `continue`.
    ExitNeverTaken(usize),
    /// The line's request always failed, or was recognized as a duplicate.
    RequestNeverSucceeded(usize),
    /// Some run ended while this client polled with nothing to do.
    EndsIdle(String),
}

impl Caveat {
    /// Whether it rules out saying that the rules hold.
    pub fn is_inconclusive(&self) -> bool {
        match self {
            Self::NeverEnds(_)
            | Self::RuleNeverApplied(_)
            | Self::RuleNeverChanged(_)
            | Self::LineBeyondBound(_) => true,
            Self::LineNeverRan(_)
            | Self::ExitNeverTaken(_)
            | Self::RequestNeverSucceeded(_)
            | Self::EndsIdle(_) => false,
        }
    }
}

/// A search's status, with its evidence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// What the search has found.
    pub status: Status,
    /// How many states it has visited.
    pub n_states: usize,
    /// The faults in the failing run, or else in the runs that it has got to.
    pub n_faults: u8,
    /// The retries that it allows for the jobs' loops, besides each client's
    /// [attempts](super::ATTEMPTS_MAX).
    pub n_iterations: u8,
    /// The broken rule's title, or the stuck client's name.
    pub subject: String,
    /// The failing run or a [survivor](Self::with_survivor), as a script's steps.
    pub steps: String,
    /// The failing run, for another version to repeat. A survivor has those of the run whose faults
    /// it has repeated, or else none.
    pub cues: Vec<Cue>,
    /// Empty unless the search has ended without a failure. The inconclusive ones come first.
    pub caveats: Vec<Caveat>,
    /// What has made the model large, if the search is incomplete.
    pub growth: Option<Growth>,
}
