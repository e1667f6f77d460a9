//! The short list of experiments that fit a lab's current state.
//!
//! An experiment is a list of script commands. It sets up what it needs and injects a fault,
//! or continues from an earlier fault. Its description says what it does, and never predicts what
//! the objects' rules decide. It is offered only if the lab's state lets it do that, and it names its
//! outcome as an [`ExperimentKind`](protocol::trace::ExperimentKind).
//!
//! Invariant: on held time, an experiment uses the lessons' TTLs and skips ahead. On real time, it waits
//! at most [`WAIT_MAX_MS`] for a TTL, and never moves a clock or revokes a lease to shorten that wait.

mod commit;
mod election;
mod experiment;
mod job;
mod lab;
mod lease;
mod ledger;
mod protected;
mod recovery;
mod redlock;
mod routine;
mod shard;
mod transfer;
mod unavailable;
mod update;

use protocol::ids::NodeId;

pub use experiment::Experiment;
pub use job::pause_before;
pub use lab::Lab;
pub use unavailable::{Unavailable, unavailable};

const ENTRIES_MAX: usize = 6;
/// Leaves room for new faults.
const FOLLOW_UPS_MAX: usize = 4;
const WAIT_MAX_MS: u64 = 3_000;

/// What a learner can try next.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct FaultList {
    /// Ways to continue from the faults that are in effect.
    pub follow_ups: Vec<Experiment>,
    pub faults: Vec<Experiment>,
}

pub fn list(lab: &Lab<'_>) -> FaultList {
    let mut follow_ups = offered(lab, [recovery::follow_ups(lab), job::follow_ups(lab)].concat());
    follow_ups.truncate(FOLLOW_UPS_MAX);
    FaultList { faults: new_faults(lab, ENTRIES_MAX - follow_ups.len()), follow_ups }
}

fn new_faults(lab: &Lab<'_>, n_max: usize) -> Vec<Experiment> {
    // The other faults run the course's clients, which would not be the user's.
    if lab.has_own_jobs() {
        return job::faults(lab).into_iter().take(n_max).collect();
    }
    let mut by_kind =
        [redlock::faults, election::faults, lease::faults, commit::faults, shard::faults]
            .map(|faults| offered(lab, faults(lab)));
    // Each kind lists its most typical faults first, and the longest list gives way.
    while by_kind.iter().map(Vec::len).sum::<usize>() > n_max {
        by_kind.iter_mut().rev().max_by_key(|faults| faults.len()).and_then(Vec::pop);
    }
    let mut faults: Vec<_> = by_kind.into_iter().flatten().collect();
    // A map is about what depends on what, so any of its boxes can crash.
    if faults.is_empty() || lab.map().is_some() {
        let running = lab.shown().filter(|object| !object.host.is_down());
        faults.extend(running.map(|object| lab.crash(object)));
        faults = offered(lab, faults);
        faults.truncate(n_max);
    }
    faults
}

/// What the button on a node's card runs. `None` if its one command is enough, as for a pause.
pub fn on_card(lab: &Lab<'_>, node: &NodeId) -> Option<Experiment> {
    let experiment = match lab.shown().find(|object| object.node == *node) {
        Some(object) if object.host.is_down() => recovery::restart(lab, object),
        Some(object) => lab.crash(object),
        None => recovery::resume(lab, lab.clients().find(|it| it.node == *node && it.is_paused())?),
    };
    lab.can_host(&experiment).then_some(experiment)
}

/// The entries that stay inside the lesson's system, without duplicates.
fn offered(lab: &Lab<'_>, entries: Vec<Experiment>) -> Vec<Experiment> {
    let mut kept = Vec::<Experiment>::new();
    for entry in entries {
        let is_new = kept.iter().all(|it| it.title != entry.title && it.turns != entry.turns);
        if is_new && lab.can_host(&entry) {
            kept.push(entry);
        }
    }
    kept
}

#[cfg(test)]
mod tests;
