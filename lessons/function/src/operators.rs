//! What the operators and the pure built-in functions do.
//!
//! Each is JavaScript's, on the operands for which that needs no implicit conversion and gives a safe
//! integer. On any others, it fails.

use std::cmp::Ordering;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{Thrown, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Unary {
    Not,
    Negate,
    /// `== null`
    IsNullish,
    /// `instanceof Error`
    IsError,
    /// Returns its operand, which must be an array.
    Array,
    Abs,
    /// `Number(…)`
    Number,
    /// `new Error(…)`
    Error,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Binary {
    Add,
    Subtract,
    Multiply,
    Remainder,
    FloorDivide,
    TruncDivide,
    Min,
    Max,
    /// `===`
    Equal,
    Less,
    AtMost,
    Greater,
    AtLeast,
    /// `array[index]`
    Index,
    /// Appends the text of a value to a string.
    Interpolate,
    /// Appends an item to an array.
    Append,
    /// Appends an array's items to an array.
    SpreadItems,
    /// Adds a record's fields to a record.
    SpreadFields,
}

impl Unary {
    pub(crate) fn apply(self, operand: Value) -> Result<Value, String> {
        use Value::*;
        Ok(match (self, operand) {
            (Self::Not, operand) => Boolean(!operand.is_truthy()),
            (Self::IsNullish, operand) => Boolean(matches!(operand, Undefined | Null)),
            (Self::IsError, operand) => Boolean(matches!(operand, Error(_))),
            (Self::Negate, Number(number)) => Number(-number),
            (Self::Abs, Number(number)) => Number(number.abs()),
            (Self::Array, operand @ (Array(_) | Rows(..)))
            | (Self::Number, operand @ Number(_)) => operand,
            (Self::Number, Boolean(is_true)) => Number(is_true.into()),
            (Self::Number, Null) => Number(0),
            (Self::Number, String(text)) => match text.parse() {
                Ok(number) => Value::integer(Some(number))?,
                Err(_) => return Err(format!("{text:?} is not a whole number in digits")),
            },
            (Self::Error, Undefined) => Error(Arc::new(Thrown { code: None, message: "".into() })),
            (Self::Error, String(message)) => Error(Arc::new(Thrown { code: None, message })),
            (Self::Array, operand) => return Err(expected("an array", &operand)),
            (Self::Error, operand) => return Err(expected("a string", &operand)),
            (_, operand) => return Err(expected("a number", &operand)),
        })
    }
}

impl Binary {
    pub(crate) fn apply(self, left: Value, right: Value) -> Result<Value, String> {
        use Value::*;
        match (self, left, right) {
            (Self::Equal, left, right) => are_identical(&left, &right).map(Boolean),
            (Self::Less | Self::AtMost | Self::Greater | Self::AtLeast, left, right) => {
                Ok(Boolean(self.accepts(compare(&left, &right)?)))
            }
            (Self::Add, String(left), String(right)) => {
                Value::from(&*format!("{left}{right}")).limited()
            }
            (Self::Add, String(_), other) | (Self::Add, other, String(_)) => Err(format!(
                "this adds a string and {}: use a template literal, or `Number(…)`",
                other.noun()
            )),
            (Self::Interpolate, left, right) => {
                Value::from(&*(left.text()? + &right.text()?)).limited()
            }
            (Self::Index, Array(items) | Rows(items, _), Number(index)) => {
                let item = usize::try_from(index).ok().and_then(|index| items.get(index));
                Ok(item.cloned().unwrap_or_default())
            }
            (Self::Index, Array(_) | Rows(..), other) => {
                Err(expected("a number as its index", &other))
            }
            (Self::Index, other, _) => {
                Err(expected("an array", &other) + ": write a field as `.name`")
            }
            (Self::Append, Array(mut items), item) => {
                Arc::make_mut(&mut items).push(item);
                Array(items).limited()
            }
            (Self::SpreadItems, Array(mut items), Array(more) | Rows(more, _)) => {
                Arc::make_mut(&mut items).extend(more.iter().cloned());
                Array(items).limited()
            }
            (Self::SpreadItems, _, other) => Err(expected("an array", &other)),
            (Self::SpreadFields, record, Undefined | Null) => Ok(record),
            (Self::SpreadFields, Record(mut fields), Record(more)) => {
                Arc::make_mut(&mut fields).extend(Arc::unwrap_or_clone(more));
                Record(fields).limited()
            }
            (Self::SpreadFields, _, other) => Err(expected("a record", &other)),
            (_, Number(left), Number(right)) => self.calculate(left, right),
            (_, Number(_), other) | (_, other, _) => Err(expected("a number", &other)),
        }
    }

    /// A comparison's result for operands in this order.
    pub(crate) fn accepts(self, order: Ordering) -> bool {
        match self {
            Self::Less => order.is_lt(),
            Self::AtMost => order.is_le(),
            Self::Greater => order.is_gt(),
            Self::AtLeast => order.is_ge(),
            _ => order.is_eq(),
        }
    }

    fn calculate(self, left: i64, right: i64) -> Result<Value, String> {
        Value::integer(match self {
            Self::Remainder | Self::FloorDivide | Self::TruncDivide if right == 0 => {
                return Err("this divides by zero: check the divisor first".to_owned());
            }
            Self::Add => left.checked_add(right),
            Self::Subtract => left.checked_sub(right),
            Self::Multiply => left.checked_mul(right),
            Self::Remainder => Some(left % right),
            Self::TruncDivide => Some(left / right),
            Self::FloorDivide => Some((left * right.signum()).div_euclid(right.abs())),
            Self::Min => Some(left.min(right)),
            Self::Max => Some(left.max(right)),
            _ => unreachable!("{self:?} takes no two numbers"),
        })
    }
}

/// `value.name`, for any value but one of the model's objects.
pub(crate) fn field(value: &Value, name: &str) -> Result<Value, String> {
    let length = |length: usize| Value::integer(length.try_into().ok());
    match (value, name) {
        (Value::Record(fields), _) => Ok(fields.get(name).cloned().unwrap_or_default()),
        (Value::Array(items) | Value::Rows(items, _), "length") => length(items.len()),
        (Value::Rows(_, count), "count") => length(*count),
        (Value::Rows(..), _) => Err(format!(
            "a statement returns an array of rows: read `[0].{name}`, `length` or `count`"
        )),
        (Value::String(text), "length") => length(text.encode_utf16().count()),
        (Value::Error(error), "code") => {
            Ok(error.code.clone().map(Value::String).unwrap_or_default())
        }
        (Value::Error(error), "message") => Ok(Value::String(error.message.clone())),
        (Value::Undefined | Value::Null, _) => Err(format!(
            "this reads `{name}` of {}: check for that first, or use `?.`",
            value.noun()
        )),
        _ => Err(format!("{} has no field `{name}` in a model", value.noun())),
    }
}

fn are_identical(left: &Value, right: &Value) -> Result<bool, String> {
    use Value::{Array, Error, Record, Rows, Transaction};
    match (left, right) {
        (Array(_), Array(_))
        | (Rows(..), Rows(..))
        | (Record(_), Record(_))
        | (Error(_), Error(_))
        | (Transaction(..), Transaction(..)) => Err(format!(
            "`===` would compare the identity of {}: compare its contents one by one",
            left.noun()
        )),
        _ => Ok(left == right),
    }
}

fn compare(left: &Value, right: &Value) -> Result<Ordering, String> {
    match (left, right) {
        (Value::Number(left), Value::Number(right)) => Ok(left.cmp(right)),
        (Value::String(left), Value::String(right)) => {
            Ok(left.encode_utf16().cmp(right.encode_utf16()))
        }
        _ => Err(format!(
            "this compares {} with {}: use two numbers or two strings",
            left.noun(),
            right.noun()
        )),
    }
}

pub(crate) fn expected(noun: &str, found: &Value) -> String {
    format!("this needs {noun}, but got {}", found.noun())
}
