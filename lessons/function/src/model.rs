//! What a model's file declares: objects, the clients that call them, and rules about what they store.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, VariantArray};

use crate::calls::Kind;
use crate::program::Instruction;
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
    /// The kinds of fault that `faults([…])` has named, if the file calls it.
    pub faults: Option<Vec<Fault>>,
    /// Its SQL, which is empty unless it has a database.
    #[serde(default, skip_serializing_if = "Sql::is_empty")]
    pub sql: Sql,
}

impl Model {
    /// Whether a function or one of its statements looks at a clock.
    pub fn has_deadlines(&self) -> bool {
        self.program.reads_clock() || self.sql.queries.iter().any(|it| it.statement.reads_clock())
    }
}

/// All the SQL of a model, after parsing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sql {
    /// The tables and their first rows. The schema has a view for each query in a rule.
    pub setup: sql::Setup,
    /// The statements of the functions, which a request names by position.
    pub queries: Vec<sql::Query>,
    /// The text of each view.
    pub views: Vec<String>,
}

impl Sql {
    fn is_empty(&self) -> bool {
        self.setup.schema.tables.is_empty()
    }

    /// The query that a rule reads as the field with this name.
    pub fn view(&self, name: &str) -> Option<&str> {
        let position = self.setup.schema.views.iter().position(|view| view.name == name)?;
        Some(&self.views[position])
    }
}

/// A kind of fault that a search injects.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, Display, EnumString, VariantArray,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Fault {
    /// A client pauses between two lines.
    Pause,
    /// A request times out. It or its response is lost, or it arrives at any later moment.
    LostMessage,
    /// A client crashes, at any point from before its first request to after its last.
    Crash,
    /// So much time passes that a provider forgets an idempotency key.
    KeyExpiry,
    /// A confirmation leaves its payment processing, and it succeeds or fails later.
    SlowPayment,
    /// A lock service loses its storage.
    LostLock,
    /// The network duplicates a request, and the duplicate arrives at any later moment.
    Duplicate,
    /// An object is down for a while, so every request to it fails.
    Outage,
    /// A cache drops a key before its time.
    Eviction,
}

impl Fault {
    /// The kinds for a model that names none.
    pub const USUAL: [Self; 6] = [
        Self::Pause,
        Self::LostMessage,
        Self::Crash,
        Self::KeyExpiry,
        Self::SlowPayment,
        Self::Eviction,
    ];
}

/// The value of `Date.now()` when a run begins, and at a file's top level: 15 January 2027.
pub const START_MS: i64 = 1_800_000_000_000;

/// `const invoice = row({ status: "unpaid" })`: one Durable Object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// The name of its constant.
    pub name: String,
    /// What it is.
    pub kind: Kind,
    /// Its columns or keys, with their values at the start.
    pub initial: BTreeMap<Arc<str>, Value>,
    /// Whether a row is missing until it is inserted.
    pub is_missing: bool,
    /// Whether a resource rejects a write without the fencing token of its latest claim.
    pub is_fenced: bool,
    /// Its declaration.
    pub span: Span,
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
    /// Its declaration.
    pub span: Span,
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
    /// Its declaration.
    pub span: Span,
}

impl Rule {
    /// Whether its `when` is true for the values that `host` has stored.
    ///
    /// # Errors
    /// Fails unless that function returns a boolean.
    pub fn applies(&self, program: &Program, host: &mut dyn Host) -> Result<bool, Error> {
        self.condition.map_or(Ok(true), |condition| self.evaluate(condition, program, host))
    }

    /// Like [`Self::applies`], for what the rule states.
    pub fn holds(&self, program: &Program, host: &mut dyn Host) -> Result<bool, Error> {
        self.evaluate(self.check, program, host)
    }

    fn evaluate(
        &self,
        function: FunctionId,
        program: &Program,
        host: &mut dyn Host,
    ) -> Result<bool, Error> {
        let message = match Process::start(program, function).run(program, host)? {
            Stop::Returned(Value::Boolean(result)) => return Ok(result),
            Stop::Clock => "a rule has no clock: compare it with a time that a client has stored",
            _ => "a rule must return true or false: compare its value, as in `n > 0`",
        };
        Err(Error { span: self.span, message: message.to_owned() })
    }

    pub(crate) fn functions(&self) -> impl Iterator<Item = FunctionId> {
        [self.check].into_iter().chain(self.condition)
    }

    /// What it states, and its `when`, as the source has them.
    pub fn text(&self, program: &Program, source: &str) -> String {
        let body = |function| {
            let code = program.span_of(function).text(source);
            code.strip_prefix("() => ").map(str::to_owned).unwrap_or(code)
        };
        Vec::from_iter(self.functions().map(body)).join(" if ")
    }

    /// The fields that it can read, or more: those that it states something of, and those of its `when`.
    /// Each has its object's position.
    pub fn fields(&self, program: &Program) -> [Vec<(usize, Arc<str>)>; 2] {
        [Some(self.check), self.condition]
            .map(|function| function.map(|it| fields_read(program, it)).unwrap_or_default())
    }
}

fn fields_read(program: &Program, function: FunctionId) -> Vec<(usize, Arc<str>)> {
    // An object that is passed around can be the one of any field that has no named object.
    let (mut fields, mut passed, mut names) = (Vec::new(), Vec::new(), Vec::new());
    for function in program.reachable_from(function) {
        for [(first, _), (second, _)] in program.functions[function].code.array_windows() {
            let constant = match first {
                Instruction::Constant(position) => program.constants.get(*position),
                _ => None,
            };
            match (constant, second) {
                (Some(Value::Object(_, object)), Instruction::Field(name)) => {
                    fields.push((*object, name.clone()));
                }
                (constant, second) => {
                    constant.into_iter().for_each(|it| it.add_objects(&mut passed));
                    if let Instruction::Field(name) = second {
                        names.push(name);
                    }
                }
            }
        }
    }
    for object in passed {
        fields.extend(names.iter().map(|name| (object, Arc::clone(name))));
    }
    fields
}
