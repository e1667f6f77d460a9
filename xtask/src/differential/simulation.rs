//! A simulated run that advances one step at a time, and rejects steps that block or fail.

use std::cell::Cell;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::trace::TraceEvent;
use script::driver::{Answer, Driver, DriverError};
use script::runner::Runner;
use script::runner::delivery::{HeldMessage, held_messages};
use script::sim_driver::SimDriver;
use script::{Command, Script};

use super::observe::{CommandResult, State, perform};
use super::random::Random;

const START_MS: u64 = 1_800_000_000_000;
/// A step lasts until nothing is due this soon, which covers the outbox's resend after a crash.
const QUIET_MS: u64 = 1_500;
/// A step that needs more pauses has started a timer that keeps repeating.
const PAUSES_MAX: u32 = 12;

/// The timing of a simulated run.
#[derive(Clone, Copy)]
pub(super) struct Schedule {
    seed: u64,
    /// Each message takes a random time below this.
    latency_ms: u64,
    /// A command that takes longer is rejected.
    command_ms: u64,
    /// The pause after each step.
    pause_ms: u64,
}

impl Schedule {
    /// No latency, and pauses so short that no long timer expires, such as a participant's
    /// retention period.
    pub(super) const FAST: Self = Self { seed: 0, latency_ms: 1, command_ms: 1_200, pause_ms: 250 };

    /// An overloaded host that reorders messages.
    pub(super) const fn slow(seed: u64) -> Self {
        Self { seed, latency_ms: 250, command_ms: 12_000, pause_ms: 6_000 }
    }
}

pub(super) struct Simulation {
    schedule: Schedule,
    driver: Rc<BoundedDriver>,
    runner: Runner<BoundedDriver>,
    pub(super) state: State,
}

impl Simulation {
    pub(super) fn new(declarations: &Script, preset: Preset, schedule: Schedule) -> Self {
        let random = Random::new(schedule.seed);
        let inner =
            SimDriver::new(START_MS, preset).with_jitter(move || random.below(schedule.latency_ms));
        let driver = Rc::new(BoundedDriver { inner, deadline_ms: Cell::new(0) });
        let runner = Runner::new(declarations.clone(), "", Rc::clone(&driver));
        Self { schedule, driver, runner, state: State::default() }
    }

    pub(super) fn schedule(&self) -> Schedule {
        self.schedule
    }

    pub(super) fn held_messages(&self) -> Vec<HeldMessage> {
        held_messages(self.driver.inner.world().log())
    }

    /// Runs a step and lets its effects finish. After `None`, this simulation must be discarded.
    pub(super) fn run(&mut self, commands: &[Command]) -> Option<Vec<CommandResult>> {
        let Schedule { command_ms, pause_ms, .. } = self.schedule;
        let results = commands.iter().map(|command| self.perform(command, command_ms));
        let results = results.collect::<Option<Vec<_>>>()?;
        (0..PAUSES_MAX).find(|_| {
            self.perform(&Command::Wait(pause_ms), u64::MAX).is_some() && self.is_quiet()
        })?;
        self.state.extend(&self.driver.inner.world().log()[self.state.last_seq() as usize..]);
        Some(results)
    }

    fn is_quiet(&self) -> bool {
        let world = self.driver.inner.world();
        world.next_event_ms().is_none_or(|at_ms| at_ms > world.now_ms() + QUIET_MS)
    }

    fn perform(&mut self, command: &Command, within_ms: u64) -> Option<CommandResult> {
        self.driver.deadline_ms.set(self.driver.now_ms().saturating_add(within_ms));
        let future = pin!(perform(&mut self.runner, &*self.driver, command));
        match future.poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(Ok(result)) if result.passes_checks && result.took_ms <= within_ms => {
                Some(result)
            }
            _ => None,
        }
    }
}

/// Stops the virtual clock at a deadline, because a command such as `elect … wait` may never end.
struct BoundedDriver {
    inner: SimDriver,
    deadline_ms: Cell<u64>,
}

impl Driver for BoundedDriver {
    fn now_ms(&self) -> u64 {
        self.inner.now_ms()
    }

    async fn sleep(&self, ms: u64) {
        self.inner.sleep(ms).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        self.inner.send(to, envelope, request).await
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        self.inner.control(to, control).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.inner.report(events).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.inner.log_after(seq).await
    }

    fn idle(&self) -> bool {
        self.now_ms() <= self.deadline_ms.get() && self.inner.idle()
    }
}
