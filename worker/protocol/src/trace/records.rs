//! Delta encoding of records in the event log: the full record once, then only the changed rows.
//!
//! A record grows with its object's history, so repeating it would make the log quadratic. An
//! object encodes its events with [`DeltaEncoder`]. A reader decodes them with [`Records`],
//! starting from the first event.
//!
//! Invariant: after each event, the encoder and the decoder hold the same record. The encoder's
//! state is not persisted, so an object that is restored from storage logs a full record again.

use serde::{Deserialize, Serialize};

use super::{ObjectRecord, TraceEvent};
use crate::ids::NodeId;
use crate::sorted::SortedMap;
use crate::table::{Cell, Rows, TableSchema};

/// The changes to an object's persisted state, by table name.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RecordChanges(SortedMap<String, TableChanges>);

/// The changes to one table. The first cell of a row is its key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct TableChanges {
    /// The inserted and updated rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub set: Rows,
    /// The keys of the deleted rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub gone: Vec<Cell>,
}

type Tables = Vec<(&'static TableSchema, Rows)>;

impl RecordChanges {
    fn between(before: &Tables, after: &Tables) -> Self {
        let tables = before.iter().zip(after).filter(|(before, after)| before.1 != after.1);
        let changes = tables.map(|((table, before), (_, after))| {
            (table.name.to_owned(), TableChanges::between(before, after))
        });
        Self(changes.collect())
    }
}

impl TableChanges {
    fn between(before: &Rows, after: &Rows) -> Self {
        let mut old: SortedMap<_, _> = before.iter().map(|row| (row.first(), row)).collect();
        let new = after.iter().filter(|row| old.remove(&row.first()) != Some(row));
        let set = new.cloned().collect();
        let gone = old.into_keys().flatten().cloned().collect();
        Self { set, gone }
    }

    fn apply(&self, rows: &mut Rows) {
        rows.retain(|row| row.first().is_none_or(|key| !self.gone.contains(key)));
        for row in &self.set {
            match rows.binary_search_by(|other| other.first().cmp(&row.first())) {
                Ok(at) => rows[at].clone_from(row),
                Err(at) => rows.insert(at, row.clone()),
            }
        }
    }
}

/// Replaces the records in one object's events with the changes since the previous record.
#[derive(Clone, Debug, Default)]
pub struct DeltaEncoder(Option<Tables>);

impl DeltaEncoder {
    /// Encodes an event for the log. The first record is kept in full, and later ones become
    /// `changes`.
    pub fn write(&mut self, event: &TraceEvent) -> TraceEvent {
        let mut written = event.without_record();
        if let Some(record) = &event.record {
            let tables = record.tables();
            match self.0.replace(tables) {
                None => written.record = Some(record.clone()),
                Some(before) => {
                    let after = self.0.as_ref().unwrap_or(&before);
                    written.changes = Some(RecordChanges::between(&before, after));
                }
            }
        }
        written
    }
}

/// Decodes a delta-encoded log by tracking each object's latest record.
#[derive(Clone, Debug, Default)]
pub struct Records(SortedMap<NodeId, Replica>);

impl Records {
    /// Decodes the next event in place, replacing its `changes` with the full `record`.
    pub fn read(&mut self, event: &mut TraceEvent) {
        let changes = event.changes.take();
        if let Some(record) = &event.record {
            self.0.insert(event.node.clone(), Replica { base: record.clone(), tables: None });
        } else if let Some(changes) = changes {
            event.record = self.0.get_mut(&event.node).map(|replica| replica.apply(&changes));
        }
    }
}

/// One object's state, as rebuilt from the log.
#[derive(Clone, Debug)]
struct Replica {
    /// The last record that was logged in full.
    base: ObjectRecord,
    /// The tables of `base` with all later changes. `None` until the first change.
    tables: Option<(Vec<&'static TableSchema>, Vec<Rows>)>,
}

impl Replica {
    /// Applies the changes and returns the resulting record.
    fn apply(&mut self, changes: &RecordChanges) -> ObjectRecord {
        let (schemas, tables) =
            self.tables.get_or_insert_with(|| self.base.tables().into_iter().unzip());
        for (schema, rows) in schemas.iter().zip(tables.iter_mut()) {
            if let Some(changes) = changes.0.get(schema.name) {
                changes.apply(rows);
                // An earlier release logged its rows without the columns that were appended since.
                rows.iter_mut().for_each(|row| row.resize(schema.columns.len(), Cell::Null));
            }
        }
        self.base.with_rows(tables)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rows(keys: &[(i64, &str)]) -> Rows {
        keys.iter().map(|(key, text)| vec![Cell::from(*key), Cell::from(*text)]).collect()
    }

    #[test]
    fn a_row_from_an_earlier_release_has_null_in_its_newer_columns() {
        let base = ObjectRecord::Provider(Default::default());
        let changes = serde_json::from_str(r#"{"drafts":{"set":[[1,"charge",5,null]]}}"#).unwrap();
        let ObjectRecord::Provider(record) = (Replica { base, tables: None }).apply(&changes)
        else {
            panic!("the record keeps its kind")
        };
        assert_eq!((record.drafts[0].amount, record.drafts[0].processing), (Some(5), None));
    }

    #[test]
    fn applying_a_diff_reproduces_the_target_table() {
        let tables = [
            rows(&[]),
            rows(&[(1, "a"), (2, "b"), (10, "c")]),
            rows(&[(2, "b"), (3, "d"), (10, "e")]),
            rows(&[(10, "e")]),
        ];
        for before in &tables {
            for after in &tables {
                let changes = TableChanges::between(before, after);
                let mut changed = before.clone();
                changes.apply(&mut changed);
                assert_eq!(&changed, after);
                let n_new = after.iter().filter(|row| !before.contains(row)).count();
                assert_eq!(changes.set.len(), n_new, "unchanged rows are omitted");
            }
        }
    }
}
