//! Runs commands that are not in the script as one step of their own.
//!
//! Invariant: an experiment's marker is logged before its effects, so every view of the lab can tell
//! where the script's events end.

use protocol::trace::TraceKind;

use super::{RunError, Runner};
use crate::driver::Driver;
use crate::script::Command;

/// The step ID of an experiment that is not recorded. Stored logs contain it.
pub const OFF_SCRIPT_STEP: &str = "(off script)";
/// The ID prefix of recorded experiments. Saved scripts contain it.
const RECORDED_PREFIX: &str = "experiment-";

/// Whether the step with this ID is an experiment.
pub fn is_experiment(step: &str) -> bool {
    step == OFF_SCRIPT_STEP || step.starts_with(RECORDED_PREFIX)
}

impl<D: Driver + 'static> Runner<D> {
    /// Runs `commands` until one fails or its control is rejected. While recording, those that
    /// succeed become one step with this title.
    ///
    /// TTLs are not lengthened on a slow connection, because the user is waiting for the result.
    pub async fn run_experiment(
        &mut self,
        title: &str,
        commands: Vec<Command>,
    ) -> Result<(), RunError> {
        self.ensure_set_up().await?;
        let Some(first) = commands.first().cloned() else { return Ok(()) };
        let recorded = match self.recording {
            Some(recording) => {
                let waits = self.waits_before(&first, recording).await?;
                Some((self.begin_step(RECORDED_PREFIX, title.to_owned()), waits))
            }
            None => {
                self.queue_lab_event(TraceKind::step_begun(OFF_SCRIPT_STEP));
                None
            }
        };
        let (mut done, mut result) = (Vec::new(), Ok(()));
        self.scaler.is_suspended = true;
        for command in commands {
            result =
                self.perform_manual(command.clone()).await.and_then(|report| report.accepted());
            if result.is_err() {
                break;
            }
            done.push(command);
        }
        self.scaler.is_suspended = false;
        match recorded {
            Some((index, waits)) => self.append_to_step(index, waits, done, &first).await?,
            // If the marker is still queued, nothing has happened, and the run is on its script.
            None if done.is_empty() => self.withdraw_marker(OFF_SCRIPT_STEP),
            None => {}
        }
        result
    }
}
