//! A lab simulated in the browser, with the same state machines as the Durable Objects.
//!
//! It runs in real time and advances only on a call or a timer. In fast-forward mode the clock
//! jumps to each next event, so a script reaches the same result without waiting.

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::Poll;

use frontend_core::requests::exchange::Received;
use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use protocol::control::{Control, ControlReply, HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::Ticket;
use protocol::trace::TraceEvent;
use script::driver::Answer;

use super::log::EventLog;
use crate::browser::clock::Clock;
use crate::client::api::ObjectStatus;
use crate::client::traffic::Traffic;
use crate::notify::Notify;

/// Simulated one-way latency, so that a request and its response have different times.
const LATENCY_MS: u64 = 24;
/// The minimum timer delay. Events closer together than this are batched.
const TIMER_MIN_MS: u64 = 15;
/// A slower round trip means that the device is overloaded.
pub(super) const NORMAL_RTT_MS: u64 = 2 * (LATENCY_MS + TIMER_MIN_MS);
/// Limits on fast-forward, in simulated time and in ticks, so that a script cannot hang the page.
const FAST_FORWARD_MAX_MS: u64 = 3 * 3_600_000;
const FAST_FORWARD_MAX_TICKS: u32 = 5_000;

/// The simulator's interface. Dynamic dispatch keeps the implementation in its own chunk.
pub(crate) trait Simulator {
    /// Advances simulated time.
    fn advance_to(&mut self, now_ms: u64);
    /// The time of the next scheduled event.
    fn next_event_ms(&self) -> Option<u64>;
    /// Why the Worker would reject this request as invalid, if it would.
    fn problem(&self, request: &Request) -> Option<String>;
    /// Submits a request and returns a ticket for polling its response.
    fn submit(&mut self, to: &NodeId, envelope: &Envelope, request: &Request) -> Ticket;
    /// The response, if it is ready.
    fn answer(&self, ticket: Ticket) -> Option<Answer>;
    /// Applies a control command to an object.
    fn control(&mut self, to: &NodeId, control: &Control) -> Result<ControlReply, String>;
    /// Holds or advances an object's clock.
    fn hold_time(&mut self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, String>;
    /// Appends client events and notes to the log.
    fn report(&mut self, events: Vec<TraceEvent>);
    /// Serializes a response.
    fn capture(&self, answer: &Answer) -> Received;
    /// An object's alarm and memory.
    fn object_status(&self, node: &NodeId) -> ObjectStatus;
    /// The full event log.
    fn log(&self) -> &[TraceEvent];
}

/// Creates an empty simulator from a start time and a preset.
pub(crate) type SimulatorFactory = fn(u64, Preset) -> Box<dyn Simulator>;

/// A simulator and the timer that drives it.
pub(crate) struct SimulatedLab {
    simulator: RefCell<Box<dyn Simulator>>,
    pub(super) clock: Clock,
    pub(super) log: EventLog,
    pub(super) traffic: Traffic,
    alarm: RefCell<Option<Timeout>>,
    advanced: Notify,
    /// While fast-forwarding: the deadline and the remaining ticks.
    fast_forward: Cell<Option<(u64, u32)>>,
    /// The wake-up times of tasks that sleep during fast-forward.
    wakes_ms: RefCell<BTreeSet<u64>>,
    weak_self: Weak<Self>,
}

impl SimulatedLab {
    pub(super) fn new(make_lab: SimulatorFactory, preset: Preset) -> Rc<Self> {
        let clock = Clock::local();
        let simulator = RefCell::new(make_lab(clock.now_ms(), preset));
        let log = EventLog::default();
        log.set_streaming(true);
        let lab = Rc::new_cyclic(|weak_self| Self {
            simulator,
            clock,
            log,
            traffic: Traffic::default(),
            alarm: RefCell::default(),
            advanced: Notify::default(),
            fast_forward: Cell::new(None),
            wakes_ms: RefCell::default(),
            weak_self: weak_self.clone(),
        });
        lab.catch_up();
        lab
    }

    /// Advances to the current time, runs `work`, and publishes the resulting events.
    pub(super) fn with_simulator<T>(&self, work: impl FnOnce(&mut dyn Simulator) -> T) -> T {
        self.simulator.borrow_mut().advance_to(self.clock.now_ms());
        let result = work(&mut **self.simulator.borrow_mut());
        self.publish_and_schedule();
        result
    }

    /// Advances to the current time.
    pub(super) fn catch_up(&self) {
        self.simulator.borrow_mut().advance_to(self.clock.now_ms());
        self.publish_and_schedule();
    }

    /// Publishes new events and sets the timer for the next scheduled one.
    fn publish_and_schedule(&self) {
        let (new_events, next_ms) = {
            let simulator = self.simulator.borrow();
            let known = usize::try_from(self.log.last_seq()).unwrap_or(usize::MAX);
            let new_events = simulator.log().get(known..).unwrap_or_default().to_vec();
            (new_events, simulator.next_event_ms())
        };
        let alarm = next_ms.map(|at_ms| {
            let pause_ms = at_ms.saturating_sub(self.clock.now_ms()).max(TIMER_MIN_MS);
            // `setTimeout` accepts at most `i32::MAX`. A timer that fires early is set again.
            let pause_ms = i32::try_from(pause_ms).unwrap_or(i32::MAX).unsigned_abs();
            let weak_self = self.weak_self.clone();
            Timeout::new(pause_ms, move || {
                if let Some(lab) = weak_self.upgrade() {
                    lab.catch_up();
                }
            })
        });
        self.alarm.replace(alarm);
        self.log.append(new_events);
        self.advanced.notify_waiters();
    }

    pub(super) fn set_fast_forward(&self, enabled: bool) {
        self.fast_forward.set(
            enabled.then(|| (self.clock.now_ms() + FAST_FORWARD_MAX_MS, FAST_FORWARD_MAX_TICKS)),
        );
    }

    pub(super) fn is_fast_forwarding(&self) -> bool {
        self.fast_forward.get().is_some()
    }

    /// Jumps to the next event or wake-up. Returns `false` unless fast-forwarding.
    pub(super) fn idle(&self) -> bool {
        let Some((until_ms, n_ticks)) = self.fast_forward.get() else { return false };
        let now_ms = self.clock.now_ms();
        let due_ms = self.simulator.borrow().next_event_ms();
        let next_ms = take_next_ms(&mut self.wakes_ms.borrow_mut(), due_ms);
        match next_ms.filter(|next_ms| *next_ms <= until_ms && n_ticks > 0) {
            Some(next_ms) => {
                self.fast_forward.set(Some((until_ms, n_ticks - 1)));
                self.clock.skip(next_ms.saturating_sub(now_ms));
                self.catch_up();
            }
            // Sleeping tasks are polled once more and switch to real timers.
            None => self.fast_forward.set(None),
        }
        true
    }

    /// Sleeps by the lab's clock.
    pub(super) async fn sleep(&self, ms: u64) {
        let until_ms = self.clock.now_ms() + ms;
        let mut timer = None::<TimeoutFuture>;
        poll_fn(|context| {
            loop {
                let left_ms = until_ms.saturating_sub(self.clock.now_ms());
                if left_ms == 0 {
                    return Poll::Ready(());
                }
                if self.is_fast_forwarding() {
                    self.wakes_ms.borrow_mut().insert(until_ms);
                    return Poll::Pending;
                }
                let left_ms = i32::try_from(left_ms).unwrap_or(i32::MAX).unsigned_abs();
                let running = timer.get_or_insert_with(|| TimeoutFuture::new(left_ms));
                if Pin::new(running).poll(context).is_pending() {
                    return Poll::Pending;
                }
                timer = None;
            }
        })
        .await;
    }

    pub(crate) fn object_status(&self, node: &NodeId) -> ObjectStatus {
        self.simulator.borrow().object_status(node)
    }

    /// Sends a request and waits for the response. Fails if the request is invalid.
    pub(super) async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, String> {
        if let Some(problem) = self.simulator.borrow().problem(request) {
            return Err(problem);
        }
        let exchange = self.traffic.start(to, envelope, request);
        self.sleep(LATENCY_MS).await;
        let ticket = self.with_simulator(|simulator| simulator.submit(to, envelope, request));
        loop {
            let answer = self.simulator.borrow().answer(ticket);
            if let Some(answer) = answer {
                self.sleep(LATENCY_MS).await;
                self.traffic.finish(exchange, self.simulator.borrow().capture(&answer));
                return Ok(answer);
            }
            // Resolves immediately if the notifier is dropped.
            let _ = self.advanced.notified().await;
        }
    }
}

/// The time of the earliest wake-up or event. Removes the wake-ups up to that time.
///
/// The clock keeps running during fast-forward, so a wake-up may already be in the past. It still
/// comes first: its task has not run yet, and the next event may be a lease's expiry an hour away.
fn take_next_ms(wakes_ms: &mut BTreeSet<u64>, due_ms: Option<u64>) -> Option<u64> {
    let next_ms = [wakes_ms.first().copied(), due_ms].into_iter().flatten().min()?;
    *wakes_ms = wakes_ms.split_off(&(next_ms + 1));
    Some(next_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_forward_stops_at_every_wake_up_before_a_later_event() {
        let (mut wakes_ms, expiry_ms) = (BTreeSet::from([24, 48]), Some(3_600_000));
        let stops = [(); 3].map(|()| take_next_ms(&mut wakes_ms, expiry_ms));
        assert_eq!(stops, [Some(24), Some(48), expiry_ms]);
    }
}
