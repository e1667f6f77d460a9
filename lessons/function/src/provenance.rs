//! Follows each response through a function, to the requests and the branches that depend on it.
//!
//! This is dynamic taint tracking. It stands beside a [`Process`], and not in it, so that a search can
//! treat two processes as equal however they got there.

use std::ops::Range;
use std::sync::Arc;

use crate::operators::{Binary, Unary};
use crate::program::Instruction;
use crate::{Process, Program, Span, Value};

/// A value keeps only its latest inputs, so that a long loop costs constant time per step.
const INPUTS_MAX: usize = 8;

/// A response, or one field of it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Input {
    /// The number of earlier [responses](Provenance::respond).
    pub response: usize,
    /// `None` for a number or an error, and for whether there is a record at all.
    pub field: Option<Arc<str>>,
}

/// An input, with the first branch in force that has tested it.
pub type Reliance = (Input, Option<Span>);

/// A branch that has skipped a request or left early because of a response, or a failed assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Skip {
    /// Its condition.
    pub span: Span,
    /// Whether it has kept the process in a loop.
    pub is_loop: bool,
    /// What it and the branches that have led to it depend on.
    pub inputs: Vec<Reliance>,
}

/// What a process has computed its values from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Provenance {
    /// One for each value on the process's stack.
    stack: Vec<Taint>,
    guards: Vec<Guard>,
    n_responses: usize,
    /// The inputs of the latest request's arguments.
    arguments: Vec<Input>,
    skips: Vec<Skip>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Taint {
    inputs: Vec<Input>,
    /// Whether the value is a response itself, so that each of its fields is an input of its own.
    is_response: bool,
}

/// A branch that decides whether the process gets to where it is.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Guard {
    span: Span,
    inputs: Vec<Input>,
    /// The call depth and the addresses of its arms. `None` if an arm can leave them, as an early
    /// `return` does, because all later code then depends on the branch.
    arms: Option<(usize, Range<usize>)>,
}

impl Provenance {
    /// The number of responses so far.
    pub fn n_responses(&self) -> usize {
        self.n_responses
    }

    /// What the request at which the process waits depends on, through its arguments or through the
    /// branches that have led to it.
    pub fn inputs(&self) -> Vec<Reliance> {
        self.guarded(&self.arguments)
    }

    /// Takes the skips since the last call.
    pub fn take_skips(&mut self) -> Vec<Skip> {
        std::mem::take(&mut self.skips)
    }

    /// Notes that `process` has just been [resumed](Process::resume) with a response, or with an error.
    pub fn respond(&mut self, process: &Process, program: &Program, is_error: bool) {
        let inputs = vec![Input { response: self.n_responses, field: None }];
        self.n_responses += 1;
        // An error is a branch to its handler.
        if let Some((_, span)) = process.next(program).filter(|_| is_error) {
            self.guard(Guard { span: *span, inputs: inputs.clone(), arms: None });
        }
        self.settle(process, Some(Taint { inputs, is_response: true }));
    }

    /// Executes `step`, which takes the process's next instruction, and follows its values.
    pub(crate) fn follow<T>(
        &mut self,
        process: &mut Process,
        program: &Program,
        step: impl FnOnce(&mut Process) -> T,
    ) -> T {
        self.settle(process, None);
        self.leave_arms(process, program);
        let result = process.next(program).and_then(|next| self.result_of(next, process, program));
        let outcome = step(process);
        self.settle(process, result);
        outcome
    }

    /// Takes the height of the process's stack, whose top then has the `result`.
    fn settle(&mut self, process: &Process, result: Option<Taint>) {
        self.stack.resize(process.stack.len(), Taint::default());
        if let Some((top, result)) = self.stack.last_mut().zip(result) {
            *top = result;
        }
    }

    /// The taint of the value that the instruction leaves on top, if it leaves one.
    fn result_of(
        &mut self,
        (instruction, span): &(Instruction, Span),
        process: &Process,
        program: &Program,
    ) -> Option<Taint> {
        let (base, height) = (process.frames.last()?.base, self.stack.len());
        let top = self.stack.last().cloned().unwrap_or_default();
        let computed = |inputs| Some(Taint { inputs, is_response: false });
        match instruction {
            Instruction::Load(slot) => return Some(self.stack[base + slot].clone()),
            Instruction::Duplicate | Instruction::Return | Instruction::Throw => return Some(top),
            Instruction::Field(name) if top.is_response => {
                return computed(vec![Input { field: Some(name.clone()), ..top.inputs[0] }]);
            }
            // A statement's rows count as the response itself, and so does each of them.
            Instruction::Unary(Unary::Array) => return Some(top),
            Instruction::Binary(Binary::Index) if self.stack[height - 2].is_response => {
                return Some(self.stack[height - 2].clone());
            }
            Instruction::Unary(_) | Instruction::Field(_) => return computed(top.inputs),
            Instruction::WithField(_)
            | Instruction::Binary(Binary::SpreadFields | Binary::Index) => {
                return computed(self.contents(process, 2));
            }
            Instruction::Binary(_) => {
                return computed(union([&self.stack[height - 2].inputs[..], &top.inputs]));
            }
            Instruction::Store(slot) => self.stack[base + slot] = top,
            Instruction::Request(_, n_arguments) => {
                self.arguments = self.contents(process, n_arguments + 1);
            }
            Instruction::Assert(_) if process.stack[height - 1].is_truthy() => {
                return computed(Vec::new());
            }
            Instruction::Assert(_) => self.skip(*span, false, &top.inputs),
            Instruction::JumpUnless(target) if !top.inputs.is_empty() => {
                self.branch(process, program, (*span, *target), top.inputs);
            }
            _ => {}
        }
        None
    }

    /// The inputs of the topmost `n` operands. Each field of a response counts.
    fn contents(&self, process: &Process, n: usize) -> Vec<Input> {
        let mut all = Vec::new();
        for (taint, value) in self.stack.iter().zip(&process.stack).rev().take(n) {
            match value {
                Value::Record(fields) if taint.is_response => all.extend(
                    fields.keys().map(|it| Input { field: Some(it.clone()), ..taint.inputs[0] }),
                ),
                _ => all.extend(taint.inputs.iter().cloned()),
            }
        }
        union([&all[..]])
    }

    fn branch(
        &mut self,
        process: &Process,
        program: &Program,
        (span, target): (Span, usize),
        inputs: Vec<Input>,
    ) {
        let (code, first) =
            (process.code(program), process.frames[process.frames.len() - 1].next + 1);
        // The first arm of an `if` with an `else` ends by jumping over the second.
        let end = match code[target - 1].0 {
            Instruction::Jump(end) if end > target => end,
            _ => target,
        };
        let leaves = |arm: Range<usize>| {
            code[arm.clone()].iter().any(|(it, _)| match it {
                Instruction::Jump(address) => !(arm.start..=end).contains(address),
                _ => matches!(it, Instruction::Return | Instruction::Throw),
            })
        };
        let (taken, other) = match process.stack.last().is_some_and(Value::is_truthy) {
            true => (first..target, target..end),
            false => (target..end, first..target),
        };
        let is_work = |(it, _): &(Instruction, Span)| match it {
            Instruction::Call(function, _) => program.functions[*function].is_async,
            _ => matches!(it, Instruction::Request(..)),
        };
        let is_loop = code[taken.clone()]
            .iter()
            .any(|(it, _)| matches!(it, Instruction::Jump(address) if *address < first));
        if leaves(taken) || code[other].iter().any(is_work) {
            self.skip(span, is_loop, &inputs);
        }
        let arms = (!leaves(first..end)).then_some((process.frames.len(), first..end));
        self.guard(Guard { span, inputs, arms });
    }

    fn skip(&mut self, span: Span, is_loop: bool, inputs: &[Input]) {
        self.skips.retain(|other| other.span != span);
        self.skips.push(Skip { span, is_loop, inputs: self.guarded(inputs) });
    }

    /// A loop's latest test replaces its earlier ones.
    fn guard(&mut self, guard: Guard) {
        self.guards.retain(|other| other.span != guard.span);
        self.guards.push(guard);
    }

    /// These direct inputs, and those of the branches in force.
    fn guarded(&self, direct: &[Input]) -> Vec<Reliance> {
        let all = union(self.guards.iter().map(|it| &it.inputs[..]).chain([direct]));
        let with_check = |input: Input| {
            let guard = self.guards.iter().find(|it| it.inputs.contains(&input));
            (input, guard.map(|it| it.span))
        };
        all.into_iter().map(with_check).collect()
    }

    /// Ends each branch whose arms the process has left. Where the arms meet, their result and every
    /// variable that either could assign depend on the branch.
    fn leave_arms(&mut self, process: &Process, program: &Program) {
        let (depth, Some(frame)) = (process.frames.len(), process.frames.last()) else { return };
        let has_ended = |guard: &mut Guard| {
            (guard.arms.as_ref()).is_some_and(|(own, arms)| {
                *own > depth || *own == depth && !arms.contains(&frame.next)
            })
        };
        for Guard { inputs, arms, .. } in self.guards.extract_if(.., has_ended) {
            let Some((_, arms)) = arms.filter(|it| (it.0, it.1.end) == (depth, frame.next)) else {
                continue;
            };
            let slots = process.code(program)[arms].iter().filter_map(|(it, _)| match it {
                Instruction::Store(slot) => Some(frame.base + slot),
                _ => None,
            });
            let first_operand = frame.base + program.functions[frame.function].n_slots;
            for position in slots.chain((first_operand..self.stack.len()).next_back()) {
                let taint = &mut self.stack[position];
                let inputs = union([&taint.inputs[..], &inputs]);
                // `row ?? {}` is still that row.
                *taint = Taint { is_response: taint.is_response && inputs == taint.inputs, inputs };
            }
        }
    }
}

/// The latest of these inputs, in order.
fn union<'a>(sets: impl IntoIterator<Item = &'a [Input]>) -> Vec<Input> {
    let mut all: Vec<Input> = Vec::new();
    for input in sets.into_iter().flatten() {
        if let Err(position) = all.binary_search(input) {
            all.insert(position, input.clone());
        }
    }
    all.split_off(all.len().saturating_sub(INPUTS_MAX))
}

#[cfg(test)]
mod tests;
