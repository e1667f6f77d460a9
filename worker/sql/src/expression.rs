//! Expressions, and what they evaluate to. Null follows SQL's three-valued logic.

use serde::{Deserialize, Serialize};

use crate::datum::INTEGER_MAX;
use crate::{Datum, Error, Table};

/// An expression about one row, or about all the rows that a `SELECT` has found.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Expression {
    /// A constant.
    Literal(Datum),
    /// The parameter at this position, counted from 0.
    Parameter(usize),
    /// The row's column with this name.
    Column(String),
    /// That column of the row which an upsert has proposed.
    Excluded(String),
    /// The time at which the transaction began.
    Now,
    /// An operator, with its operands.
    Apply(Operator, Vec<Self>),
    /// One value for all rows. It skips those in which its operand is null.
    Aggregate(Aggregate, Box<Self>),
}

/// An operator or a function. One that takes several operands combines them from the left.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "the names are SQL's")]
pub enum Operator {
    Add,
    Subtract,
    Multiply,
    Equal,
    Less,
    AtMost,
    IsNotDistinct,
    Not,
    And,
    Or,
    Coalesce,
    Greatest,
    Least,
}

/// An aggregate function.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[allow(missing_docs, reason = "the names are SQL's")]
pub enum Aggregate {
    Count,
    Sum,
    Min,
    Max,
}

/// What an expression can read.
#[derive(Clone, Copy, Default)]
pub(crate) struct Scope<'a> {
    pub(crate) table: Option<&'a Table>,
    pub(crate) parameters: &'a [Datum],
    pub(crate) now_ms: i64,
    pub(crate) row: &'a [Datum],
    pub(crate) excluded: &'a [Datum],
    /// The rows of an aggregate.
    pub(crate) group: &'a [&'a [Datum]],
}

impl Expression {
    /// Whether `matches` is true of it, or of any expression within it.
    pub(crate) fn has(&self, matches: &dyn Fn(&Self) -> bool) -> bool {
        matches(self) || self.operands().iter().any(|operand| operand.has(matches))
    }

    pub(crate) fn operands(&self) -> &[Self] {
        match self {
            Self::Apply(_, operands) => operands,
            Self::Aggregate(_, operand) => std::slice::from_ref(operand),
            _ => &[],
        }
    }
}

impl Scope<'_> {
    pub(crate) fn evaluate(self, expression: &Expression) -> Result<Datum, Error> {
        let column = |row: &[Datum], name: &str| {
            let position = self.table.and_then(|table| table.position(name));
            let value = position.and_then(|position| row.get(position)).cloned();
            value.ok_or_else(|| Error::unsupported(format!("there is no column `{name}` here")))
        };
        match expression {
            Expression::Literal(value) => Ok(value.clone()),
            Expression::Parameter(position) => (self.parameters.get(*position).cloned())
                .ok_or_else(|| Error::unsupported(format!("parameter {position} has no value"))),
            Expression::Column(name) => column(self.row, name),
            Expression::Excluded(name) => column(self.excluded, name),
            Expression::Now => Ok(Datum::Time { at_ms: self.now_ms }),
            Expression::Apply(operator, operands) => {
                let mut values = operands.iter().map(|operand| self.evaluate(operand));
                match (operator, values.next().ok_or_else(mismatch)??) {
                    (Operator::Not, Datum::Boolean(is_true)) => Ok(Datum::Boolean(!is_true)),
                    (_, first) => values.try_fold(first, |all, next| operator.apply(all, next?)),
                }
            }
            Expression::Aggregate(function, operand) => {
                let mut all =
                    if *function == Aggregate::Count { Datum::Integer(0) } else { Datum::Null };
                for row in self.group {
                    all = function.add(all, Self { row, group: &[], ..self }.evaluate(operand)?)?;
                }
                Ok(all)
            }
        }
    }

    /// Whether the row passes a `WHERE`. Null does not.
    pub(crate) fn passes(self, filter: Option<&Expression>) -> Result<bool, Error> {
        filter.map_or(Ok(true), |filter| Ok(self.evaluate(filter)? == Datum::Boolean(true)))
    }
}

impl Operator {
    fn apply(self, left: Datum, right: Datum) -> Result<Datum, Error> {
        use Datum::{Boolean, Integer, Null, Time};
        Ok(match (self, left, right) {
            (Self::IsNotDistinct, left, right) => Boolean(left == right),
            (Self::And, Boolean(false), _) | (Self::And, _, Boolean(false)) => Boolean(false),
            (Self::Or, Boolean(true), _) | (Self::Or, _, Boolean(true)) => Boolean(true),
            (Self::Coalesce | Self::Greatest | Self::Least, Null, value)
            | (Self::Greatest | Self::Least, value, Null)
            | (Self::Coalesce, value, _) => value,
            (_, Null, _) | (_, _, Null) => Null,
            (Self::And | Self::Or, value @ Boolean(_), Boolean(_)) => value,
            (Self::Equal, left, right) => Boolean(left == right),
            (Self::Less, left, right) => Boolean(left < right),
            (Self::AtMost, left, right) => Boolean(left <= right),
            (Self::Greatest, left, right) => left.max(right),
            (Self::Least, left, right) => left.min(right),
            (_, Integer(left), Integer(right)) => Integer(self.calculate(left, right)?),
            (Self::Subtract, Time { at_ms: left }, Time { at_ms: right }) => {
                Integer(self.calculate(left, right)?)
            }
            (Self::Add | Self::Subtract, Time { at_ms }, Integer(ms))
            | (Self::Add, Integer(ms), Time { at_ms }) => {
                Time { at_ms: self.calculate(at_ms, ms)? }
            }
            _ => return Err(mismatch()),
        })
    }

    fn calculate(self, left: i64, right: i64) -> Result<i64, Error> {
        let result = match self {
            Self::Add => left.checked_add(right),
            Self::Subtract => left.checked_sub(right),
            Self::Multiply => left.checked_mul(right),
            _ => return Err(mismatch()),
        };
        (result.filter(|it| (-INTEGER_MAX..=INTEGER_MAX).contains(it)))
            .ok_or_else(|| Error::unsupported("a result is past 2^53: use smaller numbers"))
    }
}

impl Aggregate {
    fn add(self, all: Datum, next: Datum) -> Result<Datum, Error> {
        match self {
            _ if next == Datum::Null => Ok(all),
            Self::Count => Operator::Add.apply(all, Datum::Integer(1)),
            _ if all == Datum::Null => Ok(next),
            Self::Sum => Operator::Add.apply(all, next),
            Self::Min => Operator::Least.apply(all, next),
            Self::Max => Operator::Greatest.apply(all, next),
        }
    }
}

fn mismatch() -> Error {
    Error::unsupported("an operator has the wrong operands: check their number and types")
}
