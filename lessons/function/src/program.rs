//! The instructions that functions are compiled to. They work on a stack of values.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::calls::ROLLBACK;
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
    /// Empty for a function that is passed to a call.
    pub(crate) name: String,
    pub(crate) is_async: bool,
    /// The names of its parameters. One that is destructured has an empty name.
    pub(crate) parameters: Vec<String>,
    pub(crate) span: Span,
    /// The number of its variables. The first ones receive its arguments.
    pub(crate) n_slots: usize,
    /// Each instruction, with the code that it came from. The last one returns.
    pub(crate) code: Vec<(Instruction, Span)>,
    /// For each address at which a process can wait, the slots that it will never read again.
    pub(crate) dead_slots: Vec<(usize, Vec<usize>)>,
}

/// A place in the code that a run either exercises or doesn't.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    /// The call, or the statement.
    pub span: Span,
    /// What happens there.
    pub kind: SiteKind,
}

/// What happens at a [`Site`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteKind {
    /// A request with this name, a `sleep`, or a look at the `clock`.
    Wait(Arc<str>),
    /// A way out of the usual order.
    Exit(Exit),
    /// An `assert` with this title.
    Assertion(Arc<str>),
}

/// A `return`, `throw`, `break` or `continue` under an `if`, or a `return` in a `catch`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exit {
    /// Which of those it is.
    pub kind: ExitKind,
    /// The condition of the innermost `if`.
    pub condition: Option<Span>,
}

/// The keyword of an [`Exit`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each is a keyword")]
pub enum ExitKind {
    Return,
    Throw,
    Break,
    Continue,
}

impl Program {
    fn instructions(&self) -> impl Iterator<Item = &(Instruction, Span)> {
        self.functions.iter().flat_map(|function| &function.code)
    }

    /// The sites of all functions, in the order of the source.
    pub fn sites(&self) -> Vec<Site> {
        let mut sites = Vec::new();
        for (instruction, span) in self.instructions() {
            let kind = match instruction {
                // No function has one in its code.
                Instruction::Request(name, _) if &**name == ROLLBACK => continue,
                Instruction::Request(name, _) => SiteKind::Wait(name.clone()),
                Instruction::Sleep => SiteKind::Wait("sleep".into()),
                Instruction::Now => SiteKind::Wait("clock".into()),
                Instruction::Exit(exit) => SiteKind::Exit(*exit),
                Instruction::Assert(title) => SiteKind::Assertion(title.clone()),
                _ => continue,
            };
            let position = sites.partition_point(|site: &Site| site.span < *span);
            sites.insert(position, Site { span: *span, kind });
        }
        sites
    }

    /// Whether any function calls `Date.now()`.
    pub fn reads_clock(&self) -> bool {
        self.instructions().any(|(it, _)| matches!(it, Instruction::Now))
    }

    /// Whether any function calls `crypto.randomUUID()`.
    pub fn makes_random_ids(&self) -> bool {
        self.instructions().any(|(it, _)| matches!(it, Instruction::RandomId))
    }

    /// The code of the innermost function that has the byte at `offset`.
    pub fn function_at(&self, offset: u32) -> Option<Span> {
        let spans = self.functions.iter().map(|function| function.span);
        spans.filter(|span| span.has(offset)).min_by_key(|span| span.end - span.start)
    }

    /// Whether the source has this string as a literal.
    pub fn has_string(&self, text: &str) -> bool {
        self.instructions()
            .any(|(it, _)| matches!(it, Instruction::Push(Value::String(own)) if **own == *text))
    }

    /// Whether one of the source's literals is this string, or how it begins.
    pub fn has_start_of(&self, text: &str) -> bool {
        self.instructions().any(|(it, _)| {
            matches!(it, Instruction::Push(Value::String(own)) if !own.is_empty() && text.starts_with(&**own))
        })
    }

    /// Whether a function reads a field with this name.
    pub fn reads_field(&self, name: &str) -> bool {
        self.instructions().any(|(it, _)| matches!(it, Instruction::Field(own) if **own == *name))
    }

    /// Whether a function builds a record that has a field with this name.
    pub fn sets_field(&self, name: &str) -> bool {
        self.instructions()
            .any(|(it, _)| matches!(it, Instruction::WithField(own) if **own == *name))
    }

    /// A function's name. It is empty for a function that is passed to a call.
    pub fn name_of(&self, function: FunctionId) -> &str {
        &self.functions[function].name
    }

    /// The names of a function's parameters. One that is destructured has an empty name.
    pub fn parameters_of(&self, function: FunctionId) -> &[String] {
        &self.functions[function].parameters
    }

    /// The async functions that have a name.
    pub fn async_functions(&self) -> impl Iterator<Item = FunctionId> {
        let all = self.functions.iter().enumerate();
        all.filter(|(_, it)| it.is_async && !it.name.is_empty()).map(|(id, _)| id)
    }

    /// The code of a function.
    pub fn span_of(&self, function: FunctionId) -> Span {
        self.functions[function].span
    }

    /// `first`, and every function that it can call.
    pub fn reachable_from(&self, first: FunctionId) -> Vec<FunctionId> {
        let (mut all, mut next) = (vec![first], 0);
        while let Some(&caller) = all.get(next) {
            for (instruction, _) in &self.functions[caller].code {
                if let Instruction::Call(callee, _) = instruction
                    && !all.contains(callee)
                {
                    all.push(*callee);
                }
            }
            next += 1;
        }
        all
    }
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
    RandomId,
    /// Tells the host that the next statement is this exit.
    Exit(Exit),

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
    /// Waits for the time, because a client can pause before it looks at its clock, or after.
    Now,
    /// Takes a condition, and has the assertion's title.
    Assert(Arc<str>),
}
