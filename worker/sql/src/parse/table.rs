//! Parses `CREATE TABLE`.

use sqlparser::ast::{
    CheckConstraint, ColumnDef, ColumnOption, CreateTable, DataType, Expr, IndexColumn,
    NullsDistinctOption, TableConstraint, UniqueConstraint,
};

use super::expression::Checker;
use super::{Parsed, identifier, plain_name, reject, unsupported};
use crate::{Column, Expression, Table, Type};

const DEFERRED: (&str, &str) = ("a deferred constraint", "remove `DEFERRABLE`");
const FOREIGN_KEY: (&str, &str) = (
    "a foreign key",
    "remove it, and where it matters, lock the parent row with `FOR UPDATE` in your real code too",
);

pub(super) fn parse(create: &CreateTable) -> Parsed<Table> {
    let is_derived = create.query.is_some() || create.like.is_some() || create.inherits.is_some();
    reject(&[
        (is_derived, "a table that is made from another", "list its columns"),
        (create.temporary, "a temporary table", "remove `TEMPORARY`"),
    ])?;
    let (columns, primary_key, unique, checks) = Default::default();
    let mut table = Table { name: plain_name(&create.name)?, columns, primary_key, unique, checks };
    let mut checks = Vec::new();
    for definition in &create.columns {
        add_column(&mut table, definition, &mut checks)?;
    }
    for constraint in &create.constraints {
        match constraint {
            TableConstraint::PrimaryKey(it) => {
                reject(&[(it.characteristics.is_some(), DEFERRED.0, DEFERRED.1)])?;
                set_primary_key(&mut table, names(&it.columns)?)?;
            }
            TableConstraint::Unique(it) => add_unique(&mut table, it, names(&it.columns)?)?,
            TableConstraint::Check(check) => checks.push(check),
            TableConstraint::ForeignKey(_) => return unsupported(FOREIGN_KEY.0, FOREIGN_KEY.1),
            _ => return unsupported("this constraint", "use `PRIMARY KEY`, `UNIQUE` or `CHECK`"),
        }
    }
    for name in table.keys().flatten() {
        let is_time = Checker::of(&table).column(name)?.r#type == Type::Timestamp;
        reject(&[(is_time, "a timestamp in a key", "use a number, such as the hour")])?;
    }
    for CheckConstraint { expr, enforced, .. } in checks {
        let check = Checker::of(&table).typed(expr, Type::Boolean)?;
        reject(&[
            (*enforced == Some(false), "`NOT ENFORCED`", "remove the check"),
            (check.has(&|it| *it == Expression::Now), "`now()` in a check", "use a `WHERE`"),
        ])?;
        table.checks.push(check);
    }
    for column in &mut table.columns {
        column.is_required |= table.primary_key.contains(&column.name);
    }
    Ok(table)
}

fn add_column<'a>(
    table: &mut Table,
    definition: &'a ColumnDef,
    checks: &mut Vec<&'a CheckConstraint>,
) -> Parsed<()> {
    let (name, (r#type, is_serial)) =
        (identifier(&definition.name), type_of(&definition.data_type)?);
    if table.position(&name).is_some() {
        return Err(format!("column `{name}` already exists: choose another name"));
    }
    let mut column = Column { name, r#type, is_required: is_serial, is_serial, default: None };
    for option in definition.options.iter().map(|it| &it.option) {
        let key = vec![column.name.clone()];
        match option {
            ColumnOption::Null => {}
            ColumnOption::NotNull => column.is_required = true,
            ColumnOption::Default(value) => {
                column.default = Some(Checker::default().typed(value, r#type)?);
            }
            ColumnOption::PrimaryKey(it) => {
                reject(&[(it.characteristics.is_some(), DEFERRED.0, DEFERRED.1)])?;
                set_primary_key(table, key)?;
            }
            ColumnOption::Unique(it) => add_unique(table, it, key)?,
            ColumnOption::Check(check) => checks.push(check),
            ColumnOption::ForeignKey(_) => return unsupported(FOREIGN_KEY.0, FOREIGN_KEY.1),
            ColumnOption::Generated { .. } => {
                return unsupported("a generated column", "for an ID, use the type `serial`");
            }
            _ => return unsupported("this option of a column", "remove it"),
        }
    }
    let is_second = is_serial && table.columns.iter().any(|it| it.is_serial);
    table.columns.push(column);
    reject(&[(is_second, "two serial columns in one table", "make one an `integer`")])
}

/// A type, and whether it is serial.
pub(super) fn type_of(data_type: &DataType) -> Parsed<(Type, bool)> {
    Ok(match data_type {
        DataType::Bool | DataType::Boolean => (Type::Boolean, false),
        DataType::Int(None) | DataType::Int4(None) | DataType::Integer(None) => {
            (Type::Integer, false)
        }
        DataType::BigInt(None) | DataType::Int8(None) => (Type::Bigint, false),
        DataType::Text | DataType::Varchar(None) => (Type::Text, false),
        DataType::Timestamp(None, _) => (Type::Timestamp, false),
        DataType::Custom(name, _) if plain_name(name)? == "serial" => (Type::Integer, true),
        DataType::Custom(name, _) if plain_name(name)? == "bigserial" => (Type::Bigint, true),
        other => {
            let known = "use `integer`, `bigint`, `serial`, `text`, `boolean` or `timestamptz`";
            return unsupported(&format!("the type `{}`", other.to_string().to_lowercase()), known);
        }
    })
}

fn set_primary_key(table: &mut Table, key: Vec<String>) -> Parsed<()> {
    match std::mem::replace(&mut table.primary_key, key).is_empty() {
        true => Ok(()),
        false => Err(format!("`{}` has two primary keys: make one `UNIQUE`", table.name)),
    }
}

fn add_unique(table: &mut Table, constraint: &UniqueConstraint, key: Vec<String>) -> Parsed<()> {
    table.unique.push(key);
    let equates_nulls = constraint.nulls_distinct == NullsDistinctOption::NotDistinct;
    reject(&[
        (constraint.characteristics.is_some(), DEFERRED.0, DEFERRED.1),
        (equates_nulls, "`NULLS NOT DISTINCT`", "make the columns `NOT NULL`"),
    ])
}

fn names(columns: &[IndexColumn]) -> Parsed<Vec<String>> {
    let name = |column: &IndexColumn| match &column.column.expr {
        Expr::Identifier(name) => Ok(identifier(name)),
        _ => unsupported("an expression in a key", "name a column"),
    };
    columns.iter().map(name).collect()
}
