//! Runs scripts in the simulator at once, and writes scripts whose clients react to responses.

use std::fmt::Write as _;

use lessons::client::Outcome;
use lessons::script::{Declarations, TimedScript, parse_command, parse_timed};
use protocol::trace::TraceEvent;

use crate::playback::Playback;
use crate::simulation::Simulation;

/// Runs are compared by their request IDs, which contain the start time.
pub(super) const START_MS: u64 = 1_000_000;

/// The log of the script's default variant. `None` if a command or an assertion fails.
pub fn simulate(script: &TimedScript) -> Option<Playback> {
    let mut simulation = Simulation::new(script.clone(), START_MS);
    let steps = simulation.run_to_end().ok()?;
    steps.iter().all(|step| step.is_as_expected()).then(|| simulation.playback())
}

/// Appends commands to a script's only step, and runs each at once. A script has no branches, so this
/// is how it gets a retry exactly where a request was rejected.
pub(super) struct ScriptWriter {
    text: String,
    simulation: Simulation,
}

impl ScriptWriter {
    /// `head` is a script that ends with a `step` line.
    pub(super) fn new(head: String) -> Result<Self, String> {
        let script = parse_timed(&head).map_err(|error| error.to_string())?;
        Ok(Self { text: head + "\n", simulation: Simulation::new(script, START_MS) })
    }

    pub(super) fn cast(&self) -> &Declarations {
        &self.simulation.script().cast
    }

    /// Runs a command, and returns its outcome if it is a client's request.
    pub(super) fn run(&mut self, line: &str) -> Result<Option<Outcome>, String> {
        let command = parse_command(self.cast(), line);
        let command = command.map_err(|error| error.to_string())?;
        let report = self.simulation.run(async |runner| runner.perform(command).await);
        let outcome = report.map_err(|error| error.to_string())?.outcome;
        let _ = writeln!(self.text, "{line}");
        Ok(outcome)
    }

    /// Like [`Self::run`], and asserts the outcome, so that a live run reports any difference.
    pub(super) fn request(&mut self, line: &str) -> Result<Outcome, String> {
        let outcome = self.run(line)?.ok_or_else(|| format!("`{line}` is not a request"))?;
        let _ = writeln!(self.text, "-> {}", outcome.word());
        Ok(outcome)
    }

    pub(super) fn has_logged(&self, matches: impl Fn(&TraceEvent) -> bool) -> bool {
        self.simulation.has_logged(matches)
    }

    pub(super) fn finish(self) -> Result<TimedScript, String> {
        // Line numbers in errors refer to the script as the editor prints it.
        let script = parse_timed(&self.text).and_then(|script| parse_timed(&script.to_string()));
        script.map_err(|error| error.to_string())
    }
}
