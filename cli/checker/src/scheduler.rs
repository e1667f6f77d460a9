//! Runs one schedule as a discrete-event simulation around the real Durable Object.

mod clients;
mod faults;
mod network;
mod object;

use std::collections::BTreeMap;

use crate::call::Response;
use crate::contract::Contract;
use crate::fault::{Fault, Point, RandomFaults, Schedule};
use crate::monitor::{Monitor, Violation};
use crate::runtime::{Command, Handle, Input, Runtime};
use crate::scenario::{Faults, Scenario, StepId};
use crate::scheduler::clients::Client;
use crate::scheduler::network::{Call, Caller, Outage};
use crate::scheduler::object::Object;
use crate::time::{MINUTE, Millis, SECOND, duration};
use crate::trace::{Event, Kind};

/// Longer than a lease and its grace period, but within `blockConcurrencyWhile`'s 30 s limit.
const DELAY: Millis = 20 * SECOND;

// The limits of the termination invariant, as `lessons/exercises/environment.md` states them.
const DEADLINE: Millis = 120 * MINUTE;
const EARLY_DEADLINE: Millis = 10 * MINUTE;
const EARLY_DEADLINE_ALARMS: u32 = 20;

/// How many leftover timers and alarms run after the work is done. They could still undo it.
const IDLE_TASKS: u32 = 4;
const IDLE_WINDOW: Millis = 2 * MINUTE;

/// Why a run ended early.
pub(crate) enum Stop {
    Violated(Violation),
    /// The class cannot be judged.
    Invalid(String),
    /// A generated schedule took too many turns. The search continues with the next one.
    Abandoned,
}

impl From<Violation> for Stop {
    fn from(violation: Violation) -> Self {
        Self::Violated(violation)
    }
}

pub(crate) struct Run {
    pub(crate) result: Result<(), Stop>,
    pub(crate) events: Vec<Event>,
    /// The faults that could have followed the last injected one.
    pub(crate) possible_faults: Vec<Fault>,
    pub(crate) injected_faults: Vec<Fault>,
    /// The steps that shrinking may remove.
    pub(crate) steps: Vec<StepId>,
    /// Whether the Durable Object was ever idle for long enough to hibernate.
    pub(crate) could_hibernate: bool,
    pub(crate) turns: usize,
}

impl Run {
    pub(crate) fn violated(&self) -> Option<&'static str> {
        match &self.result {
            Err(Stop::Violated(violation)) => Some(violation.invariant),
            _ => None,
        }
    }
}

/// Runs the schedules of one scenario.
#[derive(Clone, Copy)]
pub(crate) struct Runner<'a> {
    pub(crate) runtime: &'a Runtime,
    pub(crate) contract: &'a Contract,
    pub(crate) scenario: &'a Scenario,
}

impl Runner<'_> {
    pub(crate) async fn run(self, schedule: &Schedule) -> Run {
        Scheduler::new(self, schedule, false).run().await
    }

    /// Also captures storage and console output, which is slower.
    pub(crate) async fn record(self, schedule: &Schedule) -> Run {
        Scheduler::new(self, schedule, true).run().await
    }
}

enum Task {
    ClientStep(usize),
    Request {
        call: usize,
    },
    Response {
        call: usize,
        message: usize,
        response: Response,
    },
    /// Gives the caller a connection error.
    Disconnect {
        call: usize,
    },
    Timer {
        handle: Handle,
        delay: Millis,
        is_internal: bool,
    },
    Alarm,
}

struct Pending {
    at: Millis,
    task: Task,
    /// A task that a fault has delayed is not offered another fault.
    is_delayed: bool,
}

struct Scheduler<'a> {
    runner: Runner<'a>,
    schedule: &'a Schedule,
    is_recorded: bool,
    monitor: Box<dyn Monitor>,
    now: Millis,
    queue: Vec<Pending>,
    clients: Vec<Client>,
    calls: Vec<Call>,
    object: Object,
    outage: Option<Outage>,
    allows_faults: bool,
    occurrences: BTreeMap<Point, u32>,
    random_faults: Option<RandomFaults>,
    turns_since_call: usize,
    /// When the last fault ended or the last client call began. Deadlines count from here.
    quiet_since: Millis,
    quiet_alarms: u32,
    run: Run,
}

impl<'a> Scheduler<'a> {
    fn new(runner: Runner<'a>, schedule: &'a Schedule, is_recorded: bool) -> Self {
        Self {
            runner,
            schedule,
            is_recorded,
            monitor: (runner.contract.monitor)(runner.scenario),
            now: 0,
            queue: Vec::new(),
            clients: Vec::new(),
            calls: Vec::new(),
            object: Object::default(),
            outage: None,
            allows_faults: false,
            occurrences: BTreeMap::new(),
            random_faults: schedule.random_faults.clone(),
            turns_since_call: 0,
            quiet_since: 0,
            quiet_alarms: 0,
            run: Run {
                result: Ok(()),
                events: Vec::new(),
                possible_faults: Vec::new(),
                injected_faults: Vec::new(),
                steps: Vec::new(),
                could_hibernate: false,
                turns: 0,
            },
        }
    }

    async fn run(mut self) -> Run {
        self.runner.runtime.execute(Command::Reset { name: self.runner.contract.name }).await;
        let result = self.run_phases().await;
        if let Err(Stop::Violated(Violation { invariant, detail })) = &result {
            self.log_object(Kind::Violation, invariant, detail.clone());
        }
        Run { result, ..self.run }
    }

    async fn run_phases(&mut self) -> Result<(), Stop> {
        let scenario = self.runner.scenario;
        self.add_client("Operator", &scenario.setup);
        self.run_until_idle(0).await?;
        self.run.steps.clear();

        self.allows_faults = scenario.faults != Faults::None;
        for (name, steps) in &scenario.clients {
            self.add_client(name, steps);
        }
        self.run_until_idle(IDLE_TASKS).await?;

        self.allows_faults = false;
        self.add_client("Operator", &scenario.audit);
        self.run_until_idle(0).await
    }

    async fn run_until_idle(&mut self, mut idle_tasks: u32) -> Result<(), Stop> {
        loop {
            self.shorten_costly_waits();
            let next = self.next_task();
            let obligation = self.monitor.unfinished().or_else(|| self.waiting_client());
            let is_idle = obligation.is_none()
                && self
                    .queue
                    .iter()
                    .all(|next| matches!(next.task, Task::Timer { .. } | Task::Alarm));
            if let Some(obligation) = obligation {
                self.check_deadline(obligation, next)?;
            }
            let Some(index) = next else { return Ok(()) };
            if is_idle {
                if idle_tasks == 0 || self.queue[index].at > self.now + IDLE_WINDOW {
                    return Ok(());
                }
                idle_tasks -= 1;
            }
            // The task stays in the queue for this, because a timer or response prevents hibernation.
            self.hibernate_before(self.queue[index].at).await;
            let pending = self.queue.remove(index);
            self.now = self.now.max(pending.at);
            self.perform(pending).await?;
        }
    }

    /// The index of the earliest task that the input gate admits.
    fn next_task(&self) -> Option<usize> {
        let admitted = self.queue.iter().enumerate().filter(|(_, next)| self.admits(&next.task));
        admitted.min_by_key(|(_, next)| next.at).map(|(index, _)| index)
    }

    fn admits(&self, task: &Task) -> bool {
        let Some(gate) = self.object.gate else { return true };
        match *task {
            Task::ClientStep(_) => true,
            Task::Alarm => false,
            Task::Timer { handle, .. } => handle >= gate,
            Task::Request { call } => !self.calls[call].is_incoming(),
            Task::Response { call, .. } | Task::Disconnect { call } => {
                match self.calls[call].caller {
                    Caller::Client { .. } => true,
                    Caller::Object { handle, .. } => handle >= gate,
                }
            }
        }
    }

    fn check_deadline(&self, mut obligation: Violation, next: Option<usize>) -> Result<(), Stop> {
        let reason = match next.map(|index| self.queue[index].at - self.quiet_since) {
            None => "No alarm is set, and no message or timer is pending.".to_owned(),
            Some(wait) if wait > DEADLINE => "Two hours pass without a fault.".to_owned(),
            Some(wait) if wait > EARLY_DEADLINE && self.quiet_alarms > EARLY_DEADLINE_ALARMS => {
                format!(
                    "The alarm has come due {} times in {} without a fault.",
                    self.quiet_alarms,
                    duration(wait)
                )
            }
            Some(_) => return Ok(()),
        };
        obligation.detail = format!("{} {reason}", obligation.detail);
        Err(obligation.into())
    }

    async fn perform(&mut self, pending: Pending) -> Result<(), Stop> {
        let is_delayed = pending.is_delayed;
        match pending.task {
            Task::Request { call } if self.calls[call].is_incoming() && !self.object.is_running => {
                self.start_object(pending).await
            }
            Task::Alarm if !self.object.is_running => self.start_object(pending).await,
            Task::ClientStep(client) => {
                self.step_client(client);
                Ok(())
            }
            Task::Request { call } => self.deliver_request(call, is_delayed).await,
            Task::Response { call, message, response } => {
                self.deliver_response(call, message, response, is_delayed).await
            }
            Task::Disconnect { call } => self.resume_caller(call, None).await,
            Task::Timer { handle, is_internal: true, .. } => {
                self.turn(Point::of("timeout"), Input::Timer { handle }).await
            }
            Task::Timer { handle, delay, .. } => self.fire_timer(handle, delay, is_delayed).await,
            Task::Alarm => self.fire_alarm(is_delayed).await,
        }
    }

    fn is_generated(&self) -> bool {
        matches!(self.runner.scenario.faults, Faults::Random(_))
    }

    fn restart_deadline(&mut self, from: Millis) {
        self.quiet_since = self.quiet_since.max(from);
        self.quiet_alarms = 0;
    }

    fn enqueue(&mut self, delay: Millis, task: Task) {
        self.queue.push(Pending { at: self.now + delay, task, is_delayed: false });
    }

    fn postpone(&mut self, delay: Millis, task: Task) {
        self.restart_deadline(self.now + delay);
        self.queue.push(Pending { at: self.now + delay, task, is_delayed: true });
    }

    fn log(&mut self, node: &str, kind: Kind, label: &str, text: String) -> &mut Event {
        let (node, label) = (node.to_owned(), label.to_owned());
        let index = self.run.events.len();
        self.run.events.push(Event {
            at_ms: self.now,
            node,
            kind,
            label,
            text,
            to: None,
            message: None,
            tables: None,
        });
        &mut self.run.events[index]
    }

    fn log_object(&mut self, kind: Kind, label: &str, text: String) -> &mut Event {
        self.log(self.runner.contract.node, kind, label, text)
    }
}
