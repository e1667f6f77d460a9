//! The local replica of a lab's event log.
//!
//! Events from the WebSocket, HTTP and the simulator all enter through [`EventLog::append`].
//!
//! Invariant: the log is append-only, sequence numbers are contiguous from 1, and delta-encoded
//! records have been expanded.

use std::cell::{Cell, RefCell};
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::{Either, select};
use gloo_timers::future::TimeoutFuture;
use protocol::trace::{Records, TraceEvent};

use crate::notify::Notify;

type Subscriber = Rc<dyn Fn(Vec<Arc<TraceEvent>>)>;

#[derive(Default)]
pub(crate) struct EventLog {
    events: RefCell<Vec<Arc<TraceEvent>>>,
    records: RefCell<Records>,
    subscriber: RefCell<Option<Subscriber>>,
    /// The highest sequence number that the server has reported.
    server_seq: Cell<u64>,
    is_streaming: Cell<bool>,
    changed: Notify,
}

impl EventLog {
    /// The last event's sequence number, or 0 if the log is empty.
    pub(crate) fn last_seq(&self) -> u64 {
        self.events.borrow().len() as u64
    }

    /// Appends new events and ignores duplicates. Returns `false` on a gap.
    pub(crate) fn append(&self, events: Vec<TraceEvent>) -> bool {
        let mut new_events = Vec::new();
        let mut is_contiguous = true;
        for mut event in events {
            let next_seq = self.last_seq() + 1;
            if event.seq > next_seq {
                is_contiguous = false;
                break;
            }
            if event.seq == next_seq {
                self.records.borrow_mut().read(&mut event);
                let event = Arc::new(event);
                self.events.borrow_mut().push(Arc::clone(&event));
                new_events.push(event);
            }
        }
        if !new_events.is_empty() {
            self.publish(new_events);
            self.changed.notify_waiters();
        }
        is_contiguous
    }

    /// The events after `seq`.
    pub(crate) fn after(&self, seq: u64) -> Vec<TraceEvent> {
        let events = self.events.borrow();
        let new_events = usize::try_from(seq).ok().and_then(|seq| events.get(seq..));
        new_events.unwrap_or_default().iter().map(|event| TraceEvent::clone(event)).collect()
    }

    /// Sets the only subscriber, which receives all past and future events.
    pub(crate) fn subscribe(&self, subscriber: impl Fn(Vec<Arc<TraceEvent>>) + 'static) {
        *self.subscriber.borrow_mut() = Some(Rc::new(subscriber));
        let so_far = self.events.borrow().clone();
        if !so_far.is_empty() {
            self.publish(so_far);
        }
    }

    pub(crate) fn unsubscribe(&self) {
        self.subscriber.take();
    }

    fn publish(&self, events: Vec<Arc<TraceEvent>>) {
        let subscriber = self.subscriber.borrow().clone();
        if let Some(subscriber) = subscriber {
            subscriber(events);
        }
    }

    /// Records the server's latest sequence number, if the response included one.
    pub(crate) fn set_server_seq(&self, seq: Option<u64>) {
        self.server_seq.set(self.server_seq.get().max(seq.unwrap_or(0)));
    }

    /// The latest sequence number that the lab is known to have reached.
    pub(crate) fn known_seq(&self) -> u64 {
        self.last_seq().max(self.server_seq.get())
    }

    /// Whether the server is known to have newer events.
    pub(crate) fn is_behind(&self) -> bool {
        self.last_seq() < self.server_seq.get()
    }

    /// Whether events are being pushed, so that polling is unnecessary.
    pub(crate) fn is_streaming(&self) -> bool {
        self.is_streaming.get()
    }

    pub(crate) fn set_streaming(&self, is_streaming: bool) {
        if self.is_streaming.replace(is_streaming) != is_streaming {
            self.changed.notify_waiters();
        }
    }

    /// Waits up to `within_ms` for a condition. Rechecks it when events arrive, and when streaming
    /// starts or stops.
    pub(crate) async fn wait_until(&self, condition: impl Fn(&Self) -> bool, within_ms: u64) {
        if condition(self) {
            return;
        }
        let within_ms = i32::try_from(within_ms).unwrap_or(i32::MAX);
        let mut timeout = pin!(TimeoutFuture::new(within_ms.unsigned_abs()));
        while !condition(self) {
            if let Either::Right(_) = select(self.changed.notified(), timeout.as_mut()).await {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::paused_holder;
    use protocol::rules::Preset;
    use protocol::trace::DeltaEncoder;

    use super::*;

    #[test]
    fn log_ignores_duplicates_detects_gaps_and_expands_deltas() {
        let events = paused_holder("at_least").world.log().to_vec();
        let mut encoders = std::collections::BTreeMap::<_, DeltaEncoder>::new();
        let write =
            |event: &TraceEvent| encoders.entry(event.node.clone()).or_default().write(event);
        let changes: Vec<_> = events.iter().map(write).collect();
        assert!(changes.iter().any(|event| event.changes.is_some()));

        let log = EventLog::default();
        let playback =
            Rc::new(RefCell::new(frontend_core::playback::Playback::new(Preset::Repaired)));
        let seen = Rc::clone(&playback);
        assert!(log.append(changes[..4].to_vec()));
        log.subscribe(move |new_events| {
            new_events.into_iter().for_each(|event| seen.borrow_mut().push(event));
        });
        assert!(!log.append(changes[5..].to_vec()), "event 5 is missing");
        assert!(log.append(changes[2..9].to_vec()), "duplicates are ignored");
        log.set_server_seq(Some(events.len() as u64));
        log.set_server_seq(None);
        assert!(log.is_behind());
        assert!(log.append(changes));
        assert!(!log.is_behind());
        assert_eq!(log.after(0), events);
        assert_eq!(log.after(7), events[7..]);
        assert!(log.after(u64::MAX).is_empty());
        assert!(playback.borrow().events().eq(&events));
    }
}
