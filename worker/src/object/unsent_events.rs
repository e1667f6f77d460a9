//! The queue of events that the lab has not acknowledged yet.
//!
//! Invariant: batches are sent in order, always starting from the oldest. The lab deduplicates by
//! each node's highest `local_seq`, so a duplicate is harmless, but a skipped batch would be lost.
//!
//! The queue is stored in the object's row, which most turns write anyway. Acknowledged events are
//! removed by the next write, so a crash may send them again.
//!
//! Events that were piggybacked on a response stay queued, because the caller may crash before it
//! reports them. The caller's next message says whether it has.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};

use protocol::trace::TraceEvent;
use serde::Deserialize;
use serde_json::value::to_raw_value;
use worker::State;

use crate::problem::Problem;
use crate::rpc::report::{LAB_NODE, RawEvent};
use crate::storage::migrate::read_trace_table;

/// The approximate maximum size of one report.
const REPORT_BYTES: usize = 512 * 1024;
/// Above this backlog, the object rejects operations. A row holds at most 2 MB.
const BYTES_MAX: usize = 1024 * 1024;
/// Above this many batches, the object stops piggybacking and reports directly.
const PIGGYBACK_BATCHES_MAX: usize = 16;

#[derive(Debug)]
struct Batch {
    ordinal: u64,
    /// Never empty.
    events: Vec<RawEvent>,
    /// The node and `local_seq` of the last event.
    last: (String, u64),
}

impl Batch {
    fn n_bytes(&self) -> usize {
        self.events.iter().map(|event| event.get().len()).sum()
    }
}

/// An event's node and logical clocks.
#[derive(Deserialize)]
struct Clock<'a> {
    #[serde(borrow)]
    node: Cow<'a, str>,
    lamport: u64,
    local_seq: u64,
}

/// The batches, oldest first.
#[derive(Debug, Default)]
pub(super) struct UnsentEvents {
    batches: VecDeque<Batch>,
    last_ordinal: u64,
    /// The highest `local_seq` queued per node. Without this deduplication, two objects that
    /// piggyback events to each other would double their queues with every message.
    high_water_marks: BTreeMap<String, u64>,
    /// Whether some of the events came from [`read_trace_table`].
    pub(super) has_trace_rows: bool,
}

impl UnsentEvents {
    /// Loads the queue from the object's row.
    pub(super) fn restore(state: &State, events: Option<&str>) -> Result<Self, Problem> {
        let mut unsent = Self::default();
        for batch in read_trace_table(state)? {
            unsent.has_trace_rows = true;
            unsent.add(batch)?;
        }
        unsent.add(serde_json::from_str(events.unwrap_or("[]"))?)?;
        Ok(unsent)
    }

    /// The Lamport time and `local_seq` of a node's latest queued event. Older releases wrote the
    /// host's record less often than its events, so the record can lag behind.
    pub(super) fn last_clock(&self, node: &str) -> Result<Option<(u64, u64)>, Problem> {
        let mut last = None;
        for batch in &self.batches {
            for event in &batch.events {
                let event: Clock<'_> = serde_json::from_str(event.get())?;
                if event.node == node {
                    last = last.max(Some((event.lamport, event.local_seq)));
                }
            }
        }
        Ok(last)
    }

    /// Serializes and queues events. Returns their batch ordinal if any were new.
    pub(super) fn write(&mut self, events: &[TraceEvent]) -> Result<Option<u64>, Problem> {
        let (mut new, mut last) = (Vec::with_capacity(events.len()), None);
        for event in events {
            let node = event.node.to_string();
            if self.is_new(&node, event.local_seq) {
                new.push(to_raw_value(event)?);
                last = Some((node, event.local_seq));
            }
        }
        Ok(last.map(|last| self.push_batch(new, last)))
    }

    /// Like [`Self::write`], for events that are already serialized.
    pub(super) fn add(&mut self, events: Vec<RawEvent>) -> Result<Option<u64>, Problem> {
        let (mut new, mut last) = (Vec::with_capacity(events.len()), None);
        for event in events {
            let Clock { node, local_seq, .. } = serde_json::from_str(event.get())?;
            if self.is_new(&node, local_seq) {
                last = Some((node.into_owned(), local_seq));
                new.push(event);
            }
        }
        Ok(last.map(|last| self.push_batch(new, last)))
    }

    fn is_new(&mut self, node: &str, local_seq: u64) -> bool {
        // Each browser tab numbers its own notes, so only an exact match is a duplicate.
        let node = if node == LAB_NODE { format!("{node} {local_seq}") } else { node.to_owned() };
        let is_new = self.high_water_marks.get(&node).is_none_or(|top| local_seq > *top);
        if is_new {
            self.high_water_marks.insert(node, local_seq);
        }
        is_new
    }

    fn push_batch(&mut self, events: Vec<RawEvent>, last: (String, u64)) -> u64 {
        self.last_ordinal += 1;
        self.batches.push_back(Batch { ordinal: self.last_ordinal, events, last });
        self.last_ordinal
    }

    /// The ordinal of the newest batch.
    pub(super) fn last_ordinal(&self) -> u64 {
        self.last_ordinal
    }

    /// Whether everything up to a batch has been acknowledged.
    pub(super) fn is_acknowledged(&self, ordinal: u64) -> bool {
        self.batches.front().is_none_or(|first| first.ordinal > ordinal)
    }

    /// Whether the backlog is too large to accept more operations.
    pub(super) fn is_full(&self) -> bool {
        self.batches.iter().map(Batch::n_bytes).sum::<usize>() > BYTES_MAX
    }

    /// All queued events.
    pub(super) fn all(&self) -> Vec<RawEvent> {
        self.batches.iter().flat_map(|batch| &batch.events).cloned().collect()
    }

    /// All queued events as a JSON array, for storage.
    pub(super) fn to_text(&self) -> String {
        let events = self.batches.iter().flat_map(|batch| &batch.events);
        format!("[{}]", events.map(|event| event.get()).collect::<Vec<_>>().join(","))
    }

    /// The events to piggyback on a response: all but the batch that came from the caller. Returns
    /// `None` if the backlog is long enough to report directly.
    pub(super) fn to_piggyback(&self, received_batch: Option<u64>) -> Option<Vec<RawEvent>> {
        if self.batches.len() > PIGGYBACK_BATCHES_MAX {
            return None;
        }
        let others = self.batches.iter().filter(|batch| Some(batch.ordinal) != received_batch);
        Some(others.flat_map(|batch| &batch.events).cloned().collect())
    }

    /// The events for the next report, and the ordinal of its last batch.
    pub(super) fn next_report(&self) -> (Vec<RawEvent>, u64) {
        let (mut events, mut last, mut n_bytes) = (Vec::new(), 0, 0);
        for batch in &self.batches {
            n_bytes += batch.n_bytes();
            if last > 0 && n_bytes > REPORT_BYTES {
                break;
            }
            events.extend(batch.events.iter().cloned());
            last = batch.ordinal;
        }
        (events, last)
    }

    /// Drops all batches up to and including `ordinal`.
    pub(super) fn acknowledge(&mut self, ordinal: u64) {
        while self.batches.front().is_some_and(|first| first.ordinal <= ordinal) {
            self.batches.pop_front();
        }
    }

    /// The `local_seq` of the last event of `node` that went through this queue, provided that the
    /// lab has acknowledged the whole queue.
    pub(super) fn logged_seq(&self, node: &str) -> Option<u64> {
        self.high_water_marks.get(node).copied().filter(|_| self.batches.is_empty())
    }

    /// Drops the batches up to this object's own event `local_seq`, which another object has
    /// reported. An event never leaves without the batches before it, so those are logged too.
    pub(super) fn acknowledge_logged(&mut self, own_node: &str, local_seq: u64) {
        let is_logged = |batch: &&Batch| batch.last.0 == own_node && batch.last.1 <= local_seq;
        if let Some(batch) = self.batches.iter().rfind(is_logged) {
            self.acknowledge(batch.ordinal);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(local_seq: u64) -> TraceEvent {
        let json = format!(
            r#"{{"at_ms":1,"node":"client/A","lamport":1,"local_seq":{local_seq},"kind":"client_paused"}}"#
        );
        serde_json::from_str(&json).unwrap()
    }

    fn numbers(events: &[RawEvent]) -> Vec<u64> {
        let read =
            |event: &RawEvent| serde_json::from_str::<Clock<'_>>(event.get()).unwrap().local_seq;
        events.iter().map(read).collect()
    }

    fn add(unsent: &mut UnsentEvents, events: &[TraceEvent]) -> Option<u64> {
        unsent.write(events).unwrap()
    }

    #[test]
    fn unacknowledged_batches_are_sent_in_order() {
        let mut unsent = UnsentEvents::default();
        for local_seq in 1..=3 {
            add(&mut unsent, &[event(local_seq)]);
        }
        unsent.acknowledge(1);
        assert!(unsent.is_acknowledged(1) && !unsent.is_acknowledged(2));
        let (body, last) = unsent.next_report();
        assert_eq!((numbers(&body), last), (vec![2, 3], 3));
        assert_eq!(numbers(&unsent.all()), [2, 3]);
        unsent.acknowledge(last);
        assert!(unsent.is_acknowledged(3));
        assert!(unsent.next_report().0.is_empty());
    }

    #[test]
    fn piggybacked_events_omit_the_callers_batch() {
        let mut unsent = UnsentEvents::default();
        add(&mut unsent, &[event(1)]);
        let received_batch = add(&mut unsent, &[event(5)]);
        assert_eq!(add(&mut unsent, &[]), None);
        assert_eq!(add(&mut unsent, &[event(5)]), None, "a duplicate");
        add(&mut unsent, &[event(7), event(8)]);
        assert_eq!(numbers(&unsent.to_piggyback(received_batch).unwrap()), [1, 7, 8]);
        assert_eq!(numbers(&unsent.next_report().0), [1, 5, 7, 8]);
        for local_seq in 10..30 {
            add(&mut unsent, &[event(local_seq)]);
        }
        assert!(unsent.to_piggyback(None).is_none(), "a long backlog is reported directly");
    }

    #[test]
    fn piggybacked_events_stay_queued_until_the_caller_has_reported_them() {
        let (mut callee, mut caller) = (UnsentEvents::default(), UnsentEvents::default());
        add(&mut callee, &[event(1), event(2)]);
        let batch = caller.add(callee.to_piggyback(None).unwrap()).unwrap().unwrap();
        add(&mut callee, &[event(3)]);
        assert_eq!(caller.logged_seq("client/A"), None);
        caller.acknowledge(batch);
        assert_eq!(caller.logged_seq("client/A"), Some(2));
        callee.acknowledge_logged("client/B", 2);
        callee.acknowledge_logged("client/A", 1);
        assert_eq!(numbers(&callee.all()), [1, 2, 3]);
        callee.acknowledge_logged("client/A", 2);
        assert_eq!(numbers(&callee.all()), [3]);
    }

    #[test]
    fn a_large_report_is_split_between_batches() {
        let mut unsent = UnsentEvents::default();
        let text = "x".repeat(REPORT_BYTES);
        let large = |local_seq: u64| {
            let event = format!(
                r#"[{{"node":"client/B","lamport":1,"local_seq":{local_seq},"text":"{text}"}}]"#
            );
            serde_json::from_str::<Vec<RawEvent>>(&event).unwrap()
        };
        unsent.add(large(1)).unwrap();
        add(&mut unsent, &[event(1)]);
        let (events, last) = unsent.next_report();
        assert_eq!((numbers(&events), last), (vec![1], 1));
        assert_eq!(events[0].get(), large(1)[0].get());
        unsent.add(large(2)).unwrap();
        assert!(unsent.is_full());
    }

    #[test]
    fn the_last_clock_is_tracked_per_node() {
        let mut unsent = UnsentEvents::default();
        assert_eq!(unsent.last_clock("client/A").unwrap(), None);
        add(&mut unsent, &[event(4), event(7)]);
        assert_eq!(unsent.last_clock("client/A").unwrap(), Some((1, 7)));
        assert_eq!(unsent.last_clock("lease/x").unwrap(), None);
    }
}
