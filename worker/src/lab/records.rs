//! Expands the record deltas in the log to full records.
//!
//! Objects log only the changes to their records ([`protocol::trace::Records`]), and the frontend
//! reads those with `changes=1`. Other clients get the full record with each event, which requires
//! replaying the log up to their position.

use std::borrow::Cow;

use protocol::trace::{Records, TraceEvent};
use serde_json::value::RawValue;
use worker::State;

use crate::lab::log::PAGE_BYTES;
use crate::lab::stored_lab::StoredLab;
use crate::problem::Problem;

/// Occurs in every event that carries a delta.
const CHANGES: &str = "\"changes\":{";

/// Every object's record as of event `seq`. It is cached, so sequential reads replay only once.
#[derive(Debug, Default)]
pub(super) struct RecordReader {
    seq: u64,
    records: Records,
}

impl RecordReader {
    /// Applies the next events and returns them with full records. Events without a delta keep
    /// their original text.
    fn read(&mut self, events: &str) -> Result<String, Problem> {
        let events: Vec<&RawValue> = serde_json::from_str(events)?;
        let mut expanded = Vec::with_capacity(events.len());
        for text in events {
            let mut event: TraceEvent = serde_json::from_str(text.get())?;
            let has_delta = event.changes.is_some();
            self.records.read(&mut event);
            self.seq = event.seq;
            expanded.push(if has_delta {
                Cow::from(serde_json::to_string(&event)?)
            } else {
                Cow::from(text.get())
            });
        }
        Ok(format!("[{}]", expanded.join(",")))
    }

    /// Expands `events`, a JSON array of the events that follow `after`.
    pub(super) fn expand(
        &mut self,
        state: &State,
        stored: &StoredLab,
        after: u64,
        events: String,
    ) -> Result<String, Problem> {
        if !events.contains(CHANGES) {
            return Ok(events);
        }
        if self.seq > after {
            *self = Self::default();
        }
        while self.seq < after {
            let seq = self.seq;
            let (before, _) = stored.events(state, seq, after - seq, PAGE_BYTES)?;
            self.read(&before)?;
            if self.seq == seq {
                return Err(Problem::Internal(format!("the log has no event after {seq}")));
            }
        }
        self.read(&events)
    }
}
