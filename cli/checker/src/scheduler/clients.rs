//! Runs the clients' steps, and retries their calls with backoff.

use crate::call::{Request, Response};
use crate::monitor::Violation;
use crate::scenario::{FinishedCall, History, Invocation, Step, StepId};
use crate::scheduler::network::Caller;
use crate::scheduler::{Scheduler, Task};
use crate::time::{HOUR, MINUTE, Millis, SECOND};

const FIRST_BACKOFF: Millis = 100;
const MAX_BACKOFF: Millis = 5 * MINUTE;

// How many turns a periodic alarm can use up before a wait ends early.
const GENERATED_WAIT_TURNS: usize = 300;
const LONG_WAIT_TURNS: usize = 1000;
const LONG_WAIT: Millis = 2 * HOUR;

pub(super) struct Client {
    pub(super) name: &'static str,
    /// A stack: the next step is last.
    steps: Vec<(StepId, Step)>,
    current: Option<CurrentCall>,
    history: History,
    /// While the client waits, how many turns can pass before it continues early.
    wait_turns: Option<usize>,
}

struct CurrentCall {
    id: StepId,
    invocation: Invocation,
    started_at: Millis,
    backoff: Millis,
}

impl Client {
    fn push_steps(&mut self, parent: &[usize], steps: Vec<Step>) {
        let with_id = |(index, step)| ([parent, &[index]].concat(), step);
        self.steps.extend(steps.into_iter().enumerate().rev().map(with_id));
    }

    fn finish_call(&mut self, response: Option<Response>) {
        let Some(CurrentCall { id, invocation, started_at, .. }) = self.current.take() else {
            return;
        };
        let response = response.unwrap_or_else(|| Response::Threw("No result.".to_owned()));
        self.push_steps(&id, (invocation.next)(&response));
        self.history.calls.push(FinishedCall { started_at, request: invocation.request, response });
    }
}

impl Scheduler<'_> {
    pub(super) fn add_client(&mut self, name: &'static str, steps: &[Step]) {
        let index = self.clients.len();
        let history = History::default();
        let mut client =
            Client { name, steps: Vec::new(), current: None, history, wait_turns: None };
        client.push_steps(&[index], steps.to_vec());
        self.clients.push(client);
        self.enqueue(0, Task::ClientStep(index));
    }

    /// Retries the current call, or advances to the next call or wait.
    pub(super) fn step_client(&mut self, index: usize) {
        self.clients[index].wait_turns = None;
        loop {
            if let Some(CurrentCall { id, invocation, .. }) = &self.clients[index].current {
                if !self.is_too_late(&invocation.request) {
                    let caller = Caller::Client { index, step: id.clone() };
                    return self.send_request(caller, invocation.request.clone());
                }
                self.clients[index].finish_call(None);
            }
            let client = &mut self.clients[index];
            let Some((id, step)) = client.steps.pop() else { return };
            if self.schedule.skipped.contains(&id) {
                continue;
            }
            if !matches!(step, Step::Plan(_)) {
                self.run.steps.push(id.clone());
            }
            match step {
                Step::Wait(delay) => return self.wait(index, delay),
                Step::WaitForLastRetry(request) => {
                    let deadline = self.monitor.retry_deadline(&request).unwrap_or_default();
                    return self.wait(index, (deadline - SECOND - self.now).max(0));
                }
                Step::SetClockBack(amount) => self.set_clock_back(amount),
                Step::Plan(planner) => {
                    client.history.now = self.now;
                    client.push_steps(&id, planner(&client.history));
                }
                Step::Call(invocation) => {
                    let (started_at, backoff) = (self.now, FIRST_BACKOFF);
                    client.current = Some(CurrentCall { id, invocation, started_at, backoff });
                    self.turns_since_call = 0;
                    self.restart_deadline(self.now);
                }
            }
        }
    }

    /// Random waits and delays can add up to more than the contract's retry window. The client then
    /// gives up, and copies of its request that are still in flight are lost.
    pub(super) fn is_too_late(&self, request: &Request) -> bool {
        let deadline = self.monitor.retry_deadline(request);
        self.is_generated() && deadline.is_some_and(|deadline| self.now > deadline)
    }

    fn wait(&mut self, index: usize, delay: Millis) {
        self.clients[index].wait_turns = match self.is_generated() {
            true => Some(GENERATED_WAIT_TURNS),
            false => (delay > LONG_WAIT).then_some(LONG_WAIT_TURNS),
        };
        self.enqueue(delay, Task::ClientStep(index));
    }

    /// Ends the waits in which a periodic alarm or timer has used up too many turns.
    pub(super) fn shorten_costly_waits(&mut self) {
        for next in &mut self.queue {
            if let Task::ClientStep(index) = next.task
                && self.clients[index].wait_turns.is_some_and(|turns| self.turns_since_call > turns)
            {
                next.at = next.at.min(self.now);
            }
        }
    }

    /// `response` is `None` after a connection error.
    pub(super) fn resume_client(&mut self, index: usize, response: Option<Response>) {
        let result = response.filter(|response| self.monitor.is_final(response));
        let client = &mut self.clients[index];
        let mut delay = 0;
        match &mut client.current {
            Some(call) if result.is_none() && call.invocation.retries => {
                delay = call.backoff;
                call.backoff = (delay * 4).min(MAX_BACKOFF);
            }
            _ => client.finish_call(result),
        }
        self.enqueue(delay, Task::ClientStep(index));
    }

    /// The violation to report if a waiting client never gets its result.
    pub(super) fn waiting_client(&self) -> Option<Violation> {
        self.clients.iter().find_map(|Client { name, current, .. }| {
            let request = &current.as_ref()?.invocation.request;
            let detail = format!("{name} gets no result from {request}.");
            Some(Violation { invariant: "Termination", detail })
        })
    }
}
