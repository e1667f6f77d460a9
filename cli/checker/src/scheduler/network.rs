//! Delivers, drops, delays and duplicates messages.

use std::mem;

use crate::call::{Request, Response};
use crate::fault::FaultKind::{self, Delay, Duplicate, DuplicateLate, Lose, RaceAlarm, TimeOut};
use crate::fault::{Fault, Point};
use crate::runtime::{Handle, Input};
use crate::scenario::{Faults, StepId};
use crate::scheduler::{DELAY, Scheduler, Stop, Task};
use crate::time::{MAX_DELAY, MINUTE, Millis, SECOND, duration};
use crate::trace::Kind;

pub(super) const LATENCY: Millis = 10;
/// How long a caller takes to notice a lost message.
pub(super) const TIMEOUT: Millis = SECOND;

const OUTAGE: Millis = 20 * MINUTE;
// These bound the work that a retry loop causes. An outage ends early when its calls are used up.
const OUTAGE_FAST_FAILURES: u32 = 300;
const OUTAGE_SLOW_FAILURES: u32 = 60;

#[derive(Clone)]
pub(super) enum Caller {
    /// A client calls the learner's Durable Object.
    Client { index: usize, step: StepId },
    /// The learner's Durable Object calls a participant.
    Object { handle: Handle, account: String },
}

#[derive(Clone)]
pub(super) struct Call {
    pub(super) caller: Caller,
    from: String,
    to: String,
    request: Request,
    message: usize,
    /// False once the caller has a result or has crashed, and for a duplicate.
    pub(super) is_awaited: bool,
}

impl Call {
    pub(super) fn is_incoming(&self) -> bool {
        matches!(self.caller, Caller::Client { .. })
    }

    fn request_name(&self) -> String {
        format!("{}'s `{}` request to {}", self.from, self.request.method, self.to)
    }

    fn point(&self, stage: &str) -> Point {
        let subject = match &self.caller {
            // Shrinking can change a request's token or amount, but not its step.
            Caller::Client { step, .. } => format!("{step:?}"),
            Caller::Object { account, .. } => account.clone(),
        };
        Point { class: format!("{stage} {}", self.request.method), subject }
    }
}

pub(super) struct Outage {
    node: String,
    until: Millis,
    failed_calls: u32,
}

impl Scheduler<'_> {
    pub(super) fn send_request(&mut self, caller: Caller, request: Request) {
        let object = self.runner.contract.node.to_owned();
        let (from, to, target) = match &caller {
            Caller::Client { index, .. } => {
                (self.clients[*index].name.to_owned(), object, String::new())
            }
            Caller::Object { account, .. } => {
                (object, format!("Account {account}"), format!(" on account `{account}`"))
            }
        };
        let text = format!("{from} calls {request}{target}.");
        let message = self.log_message(&from, &to, Kind::Request, &request.method, text);
        self.enqueue(LATENCY, Task::Request { call: self.calls.len() });
        self.calls.push(Call { caller, from, to, request, message, is_awaited: true });
    }

    pub(super) fn send_response(&mut self, call: usize, response: Response) {
        let Call { from, to, request, .. } = self.calls[call].clone();
        let text = format!("{to} {response} from {from}'s `{}` call.", request.method);
        let message = self.log_message(&to, &from, Kind::Response, &response.label(), text);
        self.enqueue(LATENCY, Task::Response { call, message, response });
    }

    pub(super) async fn deliver_request(
        &mut self,
        id: usize,
        is_delayed: bool,
    ) -> Result<(), Stop> {
        let call = self.calls[id].clone();
        if call.is_incoming() && self.is_too_late(&call.request) {
            self.lose(id, &call.from, call.message, &call.request_name(), TIMEOUT);
            return Ok(());
        }
        if !is_delayed && !self.request_survives(id, &call) {
            return Ok(());
        }
        let text = format!("{} receives `{}` from {}.", call.to, call.request.method, call.from);
        self.log(&call.to, Kind::Deliver, &call.request.method, text).message = Some(call.message);
        if let Caller::Object { account, .. } = &call.caller {
            let response = self.monitor.serve(account, &call.request, self.now);
            self.send_response(id, response);
            return Ok(());
        }
        self.monitor.invoke(id, &call.request, self.now);
        self.object.open_calls.push(id);
        self.turn(call.point("handled"), Input::Request { call: id, request: call.request }).await
    }

    /// Applies any fault, and returns whether the request arrives now.
    fn request_survives(&mut self, id: usize, call: &Call) -> bool {
        let subject = call.request_name();
        if let Some(timeout) = self.outage_timeout(&call.to) {
            self.restart_deadline(self.now + timeout);
            self.lose(id, &call.from, call.message, &subject, timeout);
            return false;
        }
        let kinds: &[_] = if call.is_incoming() {
            &[Lose, Delay, TimeOut, Duplicate, DuplicateLate]
        } else if matches!(self.runner.scenario.faults, Faults::OutageOf(node) if node != call.to) {
            &[]
        } else {
            &[Lose, Delay, TimeOut, FaultKind::Outage]
        };
        let Some(Fault { kind, duration, .. }) = self.fault_at(call.point("request"), kinds) else {
            return true;
        };
        let lateness = duration.unwrap_or(DELAY);
        match kind {
            Duplicate | DuplicateLate => {
                self.log(
                    &call.from,
                    Kind::Fault,
                    "duplicated",
                    format!("{subject} is duplicated."),
                );
                let delay = if kind == Duplicate { 0 } else { lateness };
                self.postpone(delay, Task::Request { call: self.calls.len() });
                self.calls.push(Call { is_awaited: false, ..call.clone() });
                return true;
            }
            Delay | TimeOut => {
                self.delay(&call.from, &subject, lateness, Task::Request { call: id });
                if kind == TimeOut {
                    self.enqueue(TIMEOUT.min(lateness), Task::Disconnect { call: id });
                }
            }
            FaultKind::Outage => {
                self.log(
                    &call.to,
                    Kind::Fault,
                    "outage",
                    format!("{} becomes unreachable.", call.to),
                );
                self.outage = Some(Outage {
                    node: call.to.clone(),
                    until: self.now + duration.map_or(OUTAGE, |length| length.min(OUTAGE)),
                    failed_calls: 0,
                });
                self.lose(id, &call.from, call.message, &subject, TIMEOUT);
            }
            _ => self.lose(id, &call.from, call.message, &subject, TIMEOUT),
        }
        false
    }

    /// How long a call to this node takes to fail, if the node is unreachable.
    fn outage_timeout(&mut self, node: &str) -> Option<Millis> {
        let outage =
            self.outage.as_mut().filter(|outage| outage.node == node && self.now < outage.until)?;
        let fast = match self.runner.scenario.faults {
            Faults::OutageOf(_) => OUTAGE_FAST_FAILURES,
            _ => 0,
        };
        outage.failed_calls += 1;
        let timeout = if outage.failed_calls <= fast { LATENCY } else { DELAY };
        (outage.failed_calls <= fast + OUTAGE_SLOW_FAILURES).then_some(timeout)
    }

    pub(super) async fn deliver_response(
        &mut self,
        id: usize,
        message: usize,
        response: Response,
        is_delayed: bool,
    ) -> Result<(), Stop> {
        let call = self.calls[id].clone();
        let subject = format!("{}'s response to `{}`", call.to, call.request.method);
        if !call.is_awaited {
            let text = format!("{subject} is discarded, because no call is waiting for it.");
            self.log(&call.to, Kind::Drop, "discarded", text).message = Some(message);
            return Ok(());
        }
        let race = self.time_to_alarm().filter(|&delay| delay < MAX_DELAY && !call.is_incoming());
        let kinds: &[_] = if race.is_some() { &[Lose, RaceAlarm, Delay] } else { &[Lose, Delay] };
        match if is_delayed { None } else { self.fault_at(call.point("response"), kinds) } {
            Some(Fault { kind: Lose, .. }) => self.lose(id, &call.to, message, &subject, TIMEOUT),
            Some(Fault { kind, duration, .. }) => {
                let after_alarm = race.filter(|_| kind == RaceAlarm).map(|delay| delay + 1);
                let delay = after_alarm.or(duration).unwrap_or(DELAY);
                self.delay(
                    &call.to,
                    &subject,
                    delay,
                    Task::Response { call: id, message, response },
                );
            }
            None => {
                let text = format!("{} receives {subject}.", call.from);
                self.log(&call.from, Kind::Deliver, &response.label(), text).message =
                    Some(message);
                self.resume_caller(id, Some(response)).await?;
            }
        }
        Ok(())
    }

    /// `response` is `None` for a connection error.
    pub(super) async fn resume_caller(
        &mut self,
        id: usize,
        response: Option<Response>,
    ) -> Result<(), Stop> {
        if !mem::take(&mut self.calls[id].is_awaited) {
            return Ok(());
        }
        let call = self.calls[id].clone();
        if response.is_none() {
            let text = format!(
                "{}'s `{}` call fails with a connection error.",
                call.from, call.request.method
            );
            self.log(&call.from, Kind::Note, "connection error", text);
        }
        match call.caller {
            Caller::Client { index, .. } => self.resume_client(index, response),
            Caller::Object { handle, .. } => {
                self.turn(call.point("resumed"), Input::Response { handle, response }).await?;
            }
        }
        Ok(())
    }

    fn lose(&mut self, call: usize, sender: &str, message: usize, subject: &str, timeout: Millis) {
        self.log(sender, Kind::Drop, "lost", format!("{subject} is lost.")).message = Some(message);
        self.enqueue(timeout, Task::Disconnect { call });
    }

    pub(super) fn delay(&mut self, node: &str, subject: &str, delay: Millis, task: Task) {
        self.log(
            node,
            Kind::Fault,
            "delayed",
            format!("{subject} is delayed by {}.", duration(delay)),
        );
        self.postpone(delay, task);
    }

    /// Returns the new message's number.
    fn log_message(
        &mut self,
        from: &str,
        to: &str,
        kind: Kind,
        label: &str,
        text: String,
    ) -> usize {
        let message = self.run.events.len() + 1;
        let event = self.log(from, kind, label, text);
        event.to = Some(to.to_owned());
        event.message = Some(message);
        message
    }
}
