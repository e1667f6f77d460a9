//! Simulated load, used to measure a shard's throughput.
//!
//! Invariant: these operations run one at a time, across all clients. The queue is in memory only,
//! so a crash loses the unfinished jobs and leaves their keys unchanged.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{Happened, Op, ShardCoordinator, ShardReply};
use crate::event::{TraceKind, decided};
use crate::ids::{Label, OperationCount, OperationMs};

/// The maximum number of jobs in the queue.
pub const JOBS_MAX: usize = 16;

/// Increments a key `n` times, one operation at a time.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Work {
    /// The key.
    pub key: Label,
    /// The number of operations.
    pub n: OperationCount,
    /// The simulated compute time of each operation, in ms.
    pub each_ms: OperationMs,
}

/// A queued or running `Work` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Job {
    id: u64,
    work: Work,
    n_left: i64,
    begun_ms: Option<u64>,
}

/// The job queue. The running job is at the front.
pub(super) type Jobs = VecDeque<Job>;

/// A job's next wake-up: the delay in ms, and the job ID.
type Next = (u64, u64);

/// The polling interval for a job whose predecessor is running late, in ms.
const AGAIN_MS: u64 = 10;

impl Job {
    fn left_ms(&self, now_ms: u64) -> u64 {
        let whole_ms = self.work.n.get().unsigned_abs() * self.work.each_ms.get();
        self.begun_ms.map_or(whole_ms, |begun_ms| (begun_ms + whole_ms).saturating_sub(now_ms))
    }
}

impl ShardCoordinator {
    /// Queues a job and responds immediately. The job runs in the background.
    pub(super) fn take_work(
        &mut self,
        now_ms: u64,
        work: Work,
        happened: &mut Happened,
    ) -> (ShardReply, Option<Next>) {
        if self.record.sealed {
            return (self.sealed(), None);
        }
        if let Err(reply) = self.result(&sum(&work)) {
            return (reply, None);
        }
        if self.jobs.len() >= JOBS_MAX {
            return (ShardReply::Busy { jobs_max: JOBS_MAX as u64 }, None);
        }
        let n_before: i64 = self.jobs.iter().map(|job| job.n_left).sum();
        let wait_ms: u64 = self.jobs.iter().map(|job| job.left_ms(now_ms)).sum();
        let id = self.jobs.back().map_or(0, |last| last.id + 1);
        let n_left = work.n.get();
        self.jobs.push_back(Job { id, work, n_left, begun_ms: None });
        if n_before > 0 {
            return (ShardReply::Queued { n_before }, Some((wait_ms.max(AGAIN_MS), id)));
        }
        (ShardReply::Begun, self.go_on(now_ms, id, happened))
    }

    /// Starts a job, or completes one of its operations.
    pub(super) fn go_on(&mut self, now_ms: u64, id: u64, happened: &mut Happened) -> Option<Next> {
        let job = self.jobs.front_mut()?;
        if job.id != id {
            return Some((AGAIN_MS, id));
        }
        let Work { key, n, each_ms } = job.work.clone();
        let (n, each_ms) = (n.get(), each_ms.get());
        let Some(begun_ms) = job.begun_ms else {
            job.begun_ms = Some(now_ms);
            happened.push((TraceKind::WorkBegun { key, n, each_ms }, None));
            return Some((each_ms, id));
        };
        job.n_left -= 1;
        if job.n_left > 0 {
            return Some((each_ms, id));
        }
        // The sum was in range when the job was queued. If it no longer is, skip the update.
        if let Ok(value) = self.jobs.pop_front().map(|job| self.result(&sum(&job.work)))? {
            self.record.state.insert(key.as_str().to_owned(), value);
        }
        let took_ms = now_ms.saturating_sub(begun_ms);
        happened.push((TraceKind::WorkDone { key, n, took_ms }, decided!("one_writer")));
        None
    }
}

/// The job's total effect as a single operation.
fn sum(work: &Work) -> Op {
    Op::Add { key: work.key.clone(), amount: work.n.into() }
}

#[cfg(test)]
mod tests {
    use crate::machine::{Effect, Effects, Machine as _};
    use crate::rules::Rules as _;
    use crate::shard::{ShardInput, ShardRules};

    use super::*;

    fn work(n: i64) -> ShardInput {
        ShardInput::Work(Work {
            key: "done".try_into().expect("a key"),
            n: n.try_into().expect("in range"),
            each_ms: 100.try_into().expect("in range"),
        })
    }

    #[test]
    fn one_operation_after_the_other_whoever_asks() {
        let mut shard = ShardCoordinator::restore(None, ShardRules::repaired());
        let mut said = Vec::new();
        let mut inputs = vec![(30, work(5)), (0, work(10))];
        while let Some((now_ms, input)) = inputs.pop() {
            let mut effects = Effects::<ShardCoordinator>::new();
            shard.step(now_ms, input, &mut effects);
            for effect in effects {
                match effect {
                    Effect::Reply(reply) => said.push(format!("{now_ms} {reply:?}")),
                    Effect::Record(TraceKind::WorkDone { n, took_ms, .. }, _) => {
                        said.push(format!("{now_ms} {n} done in {took_ms}"));
                    }
                    Effect::DeferFor(ms, input) => inputs.push((now_ms + ms, input)),
                    _ => {}
                }
            }
            inputs.sort_by_key(|(at_ms, _)| std::cmp::Reverse(*at_ms));
        }
        let expected =
            ["0 Begun", "30 Queued { n_before: 10 }", "1000 10 done in 1000", "1500 5 done in 500"];
        assert_eq!(said, expected);
        assert_eq!(shard.record().state.get("done"), Some(&15));
    }

    #[test]
    fn so_much_waits_and_no_more() {
        let mut shard = ShardCoordinator::restore(None, ShardRules::repaired());
        let mut happened = Vec::new();
        let ShardInput::Work(work) = work(1) else { panic!("work") };
        let replies = (0..=JOBS_MAX).map(|_| shard.take_work(0, work.clone(), &mut happened).0);
        let replies: Vec<_> = replies.collect();
        assert_eq!(replies.last(), Some(&ShardReply::Busy { jobs_max: JOBS_MAX as u64 }));
        assert_eq!(replies[JOBS_MAX - 1], ShardReply::Queued { n_before: JOBS_MAX as i64 - 1 });
    }
}
