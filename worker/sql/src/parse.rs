//! Parses SQL, and checks its names and types against a schema.
//!
//! Invariant: whatever a [`Database`] would not run as PostgreSQL does is an error
//! that names an alternative.

mod expression;
mod statement;
mod table;

use sqlparser::ast::{self, Ident, ObjectName, ObjectNamePart};
use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::parser::{Parser, ParserError};

use crate::{Action, Database, Expression, Halt, Query, Schema, Setup};

/// The error for a savepoint, in SQL or as a driver's call.
pub const NO_SAVEPOINT: &str =
    "a model can't use a savepoint: avoid the error instead, as with `INSERT … ON CONFLICT`";
const WEAKER_LOCK: &str = "a model has no row lock but `FOR UPDATE`: use that in your real code too, \
                           because a weaker lock allows more races";
/// The parser builds a long chain such as `1 + 1 + …` in a loop, but dropping it recurses.
const STATEMENT_BYTES_MAX: usize = 1_000;
const SETUP_BYTES_MAX: usize = 4_000;
const NESTING_MAX: usize = 24;

type Parsed<T> = Result<T, String>;

/// Parses `CREATE TABLE` and `INSERT` statements, and checks that the rows meet the constraints.
///
/// # Errors
/// The message names the cause, and what to write instead.
pub fn setup(text: &str) -> Result<Setup, String> {
    let mut setup = Setup::default();
    for parsed in statements(text, SETUP_BYTES_MAX)? {
        match &parsed {
            ast::Statement::CreateTable(create) => {
                let table = table::parse(create)?;
                if setup.schema.table(&table.name).is_ok() {
                    return Err(format!(
                        "table `{}` already exists: choose another name",
                        table.name
                    ));
                }
                setup.schema.tables.push(table);
            }
            ast::Statement::Insert(_) => {
                setup.inserts.push(statement::parse(&parsed, &setup.schema, String::new(), 0)?);
            }
            ast::Statement::CreateIndex(_) => {
                return unsupported(
                    "`CREATE INDEX`",
                    "only a unique index matters, as `UNIQUE (…)` in its table, which can't have a `WHERE`",
                );
            }
            _ => return unsupported("this statement here", "use `CREATE TABLE` and `INSERT`"),
        }
    }
    if setup.schema.tables.is_empty() {
        return Err("the database has no table: add `CREATE TABLE …`".to_owned());
    }
    setup.schema.problem().map_or(Ok(()), Err)?;
    let mut database = Database::new(setup.schema.clone().into());
    for insert in &setup.inserts {
        if let Err(Halt::Failed(error)) =
            database.execute(("", None), (&insert.statement, &[]), crate::Plan::default(), 0)
        {
            return Err(format!("an `INSERT` fails, because {}", error.message));
        }
    }
    Ok(setup)
}

/// Parses one statement, whose parameters are `$1` and so on.
///
/// # Errors
/// Fails as [`setup`] does.
pub fn query(text: &str, n_parameters: usize, schema: &Schema) -> Result<Query, String> {
    let [parsed] = &statements(text, STATEMENT_BYTES_MAX)?[..] else {
        return Err("a template takes one statement: for several, use `sql.begin`".to_owned());
    };
    statement::parse(
        parsed,
        schema,
        Vec::from_iter(text.split_whitespace()).join(" "),
        n_parameters,
    )
}

/// Parses a rule's query for one value.
///
/// # Errors
/// Fails as [`setup`] does.
pub fn view(text: &str, schema: &Schema) -> Result<Query, String> {
    let query = query(text, 0, schema)?;
    let statement = &query.statement;
    let (Action::Select { locking: None, limit, .. }, Some([(_, value)])) =
        (&statement.action, statement.output.as_deref())
    else {
        return Err("a rule reads one value: write `SELECT count(*) FROM …`, or select one column"
            .to_owned());
    };
    let table = statement.table.as_ref().and_then(|name| schema.table(name).ok());
    let is_time = |it: &Expression| match it {
        Expression::Column(name) => table.is_some_and(|(_, table)| {
            table.columns.iter().any(|it| it.name == *name && it.r#type == crate::Type::Timestamp)
        }),
        _ => *it == Expression::Now,
    };
    if statement.reads_clock() || value.has(&is_time) {
        return Err("a rule has no clock: count the rows whose timestamp `IS NULL`".to_owned());
    } else if *limit != Some(1) && table.is_some_and(|(_, table)| statement.visits_several(table)) {
        return Err("this can find several rows, and a rule reads one value: use `count` or `sum`, or name a primary key in `WHERE`".to_owned());
    }
    Ok(query)
}

fn statements(text: &str, bytes_max: usize) -> Parsed<Vec<ast::Statement>> {
    if text.len() > bytes_max || text.split(';').any(|it| it.len() > STATEMENT_BYTES_MAX) {
        return Err(format!(
            "this SQL is too long: use at most {STATEMENT_BYTES_MAX} bytes for a statement, and \
             {SETUP_BYTES_MAX} for a database"
        ));
    }
    let parser = Parser::new(&PostgreSqlDialect {}).with_recursion_limit(NESTING_MAX);
    parser.try_with_sql(text).and_then(|mut it| it.parse_statements()).map_err(
        |error| match error {
            ParserError::RecursionLimitExceeded => {
                "this SQL is nested too deeply: simplify it".to_owned()
            }
            // The parser lacks `FOR KEY SHARE` and `FOR NO KEY UPDATE`.
            ParserError::ParserError(problem) if problem.contains("one of UPDATE or SHARE") => {
                WEAKER_LOCK.to_owned()
            }
            ParserError::TokenizerError(problem) | ParserError::ParserError(problem) => {
                // The position counts from the start of the template, which no editor shows.
                let problem = problem.split(" at Line: ").next().unwrap_or_default();
                format!(
                    "this SQL has a syntax error: {}",
                    problem.replacen("Expected:", "expected", 1)
                )
            }
        },
    )
}

fn unsupported<T>(construct: &str, alternative: &str) -> Parsed<T> {
    Err(format!("a model can't use {construct}: {alternative}"))
}

/// Fails with the first of these constructs that is present.
fn reject(constructs: &[(bool, &str, &str)]) -> Parsed<()> {
    let found = constructs.iter().find(|(is_present, ..)| *is_present);
    found.map_or(Ok(()), |(_, construct, alternative)| unsupported(construct, alternative))
}

/// PostgreSQL folds a name to lowercase, unless it is quoted.
fn identifier(name: &Ident) -> String {
    if name.quote_style.is_some() { name.value.clone() } else { name.value.to_ascii_lowercase() }
}

fn plain_name(name: &ObjectName) -> Parsed<String> {
    match &name.0[..] {
        [ObjectNamePart::Identifier(name)] => Ok(identifier(name)),
        _ => unsupported("a qualified name here", "write only its last part"),
    }
}
