//! Runs the clients' steps, and retries their calls with backoff.

use crate::call::Response;
use crate::monitor::Violation;
use crate::scenario::{Invocation, Step};
use crate::scheduler::network::Caller;
use crate::scheduler::{Scheduler, Task};
use crate::time::{MINUTE, Millis};

const FIRST_BACKOFF: Millis = 100;
const MAX_BACKOFF: Millis = 5 * MINUTE;

// [`Step::WaitForWeeks`] stops doubling at either limit.
const LONGEST_WAIT: Millis = 30 * 24 * 60 * MINUTE;
const WAIT_TURNS: usize = 1000;

pub(super) struct Client {
    pub(super) name: &'static str,
    /// A stack: the next step is last.
    steps: Vec<Step>,
    current: Option<Invocation>,
    backoff: Millis,
}

impl Scheduler<'_> {
    pub(super) fn add_client(&mut self, name: &'static str, steps: &[Step]) {
        self.enqueue(0, Task::ClientStep(self.clients.len()));
        let steps = steps.iter().rev().cloned().collect();
        self.clients.push(Client { name, steps, current: None, backoff: FIRST_BACKOFF });
    }

    /// Retries the current call, or advances to the next call or wait.
    pub(super) fn step_client(&mut self, index: usize) {
        loop {
            let client = &mut self.clients[index];
            if let Some(invocation) = &client.current {
                let request = invocation.request.clone();
                return self.send_request(Caller::Client(index), request);
            }
            match client.steps.pop() {
                None => return,
                Some(Step::Wait(delay)) => return self.enqueue(delay, Task::ClientStep(index)),
                Some(Step::WaitForWeeks(delay)) => {
                    if delay < LONGEST_WAIT && self.run.turns < WAIT_TURNS {
                        client.steps.extend([Step::WaitForWeeks(2 * delay), Step::Wait(delay)]);
                    }
                }
                Some(Step::SetClockBack(amount)) => self.set_clock_back(amount),
                Some(Step::Call(invocation)) => {
                    let call = (client.name, invocation.request.clone());
                    if !self.schedule.skipped.contains(&call) {
                        client.current = Some(invocation);
                        client.backoff = FIRST_BACKOFF;
                        self.run.client_calls.push(call);
                        self.restart_deadline(self.now);
                    }
                }
            }
        }
    }

    /// `response` is `None` after a connection error.
    pub(super) fn resume_client(&mut self, index: usize, response: Option<Response>) {
        let result = response.filter(|response| self.monitor.is_final(response));
        let client = &mut self.clients[index];
        let mut delay = 0;
        if let Some(finished) = client.current.take_if(|call| result.is_some() || !call.retries) {
            let result = result.unwrap_or_else(|| Response::Threw("No result.".to_owned()));
            client.steps.extend((finished.next)(&result).into_iter().rev());
        } else {
            delay = client.backoff;
            client.backoff = (delay * 4).min(MAX_BACKOFF);
        }
        self.enqueue(delay, Task::ClientStep(index));
    }

    /// The violation to report if a waiting client never gets its result.
    pub(super) fn waiting_client(&self) -> Option<Violation> {
        self.clients.iter().find_map(|Client { name, current, .. }| {
            let detail = format!("{name} gets no result from {}.", current.as_ref()?.request);
            Some(Violation { invariant: "Termination", detail })
        })
    }
}
