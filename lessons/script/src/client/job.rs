//! A client's place in its job.
//!
//! Invariant: an attempt knows nothing that an earlier one has learned.

use std::collections::BTreeMap;

use protocol::ids::{FencingToken, Label, Name};
use protocol::trace::{JobState, JobTurn, TraceKind};

use super::{Client, KeyRead, Outcome, Reads};
use crate::Job;
use crate::job::{Interpreter, Response, Turn, value_of};

/// Everything that decides what a client's job does next.
#[derive(PartialEq, Eq, Hash)]
pub(crate) struct JobMemory {
    state: JobState,
    tokens: BTreeMap<Name, FencingToken>,
    reads: BTreeMap<(Name, Label), KeyRead>,
    /// When each running watchdog next renews its lease.
    renewals_ms: Vec<Option<u64>>,
}

impl Client {
    /// The client's place in its job.
    pub fn job(&self) -> &JobState {
        &self.job
    }

    pub(crate) fn job_memory(&self, job: &Job) -> JobMemory {
        let renewal_ms = |watched| self.job_renewal_ms(watched);
        JobMemory {
            state: self.job.clone(),
            tokens: self.tokens.clone(),
            reads: self.reads.all.clone(),
            renewals_ms: job.watched_leases().map(renewal_ms).collect(),
        }
    }

    /// The held time at which the job's watchdog next renews a lease with this TTL. It runs only
    /// between the job's acquire and its release.
    pub(crate) fn job_renewal_ms(&self, (lease, ttl_ms): (&Name, u64)) -> Option<u64> {
        let now_ms = self.held_ms.filter(|_| self.job.locks.contains(lease))?;
        Some(now_ms + self.renews_in_ms(now_ms, (lease, ttl_ms), true)?)
    }

    /// Takes the outcome of the job's next line, which a sleep doesn't have. `job_ms` is the
    /// interpreter's time. Returns `None` if the client stays on that line.
    pub(crate) fn end_line<'a>(
        &mut self,
        interpreter: Interpreter<'a>,
        outcome: Option<&Outcome>,
        (now_ms, job_ms): (u64, u64),
    ) -> Option<Turn<'a>> {
        let response = outcome.map_or((Response::Accepted, 0), |it| (it.into(), value_of(it)));
        let mut state = self.job.clone();
        let turn = interpreter.receive(&mut state, response, job_ms);
        turn.inspect(|turn| self.log_move(now_ms, *turn, state))
    }

    /// Resets the count of retries, unless a request depends on it. Attempts that are alike then have
    /// the same [memory](Self::job_memory).
    pub(crate) fn forget_retries(&mut self, interpreter: Interpreter<'_>) {
        if !interpreter.has_random_key() {
            self.job.n_retries = 0;
        }
    }

    pub(crate) fn crash(&mut self, interpreter: Interpreter<'_>, now_ms: u64) {
        let mut state = self.job.clone();
        interpreter.crash(&mut state);
        self.log_move(now_ms, (JobTurn::Crashes, None), state);
    }

    fn log_move(&mut self, now_ms: u64, (turn, condition): Turn<'_>, state: JobState) {
        self.move_job(turn, state.clone());
        let (condition, state) = (condition.map(|it| it.text.clone()), Box::new(state));
        self.log_event(now_ms, None, TraceKind::JobMoved { turn, condition, state });
    }

    pub(super) fn move_job(&mut self, turn: JobTurn, state: JobState) {
        self.job = state;
        if matches!(turn, JobTurn::Retries | JobTurn::Crashes) {
            self.tokens.clear();
            self.reads = Reads::default();
        }
        if turn == JobTurn::Crashes {
            self.beliefs.clear();
        }
    }
}
