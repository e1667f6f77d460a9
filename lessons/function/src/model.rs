//! What a model's file declares: objects, the clients that call them, and rules about what they store.

use serde::{Deserialize, Serialize};

use crate::calls::Kind;
use crate::{Error, FunctionId, Host, Process, Program, Span, Stop, Value};

/// A compiled file. It is plain data, so a build can compile it for a page that has no parser.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Model {
    /// The functions and constants.
    pub program: Program,
    /// The objects, in the order in which [`Value::Object`] counts them.
    pub objects: Vec<Object>,
    /// The clients. Those of one declaration are ordered by name.
    pub clients: Vec<Client>,
    /// The rules, in the order of their declarations.
    pub rules: Vec<Rule>,
}

/// `const invoice = row({ status: "unpaid" })`: one Durable Object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// The name of its constant.
    pub name: String,
    /// What it is.
    pub kind: Kind,
    /// A row's columns or a counter's value at the start, or else `undefined`.
    pub initial: Value,
}

/// One entry of `clients({ A: bill })`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Client {
    /// Its key in that record.
    pub name: String,
    /// The function that it runs, without arguments.
    pub function: FunctionId,
    /// Whether an uncaught error or a crash runs the function again, as a job queue would.
    pub retries: bool,
}

/// `rule("One charge", () => stripe.charged <= 49)`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// The rule in its author's words.
    pub title: String,
    /// Whether only the end of a run counts.
    pub is_at_end: bool,
    pub(crate) check: FunctionId,
    pub(crate) condition: Option<FunctionId>,
    pub(crate) span: Span,
}

impl Rule {
    /// Whether the rule holds for the values that `host` has stored. `None` if it doesn't apply.
    ///
    /// # Errors
    /// Fails unless its functions return booleans.
    pub fn holds(&self, program: &Program, host: &mut impl Host) -> Result<Option<bool>, Error> {
        let mut evaluate = |function| match Process::start(program, function).run(program, host)? {
            Stop::Returned(Value::Boolean(result)) => Ok(result),
            _ => Err(Error {
                span: self.span,
                message: "a rule must return true or false: compare its value, as in `n > 0`"
                    .into(),
            }),
        };
        if self.condition.map(&mut evaluate).transpose()? == Some(false) {
            return Ok(None);
        }
        evaluate(self.check).map(Some)
    }
}
