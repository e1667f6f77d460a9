//! A lab in this page: the machines that the objects are made of, for when there is no server.
//!
//! Invariant: it answers in real time as a server's lab does. It moves when somebody asks it for
//! something, and when something in it falls due; in between it rests. Only in a [`hurry`] its time is
//! what the runner waits for: then a script comes to the same end at once, on any machine.
//!
//! [`hurry`]: InPageLab::hurry

use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::{Rc, Weak};
use std::task::Poll;

use gloo_timers::callback::Timeout;
use gloo_timers::future::TimeoutFuture;
use lessons::driver::Answer;
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::rules::Preset;
use protocol::sim::Ticket;
use protocol::trace::TraceEvent;

use super::log::EventLog;
use crate::browser::clock::Clock;
use crate::notify::Notify;

/// How long a message takes one way when there is no network, in ms: long enough to be
/// seen on an axis of seconds, as on a real network.
const LATENCY_MS: u64 = 24;
/// Things that fall due sooner after one another than this are done together, in ms.
const TOGETHER_MS: u64 = 15;
/// A hurry ends after so much of the lab's time, or so many moments in which something happens: a
/// script could keep the page busy for ever.
const HURRY_MS: u64 = 3 * 3_600_000;
const HURRY_MOMENTS: u32 = 5_000;

/// The machines of a lab.
pub(crate) trait Machines {
    /// Lets time pass.
    fn advance_to(&mut self, now_ms: u64);
    /// When something falls due by itself.
    fn next_event_ms(&self) -> Option<u64>;
    /// Takes a request; its answer can be asked for.
    fn submit(&mut self, to: &NodeId, envelope: &Envelope, request: &Request) -> Ticket;
    /// The answer, once there is one.
    fn answer(&self, ticket: Ticket) -> Option<Answer>;
    /// Does to an object what a person may do to it.
    fn control(&mut self, to: &NodeId, control: &Control) -> Result<ControlReply, String>;
    /// Takes events of clients, and notes.
    fn report(&mut self, events: Vec<TraceEvent>);
    /// Everything that has happened.
    fn log(&self) -> &[TraceEvent];
}

/// Makes a lab in the page: empty, at this time, with these rules. A context, which a program
/// without the machines does not have.
#[derive(Clone, Copy)]
pub(crate) struct MakeLab(pub(crate) fn(u64, Preset) -> Box<dyn Machines>);

/// A lab's machines, and the timer that moves them.
pub(crate) struct InPageLab {
    machines: RefCell<Box<dyn Machines>>,
    pub(super) clock: Clock,
    pub(super) log: EventLog,
    alarm: RefCell<Option<Timeout>>,
    moved: Notify,
    /// Until when it hurries, and for how many moments more; nothing while it does not.
    hurry: Cell<Option<(u64, u32)>>,
    /// When somebody wants to be woken in a hurry.
    wakes_ms: RefCell<BTreeSet<u64>>,
    own: Weak<Self>,
}

impl InPageLab {
    pub(super) fn new(MakeLab(make_lab): MakeLab, preset: Preset) -> Rc<Self> {
        let clock = Clock::local();
        let machines = RefCell::new(make_lab(clock.now_ms(), preset));
        let log = EventLog::default();
        log.set_fed(true);
        let lab = Rc::new_cyclic(|own| Self {
            machines,
            clock,
            log,
            alarm: RefCell::default(),
            moved: Notify::default(),
            hurry: Cell::new(None),
            wakes_ms: RefCell::default(),
            own: own.clone(),
        });
        lab.catch_up();
        lab
    }

    /// Lets time catch up and does something; what has happened by that goes into the log.
    pub(super) fn work<T>(&self, work: impl FnOnce(&mut dyn Machines) -> T) -> T {
        self.machines.borrow_mut().advance_to(self.clock.now_ms());
        let done = work(&mut **self.machines.borrow_mut());
        self.settle();
        done
    }

    /// Lets time catch up.
    pub(super) fn catch_up(&self) {
        self.machines.borrow_mut().advance_to(self.clock.now_ms());
        self.settle();
    }

    /// Tells what has happened, and sets the timer to what falls due next.
    fn settle(&self) {
        let (news, next_ms) = {
            let machines = self.machines.borrow();
            let known = usize::try_from(self.log.last_seq()).unwrap_or(usize::MAX);
            let news = machines.log().get(known..).unwrap_or_default().to_vec();
            (news, machines.next_event_ms())
        };
        let alarm = next_ms.map(|at_ms| {
            let pause_ms = at_ms.saturating_sub(self.clock.now_ms()).max(TOGETHER_MS);
            // No timer takes more than this; it then finds nothing due, and is set again.
            let pause_ms = i32::try_from(pause_ms).unwrap_or(i32::MAX).unsigned_abs();
            let own = self.own.clone();
            Timeout::new(pause_ms, move || {
                if let Some(lab) = own.upgrade() {
                    lab.catch_up();
                }
            })
        });
        self.alarm.replace(alarm);
        self.log.take(news);
        self.moved.notify_waiters();
    }

    /// Whether the lab's time goes as fast as the runner can.
    pub(super) fn set_hurry(&self, hurries: bool) {
        self.hurry.set(hurries.then(|| (self.clock.now_ms() + HURRY_MS, HURRY_MOMENTS)));
    }

    pub(super) fn is_hurried(&self) -> bool {
        self.hurry.get().is_some()
    }

    /// Goes on to the next moment in which anything can happen, if it hurries.
    pub(super) fn idle(&self) -> bool {
        let Some((until_ms, n_moments)) = self.hurry.get() else { return false };
        let now_ms = self.clock.now_ms();
        let next_ms = {
            let mut wakes_ms = self.wakes_ms.borrow_mut();
            *wakes_ms = wakes_ms.split_off(&(now_ms + 1));
            let due_ms = self.machines.borrow().next_event_ms();
            [wakes_ms.first().copied(), due_ms].into_iter().flatten().min()
        };
        match next_ms.filter(|next_ms| *next_ms <= until_ms && n_moments > 0) {
            Some(next_ms) => {
                self.hurry.set(Some((until_ms, n_moments - 1)));
                self.clock.skip(next_ms.saturating_sub(now_ms));
                self.catch_up();
            }
            // Whoever waits asks once more, and is woken by real time from then on.
            None => self.hurry.set(None),
        }
        true
    }

    /// Waits for so much of the lab's time.
    pub(super) async fn sleep(&self, ms: u64) {
        let until_ms = self.clock.now_ms() + ms;
        let mut timer = None::<TimeoutFuture>;
        poll_fn(|context| {
            loop {
                let left_ms = until_ms.saturating_sub(self.clock.now_ms());
                if left_ms == 0 {
                    return Poll::Ready(());
                }
                if self.is_hurried() {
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

    /// Sends a request and waits for its answer.
    pub(super) async fn send(&self, to: &NodeId, envelope: &Envelope, request: &Request) -> Answer {
        self.sleep(LATENCY_MS).await;
        let ticket = self.work(|machines| machines.submit(to, envelope, request));
        loop {
            let answer = self.machines.borrow().answer(ticket);
            if let Some(answer) = answer {
                self.sleep(LATENCY_MS).await;
                return answer;
            }
            // Ends at once when there is nobody any more who could answer.
            let _ = self.moved.notified().await;
        }
    }
}
