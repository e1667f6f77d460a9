//! Inserts rows, and keeps the unique indexes.
//!
//! An index sees uncommitted rows too. So a writer that meets another transaction's key waits, because
//! only that transaction's end says whether the key is taken.

use std::sync::Arc;

use super::execution::Execution;
use super::{Database, Halt, ROWS_MAX, Row, RowId, Transaction};
use crate::expression::Scope;
use crate::{Action, Assignment, Datum, Error, Locking, OnConflict, Statement, Table, state};

impl Database {
    /// The rows that an insert would add, with their defaults.
    pub(super) fn propose(
        &mut self,
        own: &Transaction,
        statement: &Statement,
        rows: &[Vec<Assignment>],
        parameters: &[Datum],
    ) -> Result<Vec<Row>, Error> {
        let (position, schema) = (self.table_of(statement)?.0, Arc::clone(&self.schema));
        let table = &schema.tables[position];
        let scope = Scope { parameters, now_ms: own.began_ms, ..Scope::default() };
        let mut free = self.free_ids(own, position).into_iter();
        let mut proposed = Vec::new();
        for assignments in rows {
            if let Some((name, _)) = assignments.iter().find(|it| table.position(&it.0).is_none()) {
                return Err(Error::unsupported(format!("there is no column `{name}`")));
            }
            let mut values = Vec::new();
            for column in &table.columns {
                let given = assignments.iter().find(|(name, _)| *name == column.name);
                values.push(match given.map(|(_, value)| value).or(column.default.as_ref()) {
                    Some(value) => scope.evaluate(value)?,
                    None if column.is_serial => {
                        self.sequences[position] += 1;
                        Datum::Integer(self.sequences[position])
                    }
                    None => Datum::Null,
                });
            }
            let full = || format!("`{}` is full: a table has at most {ROWS_MAX} rows", table.name);
            proposed
                .push(Row { id: free.next().ok_or_else(|| Error::unsupported(full()))?, values });
        }
        Ok(proposed)
    }

    /// The IDs that no row has, and that no transaction or waiting statement remembers.
    fn free_ids(&self, own: &Transaction, table: usize) -> Vec<RowId> {
        let mut used = Vec::from_iter(self.rows.iter().map(|row| row.id));
        for transaction in self.transactions.iter().chain([own]) {
            used.extend(transaction.touches.iter().map(|(id, _)| id));
            used.extend(transaction.waiting.iter().flat_map(|it| &it.pending).map(|row| row.id));
        }
        (0..ROWS_MAX)
            .map(|number| RowId { table, number })
            .filter(|id| !used.contains(id))
            .collect()
    }
}

impl Execution<'_> {
    pub(super) fn insert(
        &mut self,
        row: Row,
        on_conflict: Option<&OnConflict>,
    ) -> Result<(), Halt> {
        let table = self.table_of(row.id);
        table.check(&row.values)?;
        let Some(OnConflict { key: target, assignments }) = on_conflict else {
            return Ok(self.put(row)?);
        };
        // After its check, the row enters every index, and only those of its target forgive a duplicate.
        for (index, key) in table.keys().enumerate().filter(|it| !is_target(it.1, target)) {
            if self.progress.has_checked && self.conflict(&row, index, key)?.is_some() {
                return Err(duplicate(table, key).into());
            }
        }
        self.progress.has_checked = false;
        match self.targeted(&row, target)? {
            Some(id) => self.resolve(id, &row.values, assignments),
            None => Ok(self.put(row)?),
        }
    }

    /// The row that an `ON CONFLICT` with this target finds.
    fn targeted(&self, row: &Row, target: &[String]) -> Result<Option<RowId>, Halt> {
        let keys = self.table_of(row.id).keys().enumerate().filter(|it| is_target(it.1, target));
        let mut found = keys.filter_map(|(index, key)| self.conflict(row, index, key).transpose());
        found.next().transpose()
    }

    /// Whether the statement has an `ON CONFLICT` that finds nothing for its next row.
    pub(super) fn next_row_is_free(&self) -> bool {
        let Action::Insert { on_conflict: Some(on_conflict), .. } = &self.progress.statement.action
        else {
            return false;
        };
        let next = self.progress.pending.first();
        next.is_some_and(|row| self.targeted(row, &on_conflict.key) == Ok(None))
    }

    /// Applies `ON CONFLICT` to the row that has the key. `DO UPDATE` locks it even if its `WHERE` is false.
    fn resolve(
        &mut self,
        id: RowId,
        excluded: &[Datum],
        assignments: &[Assignment],
    ) -> Result<(), Halt> {
        if !assignments.is_empty()
            && let Some(latest) = self.lock(id, Locking::Wait)?
        {
            let scope = Scope { excluded, ..self.scope(&latest) };
            if scope.passes(self.progress.statement.filter.as_ref())? {
                let values = self.assign(assignments, scope)?;
                self.put(Row { id, values })?;
            }
        }
        Ok(())
    }

    /// Enters the statement's latest write into each unique index that it is not yet in.
    pub(super) fn enter_indexes(&mut self) -> Result<(), Halt> {
        let (Some(first), Some(row)) =
            (self.progress.n_indexed, self.progress.done.last().cloned())
        else {
            return Ok(());
        };
        let table = self.table_of(row.id);
        for (index, key) in table.keys().enumerate().skip(first) {
            self.progress.n_indexed = Some(index);
            if self.conflict(&row, index, key)?.is_some() {
                return Err(duplicate(table, key).into());
            }
        }
        self.progress.n_indexed = None;
        Ok(())
    }

    /// The other row that has this one's `key`, which is that of the unique index at position `index`.
    fn conflict(&self, row: &Row, index: usize, key: &[String]) -> Result<Option<RowId>, Halt> {
        let table = self.table_of(row.id);
        let wanted = table.project(&row.values, key);
        if wanted.contains(&&Datum::Null) {
            return Ok(None);
        }
        let has_key = |id: RowId, values: &[Datum]| {
            id != row.id && id.table == row.id.table && table.project(values, key) == wanted
        };
        let mut visible = self.database.visible(self.own, row.id.table).into_iter();
        let rival = visible.find(|it| has_key(it.id, &it.values)).map(|it| it.id);
        for other in &self.database.transactions {
            let is_outside =
                other.waiting.as_ref().and_then(|it| it.n_indexed).is_some_and(|n| n <= index);
            let n_indexed = other.writes().count() - usize::from(is_outside);
            let is_in_the_way = |(position, (id, values)): (usize, (RowId, Option<&[Datum]>))| {
                Some(id) == rival
                    || position < n_indexed && values.is_some_and(|it| has_key(id, it))
            };
            if other.writes().enumerate().any(is_in_the_way) {
                return Err(Halt::Blocked(other.connection.clone()));
            }
        }
        Ok(rival)
    }
}

/// Whether an `ON CONFLICT` with this target is about the unique index on `key`.
pub(super) fn is_target(key: &[String], target: &[String]) -> bool {
    target.is_empty() || key == target
}

fn duplicate(table: &Table, key: &[String]) -> Error {
    let message = format!("`{}` already has a row with this `{}`", table.name, key.join("` and `"));
    Error::new(state::UNIQUE_VIOLATION, message)
}
