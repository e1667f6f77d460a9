//! Checks the values that a function passes to a call, and converts them to the protocol's types.
//!
//! Types are skipped at compile time, so every mistake that `tsc` would find has to be found here.

use core::fmt::Display;
use std::collections::BTreeMap;
use std::sync::Arc;

use function::Value;
use protocol::fence::Column;

/// One argument or option, with its name for messages.
#[derive(Clone, Copy)]
pub(super) struct Argument<'a> {
    pub(super) name: &'a str,
    pub(super) value: &'a Value,
}

/// A call's options. Reading one removes it, because any other would be silently ignored.
pub(super) struct Options<'a> {
    given: Vec<Argument<'a>>,
    known: Vec<&'static str>,
}

impl<'a> Argument<'a> {
    fn expected<T>(self, noun: &str) -> Result<T, String> {
        Err(format!("`{}` must be {noun}, but is {}", self.name, self.value.noun()))
    }

    fn invalid(self, error: impl Display) -> String {
        format!("`{}` is invalid: {error}", self.name)
    }

    /// `None` if the code has left it out.
    pub(super) fn given(self) -> Option<Self> {
        (*self.value != Value::Undefined).then_some(self)
    }

    pub(super) fn integer(self) -> Result<i64, String> {
        if let Value::Number(number) = self.value { Ok(*number) } else { self.expected("a number") }
    }

    /// A number within the bounds of `T`, which can be negative.
    pub(super) fn signed<T: TryFrom<i64, Error: Display>>(self) -> Result<T, String> {
        self.integer()?.try_into().map_err(|error| self.invalid(error))
    }

    /// A number within the bounds of `T`.
    pub(super) fn unsigned<T: TryFrom<u64, Error: Display>>(self) -> Result<T, String> {
        let number = u64::try_from(self.integer()?).or(Err(self.invalid("it is negative")))?;
        number.try_into().map_err(|error| self.invalid(error))
    }

    /// A string that is a valid `T`.
    pub(super) fn text<T: TryFrom<String, Error: Display>>(self) -> Result<T, String> {
        let Value::String(text) = self.value else { return self.expected("a string") };
        text.to_string().try_into().map_err(|error| self.invalid(error))
    }

    pub(super) fn flag(self) -> Result<bool, String> {
        if let Value::Boolean(is_on) = self.value { Ok(*is_on) } else { self.expected("a boolean") }
    }

    pub(super) fn column(self) -> Result<Column, String> {
        Ok(match self.value {
            Value::Null => Column::Null,
            Value::Boolean(is_true) => Column::Boolean(*is_true),
            Value::Number(number) => Column::Number(*number),
            Value::String(text) => Column::Text(text.to_string()),
            _ => return self.expected("a number, a string, a boolean or `null`"),
        })
    }

    pub(super) fn fields(self) -> Result<Vec<Self>, String> {
        let Value::Record(fields) = self.value else { return self.expected("a record") };
        Ok(of_record(fields).collect())
    }

    pub(super) fn options(self) -> Result<Options<'a>, String> {
        let given = self.given().map_or(Ok(Vec::new()), Self::fields)?;
        Ok(Options { given, known: Vec::new() })
    }
}

pub(super) fn of_record(fields: &BTreeMap<Arc<str>, Value>) -> impl Iterator<Item = Argument<'_>> {
    fields.iter().map(|(name, value)| Argument { name, value })
}

impl<'a> Options<'a> {
    /// The option with this name, converted by `read`.
    pub(super) fn take<T>(
        &mut self,
        name: &'static str,
        read: impl FnOnce(Argument<'a>) -> Result<T, String>,
    ) -> Result<Option<T>, String> {
        self.remove(name).map(read).transpose()
    }

    fn remove(&mut self, name: &'static str) -> Option<Argument<'a>> {
        self.known.push(name);
        let position = self.given.iter().position(|option| option.name == name)?;
        self.given.remove(position).given()
    }

    /// Fails if there is an option that nothing has read.
    pub(super) fn finish(self) -> Result<(), String> {
        self.given.first().map_or(Ok(()), |other| {
            Err(format!("there is no option `{}`: use `{}`", other.name, self.known.join("`, `")))
        })
    }
}
