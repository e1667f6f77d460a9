//! Answers "what if?" by simulation: [`rules`] finds the safeguards that would change a script's
//! outcome, and `ablation` the faults.
//!
//! Invariant: no outcome is hard-coded. Each comes from the log of a simulated run of an
//! ordinary script.

mod ablation;
mod advice;
pub mod rules;
#[cfg(test)]
mod tests;

use script::{Command, Script};

use crate::engine::simulation::Simulation;
use crate::playback::{Playback, Tone};
pub use advice::{advice, outcome};
use rules::Replay;

/// Runs are compared by their request IDs, which contain the start time.
const START_MS: u64 = 1_000_000;

/// How a run ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    pub tone: Tone,
    pub text: String,
}

/// What a run shows, and what to try next.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Advice {
    pub text: String,
    /// The URL of the recipe for a fix that is offered.
    pub recipe: Option<&'static str>,
    /// Each change, with its button's label.
    pub offers: Vec<(String, Replay)>,
    /// A line that would state the purpose of a script that has none.
    pub rule: Option<String>,
}

/// The log of the script's default variant. `None` if a command or an assertion fails.
pub fn simulate(script: &Script) -> Option<Playback> {
    let mut simulation = Simulation::new(script.clone(), START_MS);
    let steps = simulation.run_to_end().ok()?;
    steps.iter().all(|step| step.is_as_expected()).then(|| simulation.playback())
}

/// The commands of a script's setup and steps.
fn commands(script: &Script) -> impl DoubleEndedIterator<Item = &Command> {
    let steps = script.steps.iter().flat_map(|step| &step.lines);
    script.setup.iter().chain(steps).map(|line| &line.command)
}
