//! The values that a function computes with.
//!
//! Invariant: a value never changes, and has no identity. So two clients that hold equal values are in
//! the same state. Whatever would reveal the difference from JavaScript's objects is an error.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::calls::Kind;
use crate::formula::Formula;
use crate::{Connection, FunctionId};

/// JavaScript's `Number.MAX_SAFE_INTEGER`.
pub(crate) const INTEGER_MAX: i64 = (1 << 53) - 1;
/// The most bytes in a string.
const STRING_BYTES_MAX: usize = 200;
/// The most values in one array or record, including those that are nested.
const PARTS_MAX: usize = 64;

/// The properties that every JavaScript object inherits. Here they would read as `undefined`.
#[cfg(feature = "compiler")]
pub(crate) const INHERITED: [&str; 12] = [
    "__defineGetter__",
    "__defineSetter__",
    "__lookupGetter__",
    "__lookupSetter__",
    "__proto__",
    "constructor",
    "hasOwnProperty",
    "isPrototypeOf",
    "propertyIsEnumerable",
    "toLocaleString",
    "toString",
    "valueOf",
];

/// A value. A clone is cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Value {
    /// `undefined`.
    #[default]
    Undefined,
    /// `null`.
    Null,
    /// `true` or `false`.
    Boolean(bool),
    /// A safe integer.
    Number(i64),
    /// A string.
    String(Arc<str>),
    /// An array.
    Array(Arc<Vec<Self>>),
    /// A statement's result: an array of rows, which also has a `count`.
    Rows(Arc<Vec<Self>>, usize),
    /// A plain object.
    Record(Arc<BTreeMap<Arc<str>, Self>>),
    /// An instance of `Error`.
    Error(Arc<Thrown>),
    /// The model's object of this kind, at this position.
    Object(Kind, usize),
    /// The argument of `sql.begin`'s function, with the position of its database.
    Transaction(usize, Connection),
    /// A function. Only a declaration of clients or of a rule can hold one.
    Function(FunctionId),
    /// A number that depends on a later look at the clock. Only a [`Lookahead`](crate::Lookahead) has one.
    #[serde(skip)]
    Timed(Arc<Formula>),
}

/// The fields of an `Error`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Thrown {
    /// Why a request has failed, such as `timeout`. `new Error(…)` has none.
    pub code: Option<Arc<str>>,
    /// The text for people.
    pub message: Arc<str>,
}

impl Value {
    /// The error that a failed request throws.
    pub fn error(code: &str, message: &str) -> Self {
        Self::Error(Arc::new(Thrown { code: Some(code.into()), message: message.into() }))
    }

    /// The error for a request without a response.
    pub fn timeout() -> Self {
        Self::error("timeout", "the request timed out, so its outcome is unknown")
    }

    /// A record with these fields.
    pub fn record<'a>(fields: impl IntoIterator<Item = (&'a str, Self)>) -> Self {
        Self::Record(Arc::new(fields.into_iter().map(|(name, it)| (name.into(), it)).collect()))
    }

    pub(crate) fn integer(number: Option<i64>) -> Result<Self, String> {
        let safe = number.filter(|number| number.unsigned_abs() <= INTEGER_MAX.unsigned_abs());
        safe.map(Self::Number).ok_or_else(|| {
            "this number is past 2^53, where JavaScript rounds: use smaller numbers".to_owned()
        })
    }

    /// Rejects a value that a loop could otherwise grow without end.
    pub(crate) fn limited(self) -> Result<Self, String> {
        match &self {
            Self::String(text) if text.len() > STRING_BYTES_MAX => {
                Err(format!("this string is too long: use at most {STRING_BYTES_MAX} bytes"))
            }
            _ if self.n_parts() > PARTS_MAX => Err(format!(
                "this holds too many values: use at most {PARTS_MAX}, with nested ones"
            )),
            _ => Ok(self),
        }
    }

    fn n_parts(&self) -> usize {
        match self {
            Self::Array(items) | Self::Rows(items, _) => {
                items.iter().map(|item| 1 + item.n_parts()).sum()
            }
            Self::Record(fields) => fields.values().map(|field| 1 + field.n_parts()).sum(),
            _ => 0,
        }
    }

    /// Adds the position of each of the model's objects that it holds.
    pub(crate) fn add_objects(&self, positions: &mut Vec<usize>) {
        match self {
            Self::Object(_, position) => positions.push(*position),
            Self::Array(items) => items.iter().for_each(|it| it.add_objects(positions)),
            Self::Record(fields) => fields.values().for_each(|it| it.add_objects(positions)),
            _ => {}
        }
    }

    pub(crate) fn is_truthy(&self) -> bool {
        match self {
            Self::Undefined | Self::Null => false,
            Self::Boolean(is_true) => *is_true,
            Self::Number(number) => *number != 0,
            Self::String(text) => !text.is_empty(),
            _ => true,
        }
    }

    /// The text that a template literal makes of it.
    pub(crate) fn text(&self) -> Result<String, String> {
        match self {
            Self::Undefined | Self::Null => Ok(self.noun().to_owned()),
            Self::Boolean(is_true) => Ok(is_true.to_string()),
            Self::Number(number) => Ok(number.to_string()),
            Self::String(text) => Ok(text.to_string()),
            _ => Err(format!("{} has no useful text: use one of its fields", self.noun())),
        }
    }

    /// What it is, for a message: `a string`.
    pub fn noun(&self) -> &'static str {
        match self {
            Self::Undefined => "undefined",
            Self::Null => "null",
            Self::Boolean(_) => "a boolean",
            Self::Number(_) | Self::Timed(_) => "a number",
            Self::String(_) => "a string",
            Self::Array(_) | Self::Rows(..) => "an array",
            Self::Record(_) => "a record",
            Self::Error(_) => "an error",
            Self::Object(kind, _) => kind.noun(),
            Self::Transaction(..) => "a transaction",
            Self::Function(_) => "a function",
        }
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::String(text.into())
    }
}
