//! The IDs of the steps that a user adds to a run, and each step's marker in the log.

pub use protocol::trace::OFF_SCRIPT_STEP;
use protocol::trace::TraceKind;

/// The ID prefix of recorded experiments. Saved scripts contain it.
pub(super) const EXPERIMENT_PREFIX: &str = "experiment-";
/// The ID prefix of recorded manual commands.
pub(super) const MANUAL_PREFIX: &str = "hand-";

/// Whether the step with this ID is an experiment.
pub fn is_experiment(step: &str) -> bool {
    step == OFF_SCRIPT_STEP || step.starts_with(EXPERIMENT_PREFIX)
}

/// Whether the step with this ID is an experiment or a manual command.
pub fn is_user_action(step: &str) -> bool {
    is_experiment(step) || step.starts_with(MANUAL_PREFIX)
}

/// The marker of a step in a script. A recorded experiment is named after its outcome, as in
/// `experiment-crash-1`, so that a replay logs the same marker.
pub(super) fn step_marker(step: &str) -> TraceKind {
    let name = step.strip_prefix(EXPERIMENT_PREFIX).and_then(|name| name.rsplit_once('-'));
    TraceKind::step_begun(step, name.map(|(outcome, _)| outcome))
}
