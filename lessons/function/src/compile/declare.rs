//! Runs a file's top level, which gives the model its constants, objects, clients and rules.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::calls::Kind;
use crate::operators::expected;
use crate::program::Function;
use crate::{
    Client, Error, FunctionId, Model, NoHost, Object, Process, Program, Rule, Span, Stop, Value,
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
}

type Fields = BTreeMap<Arc<str>, Value>;

pub(super) fn run(functions: Vec<Function>, top_level: Vec<Declared>) -> Result<Model, Error> {
    let program = Program { functions, constants: Vec::new() };
    let mut model = Model { program, ..Model::default() };
    for Declared { action, arguments, span } in top_level {
        let mut values: [Value; 3] = Default::default();
        for (value, function) in values.iter_mut().zip(arguments) {
            let program = &model.program;
            let Stop::Returned(result) =
                Process::start(program, function).run(program, &mut NoHost)?
            else {
                let message =
                    "this fails before any client has started: remove the failure".to_owned();
                return Err(Error { span, message });
            };
            *value = result;
        }
        model.declare(action, values, span).map_err(|message| Error { span, message })?;
    }
    Ok(model)
}

impl Model {
    fn declare(&mut self, action: Action, arguments: [Value; 3], span: Span) -> Result<(), String> {
        let [first, second, third] = arguments;
        match action {
            Action::Constant => self.program.constants.push(first),
            Action::Object(name, kind) => {
                check_initial(kind, &first)?;
                self.program.constants.push(Value::Object(kind, self.objects.len()));
                self.objects.push(Object { name, kind, initial: first });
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
                    self.clients.push(Client { name: name.to_string(), function, retries });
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

fn check_initial(kind: Kind, initial: &Value) -> Result<(), String> {
    use Value::{Boolean, Null, Number, Undefined};
    match (kind, initial) {
        (Kind::Row, _) => {
            fields(initial.clone())?.iter().try_for_each(|(name, value)| match value {
                _ if kind.call(name).is_ok() => {
                    Err(format!("`{name}` is a row's call: rename the column"))
                }
                Number(_) | Value::String(_) | Boolean(_) | Null => Ok(()),
                other => Err(format!(
                    "column `{name}` is {}: use a number, a string, a boolean or `null`",
                    other.noun()
                )),
            })
        }
        (_, Undefined | Number(_)) => Ok(()),
        (_, other) => Err(expected("a number", other)),
    }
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
