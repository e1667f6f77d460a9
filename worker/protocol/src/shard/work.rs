//! Simulated load, used to measure a shard's throughput.
//!
//! Invariant: these operations run one at a time, across all clients. The queue is in memory only,
//! so a crash loses the unfinished jobs and leaves their keys unchanged. Sealing the shard
//! cancels them in the same way. An `op_id` is stored only with its job's result, so a client can
//! retry a lost job.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{Events, Op, ShardCoordinator, ShardReply};
use crate::ids::{Label, OperationCount, OperationMs};
use crate::trace::{Code, TraceKind, decided};

/// The maximum number of jobs in the queue.
pub const JOBS_MAX: usize = 16;

/// Increments a key `n` times, one operation at a time, with an optional idempotency key.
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
    /// Idempotency key: a retry with the same ID does not start a second job. It gets `queued` or
    /// `begun` until the job is done, and then `duplicate`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub op_id: Option<Label>,
}

impl Work {
    /// Stored and compared to detect retries, so the format must not change.
    fn summary(&self) -> String {
        format!("work {} + {} at {} ms each", self.key, self.n, self.each_ms)
    }
}

/// A queued or running `work` request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Job {
    /// Identifies the timer that drives this job.
    id: u64,
    work: Work,
    n_left: i64,
    queued_ms: u64,
    begun_ms: Option<u64>,
}

/// A job that a seal canceled, kept until its timer fires and logs the rejection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Canceled {
    id: u64,
    presented_epoch: u64,
    current_epoch: u64,
}

/// The shard's unfinished jobs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Jobs {
    /// The running job is at the front.
    queue: VecDeque<Job>,
    canceled: Vec<Canceled>,
    next_id: u64,
}

impl Jobs {
    /// The summary and current status of the job with this `op_id`.
    pub(super) fn status(&self, op_id: &Label) -> Option<(String, ShardReply)> {
        let index = self.queue.iter().position(|job| job.work.op_id.as_ref() == Some(op_id))?;
        let n_before = self.queue.iter().take(index).map(|job| job.n_left).sum();
        let status = if index == 0 { ShardReply::Begun } else { ShardReply::Queued { n_before } };
        Some((self.queue[index].work.summary(), status))
    }

    /// Cancels every job, so that the state that a seal returns is final.
    pub(super) fn cancel(&mut self, presented_epoch: u64, current_epoch: u64) {
        let cancel = |Job { id, .. }| Canceled { id, presented_epoch, current_epoch };
        self.canceled.extend(self.queue.drain(..).map(cancel));
    }
}

/// A job's next wake-up: the delay in ms, and the job ID.
type Wakeup = (u64, u64);

/// The polling interval for a job whose predecessor is running late, in ms.
const POLL_MS: u64 = 10;

impl Job {
    fn remaining_ms(&self, now_ms: u64) -> u64 {
        let total_ms = self.work.n.get().unsigned_abs() * self.work.each_ms.get();
        self.begun_ms.map_or(total_ms, |begun_ms| (begun_ms + total_ms).saturating_sub(now_ms))
    }
}

impl ShardCoordinator {
    /// Queues a job and responds immediately. The job runs in the background.
    pub(super) fn enqueue_job(
        &mut self,
        now_ms: u64,
        work: Work,
        wakeup: &mut Option<Wakeup>,
        events: &mut Events,
    ) -> ShardReply {
        if let Some(reply) = self.deduplicate(work.op_id.as_ref(), &work.summary(), "", events) {
            return reply;
        }
        if self.record.sealed {
            return self.sealed_reply();
        }
        if let Err(reply) = self.evaluate(&total_op(&work)) {
            return reply;
        }
        let Jobs { queue, next_id, .. } = &mut self.jobs;
        if queue.len() >= JOBS_MAX {
            return ShardReply::Busy { jobs_max: JOBS_MAX as u64 };
        }
        let n_before: i64 = queue.iter().map(|job| job.n_left).sum();
        let wait_ms: u64 = queue.iter().map(|job| job.remaining_ms(now_ms)).sum();
        let (id, n_left) = (*next_id, work.n.get());
        *next_id += 1;
        queue.push_back(Job { id, work, n_left, queued_ms: now_ms, begun_ms: None });
        if n_before > 0 {
            *wakeup = Some((wait_ms.max(POLL_MS), id));
            return ShardReply::Queued { n_before };
        }
        *wakeup = self.advance_job(now_ms, id, events);
        ShardReply::Begun
    }

    /// Starts a job, or completes one of its operations.
    pub(super) fn advance_job(
        &mut self,
        now_ms: u64,
        id: u64,
        events: &mut Events,
    ) -> Option<Wakeup> {
        let Jobs { queue, canceled, .. } = &mut self.jobs;
        if let Some(index) = canceled.iter().position(|job| job.id == id) {
            let Canceled { presented_epoch, current_epoch, .. } = canceled.remove(index);
            let outcome = Code::Sealed;
            let kind = TraceKind::OperationRefused { outcome, presented_epoch, current_epoch };
            events.push((kind, decided!("sealed")));
            return None;
        }
        if queue.iter().position(|job| job.id == id)? > 0 {
            return Some((POLL_MS, id));
        }
        let job = queue.front_mut()?;
        let Work { key, n, each_ms, .. } = job.work.clone();
        let (n, each_ms) = (n.get(), each_ms.get());
        let Some(begun_ms) = job.begun_ms else {
            job.begun_ms = Some(now_ms);
            events.push((TraceKind::WorkBegun { key, n, each_ms }, None));
            return Some((each_ms, id));
        };
        job.n_left -= 1;
        if job.n_left > 0 {
            return Some((each_ms, id));
        }
        let done = queue.pop_front()?;
        self.store_work(&done.work, events);
        let took_ms = now_ms.saturating_sub(begun_ms);
        events.push((TraceKind::WorkDone { key, n, took_ms }, decided!("one_writer")));
        // A duplicated request queues two jobs in one turn, but a turn has only one timer. Hand
        // this timer to the second job, which would otherwise block the queue.
        let is_duplicate =
            |job: &&mut Job| job.work == done.work && job.queued_ms == done.queued_ms;
        self.jobs.queue.front_mut().filter(is_duplicate)?.id = id;
        self.advance_job(now_ms, id, events)
    }

    /// Stores a job's result, unless a check that passed when it was queued now fails.
    fn store_work(&mut self, work: &Work, events: &mut Events) {
        // `open` may have imported this `op_id` in the meantime.
        if self.deduplicate(work.op_id.as_ref(), &work.summary(), "", events).is_some() {
            return;
        }
        let Ok(value) = self.evaluate(&total_op(work)) else { return };
        self.record.state.insert(work.key.to_string(), value);
        if work.op_id.is_some() {
            self.record.number += 1;
            let number = self.record.number;
            self.log(number, work.key.clone(), work.summary(), work.op_id.clone(), events);
        }
    }
}

/// The job's total effect as a single operation.
fn total_op(work: &Work) -> Op {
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
            op_id: None,
        })
    }

    #[test]
    fn jobs_run_one_at_a_time() {
        let mut shard = ShardCoordinator::restore(None, ShardRules::repaired());
        let mut observed = Vec::new();
        let mut inputs = vec![(30, work(5)), (0, work(10))];
        while let Some((now_ms, input)) = inputs.pop() {
            let mut effects = Effects::<ShardCoordinator>::new();
            shard.step(now_ms, input, &mut effects);
            for effect in effects {
                match effect {
                    Effect::Reply(reply) => observed.push(format!("{now_ms} {reply:?}")),
                    Effect::Log(TraceKind::WorkDone { n, took_ms, .. }, _) => {
                        observed.push(format!("{now_ms} {n} done in {took_ms}"));
                    }
                    Effect::DeferFor(ms, input) => inputs.push((now_ms + ms, input)),
                    _ => {}
                }
            }
            inputs.sort_by_key(|(at_ms, _)| std::cmp::Reverse(*at_ms));
        }
        let expected =
            ["0 Begun", "30 Queued { n_before: 10 }", "1000 10 done in 1000", "1500 5 done in 500"];
        assert_eq!(observed, expected);
        assert_eq!(shard.record().state.get("done"), Some(&15));
    }

    #[test]
    fn job_queue_is_bounded() {
        let mut shard = ShardCoordinator::restore(None, ShardRules::repaired());
        let mut events = Vec::new();
        let ShardInput::Work(work) = work(1) else { panic!("work") };
        let replies =
            (0..=JOBS_MAX).map(|_| shard.enqueue_job(0, work.clone(), &mut None, &mut events));
        let replies: Vec<_> = replies.collect();
        assert_eq!(replies.last(), Some(&ShardReply::Busy { jobs_max: JOBS_MAX as u64 }));
        assert_eq!(replies[JOBS_MAX - 1], ShardReply::Queued { n_before: JOBS_MAX as i64 - 1 });
    }
}
