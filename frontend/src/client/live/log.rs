//! The log of one lab, as far as the page has it: the one door by which events come in.
//!
//! Whether a socket, a GET or the machines in the page bring them, they go through
//! [`EventLog::take`]; the pictures and the runner read what has come through.
//!
//! Invariant: the events are in the order of their numbers, from 1 and with none missing, and each
//! has the whole record of its object. They only become more.

use std::cell::{Cell, RefCell};
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;

use futures_util::future::{Either, select};
use gloo_timers::future::TimeoutFuture;
use protocol::trace::{Records, TraceEvent};

use crate::notify::Notify;

type Reader = Rc<dyn Fn(Vec<Arc<TraceEvent>>)>;

/// What has happened in a lab.
#[derive(Default)]
pub(crate) struct EventLog {
    events: RefCell<Vec<Arc<TraceEvent>>>,
    records: RefCell<Records>,
    reader: RefCell<Option<Reader>>,
    /// How far the lab's own log is, by all that the server has said.
    heard_seq: Cell<u64>,
    /// Whether events come by themselves, as they happen.
    is_fed: Cell<bool>,
    changed: Notify,
}

impl EventLog {
    /// The number of the last event; 0 for an empty log.
    pub(crate) fn last_seq(&self) -> u64 {
        self.events.borrow().len() as u64
    }

    /// Takes what is new. False when an event before it is missing.
    pub(crate) fn take(&self, events: Vec<TraceEvent>) -> bool {
        let mut news = Vec::new();
        let mut is_whole = true;
        for mut event in events {
            let next_seq = self.last_seq() + 1;
            if event.seq > next_seq {
                is_whole = false;
                break;
            }
            if event.seq == next_seq {
                self.records.borrow_mut().read(&mut event);
                let event = Arc::new(event);
                self.events.borrow_mut().push(Arc::clone(&event));
                news.push(event);
            }
        }
        if !news.is_empty() {
            self.tell(news);
            self.changed.notify_waiters();
        }
        is_whole
    }

    /// Everything after this number.
    pub(crate) fn after(&self, seq: u64) -> Vec<TraceEvent> {
        let events = self.events.borrow();
        let news = usize::try_from(seq).ok().and_then(|seq| events.get(seq..));
        news.unwrap_or_default().iter().map(|event| TraceEvent::clone(event)).collect()
    }

    /// Whether one of the events is like this.
    pub(crate) fn has(&self, is_wanted: impl Fn(&TraceEvent) -> bool) -> bool {
        self.events.borrow().iter().any(|event| is_wanted(event))
    }

    /// Gives the reader everything that has happened, and from then on whatever happens.
    pub(crate) fn read_on(&self, reader: impl Fn(Vec<Arc<TraceEvent>>) + 'static) {
        *self.reader.borrow_mut() = Some(Rc::new(reader));
        let so_far = self.events.borrow().clone();
        if !so_far.is_empty() {
            self.tell(so_far);
        }
    }

    /// The reader has turned to another lab.
    pub(crate) fn read_no_more(&self) {
        self.reader.take();
    }

    fn tell(&self, events: Vec<Arc<TraceEvent>>) {
        let reader = self.reader.borrow().clone();
        if let Some(reader) = reader {
            reader(events);
        }
    }

    /// The server has said that the lab's log has come so far. It need not say so.
    pub(crate) fn hear(&self, seq: Option<u64>) {
        self.heard_seq.set(self.heard_seq.get().max(seq.unwrap_or(0)));
    }

    /// Whether events are missing here that the lab is known to have.
    pub(crate) fn is_behind(&self) -> bool {
        self.last_seq() < self.heard_seq.get()
    }

    /// Whether events come by themselves, as they happen.
    pub(crate) fn is_fed(&self) -> bool {
        self.is_fed.get()
    }

    /// From now on they do, or do not.
    pub(crate) fn set_fed(&self, is_fed: bool) {
        if self.is_fed.replace(is_fed) != is_fed {
            self.changed.notify_waiters();
        }
    }

    /// Waits until this is so, for so many ms at most. It can only become so by what comes in, or
    /// when nothing comes in by itself any more.
    pub(crate) async fn until(&self, is_so: impl Fn(&Self) -> bool, within_ms: u64) {
        if is_so(self) {
            return;
        }
        let within_ms = i32::try_from(within_ms).unwrap_or(i32::MAX);
        let mut patience = pin!(TimeoutFuture::new(within_ms.unsigned_abs()));
        while !is_so(self) {
            if let Either::Right(_) = select(self.changed.notified(), patience.as_mut()).await {
                return;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::rules::Preset;
    use protocol::trace::Told;

    use super::*;
    use crate::test_logs::paused_holder;

    #[test]
    fn events_come_in_once_in_order_and_whole() {
        let events = paused_holder("at_least").world.log().to_vec();
        let mut told = std::collections::BTreeMap::<_, Told>::new();
        let write = |event: &TraceEvent| told.entry(event.node.clone()).or_default().write(event);
        let changes: Vec<_> = events.iter().map(write).collect();
        assert!(changes.iter().any(|event| event.changes.is_some()));

        let log = EventLog::default();
        let playback = Rc::new(RefCell::new(crate::playback::Playback::new(Preset::Repaired)));
        let seen = Rc::clone(&playback);
        assert!(log.take(changes[..4].to_vec()));
        log.read_on(move |news| {
            news.into_iter().for_each(|event| seen.borrow_mut().push(event));
        });
        assert!(!log.take(changes[5..].to_vec()), "the fifth is missing");
        assert!(log.take(changes[2..9].to_vec()), "some of them a second time");
        log.hear(Some(events.len() as u64));
        log.hear(None);
        assert!(log.is_behind());
        assert!(log.take(changes));
        assert!(!log.is_behind());
        assert_eq!(log.after(0), events);
        assert_eq!(log.after(7), events[7..]);
        assert!(log.after(u64::MAX).is_empty());
        assert!(playback.borrow().events().eq(&events));
    }
}
