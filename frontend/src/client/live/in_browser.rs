//! A lab simulated in the browser, with the same state machines as the Durable Objects.
//!
//! It runs in real time and advances only on a call or a timer. In fast-forward mode the clock
//! jumps to each next event, so a script reaches the same result without waiting.

use std::cell::RefCell;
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

use super::fast_forward::{FastForward, Next};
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
    fast_forward: RefCell<Option<FastForward>>,
    /// Notified between the slices of a fast-forward.
    resumed: Notify,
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
            fast_forward: RefCell::default(),
            resumed: Notify::default(),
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
        self.fast_forward.borrow().iter().for_each(|it| it.note_command(self.log.last_seq()));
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
        self.clock.resume();
        self.fast_forward.replace(enabled.then(|| FastForward::new(self.log.last_seq())));
    }

    pub(super) fn is_fast_forwarding(&self) -> bool {
        self.fast_forward.borrow().is_some()
    }

    /// Jumps to the next event or wake-up. Returns `false` if the tasks have to wait.
    pub(super) fn idle(&self) -> bool {
        let weak_self = self.weak_self.clone();
        let resume = move || weak_self.upgrade().iter().for_each(|lab| lab.resume());
        let next = self.fast_forward.borrow().as_ref().map(|it| {
            it.next(self.simulator.borrow().next_event_ms(), self.log.last_seq(), resume)
        });
        match next {
            None => return false,
            // Drawing, or a hidden tab's slow timers, must not use up a TTL.
            Some(Next::Yield) => {
                self.clock.stop();
                return false;
            }
            Some(Next::SkipTo(next_ms)) => {
                self.clock.skip(next_ms.saturating_sub(self.clock.now_ms()));
                self.catch_up();
            }
            Some(Next::End) => self.set_fast_forward(false),
        }
        true
    }

    fn resume(&self) {
        self.clock.resume();
        self.fast_forward.borrow().iter().for_each(|it| it.resume(self.log.last_seq()));
        self.resumed.notify_waiters();
        self.advanced.notify_waiters();
    }

    /// Completes with the reason if a fast-forward is canceled, or reaches its limit.
    pub(super) async fn stopped(&self) -> String {
        loop {
            _ = self.resumed.notified().await;
            let running = self.fast_forward.borrow();
            if let Some(problem) = running.as_ref().and_then(|it| it.problem(self.log.last_seq())) {
                return problem;
            }
        }
    }

    /// Sleeps by the lab's clock.
    pub(super) async fn sleep(&self, ms: u64) {
        let until_ms = self.clock.now_ms() + ms;
        let (mut timer, mut resumed) = (None::<TimeoutFuture>, None);
        poll_fn(|context| {
            loop {
                let left_ms = until_ms.saturating_sub(self.clock.now_ms());
                if left_ms == 0 {
                    return Poll::Ready(());
                }
                if let Some(fast_forward) = &*self.fast_forward.borrow() {
                    fast_forward.wake_at(until_ms);
                    // Subscribes the task to the next slice.
                    _ = Pin::new(resumed.insert(self.resumed.notified())).poll(context);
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
