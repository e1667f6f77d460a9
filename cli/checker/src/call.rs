//! RPC requests and responses. They are untyped, because a learner's code can send anything.

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) method: String,
    pub(crate) argument: Value,
}

impl Request {
    pub(crate) fn text(&self, field: &str) -> &str {
        self.argument[field].as_str().unwrap_or_default()
    }

    pub(crate) fn integer(&self, field: &str) -> i64 {
        self.argument[field].as_i64().unwrap_or_default()
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Response {
    Returned(Value),
    Threw(String),
}

impl Response {
    /// Null if the field is missing or the call threw.
    pub(crate) fn field(&self, name: &str) -> &Value {
        match self {
            Self::Returned(value) => &value[name],
            Self::Threw(_) => &Value::Null,
        }
    }

    /// A short description for the timeline.
    pub(crate) fn label(&self) -> String {
        let word = self.field("outcome").as_str().or(self.field("vote").as_str());
        match self {
            Self::Returned(value) => word.map_or_else(|| literal(value), str::to_owned),
            Self::Threw(_) => "exception".to_owned(),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.argument {
            Value::Null => write!(f, "`{}()`", self.method),
            argument => write!(f, "`{}({})`", self.method, literal(argument)),
        }
    }
}

impl fmt::Display for Response {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Returned(value) => write!(f, "returns `{}`", literal(value)),
            Self::Threw(error) => write!(f, "throws `{error}`"),
        }
    }
}

/// Formats a value as JavaScript source.
fn literal(value: &Value) -> String {
    match value {
        Value::Array(items) => {
            format!("[{}]", items.iter().map(literal).collect::<Vec<_>>().join(", "))
        }
        Value::Object(fields) if !fields.is_empty() => {
            let fields = fields.iter().map(|(name, value)| format!("{name}: {}", literal(value)));
            format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
        }
        other => other.to_string(),
    }
}
