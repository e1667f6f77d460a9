//! The simulator's driver: an in-memory lab with a virtual clock.
//!
//! The golden tests always use it. The front end uses it, labeled as simulated, when there is no
//! server. Messages have a fixed one-way latency by default.
//!
//! Invariant: runs are deterministic. The same script produces a byte-identical log.

use std::cell::{Cell, Ref, RefCell};
use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::World;
use protocol::trace::TraceEvent;

use crate::driver::{Answer, Driver, DriverError};

/// The default one-way message latency.
pub const LATENCY_MS: u64 = 12;

/// A [`Driver`] for an in-memory lab.
pub struct SimDriver {
    world: RefCell<World>,
    wakeups_ms: RefCell<BTreeSet<u64>>,
    latency_ms: Rc<dyn Fn() -> u64>,
    /// Whether a latency was set, to stand in for a real connection.
    has_network: bool,
    /// How many more times the clock may advance.
    n_ticks_left: Cell<u64>,
}

impl SimDriver {
    /// Creates an empty lab whose clock starts at `start_ms`. New objects use the preset's rules.
    pub fn new(start_ms: u64, preset: Preset) -> Self {
        Self {
            world: RefCell::new(World::new(start_ms, preset)),
            wakeups_ms: RefCell::default(),
            latency_ms: Rc::new(|| LATENCY_MS),
            has_network: false,
            n_ticks_left: Cell::new(u64::MAX),
        }
    }

    /// Sets the one-way latency between clients and objects. The runner then lengthens short TTLs, as
    /// it does on a real connection.
    pub fn with_latency_ms(mut self, latency_ms: u64) -> Self {
        self.latency_ms = Rc::new(move || latency_ms);
        self.has_network = true;
        self
    }

    /// Stops the clock after it has advanced `n_ticks` times. The runner's futures then stay pending,
    /// so a script that waits while alarms keep firing cannot run forever.
    pub fn with_tick_limit(self, n_ticks: u64) -> Self {
        self.n_ticks_left.set(n_ticks);
        self
    }

    /// Calls `latency_ms` for every request, response and message between objects. The runner then
    /// lengthens short TTLs, as it does on a real connection.
    pub fn with_jitter(mut self, latency_ms: impl Fn() -> u64 + 'static) -> Self {
        self.latency_ms = Rc::new(latency_ms);
        self.has_network = true;
        let shared = Rc::clone(&self.latency_ms);
        self.world.get_mut().set_latency(move || shared());
        self
    }

    /// The simulated lab, for inspecting tables and records. Do not hold it across an `await`.
    pub fn world(&self) -> Ref<'_, World> {
        self.world.borrow()
    }
}

impl Driver for SimDriver {
    fn now_ms(&self) -> u64 {
        self.world.borrow().now_ms()
    }

    async fn sleep(&self, ms: u64) {
        let until_ms = self.now_ms() + ms;
        self.wakeups_ms.borrow_mut().insert(until_ms);
        poll_fn(|_| if self.now_ms() < until_ms { Poll::Pending } else { Poll::Ready(()) }).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        // The Worker rejects an invalid request with status 400.
        if let Some(problem) = request.problem() {
            return Err(DriverError(problem));
        }
        self.sleep((self.latency_ms)()).await;
        let ticket = self.world.borrow_mut().submit(to, envelope, request.clone());
        let answer =
            poll_fn(|_| self.world.borrow().answer(ticket).map_or(Poll::Pending, Poll::Ready));
        let answer = answer.await;
        self.sleep((self.latency_ms)()).await;
        Ok(answer)
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        let result = self.world.borrow_mut().control(to, control.clone());
        result.map_err(|error| DriverError(error.0))
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        self.world.borrow_mut().hold_time(to, request).map_err(|error| DriverError(error.0))
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.world.borrow_mut().report(events);
        Ok(())
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        let world = self.world.borrow();
        let log = world.log();
        Ok(log[log.partition_point(|event| event.seq <= seq)..].to_vec())
    }

    fn normal_rtt_ms(&self) -> u64 {
        if self.has_network { 0 } else { u64::MAX }
    }

    /// Advances the clock to the next wakeup or scheduled event.
    fn idle(&self) -> bool {
        let mut world = self.world.borrow_mut();
        let mut wakeups_ms = self.wakeups_ms.borrow_mut();
        *wakeups_ms = wakeups_ms.split_off(&(world.now_ms() + 1));
        let next_ms =
            [wakeups_ms.first().copied(), world.next_event_ms()].into_iter().flatten().min();
        let Some(next_ms) = next_ms.filter(|_| self.n_ticks_left.get() > 0) else { return false };
        self.n_ticks_left.update(|n| n - 1);
        world.advance_to(next_ms);
        true
    }
}

/// Runs one of the runner's futures to completion. The simulator does no I/O and advances its own
/// clock, so a single poll is enough.
///
/// # Panics
/// If the future waits for something that can no longer happen.
pub fn block_on<F: Future>(future: F) -> F::Output {
    let mut future = pin!(future);
    match future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => output,
        Poll::Pending => panic!("the script waits for something that can no longer happen"),
    }
}
