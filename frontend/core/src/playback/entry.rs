//! A log entry that is cheap to clone.

use std::ops::Deref;
use std::sync::Arc;

use protocol::trace::{ObjectRecord, TraceEvent};

use super::trip::Trip;

/// An event and a shared pointer to its record.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub event: Arc<TraceEvent>,
    /// Shared by every snapshot that contains this record.
    pub record: Option<SharedRecord>,
    /// The copy of a message that the event belongs to.
    pub(super) trip: Option<Trip>,
}

impl Entry {
    pub(super) fn new(event: Arc<TraceEvent>, trip: Option<Trip>) -> Self {
        let record = event.record.is_some().then(|| SharedRecord(Arc::clone(&event)));
        Self { event, record, trip }
    }
}

/// A pointer to the record inside an event. Records are most of a large log's memory.
#[derive(Clone, Debug, Eq)]
pub struct SharedRecord(Arc<TraceEvent>);

impl Deref for SharedRecord {
    type Target = ObjectRecord;

    fn deref(&self) -> &ObjectRecord {
        self.0.record.as_ref().expect("created only for an event with a record")
    }
}

impl PartialEq for SharedRecord {
    fn eq(&self, other: &Self) -> bool {
        self.0.record == other.0.record
    }
}
