//! Maps durable records to and from SQL rows.
//!
//! SQLite storage and the Tables tab use the same mapping, so the UI shows exactly what is stored.
//! The first column of every table is its primary key.

use serde::{Deserialize, Serialize};

/// A column's SQL type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnType {
    /// A safe integer.
    Integer,
    /// Text.
    Text,
}

/// One table of a record: its name and its columns, the primary key first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TableSchema {
    /// The table's name in SQL.
    pub name: &'static str,
    /// Names and types of the columns.
    pub columns: &'static [(&'static str, ColumnType)],
}

/// One stored value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(untagged)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Cell {
    /// No value.
    Null,
    /// A safe integer.
    Integer(i64),
    /// Text.
    Text(String),
}

/// The derive would try each variant in turn, and allocate an error for each miss.
impl<'de> Deserialize<'de> for Cell {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let cell = match serde_json::Value::deserialize(deserializer)? {
            serde_json::Value::Null => Some(Self::Null),
            serde_json::Value::String(text) => Some(Self::Text(text)),
            other => other.as_i64().map(Self::Integer),
        };
        cell.ok_or_else(|| serde::de::Error::custom("a cell must be null, an integer or a string"))
    }
}

impl Cell {
    /// The value as a `u64`; 0 if it is negative or not an integer.
    pub fn as_u64(&self) -> u64 {
        u64::try_from(self.as_i64()).unwrap_or(0)
    }

    /// The value as an `i64`; 0 if it is not an integer.
    pub fn as_i64(&self) -> i64 {
        if let Self::Integer(value) = self { *value } else { 0 }
    }

    /// The value as a string, if it is text.
    pub fn as_text(&self) -> Option<&str> {
        if let Self::Text(text) = self { Some(text) } else { None }
    }
}

impl From<u64> for Cell {
    fn from(value: u64) -> Self {
        Self::Integer(value as i64)
    }
}

impl From<i64> for Cell {
    fn from(value: i64) -> Self {
        Self::Integer(value)
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl<T: Into<Self>> From<Option<T>> for Cell {
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Null, Into::into)
    }
}

/// The rows of one table, in primary-key order.
pub type Rows = Vec<Vec<Cell>>;

/// A durable record that can be written as rows and read back.
pub trait Tabled: Sized {
    /// The record's tables.
    const SCHEMA: &'static [TableSchema];

    /// The rows of each table, in the order of [`Tabled::SCHEMA`].
    fn to_rows(&self) -> Vec<Rows>;

    /// Rebuilds the record from its rows; `None` if nothing was ever stored.
    fn from_rows(tables: &[Rows]) -> Option<Self>;
}

/// Omits a zero field during serialization, matching records from releases without that field.
#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
pub(crate) fn is_zero(number: &u64) -> bool {
    *number == 0
}
