//! Serializes a state machine's tables as JSON, so that a turn writes a single row.
//!
//! Row writes are the first free-plan quota to run out. With real SQL tables, a transfer between
//! two accounts costs 30 row writes instead of 14.
//!
//! Invariant: values are keyed by column name. A column that older data lacks reads as null, and
//! the record's `from_rows` interprets that. Data from a newer release is rejected, because the
//! next write would drop its new columns.

use std::collections::BTreeMap;

use protocol::machine::{Cell, Rows, TableSchema};
use serde::ser::SerializeMap as _;
use serde::{Serialize, Serializer};
use serde_json::{Map, Value, json};
use worker::State;

use crate::problem::Problem;
use crate::storage::migrate::{read_sql_tables, reject_newer};

pub(super) type Row = Map<String, Value>;

/// The format version. Increment it when you add a column. Unversioned data is format 1.
const FORMAT: u64 = 3;
/// The field that holds the version. Releases that predate it parse it as a table, and fail.
const FORMAT_KEY: &str = "format";

/// Serializes tables, omitting null cells and empty tables.
pub(crate) fn write(schema: &[TableSchema], tables: &[Rows]) -> String {
    serde_json::to_string(&NamedTables(schema, tables)).expect("all keys are strings")
}

/// Serializes directly from the rows. This runs on every turn, and a `Value` allocates per cell.
struct NamedTables<'a>(&'a [TableSchema], &'a [Rows]);

impl Serialize for NamedTables<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_map(None)?;
        fields.serialize_entry(FORMAT_KEY, &FORMAT)?;
        for (table, rows) in self.0.iter().zip(self.1).filter(|(_, rows)| !rows.is_empty()) {
            let rows: Vec<_> = rows.iter().map(|row| NamedRow(table, row)).collect();
            fields.serialize_entry(table.name, &rows)?;
        }
        fields.end()
    }
}

struct NamedRow<'a>(&'a TableSchema, &'a [Cell]);

impl Serialize for NamedRow<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let cells = self.0.columns.iter().map(|(name, _)| name).zip(self.1);
        serializer.collect_map(cells.filter(|(_, cell)| **cell != Cell::Null))
    }
}

/// Loads an object's tables from its JSON, or from an older release's SQL tables if it has none.
pub(crate) fn restore(
    state: &State,
    schema: &[TableSchema],
    text: Option<&str>,
) -> Result<Vec<Rows>, Problem> {
    text.map_or_else(|| read_sql_tables(state, schema), |text| read(schema, text))
}

/// Parses tables according to the current schema.
fn read(schema: &[TableSchema], text: &str) -> Result<Vec<Rows>, Problem> {
    let mut fields: Map<String, Value> = serde_json::from_str(text)?;
    let format = fields.remove(FORMAT_KEY).and_then(|format| format.as_u64());
    reject_newer(format.unwrap_or(1), FORMAT)?;
    let stored: BTreeMap<String, Vec<Row>> = serde_json::from_value(Value::Object(fields))?;
    let rows = |table: &TableSchema| {
        let rows = stored.get(table.name).into_iter().flatten();
        rows.map(|row| cells(table, row)).collect()
    };
    Ok(schema.iter().map(rows).collect())
}

pub(super) fn cells(table: &TableSchema, row: &Row) -> Vec<Cell> {
    table.columns.iter().map(|(name, _)| row.get(*name).map_or(Cell::Null, cell)).collect()
}

fn cell(value: &Value) -> Cell {
    match value {
        Value::String(text) => Cell::Text(text.clone()),
        Value::Number(number) => number.as_i64().map_or(Cell::Null, Cell::Integer),
        _ => Cell::Null,
    }
}

/// A cell as JSON.
pub(crate) fn value(cell: &Cell) -> Value {
    match cell {
        Cell::Null => Value::Null,
        Cell::Integer(number) => json!(number),
        Cell::Text(text) => json!(text),
    }
}

#[cfg(test)]
mod tests {
    use protocol::machine::ColumnType::{Integer, Text};

    use super::*;

    const HOLDS: TableSchema =
        TableSchema { name: "holds", columns: &[("txn", Text), ("delta", Integer), ("by", Text)] };
    const ACCOUNT: TableSchema =
        TableSchema { name: "account", columns: &[("id", Integer), ("balance", Integer)] };

    #[test]
    fn tables_round_trip() {
        let holds = vec![vec!["t".into(), (-30_i64).into(), Cell::Null]];
        let text = write(&[ACCOUNT, HOLDS], &[Rows::new(), holds.clone()]);
        assert_eq!(text, r#"{"format":3,"holds":[{"txn":"t","delta":-30}]}"#);
        assert_eq!(read(&[ACCOUNT, HOLDS], &text).unwrap(), [Rows::new(), holds]);
        assert_eq!(read(&[ACCOUNT], "{}").unwrap(), [Rows::new()], "nothing was ever stored");
    }

    #[test]
    fn a_newer_format_is_rejected() {
        assert_eq!(read(&[ACCOUNT], r#"{"format":4}"#), Err(Problem::newer_format(4, 3)));
    }

    #[test]
    fn an_added_column_reads_as_null_in_any_position() {
        const LATER: TableSchema = TableSchema {
            name: "holds",
            columns: &[("txn", Text), ("fence", Integer), ("delta", Integer)],
        };
        let rows = read(&[LATER], r#"{"holds":[{"delta":5,"txn":"t","gone":1}]}"#).unwrap();
        assert_eq!(rows, [vec![vec!["t".into(), Cell::Null, 5_u64.into()]]]);
    }
}
