//! IDs whose value a function must not depend on, so that a search can rename them.
//!
//! A search hands out these in place of the real ones. A function may store one, pass it on and compare it
//! for equality. It may also put a random ID into a longer string, and ask whether a draft's ID is
//! positive. Anything else is an error, after which the search starts over with real IDs.

use std::ops::Range;

use crate::Value;
use crate::operators::{Binary, Unary};
use crate::program::Instruction;

/// A draft's ID is this plus its number. It is arbitrary, so that no function computes it.
pub const DRAFT_BASE: i64 = 7_316_482_905_113_600;
/// A random ID is this, and then [`RANDOM_DIGITS`] hexadecimal digits.
pub const RANDOM_PREFIX: &str = "rZq7Xk";
/// See [`RANDOM_PREFIX`].
pub const RANDOM_DIGITS: usize = 6;
/// The error for code that depends on an ID's value.
pub const REVEALED: &str = "this depends on the value of an ID";

const DRAFTS: Range<i64> = DRAFT_BASE + 1..DRAFT_BASE + 256;

/// Whether a number is a draft's ID.
pub fn is_draft(number: i64) -> bool {
    DRAFTS.contains(&number)
}

/// Whether a comparison of two numbers could have another result with real IDs, which count from 1.
pub fn comparison_reveals(left: i64, right: i64, is_equality: bool) -> bool {
    match (is_draft(left), is_draft(right)) {
        (false, false) => false,
        (true, true) => !is_equality,
        _ => left > 0 && right > 0,
    }
}

/// Whether an instruction would depend on the value of an ID on this stack.
pub(crate) fn reveals(instruction: &Instruction, stack: &[Value]) -> bool {
    match (instruction, stack) {
        (Instruction::Unary(Unary::Negate | Unary::Abs | Unary::Number), [.., operand])
        | (Instruction::Field(_) | Instruction::Sleep, [.., operand]) => is_id(operand),
        (Instruction::Binary(operator), [.., left, right]) => {
            binary_reveals(*operator, left, right)
        }
        (Instruction::Request(call, n_arguments), _) => {
            let mut arguments = stack[stack.len() - n_arguments..].iter().enumerate();
            arguments.any(|(position, argument)| argument_reveals(call, position, argument))
        }
        _ => false,
    }
}

fn binary_reveals(operator: Binary, left: &Value, right: &Value) -> bool {
    use Binary::*;
    match (operator, left, right) {
        (Equal | Less | AtMost | Greater | AtLeast, Value::Number(left), Value::Number(right)) => {
            comparison_reveals(*left, *right, operator == Equal)
        }
        (Equal | Append | SpreadItems | SpreadFields, ..) => false,
        (Add | Interpolate, ..) => has_draft(left) || has_draft(right),
        _ => is_id(left) || is_id(right),
    }
}

/// An object can store an ID, or look one up. The search checks what a row's statement does with one.
fn argument_reveals(call: &str, position: usize, argument: &Value) -> bool {
    match (call, position, argument) {
        ("confirm" | "retrieve", _, Value::Number(_)) => false,
        ("write" | "insert", 0, Value::Record(_)) | ("write", 1, Value::Number(_)) => false,
        ("set" | "delIfEqual", 1, Value::String(_)) => false,
        (_, _, Value::Record(options)) => options.iter().any(|(name, value)| match &**name {
            "where" => false,
            "action" => is_id(value),
            _ => has_draft(value),
        }),
        _ => is_id(argument),
    }
}

fn has_draft(value: &Value) -> bool {
    matches!(value, Value::Number(number) if is_draft(*number))
}

fn is_id(value: &Value) -> bool {
    has_draft(value) || matches!(value, Value::String(text) if text.contains(RANDOM_PREFIX))
}
