//! A user's progress through a script. [`machine`] decides what happens next, and the `frontend`
//! crate's `Session` performs its effects.

pub mod controls;
pub mod divergence;
pub mod machine;
pub mod outline;
pub mod plan;
pub mod record;
pub mod saved;

use script::Script;

use crate::playback::Playback;

/// The index of each step's marker event, in step order.
pub fn step_starts(log: &Playback, script: &Script, variant: &str) -> Vec<usize> {
    let mut steps = script.steps_of(variant).peekable();
    let spans =
        log.steps().iter().filter(|span| steps.next_if(|step| step.id == span.id).is_some());
    spans.map(|span| span.start).collect()
}

/// The cursor at the end of `step`, which is where the next step or an experiment starts.
pub fn end_of_step(log: &Playback, script: &Script, variant: &str, step: usize) -> usize {
    let next_start = step_starts(log, script, variant).get(step).copied();
    next_start.or(log.off_script_start()).unwrap_or(log.len())
}
