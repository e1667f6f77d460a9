//! Compiles a model's source.
//!
//! [`nesting`] rejects input that would overflow the parser's stack. [`top_level`] then finds the file's
//! names, and compiles its functions through [`statement`], [`expression`] and [`call`], with the
//! variables in [`scope`] and the SQL in [`database`]. [`liveness`] finds the variables that a waiting
//! process can forget. Finally, [`declare`] runs the top level.
//!
//! Invariant: a construct that is not in the subset is an error that names an alternative. Compiling
//! goes on after it, so that one pass reports every such error.

mod call;
mod database;
mod declare;
mod expression;
mod liveness;
mod nesting;
mod scope;
mod statement;
mod top_level;

use std::collections::BTreeMap;

use oxc_allocator::Allocator;
use oxc_parser::{ParseOptions, Parser};
use oxc_span::{GetSpan, SourceType};

use crate::program::{Function, Instruction};
use crate::{Error, FunctionId, Model, Span, Sql, Value};
pub use database::SqlParser;
use scope::Scope;
use statement::Enclosing;

/// The largest source.
pub const SOURCE_BYTES_MAX: usize = 32_768;
/// The most errors that are reported at once.
const ERRORS_MAX: usize = 20;

/// Compiles a model, and runs its top level.
///
/// # Errors
/// Returns at least one error, in the order of the source.
pub fn compile(source: &str) -> Result<Model, Vec<Error>> {
    compile_with(source, Some(SqlParser::new()))
}

/// Like [`compile()`]. A program that never passes a parser for SQL doesn't link one.
///
/// # Errors
/// Without that parser, it also fails if the model has a database.
pub fn compile_with(source: &str, sql_parser: Option<SqlParser>) -> Result<Model, Vec<Error>> {
    nesting::check(source).map_err(|error| vec![error])?;
    let allocator = Allocator::default();
    let options = ParseOptions { preserve_parens: false, ..ParseOptions::default() };
    let parser = Parser::new(&allocator, source, SourceType::ts().with_module(true));
    let parsed = parser.with_options(options).parse();
    let mut compiler = Compiler { sql_parser, ..Compiler::default() };
    for diagnostic in parsed.diagnostics.iter() {
        let span = diagnostic.labels.first().map(|label| label.span()).unwrap_or_default();
        let help = diagnostic.help.as_ref().map(|help| format!(": {help}")).unwrap_or_default();
        compiler.error(&span, format!("{}{help}", diagnostic.message));
    }
    let declarations = match compiler.errors.is_empty() {
        true => compiler.top_level(&parsed.program),
        false => Vec::new(),
    };
    let Compiler { mut functions, mut errors, sql, .. } = compiler;
    if errors.is_empty() {
        functions.iter_mut().for_each(liveness::mark_dead_slots);
        return declare::run(functions, declarations, sql.unwrap_or_default())
            .map_err(|error| vec![error]);
    }
    errors.sort();
    errors.dedup_by_key(|error| error.span.start);
    errors.truncate(ERRORS_MAX);
    Err(errors)
}

#[derive(Default)]
struct Compiler<'a> {
    functions: Vec<Function>,
    errors: Vec<Error>,
    /// The names of the top level.
    module: Scope<'a>,
    /// The constants that are string literals, by their positions.
    strings: BTreeMap<usize, &'a str>,
    sql_parser: Option<SqlParser>,
    /// `Some` once the database is declared. It has no tables if that has failed.
    sql: Option<Sql>,
    /// The function that is being compiled.
    body: Body<'a>,
}

#[derive(Default)]
struct Body<'a> {
    function: Function,
    /// The open blocks, innermost last.
    scopes: Vec<Scope<'a>>,
    /// The open loops and `try` statements, innermost last.
    enclosing: Vec<Enclosing>,
    /// `Some` in an argument of `clients` or `rule`, with whether its arrow functions make requests.
    takes_functions: Option<bool>,
    /// What makes an exit conditional here: `Some` in a `catch`, or with the test of an `if`.
    guard: Option<Option<Span>>,
    /// How many expressions are open.
    depth: usize,
}

fn span_of(node: &impl GetSpan) -> Span {
    Span { start: node.span().start, end: node.span().end }
}

/// `": did you mean `name`?"`, if one of `names` is spelled almost like `word`.
fn suggestion<'n>(word: &str, names: impl IntoIterator<Item = &'n str>) -> Option<String> {
    let distance = |name: &&str| strsim::osa_distance(&word.to_lowercase(), &name.to_lowercase());
    let closest = names.into_iter().min_by_key(distance);
    closest
        .filter(|name| distance(name) <= word.len() / 3)
        .map(|it| format!("did you mean `{it}`?"))
}

impl Compiler<'_> {
    fn error(&mut self, node: &impl GetSpan, message: impl Into<String>) {
        self.errors.push(Error { span: span_of(node), message: message.into() });
    }

    /// Reports a construct that is not in the subset.
    fn reject(&mut self, node: &impl GetSpan, construct: &str, alternative: &str) {
        self.error(node, format!("a model can't use {construct}: {alternative}"));
    }

    /// Appends an instruction, and returns its address.
    fn emit(&mut self, node: &impl GetSpan, instruction: Instruction) -> usize {
        self.body.function.code.push((instruction, span_of(node)));
        self.here() - 1
    }

    fn push(&mut self, node: &impl GetSpan, value: Value) {
        self.emit(node, Instruction::Push(value));
    }

    /// The address of the next instruction.
    fn here(&self) -> usize {
        self.body.function.code.len()
    }

    /// Makes the instruction at `jump` lead to the next one.
    fn land(&mut self, jump: usize) {
        let here = self.here();
        if let Instruction::Jump(address)
        | Instruction::JumpUnless(address)
        | Instruction::Try(address)
        | Instruction::Finally { address, .. } = &mut self.body.function.code[jump].0
        {
            *address = here;
        }
    }

    fn reserve_function(&mut self, is_async: bool) -> FunctionId {
        self.functions.push(Function { is_async, ..Function::default() });
        self.functions.len() - 1
    }

    /// Compiles a reserved function. It sees only the top level's names, so it is no closure.
    fn in_function(&mut self, id: FunctionId, span: Span, compile: impl FnOnce(&mut Self)) {
        let function = Function { span, ..self.functions[id].clone() };
        let body = Body { function, ..Body::default() };
        let outer = std::mem::replace(&mut self.body, body);
        self.in_scope(compile);
        self.functions[id] = std::mem::replace(&mut self.body, outer).function;
    }
}
