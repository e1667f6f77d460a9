//! Database state that is not in the durable record.

use protocol::trace::{TraceEvent, TraceKind};

/// The tables that statements have used.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Database {
    /// Each with the index of its latest statement's event.
    used: Vec<(String, usize)>,
}

impl Database {
    pub(super) fn apply(&mut self, index: usize, event: &TraceEvent) {
        if let TraceKind::StatementExecuted { statement, .. } = &event.kind
            && let Some(table) = &statement.table
        {
            self.used.retain(|(own, _)| own != table);
            self.used.push((table.clone(), index));
        }
    }

    /// Whether a statement has used this table from the event at `start` on.
    pub(crate) fn has_used(&self, table: &str, start: usize) -> bool {
        self.used.iter().any(|(own, index)| own == table && *index >= start)
    }
}
