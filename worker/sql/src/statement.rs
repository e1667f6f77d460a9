//! A statement on one table, after parsing.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{Expression, Operator, Table, Type};

/// A statement with what only its client needs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Query {
    /// Its SQL, on one line.
    pub text: String,
    /// What the database runs.
    pub statement: Arc<Statement>,
    /// The type of each parameter.
    pub parameters: Vec<Type>,
}

/// What a database runs.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlStatement"))]
pub struct Statement {
    /// What it does with each row.
    pub action: Action,
    /// Its table. An advisory lock has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub table: Option<String>,
    /// Its `WHERE`. That of an insert belongs to its `DO UPDATE`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<Expression>,
    /// The columns of a `SELECT` or a `RETURNING`. Without them, it returns only a count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Vec<Output>>,
}

/// The kind of a statement, with its own clauses.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlAction"))]
pub enum Action {
    /// `SELECT`
    Select {
        /// `ORDER BY`
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        order: Vec<Order>,
        /// `LIMIT`
        #[serde(default, skip_serializing_if = "Option::is_none")]
        limit: Option<usize>,
        /// `FOR UPDATE`
        #[serde(default, skip_serializing_if = "Option::is_none")]
        locking: Option<Locking>,
    },
    /// `UPDATE`
    Update(Vec<Assignment>),
    /// `DELETE`
    Delete,
    /// `INSERT`
    Insert {
        /// The rows. A column without an assignment gets its default.
        rows: Vec<Vec<Assignment>>,
        /// `ON CONFLICT`
        #[serde(default, skip_serializing_if = "Option::is_none")]
        on_conflict: Option<OnConflict>,
    },
    /// `SELECT pg_advisory_xact_lock(…)`
    AdvisoryLock {
        /// What is locked.
        key: Vec<Expression>,
        /// If false, it is `pg_try_advisory_xact_lock`.
        waits: bool,
    },
}

/// A column's name, and its new value.
pub type Assignment = (String, Expression);

/// A result's name, and its value.
pub type Output = (String, Expression);

/// One column of an `ORDER BY`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlOrder"))]
pub struct Order {
    /// Its name.
    pub column: String,
    /// `DESC`
    pub is_descending: bool,
}

/// What `FOR UPDATE` does about a row that another transaction has locked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Locking {
    /// It waits.
    Wait,
    /// `NOWAIT`
    Nowait,
    /// `SKIP LOCKED`
    SkipLocked,
}

/// An insert's `ON CONFLICT`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct OnConflict {
    /// The columns of the unique index that it is about. Without any, it is about every index.
    pub key: Vec<String>,
    /// Those of `DO UPDATE`. Without any, it is `DO NOTHING`.
    pub assignments: Vec<Assignment>,
}

impl Statement {
    /// Its first word.
    pub fn keyword(&self) -> &'static str {
        match self.action {
            Action::Select { .. } | Action::AdvisoryLock { .. } => "SELECT",
            Action::Update(_) => "UPDATE",
            Action::Delete => "DELETE",
            Action::Insert { .. } => "INSERT",
        }
    }

    /// Whether it can change a row.
    pub fn is_write(&self) -> bool {
        !matches!(self.action, Action::Select { .. } | Action::AdvisoryLock { .. })
    }

    /// Whether it returns one row about all that it finds.
    pub fn is_aggregate(&self) -> bool {
        let is_aggregate = |it: &Expression| matches!(it, Expression::Aggregate(..));
        self.output.iter().flatten().any(|(_, value)| value.has(&is_aggregate))
    }

    /// Whether its result can depend on the order of a table's rows, because it can visit several.
    pub(crate) fn visits_several(&self, table: &Table) -> bool {
        let is_pinned = |column: &String| self.filter.as_ref().is_some_and(|it| pins(it, column));
        !matches!(self.action, Action::Insert { .. })
            && !self.is_aggregate()
            && !table.keys().any(|key| key.iter().all(is_pinned))
    }

    /// What it does and where, for a label: `SELECT stock FOR UPDATE`.
    pub fn summary(&self) -> String {
        let Some(table) = &self.table else { return "advisory lock".to_owned() };
        let is_locking = matches!(self.action, Action::Select { locking: Some(_), .. });
        format!("{} {table}{}", self.keyword(), if is_locking { " FOR UPDATE" } else { "" })
    }

    /// Its outermost expressions.
    pub(crate) fn expressions(&self) -> Vec<&Expression> {
        let assignments: Vec<&Assignment> = match &self.action {
            Action::Update(assignments) => assignments.iter().collect(),
            Action::Insert { rows, on_conflict } => {
                rows.iter().chain(on_conflict.iter().map(|it| &it.assignments)).flatten().collect()
            }
            Action::AdvisoryLock { key, .. } => return key.iter().collect(),
            Action::Select { .. } | Action::Delete => Vec::new(),
        };
        let named = assignments.into_iter().chain(self.output.iter().flatten());
        named.map(|(_, value)| value).chain(&self.filter).collect()
    }
}

/// Whether a condition allows only one value in this column.
fn pins(condition: &Expression, column: &str) -> bool {
    use Expression::{Apply, Column, Literal, Parameter};
    match condition {
        Apply(Operator::And, all) => all.iter().any(|it| pins(it, column)),
        Apply(Operator::Equal, sides) => matches!(&sides[..],
            [Column(own), Literal(_) | Parameter(_)] | [Literal(_) | Parameter(_), Column(own)]
                if own == column),
        _ => false,
    }
}
