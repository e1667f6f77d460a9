//! Removes faults and client calls from a schedule for as long as the same invariant fails.

use crate::fault::{ClientCall, Schedule};
use crate::scheduler::{Run, Runner};

/// Keeps shrinking to a few seconds. The result still fails, but may not be minimal.
const TURN_BUDGET: usize = 1000;

pub(crate) async fn shrink(runner: Runner<'_>, mut best: Schedule, failed: &Run) -> Schedule {
    let mut untried = reductions(&best, &failed.client_calls);
    let mut turns = 0;
    while turns < TURN_BUDGET
        && let Some(candidate) = untried.pop()
    {
        let run = runner.run(&candidate).await;
        turns += run.turns;
        // Removing a call can postpone the violation, which would make the trace longer.
        if run.violated() == failed.violated() && run.events.len() <= failed.events.len() {
            untried = reductions(&candidate, &run.client_calls);
            best = candidate;
        }
    }
    best
}

/// Every schedule with one call or one fault fewer.
fn reductions(schedule: &Schedule, calls: &[ClientCall]) -> Vec<Schedule> {
    let fewer_calls = calls.iter().map(|call| {
        let mut smaller = schedule.clone();
        smaller.skipped.push(call.clone());
        smaller
    });
    let fewer_faults = (0..schedule.faults.len()).map(|index| {
        let mut smaller = schedule.clone();
        smaller.faults.remove(index);
        smaller
    });
    fewer_calls.chain(fewer_faults).collect()
}
