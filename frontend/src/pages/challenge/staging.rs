//! Decides what a challenge's diagram shows.

use frontend_core::playback::{Playback, Snapshot};
use search::challenge::View;

/// Stages a snapshot of an attempt's `log` in its zero-based `step`.
pub(crate) fn stage(
    log: &Playback,
    mut staged: Snapshot,
    view: &View,
    step: Option<usize>,
) -> Snapshot {
    let step = step.and_then(|step| view.replay.steps.get(step));
    log.stage(&mut staged, step.map(|step| step.id.as_str()), &[]);
    staged.hide_timers();
    staged.emphasis.hides_epochs = !view.has_epochs;
    // The model found this damage, but the event log's invariants cannot detect it.
    let harm = view.ledger_harm.clone().filter(|_| step == view.replay.steps.last());
    if let Some((node, label)) = staged.first_resource().zip(harm) {
        staged.emphasis.show_damage(node, label);
    }
    staged
}
