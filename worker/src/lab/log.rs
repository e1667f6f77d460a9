//! Deduplicates events and assigns their sequence numbers. This module does no I/O.
//!
//! Invariant: each node's events are appended once, in `local_seq` order, however often a batch is
//! retried. Sequence numbers have no gaps. Only an event's `node` and `local_seq` are parsed, and
//! its `seq` is spliced into the JSON text. An object's first event also logs `object_added`.
//!
//! The lab's own node is special, because several browser tabs may add notes there, each with its
//! own counter. A note is deduplicated by its exact `local_seq`, then renumbered with the lab's.

use std::collections::{BTreeMap, BTreeSet};

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind};
use serde::Deserialize;
use serde_json::value::RawValue;

use crate::problem::Problem;
use crate::rpc::report::{LAB_NODE, RawEvent};

/// The approximate maximum size of a page or WebSocket frame.
pub(super) const PAGE_BYTES: usize = 512 * 1024;

/// The prefix of a serialized event that has no sequence number yet.
const UNNUMBERED: &str = "{\"seq\":0,";

/// The fields that identify an event.
#[derive(Deserialize)]
struct Key<'a> {
    #[serde(borrow)]
    node: std::borrow::Cow<'a, str>,
    local_seq: u64,
}

/// The sequence number of a stored event.
#[derive(Deserialize)]
struct Numbered {
    seq: u64,
}

/// The sequencer's state.
#[derive(Debug, Default)]
pub(super) struct Log {
    /// The last sequence number assigned.
    pub(super) last_seq: u64,
    /// The highest `local_seq` of each node.
    pub(super) tops: BTreeMap<String, u64>,
    /// The original `local_seq` of each note in the log.
    pub(super) notes: BTreeSet<u64>,
}

/// A batch of events with sequence numbers.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Sequenced {
    /// Meaningless if the batch is empty.
    pub(super) first_seq: u64,
    pub(super) last_seq: u64,
    /// A JSON array, or an empty string if the batch is empty.
    pub(super) events: String,
    /// Nodes with a new highest `local_seq`.
    pub(super) nodes: BTreeSet<String>,
    /// The original `local_seq` of each new note.
    pub(super) notes: Vec<u64>,
}

impl Sequenced {
    pub(super) fn is_empty(&self) -> bool {
        self.events.is_empty()
    }
}

impl Log {
    /// Appends the new events of a batch, in order. On error, nothing is appended.
    pub(super) fn sequence(
        &mut self,
        batch: &[RawEvent],
        now_ms: u64,
    ) -> Result<Sequenced, Problem> {
        let mut keyed = Vec::with_capacity(batch.len());
        for event in batch {
            let key: Key<'_> = serde_json::from_str(event.get())?;
            let rest = event.get().strip_prefix(UNNUMBERED);
            let rest =
                rest.ok_or_else(|| Problem::Internal("an event already has a `seq`".to_owned()))?;
            keyed.push((key, rest));
        }
        let mut sequenced = Sequenced { first_seq: self.last_seq + 1, ..Sequenced::default() };
        let nodes: BTreeSet<&str> = keyed.iter().map(|(key, _)| key.node.as_ref()).collect();
        let new = nodes.into_iter().filter(|node| !self.tops.contains_key(*node));
        let mut new: Vec<NodeId> = new.filter_map(object_node).collect();
        for (key, rest) in keyed {
            if key.node == LAB_NODE {
                self.push_note(&key, rest, &mut sequenced);
                continue;
            }
            // `object_added` goes after any leading notes, and before the events that caused the
            // object's first step.
            for node in new.drain(..) {
                if let NodeId::Object(object_kind, name) = node {
                    let kind = TraceKind::ObjectAdded { object_kind, name: name.to_string() };
                    self.push_own(now_ms, kind, &mut sequenced)?;
                }
            }
            self.push_event(&key, rest, &mut sequenced);
        }
        Ok(self.finish(sequenced))
    }

    /// Appends one of the lab's own events.
    pub(super) fn append_own(
        &mut self,
        now_ms: u64,
        kind: TraceKind,
    ) -> Result<Sequenced, Problem> {
        let mut sequenced = Sequenced { first_seq: self.last_seq + 1, ..Sequenced::default() };
        self.push_own(now_ms, kind, &mut sequenced)?;
        Ok(self.finish(sequenced))
    }

    fn finish(&self, mut sequenced: Sequenced) -> Sequenced {
        if !sequenced.events.is_empty() {
            sequenced.events.push(']');
        }
        sequenced.last_seq = self.last_seq;
        sequenced
    }

    /// The next `local_seq` of the lab itself.
    fn next_lab_seq(&mut self) -> u64 {
        let top = self.tops.entry(LAB_NODE.to_owned()).or_default();
        *top += 1;
        *top
    }

    fn push_event(&mut self, key: &Key<'_>, rest: &str, sequenced: &mut Sequenced) {
        match self.tops.get_mut(key.node.as_ref()) {
            Some(top) if key.local_seq <= *top => return,
            Some(top) => *top = key.local_seq,
            None => {
                self.tops.insert(key.node.to_string(), key.local_seq);
            }
        }
        if !sequenced.nodes.contains(key.node.as_ref()) {
            sequenced.nodes.insert(key.node.to_string());
        }
        self.push(rest, sequenced);
    }

    fn push_note(&mut self, key: &Key<'_>, rest: &str, sequenced: &mut Sequenced) {
        if !self.notes.insert(key.local_seq) {
            return;
        }
        sequenced.notes.push(key.local_seq);
        sequenced.nodes.insert(LAB_NODE.to_owned());
        let given = format!("\"local_seq\":{},", key.local_seq);
        let own = format!("\"local_seq\":{},", self.next_lab_seq());
        // The real field precedes any client-supplied text, so the first match is the right one.
        self.push(&rest.replacen(&given, &own, 1), sequenced);
    }

    fn push_own(
        &mut self,
        now_ms: u64,
        kind: TraceKind,
        sequenced: &mut Sequenced,
    ) -> Result<(), Problem> {
        let local_seq = self.next_lab_seq();
        let event = TraceEvent {
            seq: 0,
            at_ms: now_ms,
            node: NodeId::Lab,
            lamport: local_seq,
            local_seq,
            request: None,
            kind,
            decided_by: None,
            record: None,
            changes: None,
        };
        sequenced.nodes.insert(LAB_NODE.to_owned());
        let event = serde_json::to_string(&event)?;
        self.push(event.strip_prefix(UNNUMBERED).unwrap_or_default(), sequenced);
        Ok(())
    }

    fn push(&mut self, rest: &str, sequenced: &mut Sequenced) {
        self.last_seq += 1;
        sequenced.events.push(if sequenced.events.is_empty() { '[' } else { ',' });
        sequenced.events.push_str("{\"seq\":");
        sequenced.events.push_str(&self.last_seq.to_string());
        sequenced.events.push(',');
        sequenced.events.push_str(rest);
    }
}

/// Builds a page from stored batches: at most `limit` events after `after`, and roughly `bytes` of
/// text. Returns a JSON array and its last sequence number.
pub(super) fn paginate<'a>(
    batches: impl Iterator<Item = (u64, u64, &'a str)>,
    after: u64,
    limit: u64,
    bytes: usize,
) -> Result<(String, u64), Problem> {
    let mut text = String::from("[");
    let mut last = after;
    for (first_seq, last_seq, events) in batches {
        let left = limit.saturating_sub(last - after);
        if left == 0 || (text.len() > 1 && text.len() + events.len() > bytes) {
            break;
        }
        if first_seq > last && last_seq.saturating_sub(last) <= left {
            if text.len() > 1 {
                text.push(',');
            }
            text.push_str(events.strip_prefix('[').and_then(|t| t.strip_suffix(']')).unwrap_or(""));
            last = last_seq;
            continue;
        }
        for event in serde_json::from_str::<Vec<&RawValue>>(events)? {
            let Numbered { seq } = serde_json::from_str(event.get())?;
            if last < seq && seq - after <= limit {
                if text.len() > 1 {
                    text.push(',');
                }
                text.push_str(event.get());
                last = seq;
            }
        }
    }
    text.push(']');
    Ok((text, last))
}

/// Parses a node ID. Returns `None` unless it names an object.
pub(super) fn object_node(text: &str) -> Option<NodeId> {
    NodeId::try_from(text.to_owned()).ok().filter(|node| node.object_kind().is_some())
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn event(node: &str, local_seq: u64) -> String {
        format!(
            r#"{{"seq":0,"at_ms":1,"node":"{node}","lamport":1,"local_seq":{local_seq},"kind":"noted","text":"x"}}"#
        )
    }

    fn batch(events: &[(&str, u64)]) -> String {
        let events: Vec<_> =
            events.iter().map(|(node, local_seq)| event(node, *local_seq)).collect();
        format!("[{}]", events.join(","))
    }

    fn sequence(log: &mut Log, batch: &str, now_ms: u64) -> Result<Sequenced, Problem> {
        log.sequence(&serde_json::from_str::<Vec<_>>(batch)?, now_ms)
    }

    fn seqs(events: &str) -> Vec<u64> {
        if events.is_empty() {
            return Vec::new();
        }
        let events: Vec<TraceEvent> = serde_json::from_str(events).unwrap();
        events.iter().map(|event| event.seq).collect()
    }

    #[test]
    fn duplicate_events_are_dropped() {
        let mut log = Log::default();
        let first = sequence(&mut log, &batch(&[("client/A", 5), ("client/B", 1)]), 1).unwrap();
        assert_eq!(seqs(&first.events), [1, 2]);
        let again =
            sequence(&mut log, &batch(&[("client/A", 5), ("client/B", 1), ("client/B", 2)]), 1)
                .unwrap();
        assert_eq!((again.first_seq, again.last_seq, seqs(&again.events)), (3, 3, vec![3]));
        assert!(sequence(&mut log, &batch(&[("client/A", 4)]), 1).unwrap().is_empty());
    }

    #[test]
    fn an_objects_first_event_logs_object_added() {
        let mut log = Log::default();
        let sequenced =
            sequence(&mut log, &batch(&[("client/A", 1), ("lease/x", 1), ("lease/x", 2)]), 7)
                .unwrap();
        let events: Vec<TraceEvent> = serde_json::from_str(&sequenced.events).unwrap();
        assert_matches!(events[0].kind, TraceKind::ObjectAdded { .. });
        assert_eq!(seqs(&sequenced.events), [1, 2, 3, 4]);
        assert_eq!(seqs(&sequence(&mut log, &batch(&[("lease/x", 3)]), 8).unwrap().events), [5]);
    }

    #[test]
    fn notes_from_two_tabs_are_both_kept() {
        let mut log = Log::default();
        let sequenced =
            sequence(&mut log, &batch(&[("lab", 9000), ("lab", 10), ("lab", 9000)]), 1).unwrap();
        assert_eq!(seqs(&sequenced.events), [1, 2]);
        assert!(
            sequenced.events.contains(r#""local_seq":2,"kind":"noted""#),
            "{}",
            sequenced.events
        );
        assert_eq!(sequenced.notes, [9000, 10]);
    }

    #[test]
    fn a_malformed_or_numbered_batch_is_rejected() {
        let mut log = Log::default();
        for bad in ["", "{}", "[{}]", r#"[{"seq":1,"node":"client/A","local_seq":1}]"#] {
            assert!(sequence(&mut log, bad, 1).is_err(), "{bad}");
        }
        assert_eq!(log.last_seq, 0);
    }

    #[test]
    fn a_page_starts_and_ends_inside_a_batch() {
        let mut log = Log::default();
        let one =
            sequence(&mut log, &batch(&[("client/A", 1), ("client/A", 2), ("client/A", 3)]), 1)
                .unwrap();
        let two = sequence(&mut log, &batch(&[("client/A", 4), ("client/A", 5)]), 1).unwrap();
        let stored = [(1, 3, one.events.as_str()), (4, 5, two.events.as_str())];
        let page = |after, limit, bytes| {
            let (text, last) = paginate(stored.into_iter(), after, limit, bytes).unwrap();
            (seqs(&text), last)
        };
        assert_eq!(page(0, 100, 10_000), (vec![1, 2, 3, 4, 5], 5));
        assert_eq!(page(1, 3, 10_000), (vec![2, 3, 4], 4));
        assert_eq!(page(3, 1, 10_000), (vec![4], 4));
        assert_eq!(page(0, 100, 10), (vec![1, 2, 3], 3));
        assert_eq!(page(5, 100, 10_000), (vec![], 5));
    }
}
