//! A fenced resource's durable state: high-water marks, values, idempotency keys and its row.
//!
//! Invariant: the record round-trips through its SQL rows unchanged.

use serde::{Deserialize, Serialize};

use super::{Column, Columns, FirstWrite};
use crate::idempotency::StoredResult;
use crate::ids::{FencingToken, Label};
use crate::sorted::SortedMap;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled, is_zero,
};

/// The fence of one scope: a lease, or a key with `fence_per_lease` off.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Mark {
    /// The fencing token of the latest claim; 0 if there is none.
    pub claimed: u64,
    /// The highest fencing token accepted.
    pub high_water_mark: u64,
    /// The next `seq` expected from the current grant, starting at 1.
    pub next_seq: u64,
}

/// A stored value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Stored {
    /// The value.
    pub value: i64,
    /// The fencing token of the last write.
    pub token: u64,
    /// The key's version, incremented on each write. In a bucket, it is the file's content hash.
    pub version: u64,
}

/// A write stored under its idempotency key, used to detect retries.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RememberedWrite {
    /// Insertion order.
    pub ordinal: u64,
    /// The write's idempotency key.
    pub write_id: Label,
    /// The key written.
    pub key: Label,
    /// The value written.
    pub value: i64,
    /// The result of the original write. While the outcome is unknown, `version` is that of the
    /// latest other write to the key, or 0.
    pub first: FirstWrite,
    /// The version being overwritten in an external store. Set while the outcome is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "over")]
    pub overwrites: Option<u64>,
}

impl StoredResult for RememberedWrite {
    fn key(&self) -> Option<String> {
        Some(self.write_id.to_string())
    }
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FenceRecord {
    /// The fences, by scope: `lease/orders` or `key/balance`.
    pub marks: SortedMap<String, Mark>,
    /// The stored values, by key.
    pub values: SortedMap<String, Stored>,
    /// The most recent writes with an idempotency key, oldest first.
    pub writes: Vec<RememberedWrite>,
    /// The number of storage losses detected.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub n_losses: u64,
    /// The row's columns. Absent if the row does not exist.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub row: Option<Columns>,
}

impl Tabled for FenceRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "fence",
            columns: &[
                ("scope", Text),
                ("claimed", Integer),
                ("high_water_mark", Integer),
                ("next_seq", Integer),
            ],
        },
        TableSchema {
            name: "stored",
            columns: &[("key", Text), ("value", Integer), ("token", Integer), ("version", Integer)],
        },
        TableSchema {
            name: "write_ids",
            columns: &[
                ("ordinal", Integer),
                ("write_id", Text),
                ("key", Text),
                ("value", Integer),
                ("version", Integer),
                ("token", Integer),
                ("over", Integer),
            ],
        },
        TableSchema { name: "losses", columns: &[("n_losses", Integer)] },
        // A row can exist without columns, so its existence has its own table.
        TableSchema { name: "row", columns: &[("id", Integer)] },
        TableSchema {
            name: "row_columns",
            columns: &[("name", Text), ("boolean", Integer), ("number", Integer), ("text", Text)],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let marks = self.marks.iter().map(|(scope, mark)| {
            vec![
                scope.as_str().into(),
                mark.claimed.into(),
                mark.high_water_mark.into(),
                mark.next_seq.into(),
            ]
        });
        let values = self.values.iter().map(|(key, stored)| {
            vec![
                key.as_str().into(),
                stored.value.into(),
                stored.token.into(),
                stored.version.into(),
            ]
        });
        let writes = self.writes.iter().map(|write| {
            vec![
                write.ordinal.into(),
                write.write_id.as_str().into(),
                write.key.as_str().into(),
                write.value.into(),
                write.first.version.into(),
                write.first.token.get().into(),
                Cell::from(write.overwrites),
            ]
        });
        let losses = (self.n_losses > 0).then(|| vec![self.n_losses.into()]);
        let row = self.row.iter().map(|_| vec![1_u64.into()]);
        let columns = self.row.iter().flatten().map(|(name, value)| {
            let mut cells = vec![name.as_str().into(), Cell::Null, Cell::Null, Cell::Null];
            match value {
                Column::Null => {}
                Column::Boolean(value) => cells[1] = u64::from(*value).into(),
                Column::Number(value) => cells[2] = (*value).into(),
                Column::Text(value) => cells[3] = value.as_str().into(),
            }
            cells
        });
        vec![
            marks.collect(),
            values.collect(),
            writes.collect(),
            losses.into_iter().collect(),
            row.collect(),
            columns.collect(),
        ]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [marks, values, writes, losses, row, row_columns] = tables else { return None };
        if tables.iter().all(Vec::is_empty) {
            return None;
        }
        let text = |cell: &Cell| cell.as_text().map(str::to_owned);
        let mut columns = Columns::new();
        for cells in row_columns {
            let value = match &cells[1..] {
                [Cell::Integer(value), ..] => Column::Boolean(*value != 0),
                [_, Cell::Integer(value), _] => Column::Number(*value),
                [.., Cell::Text(value)] => Column::Text(value.clone()),
                _ => Column::Null,
            };
            columns.insert(Label::try_from(cells[0].as_text()?).ok()?, value);
        }
        Some(Self {
            row: (!row.is_empty()).then_some(columns),
            n_losses: losses.first().map_or(0, |row| row[0].as_u64()),
            marks: marks
                .iter()
                .filter_map(|row| {
                    let mark = Mark {
                        claimed: row[1].as_u64(),
                        high_water_mark: row[2].as_u64(),
                        next_seq: row[3].as_u64(),
                    };
                    Some((text(&row[0])?, mark))
                })
                .collect(),
            values: values
                .iter()
                .filter_map(|row| {
                    let stored = Stored {
                        value: row[1].as_i64(),
                        token: row[2].as_u64(),
                        version: row[3].as_u64(),
                    };
                    Some((text(&row[0])?, stored))
                })
                .collect(),
            writes: writes
                .iter()
                .filter_map(|row| {
                    Some(RememberedWrite {
                        ordinal: row[0].as_u64(),
                        write_id: Label::try_from(row[1].as_text()?).ok()?,
                        key: Label::try_from(row[2].as_text()?).ok()?,
                        value: row[3].as_i64(),
                        first: FirstWrite {
                            version: row[4].as_u64(),
                            token: FencingToken::try_from(row[5].as_u64()).ok()?,
                        },
                        overwrites: (row[6] != Cell::Null).then(|| row[6].as_u64()),
                    })
                })
                .collect(),
        })
    }
}
