//! Executes a script through a driver, one step at a time or to the end.
//!
//! ```
//! use std::rc::Rc;
//! use script::{runner::Runner, sim_driver::{SimDriver, block_on}};
//! use protocol::rules::Preset;
//!
//! let script = script::parse("clients A\nlease orders\nstep one \"A asks\"\nA acquire orders ttl=1s\n-> granted token=1")?;
//! let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
//! let mut runner = Runner::new(script, "", driver);
//! let report = block_on(runner.run_step())?.expect("there is a step");
//! assert!(report.is_as_expected());
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! Invariant: all outcomes come from the objects. The runner only sends requests, waits and checks
//! assertions. A failed assertion is reported and does not stop the run.
//!
//! The start of each step is logged before its first command, so a run can resume after a page
//! reload ([`Runner::restore`]).

pub mod recording;
mod checks;
pub mod delivery;
mod connections;
mod elector;
mod ending;
pub mod experiment;
mod expiry;
mod flight;
mod gateway;
mod held_delays;
mod held_requests;
mod held_time;
mod idle;
mod injected;
mod job;
mod manual;
mod new_nodes;
mod objects;
mod polling;
mod step_id;
mod step_title;
mod ttl_scaling;
pub(crate) mod watchdog;
mod redlock;
mod report;
pub(crate) mod request;
mod log;
mod logging;

use std::rc::Rc;

use protocol::control::{ControlReply, OutboxAction};
use protocol::ids::{Label, Name, NodeId};
use protocol::object::Request;
use protocol::sorted::SortedMap;
use protocol::trace::{Code, Marker, TraceEvent, TraceKind};

use crate::answer::answer;
use crate::client::{Client, Outcome};
use crate::driver::{Driver, DriverError};
use crate::{ClientCommand, Command, Line, ObjectCommand, Script, ScriptError, Step};

pub use checks::Check;
pub use report::{CommandReport, RunError, StepReport};
pub use request::NO_LEASE;

use delivery::HeldMessage;
use flight::InFlightRequest;
use held_time::HeldTime;
use log::Log;
use recording::Recording;
use request::RequestContext;
use ttl_scaling::TtlScaler;
use watchdog::Watchdog;

/// The polling interval of a client that is queued for a lease.
const POLL_MS: u64 = 150;

/// A running script and the state of its clients.
pub struct Runner<D> {
    script: Script,
    variant: String,
    driver: Rc<D>,
    clients: SortedMap<Label, Client>,
    in_flight: Vec<InFlightRequest>,
    /// The number of requests sent so far, which is also the ID of the latest one.
    n_sent: u64,
    /// When each lease or lock expires, by the driver's clock.
    expiries_ms: SortedMap<Name, u64>,
    scaler: TtlScaler,
    /// `Some` once a script that holds time has been set up.
    held: Option<HeldTime>,
    watchdogs: Vec<Watchdog>,
    /// The objects that have been given a delay since they were last healed.
    delayed_objects: Vec<NodeId>,
    log: Log,
    lab_seq: u64,
    /// The runner's own events that may not be logged yet. They piggyback on the next request.
    lab_events: Vec<TraceEvent>,
    next_step: usize,
    is_set_up: bool,
    has_lost_job: bool,
    /// Whether the current command came from the user and not from the script.
    is_manual: bool,
    /// `Some` while manual commands are being recorded into the script.
    recording: Option<Recording>,
    /// What the user did to held messages that the script may still refer to.
    manual_actions: Vec<(OutboxAction, HeldMessage)>,
}

impl<D: Driver + 'static> Runner<D> {
    /// Creates a runner for `variant` in a new lab. The lab's objects must start with the variant's
    /// preset ([`Script::preset`]). A script without variants has the variant `""`.
    pub fn new(script: Script, variant: &str, driver: Rc<D>) -> Self {
        let now_ms = driver.now_ms();
        let clients = script.declarations.clients.iter();
        let clients = clients.map(|name| {
            (name.clone(), Client::new(name.clone(), now_ms).with_value_names(&script.declarations))
        });
        Self {
            variant: variant.to_owned(),
            clients: clients.collect(),
            in_flight: Vec::new(),
            n_sent: 0,
            expiries_ms: SortedMap::new(),
            scaler: TtlScaler::new(driver.normal_rtt_ms()),
            held: None,
            watchdogs: Watchdog::of_jobs(&script, variant),
            delayed_objects: Vec::new(),
            log: Log::new(script.judge(variant)),
            lab_seq: now_ms * 1_000,
            lab_events: Vec::new(),
            next_step: 0,
            is_set_up: false,
            has_lost_job: false,
            is_manual: false,
            recording: None,
            manual_actions: Vec::new(),
            script,
            driver,
        }
    }

    /// Resumes a run from the end of `log`, in the variant and on the time that the log records. A job
    /// that can't take its logged steps, as in a log of an earlier release, [is lost](Self::has_lost_job).
    pub fn restore(script: Script, driver: Rc<D>, log: &[TraceEvent]) -> Self {
        let chosen = log.iter().rev().find_map(|event| match event.kind.marker()? {
            Marker::Variant(id) => Some(id.as_str()),
            _ => None,
        });
        let variant = chosen.unwrap_or(script.default_variant()).to_owned();
        let mut runner = Self::new(script, &variant, driver);
        let now_ms = runner.driver.now_ms();
        for (name, client) in runner.clients.iter_mut() {
            let job = runner.script.interpreter(&variant, name.as_str());
            match Client::restore(name.clone(), job, now_ms, log) {
                Some(restored) => *client = restored.with_value_names(&runner.script.declarations),
                None => runner.has_lost_job = true,
            }
        }
        let mut offsets_ms = SortedMap::new();
        for event in log {
            match &event.kind {
                TraceKind::ClockSet { offset_ms } if event.node.is_client() => {
                    offsets_ms.insert(&event.node, *offset_ms);
                }
                TraceKind::BeliefGained { lease: NodeId::Object(_, lease), until_ms, .. } => {
                    let offset_ms = offsets_ms.get(&event.node).copied().unwrap_or(0);
                    // The client counts the TTL from its send time. The authority starts later.
                    let until_ms = until_ms.saturating_add_signed(-offset_ms) + 250;
                    runner.expiries_ms.insert(lease.clone(), until_ms);
                }
                TraceKind::FaultsSet { in_force: faults, .. } => {
                    runner.note_faults(&event.node, faults);
                }
                TraceKind::Locked { ttl_ms, .. } if let NodeId::Object(_, server) = &event.node => {
                    runner.expiries_ms.insert(server.clone(), event.at_ms + ttl_ms + 250);
                }
                TraceKind::MajorityGained { until_ms, .. } => {
                    runner.set_lock_expiry(until_ms + 250);
                }
                _ => {}
            }
        }
        // A log from an earlier release may contain steps that the script no longer has.
        let position = |id: &str| runner.script.steps.iter().position(|step| step.id == id);
        let last = log.iter().rev().filter_map(|event| event.kind.step()).find_map(position);
        runner.next_step = last.map_or(0, |index| index + 1);
        // Setup may have been interrupted, so rerun it if it sends requests and no step has begun.
        // That is safe: an account that is already open just reports it.
        let is_client_command = |line: &Line| matches!(line.command, Command::Client { .. });
        let setup = runner.script.setup_with_default_rules(&variant).unwrap_or_default();
        let has_begun = log.iter().any(|event| matches!(event.kind, TraceKind::JobMoved { .. }));
        let may_be_incomplete = last.is_none() && !has_begun && setup.iter().any(is_client_command);
        runner.is_set_up = chosen.is_some() && !may_be_incomplete;
        runner.scaler.restore(log, injected::shortest_delay_ms(&runner.script, log));
        runner.held = HeldTime::restore(log);
        runner.restore_watchdogs();
        runner.log.extend(log.iter().cloned());
        runner
    }

    /// Whether a client's place in its job could not be restored. The run then needs a new lab.
    pub fn has_lost_job(&self) -> bool {
        self.has_lost_job
    }

    /// The script.
    pub fn script(&self) -> &Script {
        &self.script
    }

    /// The ID of the running variant, or an empty string if the script has no variants.
    pub fn variant(&self) -> &str {
        &self.variant
    }

    /// The clients, ordered by name.
    pub fn clients(&self) -> impl Iterator<Item = &Client> {
        self.clients.values()
    }

    /// The next step, or `None` at the end of the script.
    pub fn next_step(&self) -> Option<&Step> {
        let rest = self.script.steps.get(self.next_step..)?;
        rest.iter().find(|step| step.only.includes(&self.variant))
    }

    /// Starts the next step without its commands, so that [`Self::perform`] can run others instead.
    /// Returns `None` at the end of the script.
    pub async fn enter_next_step(&mut self) -> Result<Option<Step>, RunError> {
        self.ensure_set_up().await?;
        let Some(step) = self.next_step().cloned() else { return Ok(None) };
        self.queue_lab_event(step_id::step_marker(&step.id));
        let index = self.script.steps.iter().position(|candidate| candidate.id == step.id);
        self.next_step = index.map_or(self.script.steps.len(), |index| index + 1);
        Ok(Some(step))
    }

    /// Runs the next step. Returns `None` at the end of the script.
    pub async fn run_step(&mut self) -> Result<Option<StepReport>, RunError> {
        let this_step = self.next_step;
        let Some(step) = self.enter_next_step().await? else { return Ok(None) };
        let n_sent = self.n_sent;
        let performed = self.perform_all(&step.lines).await;
        if performed.is_err() && !self.has_begun(&step.id, n_sent).await {
            self.lab_events.clear();
            self.next_step = this_step;
        }
        let commands = performed?;
        let failed = |problem| RunError { line: step.number, command: step.id.clone(), problem };
        self.log_end().await.map_err(failed)?;
        let mut report = StepReport { step: step.id.clone(), commands, answer: None };
        if let Some(predict) = step.prediction(&self.variant) {
            self.read_log().await.map_err(failed)?;
            report.answer = answer(predict, self.log.iter().rev());
        }
        Ok(Some(report))
    }

    /// Whether a failed step reached the lab. If not, it remains the next step. If the log is
    /// unavailable, a step that sent a request counts as begun, since it may have taken effect.
    async fn has_begun(&mut self, step: &str, n_sent: u64) -> bool {
        if self.lab_events.is_empty() {
            return true;
        }
        self.n_sent != n_sent
            && (self.read_log().await.is_err()
                || self.log.iter().any(|event| event.kind.step() == Some(step)))
    }

    /// Runs all remaining steps.
    pub async fn run_to_end(&mut self) -> Result<Vec<StepReport>, RunError> {
        let mut reports = Vec::new();
        while let Some(report) = self.run_step().await? {
            reports.push(report);
        }
        Ok(reports)
    }

    /// Waits for an in-flight request to complete, then flushes client events to the log. Call it
    /// between steps, when nothing else polls for responses.
    ///
    /// This method is cancel safe: unreported events are sent with the next request or flush.
    pub async fn listen(&mut self) -> Result<(), DriverError> {
        let n_completed = self.n_completed();
        self.poll_until(|runner| runner.n_completed() > n_completed).await;
        self.flush(None).await
    }

    /// Lets `ms` of real time pass, as a reader does between steps. Held clocks do not move.
    pub async fn idle(&mut self, ms: u64) -> Result<(), DriverError> {
        self.sleep(ms).await;
        self.flush(None).await
    }

    fn n_completed(&self) -> usize {
        self.in_flight.iter().filter(|pending| pending.outcome.is_some()).count()
    }

    /// Logs the variant and runs the commands before the first step, unless that is done.
    pub async fn ensure_set_up(&mut self) -> Result<(), RunError> {
        if self.is_set_up {
            return Ok(());
        }
        if let Some(ScriptError { line, text, problem }) = self.script.ambiguity(&self.variant) {
            return Err(RunError { line, command: text, problem });
        }
        let mut setup = self.setup_lines().map_err(|problem| RunError {
            line: 0,
            command: "model".to_owned(),
            problem,
        })?;
        self.queue_lab_event(TraceKind::variant_chosen(&self.variant));
        for (key, names) in self.script.declarations.values.clone() {
            self.queue_lab_event(TraceKind::ValuesNamed { key, names });
        }
        for rule in Vec::from_iter(self.script.stated_rules(&self.variant).cloned()) {
            self.queue_lab_event(TraceKind::RuleStated { rule });
        }
        // Skip rules that equal the preset: each would cost two requests and two rows per object.
        let preset_rules = ObjectCommand::Rules(self.script.preset(&self.variant).into());
        // After another change to the object's rules, the preset undoes that change and must run.
        let mut changed = Vec::new();
        setup.retain(|line| match &line.command {
            Command::Object(object, action) if *action == preset_rules => changed.contains(object),
            Command::Object(object, ObjectCommand::Rules(_))
                if line.only.includes(&self.variant) =>
            {
                changed.push(object.clone());
                true
            }
            _ => true,
        });
        let (began_ms, n_round_trips) = (self.driver.now_ms(), setup.len() as u64 + 1);
        let performed = match self.begin_held_time().await {
            Ok(()) => self.perform_all(&setup).await,
            Err(problem) => Err(RunError { line: 0, command: "time held".to_owned(), problem }),
        };
        if performed.is_err() {
            self.lab_events.clear();
        }
        performed?;
        // Waits and injected delays say nothing about the connection.
        let takes_time = |line: &Line| {
            matches!(
                line.command,
                Command::Wait(_)
                    | Command::WaitExpiry(_)
                    | Command::WaitField { .. }
                    | Command::Message(..)
            )
        };
        if self.delayed_objects.is_empty() && !setup.iter().any(takes_time) {
            self.scaler.record_rtt(self.driver.now_ms().saturating_sub(began_ms) / n_round_trips);
        }
        self.is_set_up = true;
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
        let result = self.perform_command(&line.command).await;
        let (outcome, control, mut checks) =
            result.map_err(|problem| RunError::at(line, problem))?;
        for check in &mut checks {
            check.line = line.number;
        }
        for expected in line.replies.iter().filter(|reply| reply.only.includes(&self.variant)) {
            let (declarations, number) =
                (&self.script.declarations, |value: &_| self.number(value));
            checks.push(checks::check_reply(declarations, expected, outcome.as_ref(), number));
        }
        let command = line.command.to_string();
        Ok(CommandReport { line: line.number, command, outcome, control, checks })
    }

    async fn perform_command(&mut self, command: &Command) -> Result<CommandResult, String> {
        if self.start_watchdog(command) {
            return Ok((None, None, Vec::new()));
        }
        // Client commands need no flush here: their events are reported with a later command.
        let is_client_command = matches!(
            command,
            Command::Client { .. }
                | Command::Job(..)
                | Command::Pause(_)
                | Command::Resume(_)
                | Command::SetClock(..)
                | Command::Message(..)
        );
        if !is_client_command {
            self.flush(None).await?;
        }
        match command {
            Command::Client { client, action, start } => {
                let outcome = self.run_client_command(client, action, *start).await?;
                return Ok((outcome, None, Vec::new()));
            }
            Command::Job(client, command) => {
                return Ok((self.run_job(client, command).await?, None, Vec::new()));
            }
            Command::Finish(client) => {
                let outcome = self.finish(client).await?;
                return Ok((Some(outcome), None, Vec::new()));
            }
            Command::Object(object, ObjectCommand::Waiting { action, message, to, nth }) => {
                let selector = (message.as_str(), to.as_ref(), *nth);
                let reply = self.act_on_held(object, *action, selector).await?;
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
            Command::Object(object, action) => {
                let mut control = objects::to_control(action)?;
                self.sync_clock(object).await?;
                self.prepare_control(object, &mut control);
                let driver = Rc::clone(&self.driver);
                let reply = self.while_polling(driver.control(object, &control)).await?;
                if matches!(action, ObjectCommand::Restart | ObjectCommand::Heal) {
                    self.close_connections(None).await?;
                }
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
                let (now_ms, offset_ms) = (self.driver.now_ms(), self.stretch_offset(*offset_ms));
                self.client_mut(client)?.set_clock(now_ms, offset_ms);
            }
            Command::Message(client, fault) => {
                let fault = self.stretch_fault(*fault);
                self.client_mut(client)?.set_fault(fault);
            }
            Command::DeliverRequest(client, nth) => self.deliver_request(client, *nth).await?,
            Command::DropHeldRequest(client, nth) => self.drop_held_request(client, *nth).await?,
            Command::Evict(cache, key) => self.evict(cache, key).await?,
            Command::Wait(ms) => self.wait(*ms).await?,
            Command::WaitExpiry(lease) => self.wait_for_expiry(lease).await?,
            Command::Note(text) => {
                self.queue_lab_event(TraceKind::user_note(text));
                self.flush(None).await?;
            }
        }
        Ok((None, None, Vec::new()))
    }

    async fn run_client_command(
        &mut self,
        client: &Label,
        action: &ClientCommand,
        start: bool,
    ) -> Result<Option<Outcome>, String> {
        if self.is_paused(client)? {
            return Err(format!("{client} is paused: resume it first"));
        }
        self.flush(Some(client)).await?;
        if let ClientCommand::Check { lease, is_monotonic } = action {
            let now_ms = self.driver.now_ms();
            return Ok(Some(self.client_mut(client)?.check(now_ms, lease, *is_monotonic)));
        }
        if let ClientCommand::Through { gateway, action } = action {
            if !self.has_route(client, gateway).await? {
                return Ok(Some(Outcome::NoRoute));
            }
            return Box::pin(self.run_client_command(client, action, start)).await;
        }
        if let ClientCommand::Redlock { ttl_ms } = action {
            return self.redlock(client, *ttl_ms).await.map(Some);
        }
        if let ClientCommand::Elect { lease, ttl_ms, waits } = action {
            return self.elect(client, lease, *ttl_ms, *waits).await.map(Some);
        }
        self.check_request(client, action).await?;
        let is_disturbed = self.disturbs(client, action);
        let context = self.request_context(client, (!is_disturbed).then_some(&self.scaler))?;
        let (to, mut request) = context.request(action)?.ok_or("this command is not a request")?;
        if let ClientCommand::Acquire { request: Some(id), ttl_ms, .. } = action
            && let Request::Acquire(acquire) = &mut request
        {
            acquire.ttl_ms = self.scaler.first_ttl(id, *ttl_ms, acquire.ttl_ms);
        }
        self.sync_clock(&to).await?;
        let id = self.send_request(client, to.clone(), request.clone())?;
        if start {
            return Ok(None);
        }
        let sent_at_ms = self.driver.now_ms();
        let mut outcome = self.await_response(id).await?;
        if !is_disturbed && !matches!(action, ClientCommand::Run { .. }) {
            self.scaler.record_rtt(self.driver.now_ms().saturating_sub(sent_at_ms));
        }
        let polls = matches!(action, ClientCommand::Acquire { poll: true, .. });
        while polls && outcome.code() == Code::Queued {
            let deadline_ms = self.held_deadline_ms(&to).await?;
            self.back_off(deadline_ms, POLL_MS).await?;
            let id = self.send_request(client, to.clone(), request.clone())?;
            outcome = self.await_response(id).await?;
        }
        Ok(Some(outcome))
    }

    /// Builds the request without sending it. Only a client that lacks a token needs the log, which
    /// says whether its resource checks tokens, so the log is read only after a failure.
    async fn check_request(
        &mut self,
        client: &Label,
        action: &ClientCommand,
    ) -> Result<Option<(NodeId, Request)>, String> {
        if let Ok(request) = self.request_context(client, None)?.request(action) {
            return Ok(request);
        }
        self.read_log().await?;
        self.request_context(client, None)?.request(action)
    }

    fn send_request(
        &mut self,
        client: &Label,
        to: NodeId,
        request: Request,
    ) -> Result<u64, String> {
        let now_ms = self.driver.now_ms();
        let mut sent = self.client_mut(client)?.send(now_ms, to, request);
        sent.envelope.events.splice(0..0, self.lab_events.iter().cloned());
        self.n_sent += 1;
        let delay = self.held.as_mut().map(|held| held.faults.delay(held.now_ms, &sent));
        let pending = InFlightRequest::new(self.n_sent, client.clone(), sent, delay, &self.driver);
        self.in_flight.push(pending);
        Ok(self.n_sent)
    }

    async fn finish(&mut self, client: &Label) -> Result<Outcome, String> {
        let id = self.oldest_request(client)?;
        self.await_response(id).await
    }

    /// The ID of the request whose response `finish` reads.
    fn oldest_request(&mut self, client: &Label) -> Result<u64, String> {
        if self.is_paused(client)? {
            return Err(format!("{client} is paused and cannot read a response: resume it first"));
        }
        let oldest = self.in_flight.iter().find(|pending| pending.client == *client);
        oldest.map(|pending| pending.id).ok_or_else(|| {
            format!("{client} has no request in progress: first use start {client} write …")
        })
    }

    fn is_paused(&mut self, client: &Label) -> Result<bool, String> {
        Ok(self.client_mut(client)?.paused_since_ms().is_some())
    }

    fn resume(&mut self, client: &Label) -> Result<(), String> {
        let now_ms = self.driver.now_ms();
        let resumed = self.client_mut(client)?;
        if !resumed.resume(now_ms) {
            return Err(format!("{client} is not paused: pause it first"));
        }
        for pending in self.in_flight.iter_mut().filter(|pending| pending.client == *client) {
            if let (Some(answer), Some(client)) =
                (pending.buffered.take(), self.clients.get_mut(&pending.client))
            {
                pending.outcome = Some(Ok(client.receive(now_ms, &pending.sent, answer)));
            }
        }
        Ok(())
    }

    fn request_context<'a>(
        &'a self,
        client: &Label,
        scaler: Option<&'a TtlScaler>,
    ) -> Result<RequestContext<'a>, String> {
        let client = self.clients.get(client).ok_or_else(|| format!("{client} is not a client"))?;
        Ok(RequestContext {
            declarations: &self.script.declarations,
            clients: &self.clients,
            client,
            log: &self.log,
            scaler,
            now_ms: self.driver.now_ms(),
            holds_time: self.held.is_some(),
        })
    }

    fn number(&self, value: &crate::Value) -> Result<i64, String> {
        let client = self.clients.keys().next().ok_or("the script has no clients")?;
        self.request_context(client, None)?.number(value)
    }

    fn client_mut(&mut self, name: &Label) -> Result<&mut Client, String> {
        self.clients.get_mut(name).ok_or_else(|| format!("{name} is not a client"))
    }
}

/// A command's client outcome, control reply and assertion results.
type CommandResult = (Option<Outcome>, Option<ControlReply>, Vec<Check>);
