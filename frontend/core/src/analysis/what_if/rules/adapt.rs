//! Lets a script finish under other rules than the ones it was written for.
//!
//! A script has no branches. If a fix prevents a COMMIT, the line that delivers that COMMIT fails.

use protocol::trace::DeliveryMode;
use script::{Command, Script};

use super::line;
use crate::analysis::what_if::START_MS;
use crate::engine::simulation::{Simulation, SimulationError};

/// Each skipped command costs another simulation.
const SKIPPED_MAX: usize = 16;
/// Long enough for the messages in flight, and their responses, to arrive.
const SETTLE: Command = Command::Wait(2_000);

/// Removes the commands of the script's steps that depend on something that never happens. Returns
/// `None` if there are too many, or if a request blocks forever.
pub(super) fn skip_impossible_commands(script: &mut Script) -> Option<()> {
    for _ in 0..=SKIPPED_MAX {
        let Some((step, position, error)) = first_failure(script) else { return Some(()) };
        let lines = &mut script.steps[step].lines;
        match (&lines[position].command, error) {
            (Command::Client { .. }, SimulationError::NeverEnds) => return None,
            (Command::WaitField { .. }, _) => lines[position].command = SETTLE,
            _ => _ = lines.remove(position),
        }
    }
    None
}

/// The script, followed by the delivery of every held message.
pub(super) fn with_everything_delivered(script: &Script) -> Script {
    let mut script = script.clone();
    if let Some(last) = script.steps.last_mut() {
        last.lines.extend([Command::Delivery(DeliveryMode::Auto), SETTLE].map(line));
    }
    script
}

/// The first command that fails or waits in vain: its step's position, its own, and the error.
fn first_failure(script: &Script) -> Option<(usize, usize, SimulationError)> {
    let mut simulation = Simulation::new(script.clone(), START_MS);
    let mut perform = |command: &Command| {
        let report = simulation.run(async |runner| runner.perform(command.clone()).await)?;
        let unmet = report.checks.iter().find(|check| !check.met);
        unmet.map_or(Ok(()), |check| Err(SimulationError::Failed(check.to_string())))
    };
    script.steps.iter().enumerate().find_map(|(number, step)| {
        let mut lines = step.lines.iter().enumerate();
        lines.find_map(|(position, line)| Some((number, position, perform(&line.command).err()?)))
    })
}
