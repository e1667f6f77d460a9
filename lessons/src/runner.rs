//! Plays a script through a driver: step by step for a reader, to the end for a test.
//!
//! ```
//! use std::rc::Rc;
//! use lessons::{runner::Runner, script, sim_driver::{SimDriver, block_on}};
//! use protocol::rules::Preset;
//!
//! let script = script::parse("clients A\nlease orders\nstep one \"A asks\"\nA acquire orders ttl=1s\n-> granted token=1")?;
//! let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
//! let mut runner = Runner::new(script, driver);
//! let report = block_on(runner.run_step())?.expect("there is a step");
//! assert!(report.is_as_expected());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Invariant: what happens is the objects' doing. The runner sends, waits and compares; an
//! expectation that is not met is reported, and the run goes on.
//!
//! Each step is noted in the log before its first command, so that a page
//! that was reloaded knows how far it got ([`Runner::restore`]).

pub mod recording;
mod checks;
pub mod delivery;
mod elector;
mod flight;
mod gateway;
mod objects;
mod ttl_scaling;
mod redlock;
mod report;
mod request;
mod logging;

use std::collections::BTreeMap;
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll};

use protocol::control::{ControlReply, OutboxAction};
use protocol::ids::{Label, Name, NodeId};
use protocol::lease::LeaseReply;
use protocol::object::{Reply, Request};
use protocol::trace::{Remark, TraceEvent, TraceKind};

use crate::answer::answer;
use crate::client::{Client, Outcome};
use crate::driver::{Answer, Driver, DriverError};
use crate::script::{Act, Command, Line, ObjectAct, Script, Step};

pub use checks::Check;
pub use report::{CommandReport, RunError, StepReport};

use delivery::Waiting;
use flight::Flight;
use recording::Kept;
use request::Desk;
use ttl_scaling::Pace;

/// How long after its expiry a lease is taken to be over, in ms: the alarm may ring late.
const EXPIRY_MARGIN_MS: u64 = 60;
/// How often a queued client asks again, in ms.
const POLL_MS: u64 = 150;

/// A script in the middle of its run.
pub struct Runner<D> {
    script: Script,
    variant: String,
    driver: Rc<D>,
    clients: BTreeMap<Label, Client>,
    flights: Vec<Flight>,
    n_flights: u64,
    expiries_ms: BTreeMap<Name, u64>,
    pace: Pace,
    log: Vec<TraceEvent>,
    lab_seq: u64,
    /// Remarks that the log may not know yet. They go with whatever is sent first.
    remarks: Vec<TraceEvent>,
    next_step: usize,
    set_up: bool,
    /// The command under way is a person's, not the script's.
    is_by_hand: bool,
    /// Where what is done by hand is written down; nothing where it is not.
    kept: Option<Kept>,
    /// Letters that a person has dealt with, and how, which the script may still ask for.
    by_hand: Vec<(OutboxAction, Waiting)>,
}

impl<D: Driver + 'static> Runner<D> {
    /// A run in a fresh lab, in the script's first variant.
    pub fn new(script: Script, driver: Rc<D>) -> Self {
        let variant = script.default_variant().to_owned();
        Self::with_variant(script, &variant, driver)
    }

    /// A run in a fresh lab, in this variant. The lab's objects begin with the variant's rules
    /// ([`Script::preset`]).
    pub fn with_variant(script: Script, variant: &str, driver: Rc<D>) -> Self {
        let now_ms = driver.now_ms();
        let clients = script.cast.clients.iter();
        let clients = clients.map(|name| (name.clone(), Client::new(name.clone(), now_ms)));
        Self {
            variant: variant.to_owned(),
            clients: clients.collect(),
            flights: Vec::new(),
            n_flights: 0,
            expiries_ms: BTreeMap::new(),
            pace: Pace::default(),
            log: Vec::new(),
            lab_seq: now_ms * 1_000,
            remarks: Vec::new(),
            next_step: 0,
            set_up: false,
            is_by_hand: false,
            kept: None,
            by_hand: Vec::new(),
            script,
            driver,
        }
    }

    /// A run that goes on where the log ends. The variant is the one in the log.
    pub fn restore(script: Script, driver: Rc<D>, log: &[TraceEvent]) -> Self {
        let remarks = || log.iter().rev().filter_map(|event| event.kind.remark());
        let chosen = remarks().find_map(|remark| match remark {
            Remark::Variant(id) => Some(id),
            _ => None,
        });
        let variant = chosen.unwrap_or(script.default_variant()).to_owned();
        let mut runner = Self::with_variant(script, &variant, driver);
        let now_ms = runner.driver.now_ms();
        for (name, client) in &mut runner.clients {
            *client = Client::restore(name.clone(), now_ms, log);
        }
        let mut offsets_ms = BTreeMap::new();
        for event in log {
            match &event.kind {
                TraceKind::ClockSet { offset_ms } if event.node.is_client() => {
                    offsets_ms.insert(&event.node, *offset_ms);
                }
                TraceKind::BeliefGained { lease: NodeId::Object(_, lease), until_ms, .. } => {
                    let offset_ms = offsets_ms.get(&event.node).copied().unwrap_or(0);
                    // The client counts from sending, the authority from a little later.
                    let until_ms = until_ms.saturating_add_signed(-offset_ms) + 250;
                    runner.expiries_ms.insert(lease.clone(), until_ms);
                }
                TraceKind::MajorityGained { until_ms, .. } => {
                    runner.note_locks(until_ms + 250);
                }
                _ => {}
            }
        }
        // A lab of an earlier release may have done steps that the script has no more.
        let position = |id: &str| runner.script.steps.iter().position(|step| step.id == id);
        let last = log.iter().rev().filter_map(|event| event.kind.step()).find_map(position);
        runner.next_step = last.map_or(0, |index| index + 1);
        // It may have been left in the middle of its beginning: who is opened already says so.
        let is_act = |line: &Line| matches!(line.command, Command::Act { .. });
        let may_lack = last.is_none() && runner.script.setup.iter().any(is_act);
        runner.set_up = chosen.is_some() && !may_lack;
        runner.pace = Pace::restore(log);
        runner.log = log.to_vec();
        runner
    }

    /// The script.
    pub fn script(&self) -> &Script {
        &self.script
    }

    /// The variant that is played; empty when the script has none.
    pub fn variant(&self) -> &str {
        &self.variant
    }

    /// The clients, by name.
    pub fn clients(&self) -> impl Iterator<Item = &Client> {
        self.clients.values()
    }

    /// The step that comes next; `None` at the end.
    pub fn next_step(&self) -> Option<&Step> {
        let rest = self.script.steps.get(self.next_step..)?;
        rest.iter().find(|step| step.only.includes(&self.variant))
    }

    /// Plays the next step; `None` at the end.
    pub async fn run_step(&mut self) -> Result<Option<StepReport>, RunError> {
        if !self.set_up {
            self.set_up().await?;
        }
        let Some(step) = self.next_step().cloned() else { return Ok(None) };
        self.remark(TraceKind::step_begun(&step.id));
        let index = self.script.steps.iter().position(|one| one.id == step.id);
        let (this_step, n_flights) = (self.next_step, self.n_flights);
        self.next_step = index.map_or(self.script.steps.len(), |index| index + 1);
        let performed = self.perform_all(&step.lines).await;
        if performed.is_err() && !self.has_begun(&step.id, n_flights).await {
            self.remarks.clear();
            self.next_step = this_step;
        }
        let commands = performed?;
        let mut report = StepReport { step: step.id.clone(), commands, answer: None };
        if let Some(asked) = step.prediction(&self.variant) {
            self.read_log().await.map_err(|problem| RunError {
                line: step.number,
                command: step.id.clone(),
                problem,
            })?;
            report.answer = answer(asked, self.log.iter().rev());
        }
        Ok(Some(report))
    }

    /// A step whose beginning the lab does not know has not begun, and is still the next. If nobody
    /// can tell, it has: what was asked for may have been done.
    async fn has_begun(&mut self, step: &str, n_flights: u64) -> bool {
        if self.remarks.is_empty() {
            return true;
        }
        self.n_flights != n_flights
            && (self.read_log().await.is_err()
                || self.log.iter().any(|event| event.kind.step() == Some(step)))
    }

    /// Plays all steps that are left.
    pub async fn run_to_end(&mut self) -> Result<Vec<StepReport>, RunError> {
        let mut reports = Vec::new();
        while let Some(report) = self.run_step().await? {
            reports.push(report);
        }
        Ok(reports)
    }

    /// Waits until a client that has asked hears something, and tells the log. For the time between
    /// steps, in which nothing else would take notice of a reply. It may be dropped at any moment:
    /// what the log has not been told then is told with whatever comes next.
    pub async fn listen(&mut self) -> Result<(), DriverError> {
        let n_landed = self.n_landed();
        poll_fn(|context| {
            loop {
                self.poll_flights(context);
                if self.n_landed() > n_landed {
                    return Poll::Ready(());
                }
                if !self.driver.idle() {
                    return Poll::Pending;
                }
            }
        })
        .await;
        self.flush(None).await
    }

    fn n_landed(&self) -> usize {
        self.flights.iter().filter(|flight| flight.landed.is_some()).count()
    }

    /// Does one command that is not in the script: the sandbox, and "break it".
    pub async fn perform(&mut self, command: Command) -> Result<CommandReport, RunError> {
        if !self.set_up {
            self.set_up().await?;
        }
        match self.kept {
            // It only sets the lab up.
            Some(kept) if command != Command::Wait(0) => self.perform_and_keep(command, kept).await,
            _ => self.perform_once(command).await,
        }
    }

    async fn perform_once(&mut self, command: Command) -> Result<CommandReport, RunError> {
        let line = Line { number: 0, only: Default::default(), command, replies: Vec::new() };
        self.is_by_hand = true;
        let report = self.perform_line(&line).await;
        self.is_by_hand = false;
        let report = report?;
        self.flush(None).await.map_err(|error| RunError::at(&line, error.0))?;
        Ok(report)
    }

    /// Notes the variant and does what comes before the first step.
    async fn set_up(&mut self) -> Result<(), RunError> {
        self.remark(TraceKind::variant_chosen(&self.variant));
        let mut setup = self.script.setup.clone();
        // To set what is so already would cost two requests and two rows for each object.
        let given = ObjectAct::Rules(self.script.preset(&self.variant).into());
        setup.retain(|line| !matches!(&line.command, Command::Object(_, act) if *act == given));
        let (began_ms, n_trips) = (self.driver.now_ms(), setup.len() as u64 + 1);
        let performed = self.perform_all(&setup).await;
        if performed.is_err() {
            self.remarks.clear();
        }
        performed?;
        self.pace.note(self.driver.now_ms().saturating_sub(began_ms) / n_trips);
        self.set_up = true;
        Ok(())
    }

    async fn perform_all(&mut self, lines: &[Line]) -> Result<Vec<CommandReport>, RunError> {
        let mut reports = Vec::new();
        for line in lines {
            if line.only.includes(&self.variant) {
                reports.push(self.perform_line(line).await?);
            }
        }
        match (self.flush(None).await, lines.last()) {
            (Err(error), Some(last)) => Err(RunError::at(last, error.0)),
            _ => Ok(reports),
        }
    }

    async fn perform_line(&mut self, line: &Line) -> Result<CommandReport, RunError> {
        let done = self.perform_command(&line.command).await;
        let (outcome, control, mut checks) = done.map_err(|problem| RunError::at(line, problem))?;
        for check in &mut checks {
            check.line = line.number;
        }
        for expected in line.replies.iter().filter(|one| one.only.includes(&self.variant)) {
            let number = |value: &_| self.number(value);
            checks.push(checks::check_reply(expected, outcome.as_ref(), number));
        }
        let command = line.command.to_string();
        Ok(CommandReport { line: line.number, command, outcome, control, checks })
    }

    async fn perform_command(&mut self, command: &Command) -> Result<Performed, String> {
        // What a client does by itself is told with what follows it.
        let is_silent = matches!(
            command,
            Command::Act { .. }
                | Command::Pause(_)
                | Command::Resume(_)
                | Command::SetClock(..)
                | Command::Message(..)
        );
        if !is_silent {
            self.flush(None).await?;
        }
        match command {
            Command::Act { client, act, start } => {
                let outcome = self.act(client, act, *start).await?;
                return Ok((outcome, None, Vec::new()));
            }
            Command::Finish(client) => {
                let outcome = self.finish(client).await?;
                return Ok((Some(outcome), None, Vec::new()));
            }
            Command::Object(object, ObjectAct::Waiting { action, message, to, nth }) => {
                let which = (message.as_str(), to.as_ref(), *nth);
                let reply = self.act_on_waiting(object, *action, which).await?;
                return Ok((None, Some(reply), Vec::new()));
            }
            Command::Delivery(mode) => {
                let reply = self.set_delivery(*mode).await?;
                return Ok((None, Some(reply), Vec::new()));
            }
            Command::WaitField { object, field, value } => {
                let check = self.wait_field((object, field, value)).await?;
                return Ok((None, None, vec![check]));
            }
            Command::Object(object, act) => {
                let control = objects::control_of(act)?;
                let driver = Rc::clone(&self.driver);
                let reply = self.meanwhile(driver.control(object, &control)).await?;
                return Ok((None, Some(reply), Vec::new()));
            }
            Command::Expect(expectation) => {
                let check = self.check(expectation).await?;
                return Ok((None, None, vec![check]));
            }
            Command::Pause(client) => {
                let now_ms = self.driver.now_ms();
                if !self.client_mut(client)?.pause(now_ms) {
                    return Err(format!("{client} is already paused: resume it first"));
                }
            }
            Command::Resume(client) => self.resume(client)?,
            Command::SetClock(client, offset_ms) => {
                let now_ms = self.driver.now_ms();
                self.client_mut(client)?.set_clock(now_ms, *offset_ms);
            }
            Command::Message(client, fault) => self.client_mut(client)?.set_fault(*fault),
            Command::Wait(ms) => self.sleep(*ms).await,
            Command::WaitExpiry(lease) => {
                let until_ms = self.expiries_ms.get(lease).copied();
                let until_ms =
                    until_ms.ok_or("the lease has never been granted: acquire it first")?;
                let until_ms = until_ms + EXPIRY_MARGIN_MS;
                self.sleep(until_ms.saturating_sub(self.driver.now_ms())).await;
            }
            Command::Note(text) => {
                self.remark(TraceKind::noted(text.clone()));
                self.flush(None).await?;
            }
        }
        Ok((None, None, Vec::new()))
    }

    async fn act(
        &mut self,
        client: &Label,
        act: &Act,
        start: bool,
    ) -> Result<Option<Outcome>, String> {
        if self.client_mut(client)?.paused_since_ms().is_some() {
            return Err(format!("{client} is paused: resume it first"));
        }
        self.flush(Some(client)).await?;
        if let Act::Check { lease, by_stopwatch } = act {
            let now_ms = self.driver.now_ms();
            return Ok(Some(self.client_mut(client)?.check(now_ms, lease, *by_stopwatch)));
        }
        if let Act::Through { gateway, act } = act {
            if !self.has_route(client, gateway).await? {
                return Ok(Some(self.turn_back(client, gateway)?));
            }
            return Box::pin(self.act(client, act, start)).await;
        }
        if let Act::Redlock { ttl_ms } = act {
            return self.redlock(client, *ttl_ms).await.map(Some);
        }
        if let Act::Elect { lease, ttl_ms, waits } = act {
            return self.elect(client, lease, *ttl_ms, *waits).await.map(Some);
        }
        let id = self.send(client, act)?;
        if start {
            return Ok(None);
        }
        let sent_at_ms = self.driver.now_ms();
        let mut outcome = self.landing(id).await?;
        if !matches!(act, Act::Run { .. }) {
            self.pace.note(self.driver.now_ms().saturating_sub(sent_at_ms));
        }
        let polls = matches!(act, Act::Acquire { poll: true, .. });
        while polls && outcome.word() == "queued" {
            self.sleep(POLL_MS).await;
            let id = self.send(client, act)?;
            outcome = self.landing(id).await?;
        }
        Ok(Some(outcome))
    }

    fn send(&mut self, client: &Label, act: &Act) -> Result<u64, String> {
        let desk = self.desk(client)?;
        let (to, request) = desk.request(act)?.ok_or("this command is not a request")?;
        self.send_request(client, to, request)
    }

    fn send_request(
        &mut self,
        client: &Label,
        to: NodeId,
        request: Request,
    ) -> Result<u64, String> {
        let now_ms = self.driver.now_ms();
        let mut sent = self.client_mut(client)?.send(now_ms, to, request);
        sent.envelope.events.splice(0..0, self.remarks.iter().cloned());
        self.n_flights += 1;
        let flight = Flight::new(self.n_flights, client.clone(), sent, &self.driver);
        self.flights.push(flight);
        Ok(self.n_flights)
    }

    async fn finish(&mut self, client: &Label) -> Result<Outcome, String> {
        if self.client_mut(client)?.paused_since_ms().is_some() {
            return Err(format!("{client} is paused and cannot read a response: resume it first"));
        }
        let oldest = self.flights.iter().find(|flight| flight.client == *client);
        let id = oldest.map(|flight| flight.id);
        let id = id.ok_or_else(|| {
            format!("{client} has no request in progress: first use start {client} write …")
        })?;
        self.landing(id).await
    }

    fn resume(&mut self, client: &Label) -> Result<(), String> {
        let now_ms = self.driver.now_ms();
        let resumed = self.client_mut(client)?;
        if !resumed.resume(now_ms) {
            return Err(format!("{client} is not paused: pause it first"));
        }
        for flight in self.flights.iter_mut().filter(|flight| flight.client == *client) {
            if let (Some(answer), Some(client)) =
                (flight.held.take(), self.clients.get_mut(&flight.client))
            {
                flight.landed = Some(Ok(client.receive(now_ms, &flight.sent, answer)));
            }
        }
        Ok(())
    }

    fn desk(&self, client: &Label) -> Result<Desk<'_>, String> {
        let client = self.clients.get(client).ok_or_else(|| format!("{client} is not a client"))?;
        Ok(Desk {
            cast: &self.script.cast,
            clients: &self.clients,
            client,
            pace: &self.pace,
            now_ms: self.driver.now_ms(),
        })
    }

    fn number(&self, value: &crate::script::Value) -> Result<i64, String> {
        let client = self.clients.keys().next().ok_or("the script has no clients")?;
        self.desk(client)?.number(value)
    }

    fn client_mut(&mut self, name: &Label) -> Result<&mut Client, String> {
        self.clients.get_mut(name).ok_or_else(|| format!("{name} is not a client"))
    }

    async fn sleep(&mut self, ms: u64) {
        let driver = Rc::clone(&self.driver);
        self.meanwhile(driver.sleep(ms)).await;
    }

    /// Waits for the future, and lets what is in flight land meanwhile.
    async fn meanwhile<T>(&mut self, future: impl Future<Output = T>) -> T {
        let mut future = pin!(future);
        poll_fn(|context| {
            loop {
                if let Poll::Ready(done) = future.as_mut().poll(context) {
                    return Poll::Ready(done);
                }
                self.poll_flights(context);
                if !self.driver.idle() {
                    return Poll::Pending;
                }
            }
        })
        .await
    }

    /// Waits until this flight has landed.
    async fn landing(&mut self, id: u64) -> Result<Outcome, String> {
        poll_fn(|context| {
            loop {
                self.poll_flights(context);
                let index = self.flights.iter().position(|flight| flight.id == id);
                let Some(index) = index else {
                    return Poll::Ready(Err("this request is no longer in progress".to_owned()));
                };
                if let Some(outcome) = self.flights[index].landed.take() {
                    self.flights.remove(index);
                    return Poll::Ready(outcome.map_err(|error| error.0));
                }
                if !self.driver.idle() {
                    return Poll::Pending;
                }
            }
        })
        .await
    }

    fn poll_flights(&mut self, context: &mut Context<'_>) {
        for flight in &mut self.flights {
            let Some(answer) = flight.poll(context) else { continue };
            let Some(client) = self.clients.get_mut(&flight.client) else { continue };
            let answer = match answer {
                Ok(answer) => answer,
                Err(error) => {
                    flight.landed = Some(Err(error));
                    continue;
                }
            };
            let now_ms = self.driver.now_ms();
            if let Some(Answer::Reply { reply, .. }) = &answer {
                client.reported(flight.told());
                self.remarks.retain(|remark| !flight.sent.envelope.events.contains(remark));
                if let Reply::Lease(LeaseReply::Granted { ttl_ms, .. }) = reply
                    && let NodeId::Object(_, lease) = &flight.sent.to
                {
                    self.expiries_ms.insert(lease.clone(), now_ms + ttl_ms);
                }
            }
            if client.paused_since_ms().is_some() {
                flight.held = Some(answer);
            } else {
                flight.landed = Some(Ok(client.receive(now_ms, &flight.sent, answer)));
            }
        }
    }
}

type Performed = (Option<Outcome>, Option<ControlReply>, Vec<Check>);
