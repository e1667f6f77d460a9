//! Interprets a job, one line at a time. The runner and the search both use it.
//!
//! It has no clock and does no I/O, so its caller decides when each client runs.
//!
//! Invariant: conditions are evaluated as soon as a response arrives. A client therefore always
//! stands before a request or in a sleep, and a pause falls between a check and the request that it
//! guards.

use protocol::fence::FenceReply;
use protocol::hash::fnv1a_32;
use protocol::ids::Label;
use protocol::lease::LeaseReply;
use protocol::object::{Reply, Request};
use protocol::server::{Lock, Unlock};
use protocol::trace::{JobState, JobTurn, ObjectRecord};

use crate::client::Outcome;
use crate::{
    ClientCommand, Job, JobAction, JobCondition, JobLine, JobRequest, OnFailure, Script, Term,
    Value,
};

pub(crate) mod deadlines;
#[cfg(test)]
mod tests;

/// The variable for the held time in seconds, which starts at 1.
pub(crate) const NOW: &str = "now";
/// The variable for the client's number, and the idempotency key that is the same in all its attempts.
pub(crate) const ME: &str = "me";
/// The idempotency key that differs in each attempt.
const RANDOM: &str = "random";

/// A request's result, as far as it decides the next line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// It succeeded, or was recognized as a duplicate.
    Accepted,
    /// The object rejected it.
    Rejected,
    /// It may or may not have taken effect.
    Missing,
}

impl From<&Outcome> for Response {
    fn from(outcome: &Outcome) -> Self {
        match outcome {
            Outcome::Reply(reply) if reply.code().is_success() => Self::Accepted,
            Outcome::Reply(_) => Self::Rejected,
            _ => Self::Missing,
        }
    }
}

/// How a job has left a line, with the condition of the `stop` or `retry` line that it has taken.
pub type Turn<'a> = (JobTurn, Option<&'a JobCondition>);

/// One client's view of its job. Times are in ms of held time since the run began.
#[derive(Clone, Copy, Debug)]
pub struct Interpreter<'a> {
    /// The job.
    pub job: &'a Job,
    /// The client that runs it.
    pub client: &'a Label,
    /// The value of `me`.
    pub number: i64,
    /// The idempotency key that `id=me` stands for.
    pub key: &'a Label,
}

impl Script {
    /// The interpreter for `client`, if it has a job in `variant`.
    pub fn interpreter(&self, variant: &str, client: &str) -> Option<Interpreter<'_>> {
        let mut numbered = self.declarations.clients.iter().zip(1..);
        let (client, number) = numbered.find(|(name, _)| name.as_str() == client)?;
        Some(Interpreter { job: self.job_of(variant, client)?, client, number, key: client })
    }
}

impl<'a> Interpreter<'a> {
    /// The next line, or `None` once the job has ended.
    pub fn line(self, state: &JobState) -> Option<&'a JobLine> {
        self.job.lines.get(state.line)
    }

    /// Whether the client is past the first line of an attempt, and the job has not ended.
    pub fn is_working(self, state: &JobState) -> bool {
        (1..self.job.lines.len()).contains(&state.line)
    }

    /// Whether a request's idempotency key differs in each attempt.
    pub(crate) fn has_random_key(self) -> bool {
        let is_random = |key: &mut Label| key.as_str() == RANDOM;
        self.job
            .requests()
            .any(|it| it.command.clone().idempotency_key_mut().is_some_and(is_random))
    }

    /// The next line's request, with the values that the client knows now.
    pub fn command(self, state: &JobState, now_ms: u64) -> Option<ClientCommand> {
        self.command_with(state, &|sum| self.evaluate(sum, state, now_ms).into())
    }

    /// The next line's request, with `resolve` applied to each sum. A caller that records ordinary
    /// commands uses it to write a variable as `A.balance`.
    pub fn command_with(
        self,
        state: &JobState,
        resolve: &dyn Fn(&Value) -> Value,
    ) -> Option<ClientCommand> {
        let mut command = self.line(state)?.request()?.command.clone();
        for value in command.values_mut() {
            *value = resolve(value);
        }
        if let Some(key) = command.idempotency_key_mut() {
            match key.as_str() {
                ME => *key = self.key.clone(),
                RANDOM => *key = random_key(self.key, state.n_retries),
                _ => {}
            }
        }
        if let ClientCommand::Send {
            request: Request::Lock(Lock { value, .. }) | Request::Unlock(Unlock { value }),
            ..
        } = &mut command
            && *value == crate::client::nonce_of(&self.job.name)
        {
            *value = crate::client::nonce_of(self.client);
        }
        Some(command)
    }

    /// Takes the next line's response and its value, and moves on. A sleep ends as `Accepted`.
    /// Returns `None` if the client stays on its line.
    pub fn receive(
        self,
        state: &mut JobState,
        (response, value): (Response, i64),
        now_ms: u64,
    ) -> Option<Turn<'a>> {
        let line = self.line(state)?;
        let (mut next, mut turn) = (state.line + 1, JobTurn::Continues);
        if let Some(request) = line.request() {
            state.locks.retain(|lock| Some(lock) != request.releases());
            if response == Response::Accepted {
                remember(state, request, value);
            } else {
                let on_failure = self.on_failure(line, request, response);
                match on_failure {
                    OnFailure::Resend => return None,
                    OnFailure::Continue => {}
                    OnFailure::Retry | OnFailure::Stop => {
                        state.will_retry = on_failure == OnFailure::Retry;
                        next = next.max(self.first_final());
                    }
                }
                if on_failure == OnFailure::Stop {
                    turn = JobTurn::Stops;
                }
            }
        }
        Some(self.advance(state, next, (turn, None), now_ms))
    }

    /// Starts the job over, or ends it, without its `finally` lines.
    pub fn crash(self, state: &mut JobState) {
        state.will_retry = !self.job.gives_up;
        self.end_attempt(state);
    }

    fn on_failure(self, line: &JobLine, request: &JobRequest, response: Response) -> OnFailure {
        let is_rejected = response == Response::Rejected;
        match request.on_failure {
            // A `finally` line fails only if it gets no response.
            _ if line.is_final && is_rejected => OnFailure::Continue,
            Some(stated) if stated != OnFailure::Resend || !is_rejected => stated,
            _ if line.is_final => OnFailure::Continue,
            // The client waits for its lock.
            _ if request.acquires().is_some() => OnFailure::Resend,
            _ if self.job.gives_up => OnFailure::Stop,
            _ => OnFailure::Retry,
        }
    }

    fn first_final(self) -> usize {
        self.job.lines.partition_point(|line| !line.is_final)
    }

    /// Moves to the first request or sleep that is due, from the line `next` on.
    fn advance(
        self,
        state: &mut JobState,
        next: usize,
        mut turn: Turn<'a>,
        now_ms: u64,
    ) -> Turn<'a> {
        (state.line, state.wakes_at_ms) = (next, None);
        while let Some(line) = self.line(state) {
            if !self.is_due(line, state, now_ms) {
                state.line += 1;
                continue;
            }
            match line.action {
                JobAction::Request(_) => return turn,
                JobAction::Sleep(ms) => {
                    state.wakes_at_ms = Some(now_ms + ms);
                    return turn;
                }
                JobAction::Stop => turn = (JobTurn::Stops, line.condition.as_ref()),
                JobAction::Retry => (state.will_retry, turn.1) = (true, line.condition.as_ref()),
            }
            state.line = self.first_final();
        }
        if state.will_retry {
            turn.0 = JobTurn::Retries;
        }
        self.end_attempt(state);
        turn
    }

    fn end_attempt(self, state: &mut JobState) {
        *state = match state.will_retry {
            true => JobState { n_retries: state.n_retries + 1, ..JobState::default() },
            false => JobState { line: self.job.lines.len(), ..JobState::default() },
        };
    }

    /// A client doesn't release a lock that it hasn't acquired in this attempt.
    fn is_due(self, line: &JobLine, state: &JobState, now_ms: u64) -> bool {
        let lacks = |lock| {
            let mut own = self.job.requests().filter_map(JobRequest::acquires);
            !state.locks.contains(lock) && own.any(|(name, _)| name == lock)
        };
        let holds = |it: &JobCondition| {
            let [left, right] = [&it.left, &it.right].map(|sum| self.evaluate(sum, state, now_ms));
            it.comparison.compare(left.into(), right.into())
        };
        !line.request().and_then(JobRequest::releases).is_some_and(lacks)
            && line.condition.as_ref().is_none_or(holds)
    }

    /// A variable that a skipped line would have set is 0.
    fn evaluate(self, sum: &Value, state: &JobState, now_ms: u64) -> i64 {
        let lookup = |term: &Term| {
            let Term::Variable(name) = term else { return None };
            let own = state.variables.iter().find(|(own, _)| own == name);
            Some(own.map_or_else(
                || match name.as_str() {
                    NOW => deadlines::clock_at(now_ms),
                    ME => self.number,
                    _ => 0,
                },
                |(_, value)| *value,
            ))
        };
        // An object rejects a value that is this large.
        sum.evaluate(lookup).unwrap_or(i64::MAX)
    }
}

fn remember(state: &mut JobState, request: &JobRequest, value: i64) {
    let acquired = request.acquires().map(|(lock, _)| lock);
    state.locks.extend(acquired.filter(|lock| !state.locks.contains(lock)).cloned());
    let Some(name) = &request.variable else { return };
    match state.variables.binary_search_by(|(own, _)| own.cmp(name)) {
        Ok(position) => state.variables[position].1 = value,
        Err(position) => state.variables.insert(position, (name.clone(), value)),
    }
}

/// The number that a response gives a job's variable. A key that has no value counts as 0.
pub fn value_of(outcome: &Outcome) -> i64 {
    match outcome {
        Outcome::Reply(Reply::Resource(FenceReply::Value { value, .. })) => value.unwrap_or(0),
        Outcome::Reply(Reply::Lease(LeaseReply::Granted { token, .. })) => {
            token.get().cast_signed()
        }
        Outcome::Reply(Reply::Provider(reply)) => reply.value().unwrap_or(0),
        _ => 0,
    }
}

/// The values in an object that a job can change. A lock has none, and a value of 0 is left out.
pub(crate) fn stored_values(record: &ObjectRecord) -> Vec<(&str, i64)> {
    let mut values: Vec<_> = match record {
        ObjectRecord::Resource(it) => {
            it.values.iter().map(|(k, v)| (k.as_str(), v.value)).collect()
        }
        ObjectRecord::Shard(it) => it.state.iter().map(|(k, v)| (k.as_str(), *v)).collect(),
        ObjectRecord::Provider(it) => it
            .totals
            .iter()
            .map(|total| (total.action.as_str(), total.count.cast_signed()))
            .collect(),
        _ => Vec::new(),
    };
    values.retain(|(_, value)| *value != 0);
    values
}

/// Stands for a random ID. It is a hash, so that a run can be repeated.
fn random_key(own: &Label, n_retries: u32) -> Label {
    let hash = fnv1a_32(format!("{n_retries} {own}").into_bytes());
    Label::try_from(format!("r{:06x}", hash >> 8)).unwrap_or_else(|_| own.clone())
}
