//! A resource's one row, and the requests that read and change it.
//!
//! The row models a row of a SQL table. It has no version, so equal rows are equal states.

use core::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};

use crate::ids::{FencingToken, Label, Name, Value};
use crate::invariant::Comparison;
use crate::sorted::SortedMap;

mod execute;
#[cfg(test)]
mod tests;

/// The maximum number of columns in a row, and of filters in a request.
pub const COLUMNS_MAX: usize = 16;
/// The maximum length of a column's text, in bytes.
pub const TEXT_BYTES_MAX: usize = 200;

/// A column's value: null, a boolean, a safe integer, or at most 200 bytes of text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(untagged)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Column {
    /// No value.
    Null,
    /// True or false.
    Boolean(bool),
    /// A safe integer.
    Number(#[cfg_attr(feature = "schema", schemars(with = "Value"))] i64),
    /// At most 200 bytes of UTF-8.
    Text(#[cfg_attr(feature = "schema", schemars(length(max = TEXT_BYTES_MAX)))] String),
}

/// The derive would try each variant in turn, and its error would not name the cause.
impl<'de> Deserialize<'de> for Column {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        use serde_json::Value as Json;
        match Json::deserialize(deserializer)? {
            Json::Null => Ok(Self::Null),
            Json::Bool(value) => Ok(Self::Boolean(value)),
            Json::String(text) => Ok(Self::Text(text)),
            number @ Json::Number(_) => crate::json::from_value(&number)
                .map(|number: Value| Self::Number(number.get()))
                .map_err(D::Error::custom),
            _ => Err(D::Error::custom("a column must be null, a boolean, an integer or a string")),
        }
    }
}

/// Formats the value as JSON, so that `"1"` differs from `1` and text stays on one line.
impl fmt::Display for Column {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("null"),
            Self::Boolean(value) => value.fmt(f),
            Self::Number(value) => value.fmt(f),
            Self::Text(text) => serde_json::Value::from(text.as_str()).fmt(f),
        }
    }
}

impl Column {
    /// Its value in a script's sum, in which anything but a number counts as 0.
    pub fn number(&self) -> i64 {
        if let Self::Number(number) = self { *number } else { 0 }
    }

    /// Returns an error message if the value exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        match self {
            Self::Number(number) => Value::try_from(*number).err().map(|error| error.to_string()),
            Self::Text(text) if text.len() > TEXT_BYTES_MAX => {
                Some(format!("the text has {} bytes: use at most {TEXT_BYTES_MAX}", text.len()))
            }
            _ => None,
        }
    }
}

/// A row's values, by column name.
pub type Columns = SortedMap<Label, Column>;

/// A row for display: `attempts = 1, status = "paid"`.
pub fn row_text(row: Option<&Columns>) -> String {
    match row {
        None => "no row".to_owned(),
        Some(columns) if columns.is_empty() => "no columns".to_owned(),
        Some(columns) => {
            let all: Vec<_> = columns.iter().map(|(name, it)| format!("{name} = {it}")).collect();
            all.join(", ")
        }
    }
}

/// A condition of a `WHERE` clause. `equal` and `unequal` treat null as a value, and an ordering
/// with null is false.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Filter {
    /// The column on the left.
    pub column: Label,
    /// How the column must compare with the value.
    pub comparison: Comparison,
    /// The value on the right.
    // Serde reads a missing field as null unless the field has `deserialize_with`.
    #[serde(deserialize_with = "Column::deserialize")]
    pub value: Column,
}

impl fmt::Display for Filter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.column, self.comparison, self.value)
    }
}

/// What a request does to the row.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Change {
    /// Replaces the values of existing columns.
    Set(Columns),
    /// Adds to numeric columns. A null column stays null.
    Add(
        #[cfg_attr(feature = "schema", schemars(with = "SortedMap<Label, Value>"))]
        SortedMap<Label, i64>,
    ),
    /// Creates the row, with at most 16 columns.
    Insert(Columns),
    /// Deletes the row.
    Delete,
}

impl Change {
    /// The columns that the change names, each with its new value or the amount to add.
    pub fn operands(&self) -> Vec<(&Label, Column)> {
        match self {
            Self::Set(columns) | Self::Insert(columns) => {
                columns.iter().map(|(name, value)| (name, value.clone())).collect()
            }
            Self::Add(amounts) => {
                amounts.iter().map(|(name, amount)| (name, Column::Number(*amount))).collect()
            }
            Self::Delete => Vec::new(),
        }
    }
}

/// The label in the diagram: `write status = "paid"`, `add stock -1`.
impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(columns) => write!(f, "write {}", row_text(Some(columns))),
            Self::Add(amounts) => {
                let all: Vec<_> = amounts.iter().map(|(name, n)| format!("{name} {n:+}")).collect();
                write!(f, "add {}", all.join(", "))
            }
            Self::Insert(_) => f.write_str("insert"),
            Self::Delete => f.write_str("delete"),
        }
    }
}

/// Reads the row.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Select {
    /// The lease under which the caller reads. Send `lease` and `token` together, or neither.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<Name>,
    /// The grant's fencing token, which must be that of the lease's latest claim.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
}

/// Changes the row in one atomic statement.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Modify {
    /// What to do to the row. `set`, `add` and `insert` each take an object of values by column.
    pub change: Change,
    /// At most 16 conditions, which must all be true. An insert takes none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<Filter>,
    /// The lease under which the caller writes. Send `lease` and `token` together, or neither.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<Name>,
    /// The grant's fencing token, which must be that of the lease's latest claim.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
}

impl Modify {
    /// Returns an error message if the request exceeds a limit, or has filters that cannot apply.
    pub fn problem(&self) -> Option<String> {
        let mut operands = self.change.operands();
        for (noun, n) in [("columns", operands.len()), ("filters", self.filters.len())] {
            if n > COLUMNS_MAX {
                return Some(format!("the request has {n} {noun}: use at most {COLUMNS_MAX}"));
            }
        }
        if matches!(self.change, Change::Insert(_)) && !self.filters.is_empty() {
            return Some("an insert has no row to compare: remove `filters`".to_owned());
        }
        operands.extend(self.filters.iter().map(|filter| (&filter.column, filter.value.clone())));
        operands.iter().find_map(|(name, it)| Some(format!("column `{name}`: {}", it.problem()?)))
    }
}

/// A `select` or a `modify`, as the event log records it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RowStatement {
    /// The change. Absent for a `select`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<Change>,
    /// The conditions of the change.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<Filter>,
    /// The lease in the request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lease: Option<Name>,
    /// The fencing token in the request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<FencingToken>,
}

impl From<Select> for RowStatement {
    fn from(Select { lease, token }: Select) -> Self {
        Self { change: None, filters: Vec::new(), lease, token }
    }
}

impl From<Modify> for RowStatement {
    fn from(Modify { change, filters, lease, token }: Modify) -> Self {
        Self { change: Some(change), filters, lease, token }
    }
}

/// The label in the diagram: `add stock -1 if stock > 0 · token 3`.
impl fmt::Display for RowStatement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.change {
            Some(change) => change.fmt(f)?,
            None => f.write_str("read")?,
        }
        for (index, filter) in self.filters.iter().enumerate() {
            write!(f, " {} {filter}", if index == 0 { "if" } else { "and" })?;
        }
        self.token.map_or(Ok(()), |token| write!(f, " · token {token}"))
    }
}
