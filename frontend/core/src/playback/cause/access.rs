//! Reads and writes of stored values, alike for a resource's keys and for its row's columns.

use protocol::fence::{Change, Column, Columns};
use protocol::ids::{Label, NodeId};
use protocol::trace::TraceKind::*;
use protocol::trace::{TraceEvent, TraceKind};

/// The values that an event has read.
pub(super) fn values_read(event: &TraceKind) -> Columns {
    match event {
        ValueRead { key, value: Some(value), .. } => single(key, *value),
        RowSelected { columns: Some(columns), .. } => columns.clone(),
        _ => Columns::new(),
    }
}

/// The values that an event has stored. A deleted row's columns count as null.
pub(super) fn values_written(event: &TraceKind) -> Columns {
    match event {
        WriteApplied { key, value, .. } => single(key, *value),
        RowModified { before: Some(before), after: None, .. } => {
            let mut columns = before.clone();
            columns.values_mut().for_each(|value| *value = Column::Null);
            columns
        }
        _ => event.stored_columns().unwrap_or_default(),
    }
}

/// The keys or columns that a write has changed, or would have changed if it was rejected.
pub(super) fn targets(event: &TraceKind) -> Vec<Label> {
    match event {
        WriteRefused { key, .. } => vec![key.clone()],
        RowRejected { statement, columns, .. } => match &statement.change {
            Some(Change::Delete) => columns.iter().flatten().map(|it| it.0.clone()).collect(),
            Some(change) => change.operands().into_iter().map(|it| it.0.clone()).collect(),
            None => Vec::new(),
        },
        _ => values_written(event).into_keys().collect(),
    }
}

fn single(key: &Label, value: i64) -> Columns {
    let mut columns = Columns::new();
    columns.insert(key.clone(), Column::Number(value));
    columns
}

/// What a read has seen. Two reads are equal if they saw the same state.
#[derive(PartialEq)]
pub(super) enum Observation<'a> {
    /// An object's key, with its version.
    Key(&'a NodeId, &'a Label, u64),
    /// An object's row. It has no version, so its columns are compared.
    Row(&'a NodeId, Option<&'a Columns>),
}

impl<'a> Observation<'a> {
    pub(super) fn of(event: &'a TraceEvent) -> Option<Self> {
        match &event.kind {
            ValueRead { key, version, .. } => Some(Self::Key(&event.node, key, *version)),
            RowSelected { columns, .. } => Some(Self::Row(&event.node, columns.as_ref())),
            _ => None,
        }
    }

    /// Whether `event` writes the key or the row that was read.
    pub(super) fn is_written_by(&self, event: &TraceEvent) -> bool {
        match (self, &event.kind) {
            (Self::Key(node, own, _), WriteApplied { key, .. }) => {
                (*node, *own) == (&event.node, key)
            }
            (Self::Row(node, _), RowModified { .. }) => **node == event.node,
            _ => false,
        }
    }
}
