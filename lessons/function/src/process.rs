//! Runs one function from request to request.
//!
//! Invariant: between two runs, a process stands at a request, a sleep or the clock with its arguments
//! on the stack, or has ended. So running it again gives the same stop, and a pause or a crash can
//! only fall at such a place.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::calls::{BEGIN, Call, Kind, ROLLBACK, STATEMENTS};
use crate::operators::{self, expected};
use crate::program::Instruction;
use crate::{
    Connection, Error, Exit, ExitKind, FunctionId, Program, Provenance, Span, Value, opaque,
};

/// The most instructions between two requests.
const INSTRUCTIONS_MAX: usize = 100_000;

/// What a function can learn without a request. Each method returns `None` where that makes no sense.
pub trait Host {
    /// `crypto.randomUUID()`, for a client.
    fn random_id(&mut self) -> Option<Arc<str>> {
        None
    }

    /// What the object at this position has stored, for a rule.
    fn stored(&mut self, _object: usize, _field: &str) -> Option<Value> {
        None
    }

    /// Learns what the process has done on its way to the next stop.
    fn observe(&mut self, _span: Span, _passage: Passage) {}
}

/// Something that a process does without stopping.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Passage {
    /// It begins a loop's next iteration.
    Loop,
    /// It takes this exit, which ends the client's whole function if `is_last`.
    #[allow(missing_docs, reason = "the variant has it")]
    Exit { exit: Exit, is_last: bool },
    /// An assertion holds.
    Assertion,
}

/// A host that provides nothing.
#[derive(Clone, Copy, Debug)]
pub struct NoHost;

impl Host for NoHost {}

/// An awaited call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The object's position in the model.
    pub object: usize,
    /// The number of the connection, if it is part of a transaction.
    pub transaction: Option<u32>,
    /// What is called.
    pub call: &'static Call,
    /// The arguments, as many as the code has passed.
    pub arguments: Vec<Value>,
}

/// Where a process has stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stop {
    /// It waits to be [resumed](Process::resume) with a response.
    Request(Request),
    /// It waits to be resumed after this many ms.
    Sleep(u64),
    /// It waits to be resumed with the value of `Date.now()`.
    Clock,
    /// Its function has returned.
    Returned(Value),
    /// Its function has not caught this.
    Threw(Value),
    /// An `assert` with this title has failed. No `catch` or `finally` runs.
    AssertionFailed(Arc<str>),
}

/// The state of a function's run. Equal processes behave alike.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Process {
    pub(crate) frames: Vec<Frame>,
    /// Each frame's variables, and then its operands.
    pub(crate) stack: Vec<Value>,
    handlers: Vec<Handler>,
    /// While the process waits, the number of values that its instruction has on the stack.
    n_operands: Option<usize>,
    /// Whether an error has left the outermost function. The result is then the only value.
    has_thrown: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Frame {
    pub(crate) function: FunctionId,
    /// The address of the next instruction.
    pub(crate) next: usize,
    /// The position of its first variable on the stack.
    pub(crate) base: usize,
}

/// An open `try`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Handler {
    n_frames: usize,
    n_values: usize,
    address: usize,
}

impl Process {
    /// A process that is about to run `function` without arguments.
    pub fn start(program: &Program, function: FunctionId) -> Self {
        Self::start_with(program, function, &[])
    }

    /// Like [`Self::start`], with at most one argument for each of the function's parameters.
    pub fn start_with(program: &Program, function: FunctionId, arguments: &[Value]) -> Self {
        let (frames, handlers, n_operands, has_thrown) = Default::default();
        let mut process =
            Self { frames, stack: arguments.to_vec(), handlers, n_operands, has_thrown };
        process.call(program, function, arguments.len());
        process
    }

    /// The code that runs next, after each call that has led to it. Empty once the process has ended.
    pub fn trace(&self, program: &Program) -> Vec<Span> {
        let span = |(depth, frame): (usize, &Frame)| {
            let is_caller = depth + 1 < self.frames.len();
            program.functions[frame.function].code[frame.next - usize::from(is_caller)].1
        };
        self.frames.iter().enumerate().map(span).collect()
    }

    /// The call that has led to the innermost function, if named functions call that one in several places.
    pub fn call_site(&self, program: &Program) -> Option<Span> {
        let [.., caller, own] = self.frames[..] else { return None };
        let named = program.functions.iter().filter(|function| !function.name.is_empty());
        let calls = named.flat_map(|function| &function.code);
        let calls = calls.filter(
            |(it, _)| matches!(it, Instruction::Call(callee, _) if *callee == own.function),
        );
        let span = program.functions[caller.function].code[caller.next - 1].1;
        (calls.clone().count() > 1 && calls.into_iter().any(|(_, own)| *own == span))
            .then_some(span)
    }

    /// Runs up to the next request, sleep or look at the clock, or to the end.
    ///
    /// # Errors
    /// Fails where JavaScript would convert a value, round a number or throw a `TypeError`, and in a
    /// loop without a request. The process is then of no further use.
    pub fn run(&mut self, program: &Program, host: &mut dyn Host) -> Result<Stop, Error> {
        self.run_traced(program, host, None)
    }

    /// Like [`Self::run`], and keeps `provenance` up to date.
    ///
    /// # Errors
    /// Fails as `run` does.
    pub fn run_traced(
        &mut self,
        program: &Program,
        host: &mut dyn Host,
        mut provenance: Option<&mut Provenance>,
    ) -> Result<Stop, Error> {
        let mut last_jump = Span::default();
        for _ in 0..INSTRUCTIONS_MAX {
            match self.next(program) {
                Some((Instruction::Jump(address), span)) if *address <= self.frame().next => {
                    last_jump = *span;
                    host.observe(*span, Passage::Loop);
                }
                Some((Instruction::Call(..), span)) if last_jump == Span::default() => {
                    last_jump = *span;
                }
                _ => {}
            }
            let stop = match &mut provenance {
                Some(provenance) => provenance.follow(self, program, |it| it.step(program, host)),
                None => self.step(program, host),
            };
            if let Some(stop) = stop? {
                return Ok(stop);
            }
        }
        Err(Error::endless(last_jump))
    }

    /// The next instruction, unless the process has ended.
    pub(crate) fn next<'a>(&self, program: &'a Program) -> Option<&'a (Instruction, Span)> {
        self.frames.last().map(|frame| &program.functions[frame.function].code[frame.next])
    }

    /// The instructions of the innermost open function.
    pub(crate) fn code<'a>(&self, program: &'a Program) -> &'a [(Instruction, Span)] {
        self.frames.last().map_or(&[], |frame| &program.functions[frame.function].code)
    }

    /// Executes one instruction, unless the process stops at it.
    pub(crate) fn step(
        &mut self,
        program: &Program,
        host: &mut dyn Host,
    ) -> Result<Option<Stop>, Error> {
        let Some((instruction, span)) = self.next(program) else {
            let result = self.stack[0].clone();
            let stop = if self.has_thrown { Stop::Threw(result) } else { Stop::Returned(result) };
            return Ok(Some(stop));
        };
        if opaque::reveals(instruction, &self.stack) {
            return Err(Error { span: *span, message: opaque::REVEALED.to_owned() });
        }
        self.frame().next += 1;
        let stop = self.execute(program, (instruction, *span), host);
        let stop = stop.map_err(|message| Error { span: *span, message })?;
        if stop.is_some() {
            self.frame().next -= 1;
            self.clear_dead_slots(program);
        }
        Ok(stop)
    }

    /// Forgets the values that can no longer matter, so that processes which differ only in those are
    /// equal.
    fn clear_dead_slots(&mut self, program: &Program) {
        for (depth, frame) in self.frames.iter().enumerate() {
            let address = frame.next - usize::from(depth + 1 < self.frames.len());
            let all = &program.functions[frame.function].dead_slots;
            for slot in all.iter().filter(|it| it.0 == address).flat_map(|it| &it.1) {
                self.stack[frame.base + slot] = Value::Undefined;
            }
        }
    }

    /// The address of each open function's next instruction.
    pub(crate) fn addresses(&self) -> Vec<usize> {
        self.frames.iter().map(|frame| frame.next).collect()
    }

    /// The topmost `n` operands.
    pub(crate) fn operands_mut(&mut self, n: usize) -> &mut [Value] {
        let first = self.stack.len() - n;
        &mut self.stack[first..]
    }

    /// Ends the wait at which [`Self::run`] has stopped, with its result or with an error to throw.
    ///
    /// # Panics
    /// If the process is not waiting.
    pub fn resume(&mut self, result: Result<Value, Value>) {
        let n_operands = self.n_operands.take().expect("a process that waits");
        self.stack.truncate(self.stack.len() - n_operands);
        self.frame().next += 1;
        match result {
            Ok(value) => self.stack.push(value),
            Err(error) => self.throw(error),
        }
    }

    fn execute(
        &mut self,
        program: &Program,
        (instruction, span): (&Instruction, Span),
        host: &mut dyn Host,
    ) -> Result<Option<Stop>, String> {
        let base = self.frame().base;
        let result = match instruction {
            Instruction::Push(value) => value.clone(),
            Instruction::Duplicate => self.operands(1)[0].clone(),
            Instruction::Constant(position) => (program.constants.get(*position).cloned())
                .ok_or("this constant has no value yet: declare it further up")?,
            Instruction::Load(slot) => self.stack[base + slot].clone(),
            Instruction::Unary(operator) => operator.apply(self.pop())?,
            Instruction::Binary(operator) => {
                let right = self.pop();
                operator.apply(self.pop(), right)?
            }
            Instruction::Field(name) => match self.pop() {
                Value::Object(kind, object) => host.stored(object, name).ok_or_else(|| {
                    let noun = kind.noun();
                    format!(
                        "{noun} stores no `{name}`, or this is not a rule: await a request instead"
                    )
                })?,
                value => operators::field(&value, name)?,
            },
            Instruction::WithField(name) => {
                let field = Value::record([(&**name, self.pop())]);
                operators::Binary::SpreadFields.apply(self.pop(), field)?
            }
            Instruction::RandomId => {
                Value::String(host.random_id().ok_or("only a client can make a random ID")?)
            }
            Instruction::Assert(_) if self.operands(1)[0].is_truthy() => {
                host.observe(span, Passage::Assertion);
                self.pop();
                Value::Undefined
            }
            Instruction::Assert(title) => return Ok(Some(Stop::AssertionFailed(title.clone()))),
            &Instruction::Exit(exit) => {
                let returns = |frame: &Frame| {
                    matches!(
                        program.functions[frame.function].code[frame.next].0,
                        Instruction::Return
                    )
                };
                let is_last =
                    exit.kind == ExitKind::Return && self.frames.iter().rev().skip(1).all(returns);
                host.observe(span, Passage::Exit { exit, is_last });
                return Ok(None);
            }
            Instruction::Receiver(_)
            | Instruction::Request(..)
            | Instruction::Sleep
            | Instruction::Now => return self.stop_at(instruction),
            _ => {
                self.transfer(program, instruction);
                return Ok(None);
            }
        };
        self.stack.push(result);
        Ok(None)
    }

    /// Executes an instruction that has no result, and can't fail.
    fn transfer(&mut self, program: &Program, instruction: &Instruction) {
        let Frame { base, next, .. } = *self.frame();
        match *instruction {
            Instruction::Pop => _ = self.pop(),
            Instruction::Store(slot) => self.stack[base + slot] = self.pop(),
            Instruction::Jump(address) => self.frame().next = address,
            Instruction::JumpUnless(address) => {
                self.frame().next = if self.pop().is_truthy() { next } else { address };
            }
            Instruction::Call(function, n_arguments) => self.call(program, function, n_arguments),
            Instruction::Return => {
                let result = self.pop();
                self.frames.pop();
                self.stack.truncate(base);
                self.stack.push(result);
            }
            Instruction::Throw => {
                let error = self.pop();
                self.throw(error);
            }
            Instruction::Try(address) => {
                let (n_frames, n_values) = (self.frames.len(), self.stack.len());
                self.handlers.push(Handler { n_frames, n_values, address });
            }
            Instruction::EndTry => _ = self.handlers.pop(),
            Instruction::Finally { address, slot } => {
                self.stack[base + slot] = Value::Number(next as i64);
                self.frame().next = address;
            }
            Instruction::EndFinally(slot) => match std::mem::take(&mut self.stack[base + slot]) {
                Value::Number(address) => self.frame().next = address as usize,
                other => unreachable!("{other:?} is not an address"),
            },
            _ => unreachable!("{instruction:?} has a result"),
        }
    }

    /// Executes an instruction at which the process may stop. Its operands then stay on the stack.
    fn stop_at(&mut self, instruction: &Instruction) -> Result<Option<Stop>, String> {
        let (n_operands, stop) = match instruction {
            Instruction::Receiver(name) => {
                return call_of(&self.operands(1)[0], name).map(|_| None);
            }
            Instruction::Request(name, n_arguments) => {
                let (receiver, arguments) = self.operands(n_arguments + 1).split_at(1);
                let (object, call) = call_of(&receiver[0], name)?;
                call.check_arity(*n_arguments)?;
                let transaction = match receiver[0] {
                    Value::Transaction(_, Connection::Open(number)) => Some(number),
                    Value::Transaction(..) => {
                        self.fail_at_once(call, *n_arguments);
                        return Ok(None);
                    }
                    _ => None,
                };
                let request = Request { object, transaction, call, arguments: arguments.to_vec() };
                (n_arguments + 1, Stop::Request(request))
            }
            Instruction::Sleep => match &self.operands(1)[0] {
                Value::Number(ms @ 0..) => (1, Stop::Sleep(ms.unsigned_abs())),
                Value::Number(_) => return Err("a sleep can't be negative".to_owned()),
                other => return Err(expected("a number of milliseconds", other)),
            },
            _ => (0, Stop::Clock),
        };
        self.n_operands = Some(n_operands);
        Ok(Some(stop))
    }

    /// Ends a request on a [lost](Connection::Lost) connection, which is never sent.
    fn fail_at_once(&mut self, call: &Call, n_arguments: usize) {
        let mut operands = self.stack.split_off(self.stack.len() - n_arguments - 1);
        match call.name {
            ROLLBACK => self.stack.extend(operands.pop()),
            _ => self.throw(Value::timeout()),
        }
    }

    fn call(&mut self, program: &Program, function: FunctionId, n_arguments: usize) {
        let base = self.stack.len() - n_arguments;
        self.stack.resize(base + program.functions[function].n_slots, Value::Undefined);
        self.frames.push(Frame { function, next: 0, base });
    }

    fn throw(&mut self, error: Value) {
        let handler = self.handlers.pop();
        self.frames.truncate(handler.map_or(0, |it| it.n_frames));
        self.stack.truncate(handler.map_or(0, |it| it.n_values));
        self.stack.push(error);
        match handler {
            Some(handler) => self.frame().next = handler.address,
            None => self.has_thrown = true,
        }
    }

    fn frame(&mut self) -> &mut Frame {
        self.frames.last_mut().expect("a running function")
    }

    fn operands(&self, n: usize) -> &[Value] {
        &self.stack[self.stack.len() - n..]
    }

    fn pop(&mut self) -> Value {
        self.stack.pop().expect("an operand")
    }
}

/// The object's position, and its call with this name.
fn call_of(receiver: &Value, name: &str) -> Result<(usize, &'static Call), String> {
    let statement = STATEMENTS.iter().find(|call| call.name == name);
    match (receiver, statement) {
        (Value::Transaction(_, Connection::Released), _) => {
            Err("this transaction has ended: use it only inside `sql.begin`".to_owned())
        }
        (Value::Transaction(..), _) if name == BEGIN => {
            Err("a transaction can't begin another: run the statements in the first".to_owned())
        }
        (Value::Object(Kind::Database, object) | Value::Transaction(object, _), Some(call)) => {
            Ok((*object, call))
        }
        (other, Some(_)) => Err(expected("a database", other)),
        (Value::Object(kind, object), _) => Ok((*object, kind.call(name)?)),
        (other, _) => {
            Err(format!("`{name}` is a request to an object, but this is {}", other.noun()))
        }
    }
}
