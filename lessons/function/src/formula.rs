//! A number as a function of the clock, and the moments at which a comparison of two such numbers flips.

use std::cmp::Ordering;

use crate::Value;
use crate::operators::{Binary, Unary};

/// How a [timed](Value::Timed) number is computed. Each operand is a number, timed or not.
#[derive(Debug, PartialEq, Eq, Hash)]
pub struct Formula(Operation);

#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) enum Operation {
    Now,
    Unary(Unary, Value),
    Binary(Binary, Value, Value),
}

/// How far ahead a moment can lie: 100 years.
const HORIZON_MS: i64 = 36_500 * 86_400_000;

impl From<Operation> for Value {
    fn from(operation: Operation) -> Self {
        Self::Timed(Formula(operation).into())
    }
}

/// What a value is if the clock shows `now_ms`. `None` if computing that fails.
pub(crate) fn at(value: &Value, now_ms: i64) -> Option<Value> {
    let Value::Timed(formula) = value else { return Some(value.clone()) };
    match &formula.0 {
        Operation::Now => Some(Value::Number(now_ms)),
        Operation::Unary(operator, operand) => operator.apply(at(operand, now_ms)?).ok(),
        Operation::Binary(operator, left, right) => {
            operator.apply(at(left, now_ms)?, at(right, now_ms)?).ok()
        }
    }
}

/// The number of operations in a value.
pub(crate) fn size(value: &Value) -> usize {
    let Value::Timed(formula) = value else { return 0 };
    match &formula.0 {
        Operation::Now => 1,
        Operation::Unary(_, operand) => 1 + size(operand),
        Operation::Binary(_, left, right) => 1 + size(left) + size(right),
    }
}

/// The next moments after `now_ms` at which `accepts` changes its result for the order of two numbers.
///
/// A formula can round, so this bisects and solves no equation. One number passes another in at most
/// two steps, through equality.
pub(crate) fn flips_ms(
    [left, right]: [&Value; 2],
    accepts: &dyn Fn(Ordering) -> bool,
    now_ms: i64,
) -> Vec<i64> {
    let order = |at_ms| match (at(left, at_ms)?, at(right, at_ms)?) {
        (Value::Number(left), Value::Number(right)) => Some(left.cmp(&right)),
        _ => None,
    };
    let changes_ms =
        std::iter::successors(Some(now_ms), |from_ms| next_change_ms(&order, *from_ms));
    let flips = |at_ms: &i64| order(*at_ms).map(accepts) != order(at_ms - 1).map(accepts);
    changes_ms.skip(1).take(2).filter(flips).collect()
}

fn next_change_ms(order: &dyn Fn(i64) -> Option<Ordering>, from_ms: i64) -> Option<i64> {
    let first = order(from_ms)?;
    let (mut same_ms, mut other_ms) = (from_ms, from_ms + 1);
    while order(other_ms)? == first {
        if other_ms - from_ms == HORIZON_MS {
            return None;
        }
        (same_ms, other_ms) = (other_ms, from_ms + HORIZON_MS.min(2 * (other_ms - from_ms)));
    }
    while other_ms - same_ms > 1 {
        let middle_ms = same_ms.midpoint(other_ms);
        *(if order(middle_ms)? == first { &mut same_ms } else { &mut other_ms }) = middle_ms;
    }
    Some(other_ms)
}
