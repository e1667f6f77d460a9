//! Values, and their types.

use core::fmt;

use serde::{Deserialize, Serialize};

/// The largest integer that JSON and JavaScript carry without rounding.
pub(crate) const INTEGER_MAX: i64 = (1 << 53) - 1;
const TEXT_BYTES_MAX: usize = 200;

/// One value. Text is ordered by its bytes, and null comes last, as in PostgreSQL.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(untagged, expecting = "a value must be null, a boolean, an integer or a string")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Datum {
    /// True or false.
    Boolean(bool),
    /// A safe integer, or an interval in ms.
    Integer(i64),
    /// At most 200 bytes of UTF-8.
    Text(String),
    /// A timestamp.
    Time {
        /// Unix time, by the database's clock.
        at_ms: i64,
    },
    /// No value.
    Null,
}

/// The type of a column, a parameter or an expression.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlType"))]
pub enum Type {
    /// `boolean`
    Boolean,
    /// `integer`, which has 32 bits.
    Integer,
    /// `bigint`, as far as it is a safe integer.
    Bigint,
    /// `text`
    Text,
    /// `timestamptz`
    Timestamp,
    /// `interval`, which only an expression can have.
    Interval,
}

impl Datum {
    /// Returns an error message if the value exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        match self {
            Self::Integer(number) | Self::Time { at_ms: number }
                if number.unsigned_abs() > INTEGER_MAX.unsigned_abs() =>
            {
                Some(format!("{number} is too large: use a number below 2^53"))
            }
            Self::Text(text) if text.len() > TEXT_BYTES_MAX => {
                Some(format!("the text has {} bytes: use at most {TEXT_BYTES_MAX}", text.len()))
            }
            _ => None,
        }
    }
}

/// Formats the value as a SQL literal. A timestamp has no useful text, because its clock is held.
impl fmt::Display for Datum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => f.write_str("NULL"),
            Self::Boolean(is_true) => is_true.fmt(f),
            Self::Integer(number) => number.fmt(f),
            Self::Text(text) => write!(f, "'{}'", text.replace('\'', "''").replace('\n', " ")),
            Self::Time { .. } => f.write_str("a time"),
        }
    }
}

impl Type {
    /// What a value of this type is, for a message: `a number`.
    pub fn noun(self) -> &'static str {
        match self {
            Self::Boolean => "a boolean",
            Self::Integer | Self::Bigint => "a number",
            Self::Text => "a string",
            Self::Timestamp => "a timestamp",
            Self::Interval => "an interval",
        }
    }

    pub(crate) fn has(self, value: &Datum) -> bool {
        matches!(
            (self, value),
            (_, Datum::Null)
                | (Self::Boolean, Datum::Boolean(_))
                | (Self::Integer | Self::Bigint, Datum::Integer(_))
                | (Self::Text, Datum::Text(_))
                | (Self::Timestamp, Datum::Time { .. })
        )
    }
}
