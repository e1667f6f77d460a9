//! Drives the learner's Durable Object: its turns, crashes, hibernation, timers and alarm.
//!
//! Invariant: crashes are injected only between turns, which is where the runtime commits.

use std::mem;

use serde_json::Value;

use crate::fault::FaultKind::{Crash, CrashBeforeSend, Delay, TimeOut};
use crate::fault::Point;
use crate::runtime::{Command, Handle, Input, Output};
use crate::scheduler::faults::PAUSES;
use crate::scheduler::network::{Caller, LATENCY, TIMEOUT};
use crate::scheduler::{DELAY, Pending, Scheduler, Stop, Task};
use crate::time::{MINUTE, Millis, SECOND, duration};
use crate::trace::{CAUGHT, Kind, describe_deletion};

// The most turns between one client call and the next.
const MAX_TURNS: usize = 10_000;
const MAX_GENERATED_TURNS: usize = 1000;

const HIBERNATE_AFTER: Millis = 10 * SECOND;
const MAX_ALARM_DELAY: Millis = MINUTE;

#[derive(Default)]
pub(super) struct Object {
    pub(super) is_running: bool,
    pub(super) gate: Option<Handle>,
    /// The requests that it has received and not yet responded to.
    pub(super) open_calls: Vec<usize>,
    starts: u32,
    last_turn_at: Millis,
    /// How far its clock is behind.
    skew: Millis,
    alarm: Option<Millis>,
    /// How many times the stored alarm has fired.
    alarm_attempts: u32,
    /// The alarm started the Durable Object, and only its constructor has run so far.
    is_waking_for_alarm: bool,
    is_in_alarm: bool,
    has_noted_missing_alarm: bool,
    tables: Option<Value>,
}

impl Scheduler<'_> {
    /// Runs the constructor. The task that woke the Durable Object then waits for the input gate.
    pub(super) async fn start_object(&mut self, waking: Pending) -> Result<(), Stop> {
        let contract = self.runner.contract;
        self.object.is_waking_for_alarm = matches!(waking.task, Task::Alarm);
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

    /// Discards the Durable Object's memory if it is idle for long enough before `time`.
    pub(super) async fn hibernate_before(&mut self, time: Millis) {
        let due = self.object.last_turn_at + HIBERNATE_AFTER;
        if time <= due || !self.object.is_running || self.is_busy() {
            return;
        }
        self.run.could_hibernate = true;
        if self.schedule.hibernates {
            self.now = self.now.max(due);
            self.runner.runtime.execute(Command::Hibernate).await;
            self.object.is_running = false;
            let (node, idle) = (self.runner.contract.node, duration(HIBERNATE_AFTER));
            let text =
                format!("{node} has been idle for {idle}. It hibernates and loses its memory.");
            self.log_object(Kind::Note, "hibernates", text);
        }
    }

    fn is_busy(&self) -> bool {
        self.object.is_in_alarm
            || self.object.gate.is_some()
            || !self.object.open_calls.is_empty()
            || self.queue.iter().any(|next| matches!(next.task, Task::Timer { .. }))
            || self.awaits_participant()
    }

    /// Delivers an input, and crashes afterward if the schedule says so.
    pub(super) async fn turn(&mut self, mut point: Point, input: Input) -> Result<(), Stop> {
        let mut outputs = self.execute(input).await?;
        let is_message =
            |output: &Output| matches!(output, Output::Request { .. } | Output::Response { .. });
        let mut kinds: &[_] = &[Crash];
        if outputs.iter().any(is_message) {
            kinds = &[Crash, CrashBeforeSend];
            point.class.push_str(", then sent");
        }
        let fault = self.fault_at(point, kinds).map(|fault| fault.kind);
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
        self.turns_since_call += 1;
        self.object.last_turn_at = self.now;
        if self.is_generated() && self.turns_since_call > MAX_GENERATED_TURNS {
            return Err(Stop::Abandoned);
        }
        if self.turns_since_call > MAX_TURNS {
            return Err(Stop::Invalid(format!(
                "Your class was still busy after {MAX_TURNS} timers, alarms and messages without \
                 a new request. Look for an endless loop, or poll less often."
            )));
        }
        self.object.is_waking_for_alarm &= !matches!(input, Input::Request { .. });
        let clock = self.now - self.object.skew;
        let command = Command::Turn { input, clock, is_recorded: self.is_recorded };
        let turn = self.runner.runtime.execute(command).await;
        self.object.gate = turn.gate;
        if turn.alarm != self.object.alarm {
            self.object.alarm = turn.alarm;
            self.object.alarm_attempts = 0;
            self.object.has_noted_missing_alarm = false;
            self.schedule_alarm();
            if mem::take(&mut self.object.is_waking_for_alarm)
                && self.time_to_alarm().is_none_or(|delay| delay > 1)
            {
                let text =
                    "The constructor replaces the alarm that was due, so `alarm()` does not run.";
                self.log_object(Kind::Note, "alarm replaced", text.to_owned());
                self.count_alarm();
            }
        }
        if turn.tables != self.object.tables {
            let deletion = describe_deletion(self.object.tables.as_ref(), turn.tables.as_ref());
            let is_first = mem::replace(&mut self.object.tables, turn.tables.clone()).is_none();
            let (kind, label, action) = if is_first {
                (Kind::Note, "start", "starts")
            } else {
                (Kind::Commit, "stored", "writes to storage")
            };
            let text = format!("{} {action}.", self.runner.contract.node);
            self.log_object(kind, label, text).tables = turn.tables;
            if let Some(action) = deletion {
                let text = format!("{} {action}.", self.runner.contract.node);
                self.log_object(Kind::Note, "deleted", text);
            }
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
                Output::SetTimer { handle, delay, is_internal } => {
                    self.enqueue(delay, Task::Timer { handle, delay, is_internal })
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
                    self.note_missing_alarm();
                    self.object.is_in_alarm = false;
                    self.schedule_alarm();
                }
                Output::Log { text } => {
                    self.log_object(Kind::Note, "console", format!("Console: {text}"));
                }
                Output::Caught { error } => {
                    self.log_object(Kind::Note, CAUGHT, format!("Your code catches `{error}`."));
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
        self.note_missing_alarm();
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

    /// Points out that no alarm will wake the Durable Object, although it has unfinished work.
    fn note_missing_alarm(&mut self) {
        let has_work = self.awaits_participant() || self.monitor.unfinished().is_some();
        if has_work
            && self.object.alarm.is_none()
            && !mem::replace(&mut self.object.has_noted_missing_alarm, true)
        {
            self.log_object(Kind::Note, "no alarm", "No alarm is set.".to_owned());
        }
    }

    fn awaits_participant(&self) -> bool {
        self.calls.iter().any(|call| call.is_awaited && !call.is_incoming())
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
            _ => format!("A timer of {}", duration(delay)),
        };
        // A pause behind a closed input gate lets nothing else run.
        let can_pause = !is_delayed && self.object.gate.is_none();
        let kinds = if self.object.open_calls.is_empty() { &[Delay] } else { PAUSES };
        if can_pause && let Some(fault) = self.fault_at(Point::of(&subject), kinds) {
            let timer = Task::Timer { handle, delay, is_internal: false };
            self.delay(self.runner.contract.node, &subject, DELAY, timer);
            if fault.kind == TimeOut {
                for call in self.object.open_calls.clone() {
                    self.enqueue(TIMEOUT, Task::Disconnect { call });
                }
            }
            return Ok(());
        }
        if delay > 0 {
            self.log_object(Kind::Note, "timer", format!("{subject} fires."));
        }
        self.turn(Point::of(format!("{subject} fired")), Input::Timer { handle }).await
    }

    pub(super) async fn fire_alarm(&mut self, is_delayed: bool) -> Result<(), Stop> {
        if !is_delayed && let Some(fault) = self.fault_at(Point::of("alarm"), &[Delay]) {
            let lateness =
                fault.duration.map_or(MAX_ALARM_DELAY, |length| length.min(MAX_ALARM_DELAY));
            self.delay(self.runner.contract.node, "The alarm", lateness, Task::Alarm);
            return Ok(());
        }
        self.log_object(Kind::Alarm, "alarm", "The alarm fires.".to_owned());
        let retry_count = self.object.alarm_attempts;
        self.object.alarm_attempts += 1;
        self.object.is_waking_for_alarm = false;
        self.object.is_in_alarm = true;
        self.count_alarm();
        self.turn(Point::of("alarm fired"), Input::Alarm { retry_count }).await
    }

    fn count_alarm(&mut self) {
        self.quiet_alarms += u32::from(self.now >= self.quiet_since);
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
            format!("{}'s clock steps back by {}.", self.runner.contract.node, duration(amount));
        self.log_object(Kind::Fault, "clock steps back", text);
        self.object.skew += amount;
        self.schedule_alarm();
    }
}
