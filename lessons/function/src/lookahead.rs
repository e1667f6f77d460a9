//! Derives the moments at which time changes what a function does, from its comparisons with the clock.
//!
//! A deadline can be spelled in many ways: `Date.now() + TTL`, in seconds, through a store, or in a
//! row's `where`. So this runs the functions ahead with the real interpreter, but gives them the clock
//! as an unknown. It takes both sides of every branch, because other clients can change any value
//! meanwhile. A read returns what is stored now, and also each timestamp that a client can write there.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::calls::{BEGIN, Kind, OPERATORS, TTL};
use crate::formula::{self, Operation};
use crate::operators::{Binary, Unary};
use crate::program::Instruction;
use crate::{Connection, FunctionId, Host, Model, Process, Request, Stop, Value};

/// The most states in which one branch is tried, which ends a loop.
const VISITS_MAX: usize = 24;
/// The most instructions between two branches.
const STEPS_MAX: usize = 10_000;
/// The most operations in one formula. A loop could double that number in each iteration.
const OPERATIONS_MAX: usize = 64;

/// An object's position, and the name of its column or key.
type Field = (usize, Arc<str>);

/// A look at what can follow one state of a run.
pub struct Lookahead<'a> {
    model: &'a Model,
    stored: &'a mut dyn Host,
    now_ms: i64,
    /// The timestamps that clients can write.
    written: BTreeMap<Field, Vec<Value>>,
    compared: Vec<(Value, Value, [bool; 3])>,
    moments_ms: BTreeSet<i64>,
    longest_ttl_ms: u64,
}

struct RandomIds;

impl Host for RandomIds {
    fn random_id(&mut self) -> Option<Arc<str>> {
        Some("id".into())
    }
}

impl<'a> Lookahead<'a> {
    /// Looks at the `functions` that can still run, each from its start, and at the model's rules.
    pub fn new(
        model: &'a Model,
        functions: &[FunctionId],
        stored: &'a mut dyn Host,
        now_ms: i64,
    ) -> Self {
        let (written, compared, moments_ms, longest_ttl_ms) = Default::default();
        let mut lookahead =
            Self { model, stored, now_ms, written, compared, moments_ms, longest_ttl_ms };
        // The first pass finds the timestamps, which the second can read.
        let rules = model.rules.iter().flat_map(|rule| rule.functions());
        for function in functions.iter().chain(functions).copied().chain(rules) {
            lookahead.follow(Process::start(&model.program, function));
        }
        lookahead
    }

    /// Also looks at the rest of a process.
    pub fn follow(&mut self, process: Process) {
        let (mut open, mut visits) = (vec![process], BTreeMap::<_, Vec<Process>>::new());
        while let Some(mut process) = open.pop() {
            let forks = (0..STEPS_MAX).find_map(|_| self.step(&mut process));
            for fork in forks.unwrap_or_default() {
                let known = visits.entry(fork.addresses()).or_default();
                if known.len() < VISITS_MAX && !known.contains(&fork) {
                    known.push(fork.clone());
                    open.push(fork);
                }
            }
        }
    }

    /// Also looks at a comparison of a sum with 0. Each term is a factor, with a field unless it is 1.
    pub fn compare_sum(
        &mut self,
        terms: &[(i64, Option<Field>)],
        accepts: &dyn Fn(Ordering) -> bool,
    ) {
        let mut sums = vec![Value::Number(0)];
        for (factor, field) in terms {
            let values = field.as_ref().map_or(vec![Value::Number(1)], |it| self.values_of(it));
            let products = values.into_iter().map(|value| {
                Value::from(Operation::Binary(Binary::Multiply, Value::Number(*factor), value))
            });
            let add = |product: Value| {
                let add =
                    move |sum: &Value| Operation::Binary(Binary::Add, sum.clone(), product.clone());
                sums.iter().map(add).map(Value::from)
            };
            sums = products.flat_map(add).collect();
        }
        sums.iter().for_each(|sum| self.compare([sum, &Value::Number(0)], accepts));
    }

    /// The moments after now at which a comparison changes its result, as values of `Date.now()`.
    pub fn moments_ms(self) -> BTreeSet<i64> {
        self.moments_ms
    }

    /// The longest TTL that a request on the way asks for.
    pub fn longest_ttl_ms(&self) -> u64 {
        self.longest_ttl_ms
    }

    /// Executes one instruction. At a branch, returns each way on. A path that ends or fails has none.
    fn step(&mut self, process: &mut Process) -> Option<Vec<Process>> {
        let program = &self.model.program;
        let Some((instruction, _)) = process.next(program) else { return Some(Vec::new()) };
        let with_operand = |process: &Process, value: Value, instruction_runs: bool| {
            let mut fork = process.clone();
            match instruction_runs {
                true => fork.operands_mut(1)[0] = value,
                false => fork.resume(Ok(value)),
            }
            (!instruction_runs || fork.step(program, &mut RandomIds).is_ok()).then_some(fork)
        };
        let mut timed = None;
        match instruction {
            Instruction::JumpUnless(_) => {
                let sides = [true, false].map(Value::Boolean).into_iter();
                return Some(sides.filter_map(|it| with_operand(process, it, true)).collect());
            }
            Instruction::Field(name)
                if let [Value::Object(_, object)] = process.operands_mut(1) =>
            {
                let values = self.values_of(&(*object, name.clone())).into_iter();
                let records = values.map(|value| Value::record([(&**name, value)]));
                return Some(records.filter_map(|it| with_operand(process, it, true)).collect());
            }
            Instruction::Assert(_) => process.operands_mut(1)[0] = Value::Boolean(true),
            Instruction::Sleep => process.operands_mut(1)[0] = Value::Number(0),
            Instruction::Unary(operator) => timed = self.unary(*operator, process.operands_mut(1)),
            Instruction::Binary(operator) => {
                timed = self.binary(*operator, process.operands_mut(2))
            }
            _ => {}
        }
        match process.step(program, &mut RandomIds) {
            Ok(None) => {}
            Ok(Some(Stop::Clock)) => process.resume(Ok(Operation::Now.into())),
            Ok(Some(Stop::Sleep(_))) => process.resume(Ok(Value::Undefined)),
            Ok(Some(Stop::Request(request))) => {
                let responses = self.responses(&request).into_iter();
                let mut forks =
                    Vec::from_iter(responses.filter_map(|it| with_operand(process, it, false)));
                process.resume(Err(Value::timeout()));
                forks.push(process.clone());
                return Some(forks);
            }
            _ => return Some(Vec::new()),
        }
        if let Some(result) = timed.filter(|it| formula::size(it) <= OPERATIONS_MAX) {
            process.operands_mut(1)[0] = result;
        }
        None
    }

    /// Replaces a timed operand by its value now, so that the interpreter can run the instruction.
    /// Returns the result as a formula, if it has one.
    fn unary(&self, operator: Unary, operands: &mut [Value]) -> Option<Value> {
        let [operand] = self.fix(operands)?;
        matches!(operator, Unary::Negate | Unary::Abs | Unary::Number)
            .then(|| Operation::Unary(operator, operand).into())
    }

    /// Like [`Self::unary`].
    fn binary(&mut self, operator: Binary, operands: &mut [Value]) -> Option<Value> {
        use Binary::*;
        let [left, right] = if operator == Append { None } else { self.fix(operands) }?;
        match operator {
            Equal | Less | AtMost | Greater | AtLeast => {
                self.compare([&left, &right], &|order| operator.accepts(order));
            }
            // A key or an index that is made from the time changes with it.
            Interpolate | Index => self.compare([&right, &operands[1]], &Ordering::is_eq),
            Append | SpreadItems | SpreadFields => {}
            _ => return Some(Operation::Binary(operator, left, right).into()),
        }
        None
    }

    /// If an operand is timed, gives each its value now, and returns them as they were.
    fn fix<const N: usize>(&self, operands: &mut [Value]) -> Option<[Value; N]> {
        operands.iter().any(is_timed).then(|| {
            std::array::from_fn(|index| {
                let now = formula::at(&operands[index], self.now_ms).unwrap_or_default();
                std::mem::replace(&mut operands[index], now)
            })
        })
    }

    fn compare(&mut self, [left, right]: [&Value; 2], accepts: &dyn Fn(Ordering) -> bool) {
        let results = [Ordering::Less, Ordering::Equal, Ordering::Greater].map(accepts);
        let comparison = (left.clone(), right.clone(), results);
        if (is_timed(left) || is_timed(right)) && !self.compared.contains(&comparison) {
            self.compared.push(comparison);
            self.moments_ms.extend(formula::flips_ms([left, right], accepts, self.now_ms));
        }
    }

    /// What a field holds now, and then each timestamp that it can get.
    fn values_of(&mut self, field: &Field) -> Vec<Value> {
        let mut values = vec![self.stored.stored(field.0, &field.1).unwrap_or_default()];
        values.extend(self.written.get(field).into_iter().flatten().cloned());
        values
    }

    fn write(&mut self, field: Field, value: &Value, is_addition: bool) {
        if !is_timed(value) {
            return;
        }
        let value = match is_addition {
            true => Operation::Binary(Binary::Add, self.values_of(&field).remove(0), value.clone())
                .into(),
            false => value.clone(),
        };
        let known = self.written.entry(field).or_default();
        if known.len() < VISITS_MAX && !known.contains(&value) {
            known.push(value);
        }
    }

    /// Notes what a request writes and compares, and returns its possible responses.
    fn responses(&mut self, Request { object, call, arguments, .. }: &Request) -> Vec<Value> {
        let is_addition = call.name == "add";
        let ttl = call.parameters.iter().position(|it| *it == TTL).and_then(|it| arguments.get(it));
        if let Some(Value::Number(ttl_ms)) = ttl {
            self.longest_ttl_ms = self.longest_ttl_ms.max(ttl_ms.unsigned_abs());
        }
        match (self.model.objects[*object].kind, &arguments[..]) {
            (Kind::Row, _) => {
                for (name, value) in arguments.iter().flat_map(fields) {
                    match &**name {
                        "where" => self.filter(*object, value),
                        _ => self.write((*object, name.clone()), value, is_addition),
                    }
                }
                self.rows(*object)
            }
            (Kind::Resource | Kind::Counter, [Value::String(key), rest @ ..]) => {
                let field = (*object, key.clone());
                rest.iter().for_each(|value| self.write(field.clone(), value, is_addition));
                let read = |value| Value::record([("value", value), ("version", Value::Number(1))]);
                self.values_of(&field).into_iter().map(read).collect()
            }
            (Kind::Database, _) if call.name == BEGIN => {
                vec![Value::Transaction(*object, Connection::Open(1))]
            }
            (Kind::Database, [Value::Number(position), _]) => {
                let output = &self.model.sql.queries[*position as usize].statement.output;
                let row = output.iter().flatten().map(|(name, _)| (&**name, Value::Number(1)));
                vec![Value::Rows(vec![Value::record(row)].into(), 1)]
            }
            (Kind::Account, _) => vec![Value::Boolean(true), Value::Boolean(false)],
            _ if call.returns == "Draft" => vec![Value::record([("status", "succeeded".into())])],
            _ => vec![Value::Number(1)],
        }
    }

    fn filter(&mut self, object: usize, filter: &Value) {
        use Binary::{AtLeast, AtMost, Equal, Greater, Less};
        for (column, wanted) in fields(filter) {
            let mut comparisons = vec![(Equal, wanted)];
            for (name, operator) in
                OPERATORS.into_iter().zip([Equal, Less, AtMost, Greater, AtLeast])
            {
                let own = fields(wanted).filter(|(own, _)| ***own == *name);
                comparisons.extend(own.map(|(_, value)| (operator, value)));
            }
            for stored in self.values_of(&(object, column.clone())) {
                for (operator, value) in &comparisons {
                    self.compare([&stored, value], &|order| operator.accepts(order));
                }
            }
        }
    }

    /// The row as it is, and with each timestamp that one of its columns can get.
    fn rows(&mut self, object: usize) -> Vec<Value> {
        let mut rows = vec![BTreeMap::new()];
        for name in self.model.objects[object].initial.keys() {
            let mut values = self.values_of(&(object, name.clone())).into_iter();
            let now = values.next().unwrap_or_default();
            rows.iter_mut().for_each(|row| _ = row.insert(name.clone(), now.clone()));
            for value in values {
                let mut row = rows[0].clone();
                row.insert(name.clone(), value);
                rows.push(row);
            }
        }
        rows.into_iter().map(|row| Value::Record(row.into())).collect()
    }
}

fn is_timed(value: &Value) -> bool {
    matches!(value, Value::Timed(_))
}

fn fields(value: &Value) -> impl Iterator<Item = (&Arc<str>, &Value)> {
    let fields = if let Value::Record(fields) = value { Some(&**fields) } else { None };
    fields.into_iter().flatten()
}
