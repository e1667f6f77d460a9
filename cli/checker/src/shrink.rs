//! Simplifies a schedule for as long as the same invariant fails.

use crate::fault::Schedule;
use crate::scenario::StepId;
use crate::scheduler::{Run, Runner};

/// Keeps shrinking to a few seconds. The result still fails, but may not be minimal.
const TURN_BUDGET: usize = 3000;

pub(crate) async fn shrink(runner: Runner<'_>, best: Schedule, failed: &Run) -> Schedule {
    let mut shrinker = Shrinker { runner, failed, best, steps: failed.steps.clone(), turns: 0 };
    // One removal can make another possible, so repeat until a pass removes nothing.
    while shrinker.simplify_faults().await | shrinker.remove_steps().await {}
    shrinker.best
}

struct Shrinker<'a> {
    runner: Runner<'a>,
    failed: &'a Run,
    best: Schedule,
    /// The steps that `best` runs.
    steps: Vec<StepId>,
    turns: usize,
}

impl Shrinker<'_> {
    /// Keeps a change if the schedule still fails, and returns whether it did.
    async fn attempt(&mut self, change: impl FnOnce(&mut Schedule)) -> bool {
        if self.turns >= TURN_BUDGET {
            return false;
        }
        let mut candidate = self.best.clone();
        change(&mut candidate);
        let run = self.runner.run(&candidate).await;
        self.turns += run.turns;
        // Removing a call can postpone the violation, which would make the trace longer.
        let is_kept = run.violated() == self.failed.violated()
            && run.events.len() <= self.failed.events.len();
        if is_kept {
            (self.best, self.steps) = (candidate, run.steps);
        }
        is_kept
    }

    async fn simplify_faults(&mut self) -> bool {
        let mut has_shrunk =
            self.best.hibernates && self.attempt(|schedule| schedule.hibernates = false).await;
        for index in (0..self.best.faults.len()).rev() {
            has_shrunk |= self.attempt(|schedule| _ = schedule.faults.remove(index)).await;
        }
        has_shrunk
    }

    /// Delta debugging: removes halves, then quarters, and so on down to single steps.
    async fn remove_steps(&mut self) -> bool {
        let mut has_shrunk = false;
        let mut size = self.steps.len();
        while size > 1 {
            size = size.div_ceil(2);
            let mut start = 0;
            while start < self.steps.len() {
                let chunk: Vec<_> = self.steps[start..].iter().take(size).cloned().collect();
                if self.attempt(|schedule| schedule.skipped.extend(chunk)).await {
                    has_shrunk = true;
                } else {
                    start += size;
                }
            }
        }
        has_shrunk
    }
}
