//! Messages between the page and the Web Worker that runs a search.

use serde::{Deserialize, Serialize};

use crate::cause;
pub use crate::cause::Replayable;
use crate::explorer::{Explorer, Progress, Verdict};
use crate::lease::model::LeaseModel;
use crate::model::{Model, Property as _, always};
use crate::names::stable_name;
use crate::nonblocking::NonblockingModel;
use crate::replay::{Replay, capitalized};
use crate::transfer::TransferModel;

/// The page's search stops once its heap has reached this size.
const MEMORY_BYTES_MAX: usize = 500_000_000;

/// The model to check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ModelChoice {
    /// Two-phase commit.
    Transfer(TransferModel),
    /// A lease and a fenced resource.
    Lease(LeaseModel),
    /// Nonblocking commit: three-phase commit or Paxos Commit.
    #[serde(rename = "silence")]
    Nonblocking(NonblockingModel),
}

/// A request from the page to the Web Worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchRequest {
    /// The model to check.
    pub plan: ModelChoice,
    /// The label or stable name of the only invariant to check. `None` checks all of them.
    #[serde(rename = "promise")]
    pub invariant: Option<String>,
}

impl ModelChoice {
    /// Returns the labels of the invariants that the model checks.
    pub fn invariants(&self) -> Vec<&'static str> {
        fn labels<M: Model>(model: &M) -> Vec<&'static str> {
            always::<M::Property>()
                .filter(|property| model.checks(*property))
                .map(M::Property::label)
                .collect()
        }
        match self {
            Self::Transfer(model) => labels(model),
            Self::Lease(model) => labels(model),
            Self::Nonblocking(model) => labels(model),
        }
    }
}

/// Creates a search for the named invariant, or for all of them if `invariant` is `None` or
/// not one that the model checks.
pub fn explorer<M: Model>(model: M, invariant: Option<&str>) -> Explorer<M> {
    let selected = always::<M::Property>()
        .filter(|property| model.checks(*property))
        .find(|property| Some(stable_name(property.label())) == invariant.map(stable_name));
    let explorer = Explorer::new(model);
    match selected {
        Some(property) => explorer.for_invariant(property),
        None => explorer,
    }
}

/// A status message from the Web Worker to the page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "report", rename_all = "snake_case")]
pub enum Report {
    /// The Web Worker has loaded and is ready for a request.
    Ready,
    /// The search is still running.
    Searching(Progress),
    /// The search explored every state and found no violation.
    Clean(Progress),
    /// The search used up its memory budget without finding a violation.
    GaveUp(Progress),
    /// The search found a violation.
    Broken(Counterexample),
}

impl Report {
    /// Adds the size of the search's heap to its progress, and ends the search at its budget.
    #[must_use]
    pub fn with_memory(self, n_bytes: usize) -> Self {
        let Self::Searching(progress) = self else { return self };
        let progress = Progress { memory_percent: n_bytes / (MEMORY_BYTES_MAX / 100), ..progress };
        if progress.is_out_of_memory() { Self::GaveUp(progress) } else { Self::Searching(progress) }
    }
}

/// A shortest schedule that violates an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// The search's progress when it found the violation.
    pub progress: Progress,
    /// The labels of the invariants that the last step violates.
    #[serde(rename = "claims")]
    pub violated: Vec<String>,
    /// A sentence that describes each violation, in the order of `violated`.
    #[serde(rename = "meanings")]
    pub descriptions: Vec<String>,
    /// The step titles, in order. Taken from the replay if there is one.
    pub steps: Vec<String>,
    /// The schedule as a script for Durable Objects.
    pub replay: Option<Replay>,
    /// Why there is no replay.
    #[serde(rename = "why_not")]
    pub no_replay_reason: Option<String>,
    /// A minimal set of disabled rules that the violation needs. A stored result may lack it.
    #[serde(default)]
    pub relevant_rules: Option<Vec<String>>,
}

/// Explores up to `n_states` more states, and reports the progress or the verdict.
pub fn advance<M: Replayable>(explorer: &mut Explorer<M>, model: &M, n_states: usize) -> Report {
    let verdict = explorer.advance(n_states);
    let progress = explorer.progress();
    match verdict {
        Some(Verdict::Clean) => Report::Clean(progress),
        None => Report::Searching(progress),
        Some(Verdict::Broken { violated, schedule }) => {
            let (replay, no_replay_reason) = match model.replay(&violated, &schedule) {
                Ok(replay) => (Some(replay), None),
                Err(reason) => (None, Some(reason.to_string())),
            };
            let steps = match &replay {
                Some(replay) => replay.steps.iter().map(|step| step.title.clone()).collect(),
                None => schedule.iter().map(|step| capitalized(&step.to_string())).collect(),
            };
            let rules = cause::relevant_rules(*model, &violated, &schedule);
            Report::Broken(Counterexample {
                progress,
                violated: violated.iter().map(|property| property.label().to_owned()).collect(),
                descriptions: violated
                    .iter()
                    .map(|property| property.description().to_owned())
                    .collect(),
                steps,
                replay,
                no_replay_reason,
                relevant_rules: Some(rules.into_iter().map(str::to_owned).collect()),
            })
        }
    }
}
