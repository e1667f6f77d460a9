//! Tables with their constraints, and the views that rules read.

use serde::{Deserialize, Serialize};

use crate::expression::Scope;
use crate::{Datum, Error, Expression, Query, Statement, Type, state};

const TABLES_MAX: usize = 8;
const COLUMNS_MAX: usize = 16;
const VIEWS_MAX: usize = 16;

/// Everything about a database that never changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlSchema"))]
pub struct Schema {
    /// At most 8 tables.
    pub tables: Vec<Table>,
    /// At most 16 views.
    #[serde(default)]
    pub views: Vec<View>,
}

/// The result of `CREATE TABLE`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlTable"))]
pub struct Table {
    /// Its name.
    pub name: String,
    /// At most 16 columns.
    pub columns: Vec<Column>,
    /// The columns of its primary key. It is empty if there is none.
    #[serde(default)]
    pub primary_key: Vec<String>,
    /// The columns of each `UNIQUE` constraint.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unique: Vec<Vec<String>>,
    /// The conditions that must not be false of any row.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Expression>,
}

/// One column of a table.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlColumn"))]
pub struct Column {
    /// Its name.
    pub name: String,
    /// Its type.
    pub r#type: Type,
    /// `NOT NULL`.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_required: bool,
    /// Whether its default is the table's next number. A rollback does not give that number back.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_serial: bool,
    /// Any other default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub default: Option<Expression>,
}

/// A named query for one value. It sees only what is committed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlView"))]
pub struct View {
    /// The field by which a rule reads it.
    pub name: String,
    /// A `SELECT` with one column.
    pub statement: Statement,
}

/// A parsed script that creates tables, and inserts their first rows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The tables.
    pub schema: Schema,
    /// The inserts.
    pub inserts: Vec<Query>,
}

impl Schema {
    /// The table with this name, and its position.
    pub(crate) fn table(&self, name: &str) -> Result<(usize, &Table), Error> {
        let found = self.tables.iter().enumerate().find(|(_, table)| table.name == name);
        found.ok_or_else(|| {
            let known = Vec::from_iter(self.tables.iter().map(|it| format!("`{}`", it.name)));
            let advice = match known.is_empty() {
                true => "create it first".to_owned(),
                false => format!("use {}", known.join(", ")),
            };
            Error::unsupported(format!("there is no table `{name}`: {advice}"))
        })
    }

    /// Returns an error message if it exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        let n_columns = self.tables.iter().map(|table| table.columns.len()).max().unwrap_or(0);
        let counts = [
            (self.tables.len(), TABLES_MAX, "tables"),
            (n_columns, COLUMNS_MAX, "columns in one table"),
            (self.views.len(), VIEWS_MAX, "queries in rules"),
        ];
        let (n, max, noun) = counts.into_iter().find(|(n, max, _)| n > max)?;
        Some(format!("the database has {n} {noun}: use at most {max}"))
    }
}

impl Table {
    pub(crate) fn position(&self, column: &str) -> Option<usize> {
        self.columns.iter().position(|own| own.name == column)
    }

    /// The columns of each unique index, in the order in which a row enters them.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &Vec<String>> {
        [&self.primary_key].into_iter().filter(|key| !key.is_empty()).chain(&self.unique)
    }

    /// A row's values in these columns.
    pub(crate) fn project<'a>(&self, row: &'a [Datum], columns: &[String]) -> Vec<&'a Datum> {
        columns.iter().filter_map(|name| row.get(self.position(name)?)).collect()
    }

    /// Checks the constraints that involve no other row.
    pub(crate) fn check(&self, row: &[Datum]) -> Result<(), Error> {
        let cells = || self.columns.iter().zip(row);
        let name = |column: &Column| format!("`{}.{}`", self.name, column.name);
        for (column, value) in cells() {
            if let Some(problem) = value.problem() {
                return Err(Error::unsupported(problem));
            } else if !column.r#type.has(value) {
                let noun = column.r#type.noun();
                return Err(Error::unsupported(format!("{} must be {noun}", name(column))));
            } else if let (Type::Integer, Datum::Integer(number)) = (column.r#type, value)
                && i32::try_from(*number).is_err()
            {
                let message = format!("{} is out of range for an integer", name(column));
                return Err(Error::new(state::NUMERIC_VALUE_OUT_OF_RANGE, message));
            }
        }
        if let Some((column, _)) = cells().find(|(it, own)| it.is_required && **own == Datum::Null)
        {
            let message = format!("{} can't be null", name(column));
            return Err(Error::new(state::NOT_NULL_VIOLATION, message));
        }
        let scope = Scope { table: Some(self), row, ..Scope::default() };
        for check in &self.checks {
            if scope.evaluate(check)? == Datum::Boolean(false) {
                let message = format!("the row violates a check of `{}`", self.name);
                return Err(Error::new(state::CHECK_VIOLATION, message));
            }
        }
        Ok(())
    }
}
