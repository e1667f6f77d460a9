//! A machine's record on disk: its tables as JSON, in the one row that a turn writes.
//!
//! Rows written are what a free copy runs out of first. With a table for each of its own, a
//! transfer between two accounts took 30 of them instead of 14.
//!
//! Invariant: values are kept by the names of their columns. A column that came later is null in
//! what is older, and the record's `from_rows` says what that means. What a later release has written
//! is not read: its columns would be lost with the next write.

use std::collections::BTreeMap;

use protocol::table::{Cell, Rows, TableSchema};
use serde_json::{Map, Value, json};
use worker::State;

use crate::problem::Problem;
use crate::store::{has_table, select};

type Row = Map<String, Value>;

/// Which columns there are, 1 being those without a number. Up with each column that is new.
const FORMAT: u64 = 2;
/// The member with that number. An earlier release takes it for a table, and fails.
const FORMAT_KEY: &str = "format";

/// The JSON of these tables. What is null, and a table without rows, is left out.
pub(crate) fn write(schema: &[TableSchema], tables: &[Rows]) -> String {
    let tables = schema.iter().zip(tables).filter(|(_, rows)| !rows.is_empty());
    let mut members: Map<String, Value> = tables
        .map(|(table, rows)| {
            (table.name.to_owned(), rows.iter().map(|row| named(table, row)).collect())
        })
        .collect();
    members.insert(FORMAT_KEY.to_owned(), json!(FORMAT));
    Value::Object(members).to_string()
}

fn named(table: &TableSchema, row: &[Cell]) -> Row {
    let cells = table.columns.iter().zip(row).filter(|(_, cell)| **cell != Cell::Null);
    cells.map(|((name, _), cell)| ((*name).to_owned(), value(cell))).collect()
}

/// The tables of an object: those in its JSON, or of an earlier release, whichever it has.
pub(crate) fn restore(
    state: &State,
    schema: &[TableSchema],
    text: Option<&str>,
) -> Result<Vec<Rows>, Problem> {
    text.map_or_else(|| read_old(state, schema), |text| read(schema, text))
}

/// The tables in this JSON, as the schema has them now.
fn read(schema: &[TableSchema], text: &str) -> Result<Vec<Rows>, Problem> {
    let mut members: Map<String, Value> = serde_json::from_str(text)?;
    if members.remove(FORMAT_KEY).and_then(|format| format.as_u64()) > Some(FORMAT) {
        // A newer release is spreading, and asks again; or an older one was put in its place.
        return Err(Problem::Interrupted);
    }
    let stored: BTreeMap<String, Vec<Row>> = serde_json::from_value(Value::Object(members))?;
    let rows = |table: &TableSchema| {
        let rows = stored.get(table.name).into_iter().flatten();
        rows.map(|row| cells(table, row)).collect()
    };
    Ok(schema.iter().map(rows).collect())
}

/// The tables of an object that an earlier release has stored: until the fifth schema each was a
/// table of its own.
fn read_old(state: &State, schema: &[TableSchema]) -> Result<Vec<Rows>, Problem> {
    let rows = |table: &TableSchema| {
        if !has_table(state, table.name)? {
            return Ok(Rows::new());
        }
        let key = table.columns.first().map_or("rowid", |(name, _)| name);
        let statement = format!("SELECT * FROM \"{}\" ORDER BY \"{key}\"", table.name);
        let rows: Vec<Row> = select(state, &statement, Vec::new())?;
        Ok(rows.iter().map(|row| cells(table, row)).collect())
    };
    schema.iter().map(rows).collect()
}

fn cells(table: &TableSchema, row: &Row) -> Vec<Cell> {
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
    use protocol::table::ColumnType::{Integer, Text};

    use super::*;

    const HOLDS: TableSchema =
        TableSchema { name: "holds", columns: &[("txn", Text), ("delta", Integer), ("by", Text)] };
    const ACCOUNT: TableSchema =
        TableSchema { name: "account", columns: &[("id", Integer), ("balance", Integer)] };

    #[test]
    fn what_is_written_is_read() {
        let holds = vec![vec!["t".into(), (-30_i64).into(), Cell::Null]];
        let text = write(&[ACCOUNT, HOLDS], &[Rows::new(), holds.clone()]);
        assert_eq!(text, r#"{"format":2,"holds":[{"delta":-30,"txn":"t"}]}"#);
        assert_eq!(read(&[ACCOUNT, HOLDS], &text).unwrap(), [Rows::new(), holds]);
        assert_eq!(read(&[ACCOUNT], "{}").unwrap(), [Rows::new()], "nothing was ever stored");
    }

    #[test]
    fn what_a_later_release_has_written_is_not_read() {
        assert_eq!(read(&[ACCOUNT], r#"{"format":3}"#), Err(Problem::Interrupted));
    }

    #[test]
    fn a_column_that_came_later_is_null_wherever_it_stands() {
        const LATER: TableSchema = TableSchema {
            name: "holds",
            columns: &[("txn", Text), ("fence", Integer), ("delta", Integer)],
        };
        let rows = read(&[LATER], r#"{"holds":[{"delta":5,"txn":"t","gone":1}]}"#).unwrap();
        assert_eq!(rows, [vec![vec!["t".into(), Cell::Null, 5_u64.into()]]]);
    }
}
