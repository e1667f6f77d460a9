//! A call of one of a model's functions, with the arguments that a script's step gives it.

use core::fmt;

use function::{FunctionId, Program, Value};
use protocol::ids::{Label, MAX_SAFE_INTEGER};

use crate::parse_duration;

/// What follows `A begin`, as in `adjust amount=20 ttl=30s`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invocation {
    function: String,
    /// Each parameter's name, with its argument as it was written.
    arguments: Vec<(String, String)>,
}

/// An invocation that has been checked against its model.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Entry {
    pub(super) function: FunctionId,
    pub(super) arguments: Vec<Value>,
}

impl Invocation {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        let mut words = text.split_whitespace();
        let function = words.next().ok_or("add a function of the model: A begin pay amount=20")?;
        let mut arguments = Vec::<(String, String)>::new();
        for word in words {
            let problem = || format!("{word:?} should look like amount=20");
            let (name, text) = word.split_once('=').ok_or_else(problem)?;
            if arguments.iter().any(|(other, _)| other == name) {
                return Err(format!("`{name}` is given twice: remove one"));
            }
            value_of(text)?;
            arguments.push((name.to_owned(), text.to_owned()));
        }
        Ok(Self { function: function.to_owned(), arguments })
    }

    /// The argument for `parameter`, if it is an integer.
    pub fn integer(&self, parameter: &str) -> Option<i64> {
        self.arguments.iter().find(|(name, _)| name == parameter)?.1.parse().ok()
    }

    /// A parameter without an argument is `undefined`, as in JavaScript.
    pub(super) fn resolve(&self, program: &Program) -> Result<Entry, String> {
        let name = &self.function;
        let function = program.async_functions().find(|it| program.name_of(*it) == name);
        let function =
            function.ok_or_else(|| format!("the model has no async function `{name}`"))?;
        let parameters = program.parameters_of(function);
        let mut arguments = vec![Value::Undefined; parameters.len()];
        for (parameter, text) in &self.arguments {
            let problem = || format!("`{name}({})` has no `{parameter}`", parameters.join(", "));
            let position = parameters.iter().position(|it| it == parameter).ok_or_else(problem)?;
            arguments[position] = value_of(text)?;
        }
        Ok(Entry { function, arguments })
    }
}

/// A word that starts with a digit or a sign is an integer or a duration, so a typo can't become a string.
fn value_of(text: &str) -> Result<Value, String> {
    if let Ok(is_true) = text.parse() {
        return Ok(Value::Boolean(is_true));
    }
    match text.parse::<i64>() {
        Ok(number) if number.unsigned_abs() <= MAX_SAFE_INTEGER => Ok(Value::Number(number)),
        _ if text.starts_with(|it: char| it.is_ascii_digit() || it == '-' || it == '+') => {
            let problem =
                |_| format!("{text:?} is not a safe integer or a duration: use 20 or 30s");
            Ok(Value::Number(parse_duration(text).map_err(problem)?.cast_signed()))
        }
        _ => Label::try_from(text).map(|_| text.into()).map_err(|error| error.to_string()),
    }
}

impl fmt::Display for Invocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.function)?;
        self.arguments.iter().try_for_each(|(name, text)| write!(f, " {name}={text}"))
    }
}
