//! Parses `SELECT`, `UPDATE`, `INSERT` and `DELETE`.

use sqlparser::ast::{
    self, AssignmentTarget, ConflictTarget, Expr, FromTable, GroupByExpr, LimitClause, LockType,
    NonBlock, OnConflictAction, OnInsert, OrderByKind, OrderBySort, SelectItem, SetExpr,
    TableFactor, TableObject, TableWithJoins,
};

use super::expression::{Checker, SUBQUERY, arguments, function_name};
use super::{NO_SAVEPOINT, Parsed, WEAKER_LOCK, identifier, plain_name, reject, unsupported};
use crate::{
    Action, Assignment, Datum, Expression, Locking, OnConflict, Order, Output, Query, Schema,
    Statement, Type,
};

const JOIN: (&str, &str) = ("a join", "query each table in a statement of its own");

pub(super) fn parse(
    parsed: &ast::Statement,
    schema: &Schema,
    text: String,
    n_parameters: usize,
) -> Parsed<Query> {
    let mut checker = Checker { parameters: vec![None; n_parameters], ..Checker::default() };
    let statement = match parsed {
        ast::Statement::Query(query) => checker.select(query, schema)?,
        ast::Statement::Update(update) => checker.update(update, schema)?,
        ast::Statement::Delete(delete) => checker.delete(delete, schema)?,
        ast::Statement::Insert(insert) => checker.insert(insert, schema)?,
        ast::Statement::Savepoint { .. }
        | ast::Statement::ReleaseSavepoint { .. }
        | ast::Statement::Rollback { savepoint: Some(_), .. } => {
            return Err(NO_SAVEPOINT.to_owned());
        }
        ast::Statement::StartTransaction { .. }
        | ast::Statement::Commit { .. }
        | ast::Statement::Rollback { .. } => {
            let alternative = "use `sql.begin(async (tx) => { … })`, and throw to roll back";
            return unsupported("`BEGIN`, `COMMIT` or `ROLLBACK` in a template", alternative);
        }
        ast::Statement::Set(_) => {
            return unsupported("`SET`", "it runs at `READ COMMITTED`, with the default settings");
        }
        _ => return unsupported("this statement", "use `SELECT`, `UPDATE`, `INSERT` or `DELETE`"),
    };
    let parameters = checker.parameters.into_iter().collect::<Option<_>>();
    let misplaced = "a `${…}` stands inside quotes or a comment: write it where a value goes";
    Ok(Query { text, statement: statement.into(), parameters: parameters.ok_or(misplaced)? })
}

impl<'a> Checker<'a> {
    fn select(&mut self, query: &ast::Query, schema: &'a Schema) -> Parsed<Statement> {
        let parts =
            "run its parts in turn, in `sql.begin`, which can hide a race on their shared snapshot";
        reject(&[(query.with.is_some(), "`WITH`", parts)])?;
        let SetExpr::Select(select) = &*query.body else {
            return unsupported("this kind of query", "write one `SELECT` on one table");
        };
        let is_grouped =
            !matches!(&select.group_by, GroupByExpr::Expressions(all, _) if all.is_empty());
        reject(&[
            (select.distinct.is_some(), "`DISTINCT`", "remove it"),
            (select.into.is_some(), "`INTO`", "remove it"),
            (is_grouped || select.having.is_some(), "`GROUP BY`", "select one group with `WHERE`"),
            (query.fetch.is_some() || select.top.is_some(), "this limit", "use `LIMIT`"),
        ])?;
        if select.from.is_empty() {
            return self.advisory_lock(select);
        }
        self.use_tables(&select.from, schema)?;
        let (order, limit) = (self.order(query.order_by.as_ref())?, limit(query)?);
        let locking = locking(query)?;
        let is_plain = order.is_empty() && limit.is_none() && locking.is_none();
        // PostgreSQL would sort by the result, and not by the table's column of that name.
        let is_shadowed = select.projection.iter().any(|item| {
            matches!(item, SelectItem::ExprWithAlias { alias, .. }
                if order.iter().any(|it| it.column == identifier(alias)))
        });
        reject(&[(is_shadowed, "a result's name in `ORDER BY`", "give the result another name")])?;
        let action = Action::Select { order, limit, locking };
        let mut statement = self.statement(action, select.selection.as_ref(), None)?;
        self.takes_aggregates = true;
        statement.output = Some(self.output(&select.projection)?);
        if !statement.is_aggregate() {
            Ok(statement)
        } else if !is_plain {
            let alternative = "select the rows, and take their `length`";
            unsupported("an aggregate with `FOR UPDATE`, `ORDER BY` or `LIMIT`", alternative)
        } else if statement.output.iter().flatten().any(|(_, value)| has_bare_column(value)) {
            Err("this selects a column beside an aggregate: use two statements".to_owned())
        } else {
            Ok(statement)
        }
    }

    fn advisory_lock(&mut self, select: &ast::Select) -> Parsed<Statement> {
        let (function, alias) = match &select.projection[..] {
            [SelectItem::UnnamedExpr(Expr::Function(it))] => (Some(it), None),
            [SelectItem::ExprWithAlias { expr: Expr::Function(it), alias }] => {
                (Some(it), Some(alias))
            }
            [SelectItem::UnnamedExpr(Expr::Exists { .. })]
            | [SelectItem::ExprWithAlias { expr: Expr::Exists { .. }, .. }] => {
                return unsupported(SUBQUERY.0, SUBQUERY.1);
            }
            _ => (None, None),
        };
        let name = function.map(function_name).transpose()?.unwrap_or_default();
        let waits = name == "pg_advisory_xact_lock";
        let is_lock = waits || name == "pg_try_advisory_xact_lock";
        let Some(function) = function.filter(|_| is_lock && select.selection.is_none()) else {
            return match name.contains("advisory") {
                true => unsupported("this lock", "use `pg_advisory_xact_lock`, in `sql.begin`"),
                false => unsupported("a `SELECT` without a table", "add `FROM`"),
            };
        };
        let mut key = Vec::new();
        for argument in arguments(function)? {
            // Two texts never collide here, which only a needless wait could reveal.
            key.push(match argument {
                Expr::Function(hash)
                    if function_name(hash)? == "hashtext"
                        && let [text] = arguments(hash)?[..] =>
                {
                    self.typed(text, Type::Text)?
                }
                number => self.typed(number, Type::Bigint)?,
            });
        }
        if !(1..=2).contains(&key.len()) {
            return Err(format!("`{name}` takes one or two numbers"));
        }
        let output = vec![(alias.map_or(name, identifier), Expression::Literal(Datum::Null))];
        let action = Action::AdvisoryLock { key, waits };
        Ok(Statement { action, table: None, filter: None, output: Some(output) })
    }

    fn update(&mut self, update: &ast::Update, schema: &'a Schema) -> Parsed<Statement> {
        reject(&[(update.from.is_some(), JOIN.0, JOIN.1)])?;
        reject_limit(update.limit.is_some() || !update.order_by.is_empty())?;
        self.use_tables(std::slice::from_ref(&update.table), schema)?;
        let action = Action::Update(self.assignments(&update.assignments)?);
        self.statement(action, update.selection.as_ref(), update.returning.as_deref())
    }

    fn delete(&mut self, delete: &ast::Delete, schema: &'a Schema) -> Parsed<Statement> {
        reject(&[(delete.using.is_some() || !delete.tables.is_empty(), JOIN.0, JOIN.1)])?;
        reject_limit(delete.limit.is_some() || !delete.order_by.is_empty())?;
        let (FromTable::WithFromKeyword(tables) | FromTable::WithoutKeyword(tables)) = &delete.from;
        self.use_tables(tables, schema)?;
        self.statement(Action::Delete, delete.selection.as_ref(), delete.returning.as_deref())
    }

    fn insert(&mut self, insert: &ast::Insert, schema: &'a Schema) -> Parsed<Statement> {
        let is_foreign = insert.ignore || insert.replace_into || insert.or.is_some();
        let clause = match &insert.on {
            Some(OnInsert::OnConflict(clause)) if !is_foreign => Some(clause),
            None if !is_foreign => None,
            _ => return unsupported("another database's upsert", "use `ON CONFLICT`"),
        };
        let TableObject::TableName(name) = &insert.table else {
            return unsupported("this target", "name a table");
        };
        let (_, table) = schema.table(&plain_name(name)?).map_err(|error| error.message)?;
        let rows = self.rows(insert, &Checker::of(table))?;
        (self.table, self.alias) =
            (Some(table), insert.table_alias.as_ref().map(|it| identifier(&it.alias)));
        let (mut on_conflict, mut filter) = (None, None);
        if let Some(ast::OnConflict { conflict_target, action }) = clause {
            let (key, mut assignments) = (self.conflict_key(conflict_target.as_ref())?, Vec::new());
            if let OnConflictAction::DoUpdate(update) = action {
                reject(&[
                    (key.is_empty(), "`DO UPDATE` without a key", "write `ON CONFLICT (id)`"),
                    (rows.len() > 1, "`DO UPDATE` for several rows", "insert one at a time"),
                ])?;
                self.is_upsert = true;
                assignments = self.assignments(&update.assignments)?;
                filter = update
                    .selection
                    .as_ref()
                    .map(|it| self.typed(it, Type::Boolean))
                    .transpose()?;
                self.is_upsert = false;
            }
            on_conflict = Some(OnConflict { key, assignments });
        }
        let action = Action::Insert { rows, on_conflict };
        Ok(Statement { filter, ..self.statement(action, None, insert.returning.as_deref())? })
    }

    /// The values can read no column, so only `target` knows the table.
    fn rows(&mut self, insert: &ast::Insert, target: &Self) -> Parsed<Vec<Vec<Assignment>>> {
        let values = match insert.source.as_deref() {
            None => return Ok(vec![Vec::new()]),
            Some(ast::Query { with: None, body, .. }) if let SetExpr::Values(values) = &**body => {
                values
            }
            Some(_) => {
                return unsupported("`INSERT … SELECT`", "select first, and then use `VALUES`");
            }
        };
        let named = insert.columns.iter().map(|name| target.column(&plain_name(name)?));
        let named = named.collect::<Parsed<Vec<_>>>()?;
        let all = Vec::from_iter(target.table.iter().flat_map(|table| &table.columns));
        let columns = if named.is_empty() { &all } else { &named };
        let mut rows = Vec::new();
        for row in values.rows.iter().map(|row| &row.content) {
            if row.len() > columns.len() || row.len() < named.len() {
                return Err(format!("this has {} values for {} columns", row.len(), columns.len()));
            }
            let given = columns.iter().zip(row).filter(|(_, value)| !is_default(value));
            let given =
                given.map(|(it, value)| Ok((it.name.clone(), self.typed(value, it.r#type)?)));
            rows.push(given.collect::<Parsed<_>>()?);
        }
        Ok(rows)
    }

    /// The columns of the unique index that `ON CONFLICT` names, in that index's order.
    fn conflict_key(&self, target: Option<&ConflictTarget>) -> Parsed<Vec<String>> {
        let names = match target {
            None => return Ok(Vec::new()),
            Some(ConflictTarget::Columns { columns, predicate: None }) => {
                Vec::from_iter(columns.iter().map(identifier))
            }
            Some(_) => return unsupported("this conflict target", "list the key's columns"),
        };
        let is_named = |key: &&Vec<String>| {
            key.len() == names.len() && key.iter().all(|it| names.contains(it))
        };
        let key = self.table.and_then(|table| table.keys().find(is_named)).cloned();
        key.ok_or_else(|| {
            format!("no constraint matches `ON CONFLICT`: add `UNIQUE ({})`", names.join(", "))
        })
    }

    fn use_tables(&mut self, tables: &[TableWithJoins], schema: &'a Schema) -> Parsed<()> {
        let relation = match tables {
            [TableWithJoins { relation, joins }] if joins.is_empty() => relation,
            _ => return unsupported(JOIN.0, JOIN.1),
        };
        let TableFactor::Table { name, alias, args: None, sample: None, .. } = relation else {
            return unsupported(SUBQUERY.0, SUBQUERY.1);
        };
        let renames_columns = alias.as_ref().is_some_and(|it| !it.columns.is_empty());
        reject(&[(renames_columns, "an alias with columns", "use `AS` after each column")])?;
        self.table = Some(schema.table(&plain_name(name)?).map_err(|error| error.message)?.1);
        self.alias = alias.as_ref().map(|alias| identifier(&alias.name));
        Ok(())
    }

    fn statement(
        &mut self,
        action: Action,
        filter: Option<&Expr>,
        returning: Option<&[SelectItem]>,
    ) -> Parsed<Statement> {
        Ok(Statement {
            action,
            table: self.table.map(|table| table.name.clone()),
            filter: filter.map(|filter| self.typed(filter, Type::Boolean)).transpose()?,
            output: returning.map(|items| self.output(items)).transpose()?,
        })
    }

    fn assignments(&mut self, assignments: &[ast::Assignment]) -> Parsed<Vec<Assignment>> {
        let mut all: Vec<Assignment> = Vec::new();
        for ast::Assignment { target, value } in assignments {
            let AssignmentTarget::ColumnName(name) = target else {
                return unsupported("a list of columns in `SET`", "assign each by itself");
            };
            let column = self.column(&plain_name(name)?)?;
            if all.iter().any(|(other, _)| *other == column.name) {
                return Err(format!("this sets `{}` twice: remove one", column.name));
            }
            all.push((column.name.clone(), self.typed(value, column.r#type)?));
        }
        Ok(all)
    }

    fn output(&mut self, items: &[SelectItem]) -> Parsed<Vec<Output>> {
        let mut all = Vec::new();
        for item in items {
            let (value, name) = match item {
                SelectItem::UnnamedExpr(value) => (value, default_name(value)?),
                SelectItem::ExprWithAlias { expr, alias } => (expr, identifier(alias)),
                SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..) => {
                    let columns = self.table.iter().flat_map(|table| &table.columns);
                    all.extend(
                        columns.map(|it| (it.name.clone(), Expression::Column(it.name.clone()))),
                    );
                    continue;
                }
                SelectItem::ExprWithAliases { .. } => return unsupported("two aliases", "use one"),
            };
            let (value, r#type) = self.expression(value, None)?;
            reject(&[(
                r#type == Type::Interval,
                "an interval as a result",
                "compare it in the SQL",
            )])?;
            all.push((name, value));
        }
        Ok(all)
    }

    fn order(&mut self, order_by: Option<&ast::OrderBy>) -> Parsed<Vec<Order>> {
        let Some(order_by) = order_by else { return Ok(Vec::new()) };
        let unknown = || unsupported("this order", "name columns, each with `ASC` or `DESC`");
        let OrderByKind::Expressions(items) = &order_by.kind else { return unknown() };
        let mut all = Vec::new();
        for item in items {
            let (
                (Expression::Column(column), r#type),
                None,
                None | Some(OrderBySort::Asc | OrderBySort::Desc),
            ) = (self.expression(&item.expr, None)?, item.options.nulls_first, &item.options.sort)
            else {
                return unknown();
            };
            let is_key = self.table.is_some_and(|table| table.primary_key.contains(&column));
            // On held time, timestamps would tie where real ones differ.
            let is_unordered = r#type == Type::Timestamp || r#type == Type::Text && !is_key;
            reject(&[(is_unordered, "this order", "order by a number, or by the primary key")])?;
            all.push(Order { column, is_descending: item.options.sort == Some(OrderBySort::Desc) });
        }
        Ok(all)
    }
}

fn limit(query: &ast::Query) -> Parsed<Option<usize>> {
    match &query.limit_clause {
        None => Ok(None),
        Some(LimitClause::LimitOffset { limit: Some(Expr::Value(it)), offset: None, .. })
            if let ast::Value::Number(digits, _) = &it.value
                && let Ok(limit) = digits.parse() =>
        {
            Ok(Some(limit))
        }
        Some(_) => unsupported("this limit", "write a number after `LIMIT`, without `OFFSET`"),
    }
}

fn locking(query: &ast::Query) -> Parsed<Option<Locking>> {
    match &query.locks[..] {
        [] => Ok(None),
        [lock] if lock.lock_type == LockType::Update => Ok(Some(match lock.nonblock {
            None => Locking::Wait,
            Some(NonBlock::Nowait) => Locking::Nowait,
            Some(NonBlock::SkipLocked) => Locking::SkipLocked,
        })),
        _ => Err(WEAKER_LOCK.to_owned()),
    }
}

fn reject_limit(is_present: bool) -> Parsed<()> {
    reject(&[(is_present, "`LIMIT` or `ORDER BY` in a write", "select the row `FOR UPDATE` first")])
}

fn is_default(value: &Expr) -> bool {
    matches!(value, Expr::Identifier(it) if it.quote_style.is_none() && identifier(it) == "default")
}

fn has_bare_column(value: &Expression) -> bool {
    match value {
        Expression::Column(_) => true,
        Expression::Aggregate(..) => false,
        _ => value.operands().iter().any(has_bare_column),
    }
}

/// The name that PostgreSQL gives a result without `AS`.
fn default_name(value: &Expr) -> Parsed<String> {
    Ok(match value {
        Expr::Identifier(name) => identifier(name),
        Expr::CompoundIdentifier(parts) => parts.last().map(identifier).unwrap_or_default(),
        Expr::Function(function) => function_name(function)?,
        Expr::Nested(expr) | Expr::Cast { expr, .. } => default_name(expr)?,
        _ => "?column?".to_owned(),
    })
}
