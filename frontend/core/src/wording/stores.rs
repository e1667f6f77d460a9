//! Formats what a database or a cache has stored or returned.

use std::fmt::Display;

use protocol::database::LoggedStatement;
use sql::{ChangeKind, Datum, ResultSet, RowChange, state};

use super::{count, list, literal};

/// A text names at most this many of a statement's values.
pub(crate) const VALUES_MAX: usize = 3;

/// What some writes amount to: `` `stock.left = 9` and a new row in `orders` ``.
pub(crate) fn written(writes: &[RowChange]) -> String {
    let mut parts = Vec::new();
    for run in writes.chunk_by(|one, next| (&one.table, one.change) == (&next.table, next.change)) {
        let RowChange { table, change, .. } = &run[0];
        let value = |(column, value): &(String, Datum)| match value {
            Datum::Time { .. } => {
                format!("a new time in `{}`", literal(&format!("{table}.{column}")))
            }
            _ => format!("`{}`", literal(&format!("{table}.{column} = {value}"))),
        };
        let table = literal(table);
        let rows = |noun| if run.len() == 1 { format!("a {noun}") } else { count(run.len(), noun) };
        match change {
            ChangeKind::Insert => parts.push(format!("{} in `{table}`", rows("new row"))),
            ChangeKind::Delete => {
                parts.push(format!("the deletion of {} in `{table}`", rows("row")))
            }
            ChangeKind::Update => parts.extend(run.iter().flat_map(|row| {
                row.values.iter().map(move |it| value(it) + &literal(&in_row(row)))
            })),
        }
    }
    parts.dedup();
    if parts.is_empty() {
        return "the same values".to_owned();
    } else if parts.len() > VALUES_MAX + 1 {
        let n_more = parts.drain(VALUES_MAX..).count();
        parts.push(format!("{n_more} other changes"));
    }
    list(&parts)
}

/// A statement's result in a sentence: `` `status = 'new'` ``, or `2 rows`.
pub(crate) fn found(statement: &LoggedStatement, result: &ResultSet) -> String {
    match only_row(statement, result) {
        Some(values) => format!("`{}`", literal(&values)),
        None => outcome(statement, result),
    }
}

/// The values of a statement's result, if that is one short row of a table.
pub(crate) fn only_row(statement: &LoggedStatement, result: &ResultSet) -> Option<String> {
    let [row] = &result.rows[..] else { return None };
    (statement.table.is_some() && row.len() <= VALUES_MAX)
        .then(|| pairs(result.columns.iter().zip(row)))
}

/// Whether a request for an advisory lock has got it.
pub(crate) fn is_granted(result: &ResultSet) -> bool {
    !matches!(result.rows.iter().flatten().next(), Some(Datum::Boolean(false) | Datum::Null))
}

pub(crate) fn outcome(statement: &LoggedStatement, result: &ResultSet) -> String {
    match &statement.table {
        None => if is_granted(result) { "the lock" } else { "no lock" }.to_owned(),
        _ if result.count == 0 => "no row".to_owned(),
        _ => count(result.count, "row"),
    }
}

/// ` in row 2`, if a table has several rows that a key tells apart.
pub(crate) fn in_row(RowChange { key, has_siblings, .. }: &RowChange) -> String {
    match *has_siblings && !key.is_empty() {
        true => format!(" in row {}", Vec::from_iter(key.iter().map(Datum::to_string)).join(", ")),
        false => String::new(),
    }
}

/// How far a stalled statement has come.
pub(crate) fn progress(n_rows: usize) -> String {
    match n_rows {
        0 => "before its first row".to_owned(),
        _ => format!("after {}", count(n_rows, "row")),
    }
}

pub(crate) fn pairs<'a>(values: impl Iterator<Item = (&'a String, impl Display)>) -> String {
    Vec::from_iter(values.map(|(column, value)| format!("{column} = {value}"))).join(", ")
}

/// What an error's SQLSTATE stands for.
pub(crate) fn error_name(error: &sql::Error) -> &'static str {
    match error.code.as_str() {
        state::UNIQUE_VIOLATION => "unique violation",
        state::CHECK_VIOLATION => "check violation",
        state::NOT_NULL_VIOLATION => "not-null violation",
        state::NUMERIC_VALUE_OUT_OF_RANGE => "out of range",
        state::DEADLOCK_DETECTED => "deadlock",
        state::LOCK_NOT_AVAILABLE => "lock not available",
        state::IN_FAILED_SQL_TRANSACTION => "failed transaction",
        state::CONNECTION_FAILURE => "connection failure",
        _ => "not supported",
    }
}

/// `` `user:1 = "Ada"` ``
pub(crate) fn entry(key: &str, value: &str) -> String {
    format!("`{key} = {}`", literal(&format!("{value:?}")))
}
