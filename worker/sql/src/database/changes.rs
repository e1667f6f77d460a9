//! Describes what a statement or a transaction has written, for the event log.

use serde::{Deserialize, Serialize};

use super::{Database, RowId, Transaction};
use crate::Datum;

/// What has become of one row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RowChange {
    /// Which row it is.
    pub row: RowId,
    /// The name of its table.
    pub table: String,
    /// The values of its primary key.
    pub key: Vec<Datum>,
    /// Whether its table has other committed rows.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub has_siblings: bool,
    /// How it has changed.
    pub change: ChangeKind,
    /// The other columns that have a new value.
    pub values: Vec<(String, Datum)>,
}

/// How a row has changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "the names are SQL's")]
pub enum ChangeKind {
    Insert,
    Update,
    Delete,
}

impl Database {
    /// The net effect of a transaction's touches from the position `first` on.
    pub(super) fn changes(&self, own: &Transaction, first: usize) -> Vec<RowChange> {
        let (earlier, later) = own.touches.split_at(first);
        let mut all: Vec<RowChange> = Vec::new();
        for &(row, _) in later.iter().filter(|(_, touch)| touch.written().is_some()) {
            let (before, after) = (self.latest(earlier, row), self.latest(&own.touches, row));
            let (change, values) = match (before, after) {
                _ if all.iter().any(|it| it.row == row) => continue,
                (None, None) => continue,
                (None, Some(after)) => (ChangeKind::Insert, after),
                (Some(_), Some(after)) => (ChangeKind::Update, after),
                (Some(before), None) => (ChangeKind::Delete, before),
            };
            let table = &self.schema.tables[row.table];
            let is_new = |position: usize| {
                values[position] != *before.map_or(&Datum::Null, |before| &before[position])
                    && !table.primary_key.contains(&table.columns[position].name)
            };
            all.push(RowChange {
                row,
                table: table.name.clone(),
                key: table.project(values, &table.primary_key).into_iter().cloned().collect(),
                has_siblings: self.rows.iter().any(|it| it.id.table == row.table && it.id != row),
                change,
                values: ((0..values.len()).filter(|position| is_new(*position)))
                    .map(|it| (table.columns[it].name.clone(), values[it].clone()))
                    .collect(),
            });
        }
        all
    }
}
