//! One open transaction: its locks, and the writes that only it can see.

use serde::{Deserialize, Serialize};

use super::execution::Progress;
use super::{Database, Row, RowId};
use crate::{Datum, Error};

/// Identifies an open transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Connection {
    /// The client that has opened it.
    pub client: String,
    /// The lowest number from 1 that this client was not using.
    pub number: u32,
}

/// A transaction that has neither committed nor been rolled back by its client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlTransaction"))]
pub struct Transaction {
    /// Whose it is.
    pub connection: Connection,
    /// Whether it is one statement that commits by itself. It is open only while that waits.
    pub is_implicit: bool,
    /// The value of `now()`.
    pub(super) began_ms: i64,
    /// What it has done to rows, in order. It holds the lock of each.
    pub(super) touches: Vec<(RowId, Touch)>,
    /// The keys of its advisory locks.
    pub(super) advisory_locks: Vec<Vec<Datum>>,
    /// Its suspended statement.
    pub(super) waiting: Option<Progress>,
    /// The error that has aborted it.
    pub failure: Option<Error>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(super) enum Touch {
    Lock,
    Put(Vec<Datum>),
    Delete,
}

impl Touch {
    /// The row's new values, if this is a write. The inner `None` is a delete.
    pub(super) fn written(&self) -> Option<Option<&[Datum]>> {
        match self {
            Self::Lock => None,
            Self::Put(values) => Some(Some(values)),
            Self::Delete => Some(None),
        }
    }
}

impl Transaction {
    pub(super) fn new(connection: Connection, began_ms: i64) -> Self {
        Self { connection, began_ms, ..Self::default() }
    }

    /// Whether it is the one that `client` has begun under this number.
    pub fn is(&self, client: &str, number: u32) -> bool {
        !self.is_implicit && self.connection.client == client && self.connection.number == number
    }

    /// The transaction that it waits for.
    pub fn blocker(&self) -> Option<&Connection> {
        self.waiting.as_ref()?.blocker.as_ref()
    }

    /// Whether another transaction could have to wait for it.
    pub fn has_locks(&self) -> bool {
        !self.touches.is_empty() || !self.advisory_locks.is_empty()
    }

    /// Its writes in order, each with the row's new values unless it is a delete.
    pub(super) fn writes(&self) -> impl Iterator<Item = (RowId, Option<&[Datum]>)> {
        self.touches.iter().filter_map(|(id, touch)| Some((*id, touch.written()?)))
    }

    pub(super) fn has_locked(&self, row: RowId) -> bool {
        self.touches.iter().any(|(id, _)| *id == row)
    }

    /// Releases its locks at once, as PostgreSQL does after an error.
    pub(super) fn abort(&mut self, error: Error) {
        let (connection, is_implicit) = (self.connection.clone(), self.is_implicit);
        *self = Self { connection, is_implicit, failure: Some(error), ..Self::default() };
    }
}

impl Database {
    /// A row as a transaction with these `touches` sees it. `None` if it doesn't exist.
    pub(super) fn latest<'a>(
        &'a self,
        touches: &'a [(RowId, Touch)],
        row: RowId,
    ) -> Option<&'a [Datum]> {
        let own = touches.iter().rev().filter(|(id, _)| *id == row).find_map(|it| it.1.written());
        own.unwrap_or_else(|| Some(&self.rows.iter().find(|it| it.id == row)?.values))
    }

    /// The rows of a table that a transaction sees, ordered by ID.
    pub(super) fn visible(&self, own: &Transaction, table: usize) -> Vec<Row> {
        let ids = self.rows.iter().map(|row| row.id).chain(own.touches.iter().map(|(id, _)| *id));
        let mut ids = Vec::from_iter(ids.filter(|id| id.table == table));
        ids.sort();
        ids.dedup();
        let row = |id| Some(Row { id, values: self.latest(&own.touches, id)?.to_vec() });
        ids.into_iter().filter_map(row).collect()
    }
}
