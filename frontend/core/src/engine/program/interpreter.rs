//! Walks a program's lines. It has no clock and does no I/O.
//!
//! Invariant: conditions are evaluated as soon as a response arrives. A client therefore always stands
//! before a request or in a sleep.

use protocol::ids::Name;
use script::job::Response;
use script::{Job, JobAction, JobCondition, JobLine, JobRequest, OnFailure, Term, Value};

/// A client's place in its program, and what it knows in this attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Place {
    /// The index of the next line. Once the call has ended, it is the number of lines.
    pub(super) line: usize,
    pub(super) n_retries: u32,
    /// Whether the call starts over after its `finally` lines.
    pub(super) will_retry: bool,
    /// The locks that the client has acquired, and not yet tried to release.
    pub(super) locks: Vec<Name>,
    /// Each line that has set a variable, with its value.
    values: Vec<(usize, i64)>,
}

impl Place {
    /// Takes the next line's response and its value, and moves on. A sleep ends as `Accepted`.
    pub(super) fn receive(&mut self, job: &Job, response: Response, value: i64) {
        let Some(line) = job.lines.get(self.line) else { return };
        let mut next = self.line + 1;
        if let Some(request) = line.request() {
            self.locks.retain(|lock| Some(lock) != request.releases());
            if response == Response::Accepted {
                self.locks.extend(request.acquires().map(|(lock, _)| lock.clone()));
                self.values.push((self.line, value));
            } else {
                match on_failure(job, line, request, response) {
                    OnFailure::Resend => return,
                    OnFailure::Continue => {}
                    ending => {
                        self.will_retry = ending == OnFailure::Retry;
                        next = next.max(first_final(job));
                    }
                }
            }
        }
        self.advance(job, next);
    }

    /// Moves to the first request or sleep that is due, from the line `next` on.
    fn advance(&mut self, job: &Job, next: usize) {
        self.line = next;
        while let Some(line) = job.lines.get(self.line) {
            if !self.is_due(job, line) {
                self.line += 1;
            } else if matches!(line.action, JobAction::Stop | JobAction::Retry) {
                self.will_retry |= line.action == JobAction::Retry;
                self.line = first_final(job);
            } else {
                return;
            }
        }
        *self = match self.will_retry {
            true => Self { n_retries: self.n_retries + 1, ..Self::default() },
            false => Self { line: job.lines.len(), ..Self::default() },
        };
    }

    /// A client doesn't release a lock that it hasn't acquired in this attempt.
    fn is_due(&self, job: &Job, line: &JobLine) -> bool {
        let lacks = |lock| {
            let mut own = job.requests().filter_map(JobRequest::acquires);
            !self.locks.contains(lock) && own.any(|(name, _)| name == lock)
        };
        let holds = |it: &JobCondition| {
            let [left, right] = [&it.left, &it.right].map(|sum| self.evaluate(job, sum));
            it.comparison.compare(left.into(), right.into())
        };
        !line.request().and_then(JobRequest::releases).is_some_and(lacks)
            && line.condition.as_ref().is_none_or(holds)
    }

    fn evaluate(&self, job: &Job, sum: &Value) -> i64 {
        let lookup = |term: &Term| {
            let Term::Variable(name) = term else { return None };
            let sets = |line: usize| job.lines[line].request()?.variable.as_ref();
            Some(self.values.iter().rfind(|it| sets(it.0) == Some(name)).map_or(0, |it| it.1))
        };
        sum.evaluate(lookup).unwrap_or(i64::MAX)
    }
}

fn on_failure(job: &Job, line: &JobLine, request: &JobRequest, response: Response) -> OnFailure {
    let is_rejected = response == Response::Rejected;
    match request.on_failure {
        // A `finally` line fails only if it gets no response.
        _ if line.is_final && is_rejected => OnFailure::Continue,
        Some(stated) if stated != OnFailure::Resend || !is_rejected => stated,
        _ if line.is_final => OnFailure::Continue,
        // The client waits for its lock.
        _ if request.acquires().is_some() => OnFailure::Resend,
        _ if job.gives_up => OnFailure::Stop,
        _ => OnFailure::Retry,
    }
}

fn first_final(job: &Job) -> usize {
    job.lines.partition_point(|line| !line.is_final)
}
