//! Runs a file's top level, which gives the model its constants, objects, clients and rules.

use std::collections::BTreeMap;
use std::sync::Arc;

use strum::VariantArray as _;

use crate::calls::{BALANCE, EXISTS, Kind};
use crate::operators::expected;
use crate::program::Function;
use crate::{
    Client, Error, Fault, FunctionId, Model, NoHost, Object, Process, Program, Rule, START_MS,
    Span, Sql, Stop, Value,
};

/// One step of the top level.
pub(super) struct Declared {
    pub(super) action: Action,
    /// The functions that compute its arguments.
    pub(super) arguments: Vec<FunctionId>,
    pub(super) span: Span,
}

pub(super) enum Action {
    /// Its argument is the next constant.
    Constant,
    /// An object with this name is the next constant.
    Object(String, Kind),
    Clients,
    Rule,
    Faults,
}

/// Time stands still at the top level, so a loop that waits for it would never end.
const CLOCK_READS_MAX: usize = 100;

type Fields = BTreeMap<Arc<str>, Value>;

pub(super) fn run(
    functions: Vec<Function>,
    top_level: Vec<Declared>,
    sql: Sql,
) -> Result<Model, Error> {
    let program = Program { functions, constants: Vec::new() };
    let mut model = Model { program, sql, ..Model::default() };
    for Declared { action, arguments, span } in top_level {
        let mut values: [Value; 3] = Default::default();
        for (value, function) in values.iter_mut().zip(arguments) {
            *value = evaluate(&model.program, function, span)?;
        }
        model.declare(action, values, span).map_err(|message| Error { span, message })?;
    }
    Ok(model)
}

fn evaluate(program: &Program, function: FunctionId, span: Span) -> Result<Value, Error> {
    let mut process = Process::start(program, function);
    for _ in 0..CLOCK_READS_MAX {
        match process.run(program, &mut NoHost)? {
            Stop::Returned(result) => return Ok(result),
            Stop::Clock => process.resume(Ok(Value::Number(START_MS))),
            _ => {
                let message = "this fails before any client has started: remove the failure";
                return Err(Error { span, message: message.to_owned() });
            }
        }
    }
    Err(Error::endless(span))
}

impl Model {
    fn declare(&mut self, action: Action, arguments: [Value; 3], span: Span) -> Result<(), String> {
        let [first, second, third] = arguments;
        match action {
            Action::Constant => self.program.constants.push(first),
            Action::Object(name, kind) => {
                let initial = initial_values(kind, first)?;
                let is_row = kind == Kind::Row;
                let [option] = options(second, [if is_row { "exists" } else { "fenced" }])?;
                let (is_missing, is_fenced) = match flag(option)? {
                    Some(is_on) => (is_row && !is_on, !is_row && is_on),
                    None => (false, false),
                };
                self.program.constants.push(Value::Object(kind, self.objects.len()));
                self.objects.push(Object { name, kind, initial, is_missing, is_fenced, span });
            }
            Action::Faults if self.faults.is_some() => {
                return Err("the faults are already named: list them all in one call".to_owned());
            }
            Action::Faults => {
                let Value::Array(names) = first else { return Err(expected("an array", &first)) };
                self.faults = Some(names.iter().map(fault).collect::<Result<_, _>>()?);
            }
            Action::Clients => {
                let [retry] = options(second, ["retry"])?;
                let retries = flag(retry)?.unwrap_or(true);
                for (name, function) in fields(first)? {
                    if self.clients.iter().any(|client| *client.name == *name) {
                        return Err(format!("client `{name}` already exists: choose another name"));
                    }
                    let Value::Function(function) = function else {
                        return Err(expected("a function", &function) + ": write `A: () => bill()`");
                    };
                    self.clients.push(Client { name: name.to_string(), function, retries, span });
                }
            }
            Action::Rule => {
                let Value::String(title) = first else { return Err(expected("a title", &first)) };
                let [condition, at_end] = options(third, ["when", "atEnd"])?;
                let condition = (condition != Value::Undefined).then(|| self.predicate(&condition));
                self.rules.push(Rule {
                    title: title.to_string(),
                    is_at_end: flag(at_end)?.unwrap_or(false),
                    check: self.predicate(&second)?,
                    condition: condition.transpose()?,
                    span,
                });
            }
        }
        Ok(())
    }

    fn predicate(&self, value: &Value) -> Result<FunctionId, String> {
        match value {
            Value::Function(id) if self.program.functions[*id].is_async => {
                Err("a rule reads stored values directly, as in `invoice.status`: remove `async`"
                    .into())
            }
            Value::Function(id) => Ok(*id),
            other => Err(expected("a function", other) + ": write `() => …`"),
        }
    }
}

fn initial_values(kind: Kind, initial: Value) -> Result<Fields, String> {
    use Value::{Boolean, Null, Number, String as Text};
    let fields = match (kind, initial) {
        (Kind::Account, balance @ Number(0..)) => Fields::from([(BALANCE.into(), balance)]),
        (Kind::Account, _) => return Err("give it a balance of 0 or more: `account(100)`".into()),
        (Kind::Database | Kind::Cache, Value::Undefined) => Fields::new(),
        _ if kind.parameters().is_empty() => Fields::new(),
        (_, initial) => fields(initial)?,
    };
    for (name, value) in &fields {
        match (kind, value) {
            (Kind::Cache, Number(_) | Text(_)) => {}
            (Kind::Cache, other) => {
                return Err(format!("key `{name}` is {}: use a string", other.noun()));
            }
            _ if kind.call(name).is_ok() || kind == Kind::Row && &**name == EXISTS => {
                return Err(format!("{} already has `{name}`: choose another name", kind.noun()));
            }
            (_, Number(_)) | (Kind::Row, Text(_) | Boolean(_) | Null) => {}
            (Kind::Row, other) => {
                let allowed = "a number, a string, a boolean or `null`";
                return Err(format!("column `{name}` is {}: use {allowed}", other.noun()));
            }
            (_, other) => return Err(format!("key `{name}` is {}: use a number", other.noun())),
        }
    }
    Ok(fields)
}

fn fault(name: &Value) -> Result<Fault, String> {
    let name = name.text()?;
    name.parse().map_err(|_| {
        let known = Vec::from_iter(Fault::VARIANTS.iter().map(|it| format!("`{it}`")));
        format!("there is no fault `{name}`: use {}", known.join(", "))
    })
}

fn fields(value: Value) -> Result<Fields, String> {
    match value {
        Value::Record(fields) => Ok(Arc::unwrap_or_clone(fields)),
        other => Err(expected("a record", &other)),
    }
}

/// The value of each of these options. Any other is an error, because it would be ignored.
fn options<const N: usize>(value: Value, names: [&str; N]) -> Result<[Value; N], String> {
    let mut given = if value == Value::Undefined { Fields::new() } else { fields(value)? };
    let values = names.map(|name| given.remove(name).unwrap_or_default());
    match given.keys().next() {
        Some(other) => Err(format!("there is no option `{other}`: use `{}`", names.join("` or `"))),
        None => Ok(values),
    }
}

fn flag(value: Value) -> Result<Option<bool>, String> {
    match value {
        Value::Undefined => Ok(None),
        Value::Boolean(is_on) => Ok(Some(is_on)),
        other => Err(expected("true or false", &other)),
    }
}
