//! One event of the log, cheap to copy.

use std::ops::Deref;
use std::sync::Arc;

use protocol::trace::{ObjectRecord, TraceEvent};

/// An event with what is shared of it.
#[derive(Clone, Debug)]
pub struct Entry {
    /// The event.
    pub event: Arc<TraceEvent>,
    /// Its record, shared with every scene that shows it.
    pub record: Option<SharedRecord>,
}

impl From<Arc<TraceEvent>> for Entry {
    fn from(event: Arc<TraceEvent>) -> Self {
        let record = event.record.is_some().then(|| SharedRecord(Arc::clone(&event)));
        Self { event, record }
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
