//! A shard's durable state: its keys and its recent operations.
//!
//! Invariant: the record round-trips through its SQL rows unchanged.

use serde::{Deserialize, Serialize};

use super::MovedOperation;
use crate::idempotency::StoredResult;
use crate::ids::Label;
use crate::sorted::SortedMap;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled, is_zero,
};

/// An entry in the operation log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Logged {
    /// The order in which operations took effect. With `atomic_apply` off, it can differ from the
    /// order of their sequence numbers.
    pub ordinal: u64,
    /// The operation's sequence number.
    pub number: u64,
    /// The operation's idempotency key.
    pub op_id: Option<Label>,
    /// A one-line description of the operation.
    pub summary: String,
    /// The key's value after the operation. Absent in logs from earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<i64>,
}

impl StoredResult for Logged {
    fn key(&self) -> Option<String> {
        self.op_id.as_ref().map(Label::to_string)
    }
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ShardRecord {
    /// The last sequence number assigned.
    pub number: u64,
    /// The epoch of the shard map in use.
    pub map_epoch: u64,
    /// Whether the shard is sealed and rejects new operations.
    pub sealed: bool,
    /// The stored values, by key.
    pub state: SortedMap<String, i64>,
    /// The latest operations, oldest first.
    pub log: Vec<Logged>,
    /// The next expected `seq` of each client that sends one.
    #[serde(default)]
    pub sequences: SortedMap<String, u64>,
    /// Operations applied by the shard that previously owned these keys, by `op_id`.
    #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
    pub moved: SortedMap<String, MovedOperation>,
    /// The number of storage losses, if the shard has not been reopened since the last; otherwise
    /// 0.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub lost: u64,
}

impl ShardRecord {
    /// Recent operations by `op_id`, to hand over to the shard that takes the keys.
    pub fn operations(&self) -> SortedMap<String, MovedOperation> {
        let own = self.log.iter().filter_map(|Logged { number, op_id, summary, value, .. }| {
            let (seq, summary, value) = (*number, summary.clone(), *value);
            Some((op_id.as_ref()?.to_string(), MovedOperation { seq, summary, value }))
        });
        self.moved.clone().into_iter().chain(own).collect()
    }
}

impl Tabled for ShardRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "shard",
            columns: &[
                ("id", Integer),
                ("number", Integer),
                ("map_epoch", Integer),
                ("sealed", Integer),
                ("lost", Integer),
            ],
        },
        TableSchema { name: "state", columns: &[("key", Text), ("value", Integer)] },
        TableSchema {
            name: "operations",
            columns: &[
                ("ordinal", Integer),
                ("number", Integer),
                ("op_id", Text),
                ("summary", Text),
                ("value", Integer),
            ],
        },
        TableSchema { name: "sequences", columns: &[("client", Text), ("next_seq", Integer)] },
        TableSchema {
            name: "moved",
            columns: &[("op_id", Text), ("seq", Integer), ("summary", Text), ("value", Integer)],
        },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let shard = vec![vec![
            0_u64.into(),
            self.number.into(),
            self.map_epoch.into(),
            u64::from(self.sealed).into(),
            Cell::from((self.lost > 0).then_some(self.lost)),
        ]];
        let state =
            self.state.iter().map(|(key, value)| vec![key.as_str().into(), (*value).into()]);
        let operations = self.log.iter().map(|logged| {
            vec![
                logged.ordinal.into(),
                logged.number.into(),
                Cell::from(logged.op_id.as_ref().map(Label::as_str)),
                logged.summary.as_str().into(),
                Cell::from(logged.value),
            ]
        });
        let sequences = self.sequences.iter();
        let sequences = sequences.map(|(client, seq)| vec![client.as_str().into(), (*seq).into()]);
        let moved = self.moved.iter().map(|(op_id, operation)| {
            vec![
                op_id.as_str().into(),
                operation.seq.into(),
                operation.summary.as_str().into(),
                Cell::from(operation.value),
            ]
        });
        vec![shard, state.collect(), operations.collect(), sequences.collect(), moved.collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [shard, state, operations, sequences, moved] = tables else { return None };
        let row = shard.first()?;
        Some(Self {
            number: row[1].as_u64(),
            map_epoch: row[2].as_u64(),
            sealed: row[3].as_u64() == 1,
            lost: row[4].as_u64(),
            moved: moved
                .iter()
                .filter_map(|row| {
                    let operation = MovedOperation {
                        seq: row[1].as_u64(),
                        summary: row[2].as_text()?.to_owned(),
                        value: integer(&row[3]),
                    };
                    Some((row[0].as_text()?.to_owned(), operation))
                })
                .collect(),
            state: state
                .iter()
                .filter_map(|row| Some((row[0].as_text()?.to_owned(), row[1].as_i64())))
                .collect(),
            sequences: sequences
                .iter()
                .filter_map(|row| Some((row[0].as_text()?.to_owned(), row[1].as_u64())))
                .collect(),
            log: operations
                .iter()
                .filter_map(|row| {
                    Some(Logged {
                        ordinal: row[0].as_u64(),
                        number: row[1].as_u64(),
                        op_id: row[2].as_text().and_then(|text| Label::try_from(text).ok()),
                        summary: row[3].as_text()?.to_owned(),
                        value: integer(&row[4]),
                    })
                })
                .collect(),
        })
    }
}

fn integer(cell: &Cell) -> Option<i64> {
    (*cell != Cell::Null).then(|| cell.as_i64())
}
