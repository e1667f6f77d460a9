//! A fenced resource's durable state: high-water marks, values and idempotency keys.
//!
//! Invariant: the record round-trips through its SQL rows unchanged.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::FirstWrite;
use crate::idempotency::StoredResult;
use crate::ids::{FencingToken, Label};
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
    pub marks: BTreeMap<String, Mark>,
    /// The stored values, by key.
    pub values: BTreeMap<String, Stored>,
    /// The most recent writes with an idempotency key, oldest first.
    pub writes: Vec<RememberedWrite>,
    /// The number of storage losses detected.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub n_losses: u64,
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
        vec![marks.collect(), values.collect(), writes.collect(), losses.into_iter().collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [marks, values, writes, losses] = tables else { return None };
        if tables.iter().all(Vec::is_empty) {
            return None;
        }
        let text = |cell: &Cell| cell.as_text().map(str::to_owned);
        Some(Self {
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
