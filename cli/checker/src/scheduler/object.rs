//! Drives the learner's Durable Object: its turns, crashes, timers and alarm.
//!
//! Invariant: crashes are injected only between turns, which is where the runtime commits.

use std::mem;

use serde_json::Value;

use crate::fault::FaultKind::{Crash, CrashBeforeSend, Delay};
use crate::runtime::{Command, Handle, Input, Output};
use crate::scheduler::network::{Caller, LATENCY};
use crate::scheduler::{DELAY, Pending, Scheduler, Stop, Task};
use crate::time::{Millis, SECOND, seconds};
use crate::trace::Kind;

const MAX_TURNS: usize = 10_000;

#[derive(Default)]
pub(super) struct Object {
    pub(super) is_running: bool,
    pub(super) gate: Option<Handle>,
    /// The requests that it has received and not yet responded to.
    pub(super) open_calls: Vec<usize>,
    starts: u32,
    /// How far its clock is behind.
    skew: Millis,
    alarm: Option<Millis>,
    /// How many times the stored alarm has fired.
    alarm_attempts: u32,
    is_in_alarm: bool,
    tables: Option<Value>,
}

impl Scheduler<'_> {
    /// Runs the constructor. The task that woke the Durable Object then waits for the input gate.
    pub(super) async fn start_object(&mut self, waking: Pending) -> Result<(), Stop> {
        let contract = self.runner.contract;
        self.queue.insert(0, waking);
        if self.object.starts > 0 {
            self.log_object(Kind::Restart, "restart", format!("{} restarts.", contract.node));
        }
        self.object.starts += 1;
        self.object.is_running = true;
        let input = Input::Start { seed: self.object.starts, methods: contract.methods };
        let outputs = self.execute(input).await?;
        self.release(outputs)
    }

    /// Delivers an input, and crashes afterward if the schedule says so.
    pub(super) async fn turn(&mut self, point: String, input: Input) -> Result<(), Stop> {
        let mut outputs = self.execute(input).await?;
        let is_message =
            |output: &Output| matches!(output, Output::Request { .. } | Output::Response { .. });
        let kinds: &[_] =
            if outputs.iter().any(is_message) { &[Crash, CrashBeforeSend] } else { &[Crash] };
        let fault = self.fault_at(point, kinds);
        let mut action = "crashes";
        if fault == Some(CrashBeforeSend) {
            outputs.retain(|output| !is_message(output));
            action = "crashes before its messages leave";
        }
        self.release(outputs)?;
        if fault.is_some() && self.object.is_running {
            self.runner.runtime.execute(Command::Crash).await;
            self.crashed(action);
        }
        Ok(())
    }

    async fn execute(&mut self, input: Input) -> Result<Vec<Output>, Stop> {
        self.run.turns += 1;
        if self.run.turns > MAX_TURNS {
            return Err(Stop::Invalid(format!(
                "Your class was still busy after {MAX_TURNS} timers, alarms and messages in one \
                 schedule. Look for an endless loop, or poll less often."
            )));
        }
        let clock = self.now - self.object.skew;
        let command = Command::Turn { input, clock, is_recorded: self.is_recorded };
        let turn = self.runner.runtime.execute(command).await;
        self.object.gate = turn.gate;
        if turn.alarm != self.object.alarm {
            self.object.alarm = turn.alarm;
            self.object.alarm_attempts = 0;
            self.schedule_alarm();
        }
        if turn.tables != self.object.tables {
            let is_first = mem::replace(&mut self.object.tables, turn.tables.clone()).is_none();
            let (kind, label, action) = if is_first {
                (Kind::Note, "start", "starts")
            } else {
                (Kind::Commit, "stored", "writes to storage")
            };
            let text = format!("{} {action}.", self.runner.contract.node);
            self.log_object(kind, label, text).tables = turn.tables;
        }
        Ok(turn.outputs)
    }

    /// Carries out a committed turn's effects.
    fn release(&mut self, outputs: Vec<Output>) -> Result<(), Stop> {
        for output in outputs {
            match output {
                Output::Response { call, response } => {
                    self.object.open_calls.retain(|&open| open != call);
                    self.send_response(call, response.clone());
                    self.monitor.complete(call, &response, self.now)?;
                }
                Output::Request { handle, account, request } => {
                    let check = self.monitor.send(&account, &request);
                    self.send_request(Caller::Object { handle, account }, request);
                    check?;
                }
                Output::SetTimer { handle, delay } => {
                    self.enqueue(delay, Task::Timer { handle, delay })
                }
                Output::ClearTimer { handle: cleared } => self.queue.retain(
                    |next| !matches!(next.task, Task::Timer { handle, .. } if handle == cleared),
                ),
                Output::AlarmFinished { error } => {
                    if let Some(error) = error {
                        self.log_object(
                            Kind::Note,
                            "exception",
                            format!("The alarm handler throws `{error}`."),
                        );
                    }
                    self.object.is_in_alarm = false;
                    self.schedule_alarm();
                }
                Output::Log { text } => {
                    self.log_object(Kind::Note, "console", format!("Console: {text}"));
                }
                Output::Aborted { reason } => self.aborted(&reason)?,
                Output::Invalid { reason } => return Err(Stop::Invalid(reason)),
            }
        }
        Ok(())
    }

    /// Handles a reset that the learner's code caused. It also fails the requests that are waiting
    /// at the input gate, so that time advances even if the constructor always throws.
    fn aborted(&mut self, reason: &str) -> Result<(), Stop> {
        if !self.run.events.iter().any(|event| event.kind == Kind::Deliver) {
            return Err(Stop::Invalid(format!("Your class failed to start: {reason}")));
        }
        for waiting in self.queue.iter_mut().filter(|next| next.at <= self.now) {
            match waiting.task {
                Task::Request { call } if self.calls[call].is_incoming() => {
                    waiting.task = Task::Disconnect { call };
                }
                Task::Alarm => waiting.at = self.now + DELAY,
                _ => {}
            }
        }
        self.crashed(&format!("is reset by `{reason}`"));
        Ok(())
    }

    fn crashed(&mut self, action: &str) {
        self.log_object(Kind::Crash, "crash", format!("{} {action}.", self.runner.contract.node));
        self.object.is_running = false;
        self.object.gate = None;
        self.queue.retain(|next| !matches!(next.task, Task::Timer { .. }));
        for call in self.calls.iter_mut().filter(|call| !call.is_incoming()) {
            call.is_awaited = false;
        }
        for call in mem::take(&mut self.object.open_calls) {
            self.enqueue(LATENCY, Task::Disconnect { call });
        }
        if mem::take(&mut self.object.is_in_alarm) {
            self.schedule_alarm();
        }
    }

    /// A timer without a delay stands for a commit, such as `storage.sync()`.
    pub(super) async fn fire_timer(
        &mut self,
        handle: Handle,
        delay: Millis,
        is_delayed: bool,
    ) -> Result<(), Stop> {
        let subject = match delay {
            0 => "A storage commit".to_owned(),
            _ => format!("A timer of {}", seconds(delay)),
        };
        // A pause behind a closed input gate lets nothing else run.
        let can_pause = !is_delayed && self.object.gate.is_none();
        if can_pause && self.fault_at(subject.clone(), &[Delay]).is_some() {
            self.delay(self.runner.contract.node, &subject, DELAY, Task::Timer { handle, delay });
            return Ok(());
        }
        if delay > 0 {
            self.log_object(Kind::Note, "timer", format!("{subject} fires."));
        }
        self.turn(format!("{subject} fired"), Input::Timer { handle }).await
    }

    pub(super) async fn fire_alarm(&mut self, is_delayed: bool) -> Result<(), Stop> {
        if !is_delayed && self.fault_at("alarm".to_owned(), &[Delay]).is_some() {
            self.delay(self.runner.contract.node, "The alarm", DELAY, Task::Alarm);
            return Ok(());
        }
        self.log_object(Kind::Alarm, "alarm", "The alarm fires.".to_owned());
        let retry_count = self.object.alarm_attempts;
        self.object.alarm_attempts += 1;
        self.object.is_in_alarm = true;
        self.quiet_alarms += u32::from(self.now >= self.quiet_since);
        self.turn("alarm fired".to_owned(), Input::Alarm { retry_count }).await
    }

    /// Queues the stored alarm. Only one handler runs at a time, and retries back off from 2 s.
    fn schedule_alarm(&mut self) {
        self.queue.retain(|next| !matches!(next.task, Task::Alarm));
        let Some(alarm) = self.object.alarm.filter(|_| !self.object.is_in_alarm) else { return };
        let delay = match self.object.alarm_attempts {
            0 => (alarm + self.object.skew - self.now).max(0),
            attempts => SECOND << attempts.min(6),
        };
        self.enqueue(delay, Task::Alarm);
    }

    pub(super) fn time_to_alarm(&self) -> Option<Millis> {
        let alarm = self.queue.iter().find(|next| matches!(next.task, Task::Alarm))?;
        Some((alarm.at - self.now).max(0))
    }

    pub(super) fn set_clock_back(&mut self, amount: Millis) {
        let text =
            format!("{}'s clock steps back by {}.", self.runner.contract.node, seconds(amount));
        self.log_object(Kind::Fault, "clock steps back", text);
        self.object.skew += amount;
        self.schedule_alarm();
    }
}
