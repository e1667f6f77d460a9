//! Events that the lab has not acknowledged yet.
//!
//! Invariant: batches leave in the order in which they were written, and all that are
//! still here leave together. The lab drops what it has seen, so sending one twice does no
//! harm; sending a later one without an earlier one would lose the earlier one.
//!
//! On disk they stand beside the host's record, in the row that most turns write anyway. What is
//! acknowledged leaves that row with the next write; what is left there after a crash is sent once
//! more.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};

use protocol::trace::TraceEvent;
use serde::Deserialize;
use serde_json::value::to_raw_value;
use worker::State;

use crate::lab::log::LAB_NODE;
use crate::object_report::WrittenEvent;
use crate::problem::Problem;
use crate::store::{has_table, select};

/// Where they were until the fifth schema. The rows stay until they are on disk at the new place.
const OLD_TABLE: &str = "trace";
const SELECT_OLD: &str = "SELECT events FROM trace ORDER BY ordinal";
pub(crate) const DELETE_OLD: &str = "DELETE FROM trace";

/// One call to the lab carries about this much; more goes with the next call.
const CALL_BYTES: usize = 512 * 1024;
/// With more than this an object takes no operation. A row holds 2 MB.
const BYTES_MAX: usize = 1024 * 1024;
/// After so many batches an object tells the lab itself, and leaves it to nobody else.
const BATCHES_LEFT_MAX: usize = 16;

#[derive(Debug)]
struct Batch {
    ordinal: u64,
    /// Never empty.
    events: Vec<WrittenEvent>,
}

impl Batch {
    fn n_bytes(&self) -> usize {
        self.events.iter().map(|event| event.get().len()).sum()
    }
}

/// The numbers of an event.
#[derive(Deserialize)]
struct Clock<'a> {
    #[serde(borrow)]
    node: Cow<'a, str>,
    lamport: u64,
    local_seq: u64,
}

/// The batches, oldest first.
#[derive(Debug, Default)]
pub(crate) struct UnsentEvents {
    batches: VecDeque<Batch>,
    last_ordinal: u64,
    /// How far each node's events have been taken. What comes back on another way is not kept twice:
    /// objects that leave all they know to each other would double it each time.
    tops: BTreeMap<String, u64>,
    /// There may be rows in the old table.
    pub(crate) has_old_rows: bool,
}

impl UnsentEvents {
    /// Takes what is on disk: the text beside the host's record, and the rows of older releases.
    pub(crate) fn restore(state: &State, events: Option<&str>) -> Result<Self, Problem> {
        #[derive(Deserialize)]
        struct Row {
            events: String,
        }
        let mut unsent = Self::default();
        if has_table(state, OLD_TABLE)? {
            let rows: Vec<Row> = select(state, SELECT_OLD, Vec::new())?;
            unsent.has_old_rows = !rows.is_empty();
            for row in &rows {
                unsent.add(serde_json::from_str(&row.events)?)?;
            }
        }
        unsent.add(serde_json::from_str(events.unwrap_or("[]"))?)?;
        Ok(unsent)
    }

    /// Lamport time and count of a node's latest event here. Older releases wrote the host's record
    /// less often than its events.
    pub(crate) fn last_clock(&self, node: &str) -> Result<Option<(u64, u64)>, Problem> {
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

    /// Takes events as they are to be told: a turn's own, or what a caller has told of itself. The
    /// number of their batch, if any of them are new.
    pub(crate) fn write(&mut self, events: &[TraceEvent]) -> Result<Option<u64>, Problem> {
        let mut new = Vec::with_capacity(events.len());
        for event in events {
            if self.is_new(event.node.to_string(), event.local_seq) {
                new.push(to_raw_value(event)?);
            }
        }
        Ok(self.keep(new))
    }

    /// Takes what another object has told of what led to this.
    pub(crate) fn add(&mut self, events: Vec<WrittenEvent>) -> Result<Option<u64>, Problem> {
        let mut new = Vec::with_capacity(events.len());
        for event in events {
            let Clock { node, local_seq, .. } = serde_json::from_str(event.get())?;
            if self.is_new(node.into_owned(), local_seq) {
                new.push(event);
            }
        }
        Ok(self.keep(new))
    }

    fn is_new(&mut self, node: String, local_seq: u64) -> bool {
        // Pages count their remarks each by itself.
        let node = if node == LAB_NODE { format!("{node} {local_seq}") } else { node };
        let is_new = self.tops.get(&node).is_none_or(|top| local_seq > *top);
        if is_new {
            self.tops.insert(node, local_seq);
        }
        is_new
    }

    fn keep(&mut self, events: Vec<WrittenEvent>) -> Option<u64> {
        if events.is_empty() {
            return None;
        }
        self.last_ordinal += 1;
        self.batches.push_back(Batch { ordinal: self.last_ordinal, events });
        Some(self.last_ordinal)
    }

    /// The newest batch's number: acknowledged up to here, everything has arrived.
    pub(crate) fn last_ordinal(&self) -> u64 {
        self.last_ordinal
    }

    /// Whether everything up to a batch has been acknowledged.
    pub(crate) fn has_sent(&self, ordinal: u64) -> bool {
        self.batches.front().is_none_or(|first| first.ordinal > ordinal)
    }

    /// Whether the lab has not been reached for so long that no more may be added.
    pub(crate) fn is_full(&self) -> bool {
        self.batches.iter().map(Batch::n_bytes).sum::<usize>() > BYTES_MAX
    }

    /// Everything that is here.
    pub(crate) fn all(&self) -> Vec<WrittenEvent> {
        self.batches.iter().flat_map(|batch| &batch.events).cloned().collect()
    }

    /// The same as a JSON array, for the disk.
    pub(crate) fn to_text(&self) -> String {
        let events = self.batches.iter().flat_map(|batch| &batch.events);
        format!("[{}]", events.map(|event| event.get()).collect::<Vec<_>>().join(","))
    }

    /// Everything but the batch that came with a message, for its sender, who tells the lab of both.
    /// Nothing once there is so much that the lab should know by now.
    pub(crate) fn to_leave(&self, came_with: Option<u64>) -> Option<Vec<WrittenEvent>> {
        if self.batches.len() > BATCHES_LEFT_MAX {
            return None;
        }
        let others = self.batches.iter().filter(|batch| Some(batch.ordinal) != came_with);
        Some(others.flat_map(|batch| &batch.events).cloned().collect())
    }

    /// The next call's events, and the last batch in it.
    pub(crate) fn next_call(&self) -> (Vec<WrittenEvent>, u64) {
        let (mut events, mut last, mut n_bytes) = (Vec::new(), 0, 0);
        for batch in &self.batches {
            n_bytes += batch.n_bytes();
            if last > 0 && n_bytes > CALL_BYTES {
                break;
            }
            events.extend(batch.events.iter().cloned());
            last = batch.ordinal;
        }
        (events, last)
    }

    /// The lab has everything up to this batch.
    pub(crate) fn acknowledge(&mut self, ordinal: u64) {
        while self.batches.front().is_some_and(|first| first.ordinal <= ordinal) {
            self.batches.pop_front();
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

    fn numbers(events: &[WrittenEvent]) -> Vec<u64> {
        let read = |event: &WrittenEvent| {
            serde_json::from_str::<Clock<'_>>(event.get()).unwrap().local_seq
        };
        events.iter().map(read).collect()
    }

    fn add(unsent: &mut UnsentEvents, events: &[TraceEvent]) -> Option<u64> {
        unsent.write(events).unwrap()
    }

    #[test]
    fn all_that_is_not_acknowledged_leaves_in_order() {
        let mut unsent = UnsentEvents::default();
        for local_seq in 1..=3 {
            add(&mut unsent, &[event(local_seq)]);
        }
        unsent.acknowledge(1);
        assert!(unsent.has_sent(1) && !unsent.has_sent(2));
        let (body, last) = unsent.next_call();
        assert_eq!((numbers(&body), last), (vec![2, 3], 3));
        assert_eq!(numbers(&unsent.all()), [2, 3]);
        unsent.acknowledge(last);
        assert!(unsent.has_sent(3));
        assert!(unsent.next_call().0.is_empty());
    }

    #[test]
    fn a_sender_gets_all_but_what_it_has_sent() {
        let mut unsent = UnsentEvents::default();
        add(&mut unsent, &[event(1)]);
        let came_with = add(&mut unsent, &[event(5)]);
        assert_eq!(add(&mut unsent, &[]), None);
        assert_eq!(add(&mut unsent, &[event(5)]), None, "it is here already");
        add(&mut unsent, &[event(7), event(8)]);
        assert_eq!(numbers(&unsent.to_leave(came_with).unwrap()), [1, 7, 8]);
        assert_eq!(numbers(&unsent.next_call().0), [1, 5, 7, 8]);
        for local_seq in 10..30 {
            add(&mut unsent, &[event(local_seq)]);
        }
        assert!(unsent.to_leave(None).is_none(), "the lab has to know by now");
    }

    #[test]
    fn a_call_is_cut_between_batches() {
        let mut unsent = UnsentEvents::default();
        let text = "x".repeat(CALL_BYTES);
        let large = |local_seq: u64| {
            let event = format!(
                r#"[{{"node":"client/B","lamport":1,"local_seq":{local_seq},"text":"{text}"}}]"#
            );
            serde_json::from_str::<Vec<WrittenEvent>>(&event).unwrap()
        };
        unsent.add(large(1)).unwrap();
        add(&mut unsent, &[event(1)]);
        let (events, last) = unsent.next_call();
        assert_eq!((numbers(&events), last), (vec![1], 1));
        assert_eq!(events[0].get(), large(1)[0].get());
        unsent.add(large(2)).unwrap();
        assert!(unsent.is_full());
    }

    #[test]
    fn a_node_finds_its_own_latest_numbers() {
        let mut unsent = UnsentEvents::default();
        assert_eq!(unsent.last_clock("client/A").unwrap(), None);
        add(&mut unsent, &[event(4), event(7)]);
        assert_eq!(unsent.last_clock("client/A").unwrap(), Some((1, 7)));
        assert_eq!(unsent.last_clock("lease/x").unwrap(), None);
    }
}
