//! The instructions that functions are compiled to. They work on a stack of values.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::operators::{Binary, Unary};
use crate::{Span, Value};

/// A function's position in its [`Program`].
pub type FunctionId = usize;

/// A model's functions and constants.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Program {
    pub(crate) functions: Vec<Function>,
    /// The top level's constants, in order. While it runs, the later ones are missing.
    pub(crate) constants: Vec<Value>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Function {
    pub(crate) is_async: bool,
    /// The number of its variables. The first ones receive its arguments.
    pub(crate) n_slots: usize,
    /// Each instruction, with the code that it came from. The last one returns.
    pub(crate) code: Vec<(Instruction, Span)>,
}

/// An address is an index into the function's code. An instruction pops its operands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Instruction {
    Push(Value),
    Pop,
    Duplicate,
    /// Pushes the top level's constant at this position.
    Constant(usize),
    /// Pushes the variable in this slot.
    Load(usize),
    Store(usize),
    Unary(Unary),
    Binary(Binary),
    /// Reads a field of the operand.
    Field(Arc<str>),
    /// Pushes the first operand, a record, with the second as this field.
    WithField(Arc<str>),
    Now,
    RandomId,

    Jump(usize),
    JumpUnless(usize),
    /// Calls a function with this many arguments.
    Call(FunctionId, usize),
    Return,
    Throw,
    /// Until the matching `EndTry`, an error is pushed, and jumps to this address.
    Try(usize),
    EndTry,
    /// Runs the `finally` block at `address`, which finds its way back in `slot`.
    Finally {
        address: usize,
        slot: usize,
    },
    /// Returns from a `finally` block, to the address in this slot.
    EndFinally(usize),

    /// Checks that the top of the stack has this call, before its arguments are evaluated.
    Receiver(Arc<str>),
    /// Waits for the response to a call with this many arguments.
    Request(Arc<str>, usize),
    Sleep,
    /// Takes a condition and a message.
    Assert,
}
