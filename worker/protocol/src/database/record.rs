//! Stores a database's state in the fixed tables of a Durable Object. A user's row is one row of JSON.

use serde::Serialize;
use serde::de::DeserializeOwned;
use sql::{Database, Datum, ROWS_MAX, Row, RowId};

use crate::fence::Column;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};

/// The value that a rule reads as the view with this name. `None` if that is null, or if the view fails.
pub fn view_value(database: &Database, name: &str) -> Option<Column> {
    match database.view(name).ok()? {
        Datum::Boolean(is_true) => Some(Column::Boolean(is_true)),
        Datum::Integer(number) => Some(Column::Number(number)),
        Datum::Text(text) => Some(Column::Text(text)),
        Datum::Time { .. } | Datum::Null => None,
    }
}

impl Tabled for Database {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema {
            name: "rows",
            columns: &[("id", Integer), ("table", Text), ("values", Text)],
        },
        TableSchema { name: "transactions", columns: &[("id", Integer), ("state", Text)] },
        TableSchema { name: "sequences", columns: &[("table", Integer), ("last", Integer)] },
        TableSchema { name: "schema", columns: &[("id", Integer), ("definition", Text)] },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let row = |Row { id, values }: &Row| {
            let table = self.schema.tables.get(id.table).map(|table| table.name.as_str());
            vec![((id.table * ROWS_MAX + id.number) as u64).into(), table.into(), json(values)]
        };
        let numbered = |cells: Vec<Cell>| {
            (0_u64..).zip(cells).map(|(id, cell)| vec![id.into(), cell]).collect()
        };
        vec![
            self.rows.iter().map(row).collect(),
            numbered(self.transactions.iter().map(json).collect()),
            numbered(self.sequences.iter().map(|last| (*last).into()).collect()),
            numbered(vec![json(&self.schema)]),
        ]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [rows, transactions, sequences, schema] = tables else { return None };
        let row = |cells: &Vec<Cell>| {
            let id = usize::try_from(cells[0].as_u64()).ok()?;
            let id = RowId { table: id / ROWS_MAX, number: id % ROWS_MAX };
            Some(Row { id, values: parsed(&cells[2])? })
        };
        Some(Self {
            schema: parsed(&schema.first()?[1])?,
            sequences: sequences.iter().map(|cells| cells[1].as_i64()).collect(),
            rows: rows.iter().map(row).collect::<Option<_>>()?,
            transactions: transactions
                .iter()
                .map(|cells| parsed(&cells[1]))
                .collect::<Option<_>>()?,
        })
    }
}

fn json(value: &impl Serialize) -> Cell {
    serde_json::to_string(value).map_or(Cell::Null, Cell::Text)
}

fn parsed<T: DeserializeOwned>(cell: &Cell) -> Option<T> {
    crate::json::from_str(cell.as_text()?).ok()
}
