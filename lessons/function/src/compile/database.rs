//! Compiles what a model does with a database or a cache: statements, transactions, and a rule's reads.
//!
//! The function that `sql.begin` takes is compiled in place, between `BEGIN` and `COMMIT`. So it can use
//! the variables around it, although no function is a closure.

use oxc_ast::ast::{
    Argument, ArrowFunctionBody, ArrowFunctionExpression, CallExpression, Expression,
    TaggedTemplateExpression, TemplateLiteral,
};
use oxc_span::{ContentEq as _, GetSpan, Span};
use sql::{Query, Schema, Setup, View};

use super::Compiler;
use super::expression::without_types;
use super::scope::Binding;
use super::statement::Enclosing;
use crate::calls::{BEGIN, COMMIT, HAS_TTL, Kind, ROLLBACK, VALUE};
use crate::operators::Binary;
use crate::program::Instruction;
use crate::{Error, Sql, Value};

/// The entry points of the parser for SQL.
#[derive(Clone, Copy, Debug)]
pub struct SqlParser {
    setup: fn(&str) -> Result<Setup, String>,
    query: fn(&str, usize, &Schema) -> Result<Query, String>,
    view: fn(&str, &Schema) -> Result<Query, String>,
}

impl SqlParser {
    /// Whichever code calls this links the parser.
    #[allow(clippy::new_without_default, reason = "a default would link it unnoticed")]
    pub fn new() -> Self {
        Self { setup: sql::parse::setup, query: sql::parse::query, view: sql::parse::view }
    }
}

/// A template's SQL, with `$1` and so on in place of its values.
fn text_of(template: &TemplateLiteral<'_>) -> Result<String, String> {
    let mut text = String::new();
    for (position, part) in template.quasis.iter().enumerate() {
        let part = part.value.cooked.and_then(|cooked| cooked.as_str());
        text += &if position == 0 { String::new() } else { format!("${position}") };
        text += part.ok_or("this string has an invalid escape: remove it")?;
    }
    Ok(text)
}

impl<'a> Compiler<'a> {
    /// Parses the argument of `database(…)`, before any function is compiled.
    pub(super) fn declare_database(&mut self, call: &CallExpression<'a>) {
        let text = match &call.arguments[..] {
            _ if self.sql.is_some() => {
                return self
                    .error(call, "a model has one database: put these tables into the first");
            }
            [Argument::TemplateLiteral(it)] if it.expressions.is_empty() => text_of(it),
            [Argument::StringLiteral(it)] => Ok(it.value.as_str().unwrap_or_default().to_owned()),
            _ => Err("pass the tables as one string, without `${…}`: `CREATE TABLE …`".to_owned()),
        };
        let parser = self.sql_parser.ok_or("the parser for SQL has not loaded: reload the page");
        let setup = text.and_then(|text| (parser?.setup)(&text));
        let setup = setup.map_err(|problem| self.error(call, problem)).unwrap_or_default();
        self.sql = Some(Sql { setup, ..Sql::default() });
    }

    /// A look at the clock would not be followed through a table or a key, so a deadline could be missed.
    pub(super) fn reject_clock(&mut self) {
        let is_store =
            |it: &Binding| matches!(it, Binding::Constant(_, Some(Kind::Database | Kind::Cache)));
        let mut code = self.functions.iter().flat_map(|function| &function.code);
        if let Some((_, span)) = code.find(|(it, _)| *it == Instruction::Now)
            && self.module.values().any(is_store)
        {
            let message = "beside a database or a cache, a model can't use `Date.now()`: use `now()` \
                           in SQL, or a TTL";
            self.errors.push(Error { span: *span, message: message.to_owned() });
        }
    }

    /// Parses a template against the tables. `None` after an error, here or in their declaration.
    fn parse(
        &mut self,
        template: &TemplateLiteral<'a>,
        parse: impl FnOnce(SqlParser, &str, &Schema) -> Result<Query, String>,
    ) -> Option<(Query, &mut Sql)> {
        let Some(Sql { setup: Setup { schema, .. }, .. }) = &self.sql else {
            self.error(template, "this needs a database: declare `const sql = database(…)`");
            return None;
        };
        let parser = self.sql_parser.filter(|_| !schema.tables.is_empty())?;
        let query = text_of(template).and_then(|text| parse(parser, &text, schema));
        query.map_err(|problem| self.error(template, problem)).ok().zip(self.sql.as_mut())
    }

    /// Compiles `` sql`…` ``, or a rule's `` sql.value`…` ``.
    pub(super) fn tagged_template(&mut self, it: &TaggedTemplateExpression<'a>, is_awaited: bool) {
        let values = &it.quasi.expressions;
        if let Expression::StaticMemberExpression(tag) = without_types(&it.tag)
            && tag.property.name == VALUE
            && self.kind_of(&tag.object) == Some(Kind::Database)
        {
            return self.view(it, &tag.object);
        } else if !self.body.function.is_async {
            return self.error(it, "only a client's `async` function can run a statement: a rule reads one value with `sql.value`");
        }
        self.check_promise(it, is_awaited);
        let is_helper = |value: &&Expression<'a>| {
            matches!(value, Expression::CallExpression(call)
                if self.kind_of(&call.callee) == Some(Kind::Database)
                    || call.callee.content_eq(&it.tag))
        };
        if let Some(helper) = values.iter().find(is_helper) {
            return self.reject(
                helper,
                "a helper of Postgres.js",
                "list the values, as in `IN (${a}, ${b})`",
            );
        }
        let parsed = self
            .parse(&it.quasi, |parser, text, schema| (parser.query)(text, values.len(), schema));
        let Some((query, sql)) = parsed else { return };
        let (keyword, position) = (query.statement.keyword(), sql.queries.len());
        sql.queries.push(query);
        self.expression(&it.tag);
        self.emit(it, Instruction::Receiver(keyword.into()));
        self.push(it, Value::Number(position as i64));
        self.push(it, Value::Array(Default::default()));
        for value in values {
            self.expression(value);
            self.emit(value, Instruction::Binary(Binary::Append));
        }
        self.emit(it, Instruction::Request(keyword.into(), 2));
    }

    fn view(&mut self, it: &TaggedTemplateExpression<'a>, database: &Expression<'a>) {
        if !it.quasi.expressions.is_empty() {
            return self.reject(it, "`${…}` in a rule's query", "write the value into the SQL");
        }
        let parsed = self.parse(&it.quasi, |parser, text, schema| (parser.view)(text, schema));
        let Some((Query { text, statement, .. }, Sql { setup, views, .. })) = parsed else {
            return;
        };
        let known = views.iter().position(|own| *own == text);
        let name = format!("query-{}", known.unwrap_or(views.len()) + 1);
        if known.is_none() {
            views.push(text);
            setup.schema.views.push(View { name: name.clone(), statement: (*statement).clone() });
        }
        setup.schema.problem().into_iter().for_each(|problem| self.error(it, problem));
        self.stored_value(it, database, &name);
    }

    /// Compiles a rule's `redis.value(key)` or `redis.hasTtl(key)`. Returns false for any other call.
    pub(super) fn cached_value(
        &mut self,
        call: &CallExpression<'a>,
        cache: &Expression<'a>,
        name: &str,
    ) -> bool {
        let suffix = match name {
            _ if self.kind_of(cache) != Some(Kind::Cache) => return false,
            VALUE => "",
            _ if name == &HAS_TTL[1..] => HAS_TTL,
            _ => return false,
        };
        let key = match &call.arguments[..] {
            [Argument::StringLiteral(key)] => key.value.as_str(),
            [Argument::Identifier(key)] => match self.find(key.name.as_str()) {
                Some(Binding::Constant(position, _)) => self.strings.get(&position).copied(),
                _ => None,
            },
            _ => None,
        };
        match key {
            Some(key) => self.stored_value(call, cache, &format!("{key}{suffix}")),
            None => {
                self.error(call, format!("pass the key as a plain string: `{name}(\"user:1\")`"))
            }
        }
        true
    }

    fn stored_value(&mut self, node: &impl GetSpan, object: &Expression<'a>, field: &str) {
        if self.body.function.is_async {
            self.error(node, "only a rule can read a stored value directly: await a request");
        }
        self.expression(object);
        self.emit(node, Instruction::Field(field.into()));
    }

    /// Compiles `sql.begin(…)`.
    pub(super) fn transaction(&mut self, call: &CallExpression<'a>, database: &Expression<'a>) {
        let body = match &call.arguments[..] {
            [body] => body,
            [Argument::StringLiteral(options), body] if is_default(options.value.as_str()) => body,
            [options, _] => {
                let alternative = "remove them to check this code at `READ COMMITTED`";
                return self.reject(options, "other isolation levels or options", alternative);
            }
            _ => return self.error(call, "write `sql.begin(async (tx) => { … })`"),
        };
        let [transaction, result] = [self.new_slot(), self.new_slot()];
        let (end, begin) = (call.span.end, call.callee.span());
        self.expression(database);
        self.emit(&begin, Instruction::Request(BEGIN.into(), 0));
        self.emit(&begin, Instruction::Store(transaction));

        let handler = self.emit(&begin, Instruction::Try(0));
        self.body.enclosing.push(Enclosing::Transaction { result, returns: Vec::new() });
        let guard = self.body.guard.take();
        self.in_scope(|this| this.transaction_body(body, transaction));
        self.body.guard = guard;
        let Some(Enclosing::Transaction { returns, .. }) = self.body.enclosing.pop() else {
            return;
        };

        // Both stand at the closing parenthesis. Their spans differ, because coverage tells them apart.
        let [commit, rollback] = [end, end - 1].map(|own| Span::new(end - 1, own));
        self.land(handler);
        self.emit(&rollback, Instruction::Store(result));
        self.emit(&rollback, Instruction::Load(transaction));
        self.emit(&rollback, Instruction::Load(result));
        self.emit(&rollback, Instruction::Request(ROLLBACK.into(), 1));
        self.emit(&rollback, Instruction::Throw);
        returns.into_iter().for_each(|jump| self.land(jump));
        self.emit(&commit, Instruction::Load(transaction));
        self.emit(&commit, Instruction::Request(COMMIT.into(), 0));
        self.emit(&commit, Instruction::Pop);
        self.emit(&commit, Instruction::Load(result));
    }

    fn transaction_body(&mut self, body: &Argument<'a>, transaction: usize) {
        match body {
            Argument::ArrowFunctionExpression(arrow) => self.inline(arrow, transaction),
            Argument::Identifier(name)
                if let Some(Binding::Function { id, n_parameters: 1.., constant }) =
                    self.find(name.name.as_str()) =>
            {
                self.require_constant(body, constant);
                self.emit(body, Instruction::Load(transaction));
                self.emit(body, Instruction::Call(id, 1));
                self.end_transaction(body);
            }
            _ => self.error(body, "pass a function of the transaction: `async (tx) => { … }`"),
        }
    }

    fn inline(&mut self, arrow: &ArrowFunctionExpression<'a>, transaction: usize) {
        let ([parameter], None) = (&arrow.params.items[..], &arrow.params.rest) else {
            return self.error(arrow, "this function takes the transaction: `async (tx) => { … }`");
        };
        self.hoist(&parameter.pattern, false);
        self.emit(parameter, Instruction::Load(transaction));
        self.bind(&parameter.pattern);
        match &arrow.body {
            ArrowFunctionBody::FunctionBody(body) => self.function_body(body),
            value => self.return_value(value, value.as_expression()),
        }
    }
}

/// Whether the options of a `BEGIN` only name the isolation level that it has anyway.
fn is_default(options: Option<&str>) -> bool {
    options.is_some_and(|it| it.eq_ignore_ascii_case("isolation level read committed"))
}

#[cfg(test)]
mod tests;
