//! Runs one statement, row by row.
//!
//! A statement finds its rows in a snapshot, which it takes when it begins. It then locks each row,
//! and checks its `WHERE` again on the latest version. So it skips a row that has stopped matching, but
//! never sees one that has begun to match. That is all that `READ COMMITTED` promises.

use std::cmp::Ordering;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::transaction::Touch;
use super::{Connection, Database, Executed, Halt, Plan, ResultSet, Row, RowId, Transaction};
use crate::expression::Scope;
use crate::{
    Action, Assignment, Datum, Error, Expression, Locking, Order, Statement, Table, state,
};

const TOUCHES_MAX: usize = 256;

/// How far a statement has come.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlProgress"))]
pub(super) struct Progress {
    pub(super) statement: Arc<Statement>,
    pub(super) parameters: Vec<Datum>,
    /// The rows that it has yet to visit, as its snapshot has them or as it would insert them.
    pub(super) pending: Vec<Row>,
    /// The rows that it has returned or changed.
    pub(super) done: Vec<Row>,
    /// How many touches its transaction had before it.
    pub(super) n_earlier: usize,
    /// How many unique indexes its latest write has entered, unless that has entered them all.
    pub(super) n_indexed: Option<usize>,
    /// How many rows are left when it stalls, if it has yet to.
    pub(super) stalls_at: Option<usize>,
    /// Whether its `ON CONFLICT` had found nothing for the next row, before it stalled.
    pub(super) has_checked: bool,
    /// The transaction that it waits for. Once that has ended, it can go on.
    pub(super) blocker: Option<Connection>,
}

/// A statement at work. The database has every transaction but its own.
pub(super) struct Execution<'a> {
    pub(super) database: &'a Database,
    pub(super) own: &'a mut Transaction,
    pub(super) progress: &'a mut Progress,
    table: Option<&'a Table>,
}

impl Progress {
    /// Takes the statement's snapshot, or computes the rows that it inserts.
    pub(super) fn start(
        database: &mut Database,
        own: &Transaction,
        statement: &Arc<Statement>,
        parameters: &[Datum],
        plan: Plan,
    ) -> Result<Self, Error> {
        let pending = match &statement.action {
            Action::AdvisoryLock { .. } => Vec::new(),
            Action::Insert { rows, .. } => database.propose(own, statement, rows, parameters)?,
            _ => snapshot(database, own, statement, parameters, plan.rotation)?,
        };
        Ok(Self {
            statement: Arc::clone(statement),
            parameters: parameters.to_vec(),
            stalls_at: plan.stall.map(|n_rows| pending.len().saturating_sub(n_rows.into())),
            pending,
            done: Vec::new(),
            n_earlier: own.touches.len(),
            n_indexed: None,
            has_checked: false,
            blocker: None,
        })
    }

    pub(super) fn is_of(&self, statement: &Statement, parameters: &[Datum]) -> bool {
        *self.statement == *statement && self.parameters == parameters
    }
}

/// Runs a `SELECT` on the committed rows, without locks or parameters.
pub(super) fn read(database: &Database, statement: &Statement) -> Result<ResultSet, Error> {
    let mut rows = snapshot(database, &Transaction::default(), statement, &[], 0)?;
    if let Action::Select { limit: Some(limit), .. } = statement.action {
        rows.truncate(limit);
    }
    let table = Some(database.table_of(statement)?.1);
    result(statement, &rows, Scope { table, ..Scope::default() })
}

/// The rows that match a statement's `WHERE` now, in the order in which it visits them.
pub(super) fn snapshot(
    database: &Database,
    own: &Transaction,
    statement: &Statement,
    parameters: &[Datum],
    rotation: u8,
) -> Result<Vec<Row>, Error> {
    let (position, table) = database.table_of(statement)?;
    let scope = Scope { table: Some(table), parameters, now_ms: own.began_ms, ..Scope::default() };
    let mut rows = Vec::new();
    for row in database.visible(own, position) {
        if (Scope { row: &row.values, ..scope }).passes(statement.filter.as_ref())? {
            rows.push(row);
        }
    }
    sort(&mut rows, table, &Vec::from_iter(table.primary_key.iter().map(|it| (it, false))));
    let n_moved = usize::from(rotation).min(rows.len());
    rows.rotate_left(n_moved);
    if let Action::Select { order, .. } = &statement.action {
        let order = order.iter().map(|Order { column, is_descending }| (column, *is_descending));
        sort(&mut rows, table, &Vec::from_iter(order));
    }
    Ok(rows)
}

/// A stable sort by these columns, each of which is descending or not.
fn sort(rows: &mut [Row], table: &Table, order: &[(&String, bool)]) {
    rows.sort_by(|one, other| {
        let mut orders = order.iter().filter_map(|(column, is_descending)| {
            let position = table.position(column)?;
            let order = one.values[position].cmp(&other.values[position]);
            Some(if *is_descending { order.reverse() } else { order })
        });
        orders.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
    });
}

fn result(statement: &Statement, found: &[Row], scope: Scope<'_>) -> Result<ResultSet, Error> {
    let Some(output) = &statement.output else {
        return Ok(ResultSet { count: found.len(), ..ResultSet::default() });
    };
    let group = Vec::from_iter(found.iter().map(|row| &row.values[..]));
    let scopes = match statement.is_aggregate() {
        true => vec![Scope { group: &group, ..scope }],
        false => group.iter().map(|row| Scope { row, ..scope }).collect(),
    };
    let row = |scope: Scope<'_>| output.iter().map(|(_, value)| scope.evaluate(value)).collect();
    let rows: Vec<_> = scopes.into_iter().map(row).collect::<Result<_, Error>>()?;
    let columns = output.iter().map(|(name, _)| name.clone()).collect();
    Ok(ResultSet { columns, count: rows.len(), rows })
}

impl Database {
    pub(super) fn table_of(&self, statement: &Statement) -> Result<(usize, &Table), Error> {
        self.schema.table(statement.table.as_deref().unwrap_or_default())
    }
}

impl<'a> Execution<'a> {
    pub(super) fn new(
        database: &'a Database,
        own: &'a mut Transaction,
        progress: &'a mut Progress,
    ) -> Result<Self, Error> {
        let table = progress.statement.table.as_ref().map(|name| database.schema.table(name));
        Ok(Self { database, own, table: table.transpose()?.map(|(_, table)| table), progress })
    }

    pub(super) fn run(mut self) -> Result<Executed, Halt> {
        let statement = Arc::clone(&self.progress.statement);
        let limit = match &statement.action {
            Action::AdvisoryLock { key, waits } => return self.lock_advisory(key, *waits),
            Action::Select { limit, .. } => *limit,
            _ => None,
        };
        self.enter_indexes()?;
        while let Some(row) = self.progress.pending.first().cloned()
            && limit != Some(self.progress.done.len())
        {
            self.stall(self.progress.pending.len())?;
            self.visit(&statement, row)?;
            self.progress.pending.remove(0);
            self.enter_indexes()?;
        }
        self.stall(0)?;
        Ok(Executed {
            result: result(&statement, &self.progress.done, self.scope(&[]))?,
            found: self.progress.done.iter().map(|row| row.id).collect(),
            changes: self.database.changes(self.own, self.progress.n_earlier),
        })
    }

    fn stall(&mut self, n_left: usize) -> Result<(), Halt> {
        if self.progress.stalls_at.take_if(|at| *at >= n_left).is_none() {
            return Ok(());
        }
        self.progress.has_checked = self.next_row_is_free();
        Err(Halt::Stalled(self.progress.done.len()))
    }

    /// Does the statement's work on one row. If that has to wait, it has done nothing yet.
    fn visit(&mut self, statement: &Statement, row: Row) -> Result<(), Halt> {
        let locking = match &statement.action {
            Action::Select { locking: None, .. } => {
                self.progress.done.push(row);
                return Ok(());
            }
            Action::Insert { on_conflict, .. } => return self.insert(row, on_conflict.as_ref()),
            Action::Select { locking: Some(locking), .. } => *locking,
            // PostgreSQL checks the new version before it tries to lock the old one.
            Action::Update(assignments) => {
                let values = self.assign(assignments, self.scope(&row.values))?;
                self.table_of(row.id).check(&values)?;
                Locking::Wait
            }
            Action::Delete | Action::AdvisoryLock { .. } => Locking::Wait,
        };
        let Some(values) = self.lock(row.id, locking)? else { return Ok(()) };
        if !self.scope(&values).passes(statement.filter.as_ref())? {
            return Ok(());
        }
        match &statement.action {
            Action::Update(assignments) => {
                let values = self.assign(assignments, self.scope(&values))?;
                return Ok(self.put(Row { values, ..row })?);
            }
            Action::Delete => self.touch(row.id, Touch::Delete)?,
            _ => {}
        }
        self.progress.done.push(Row { values, ..row });
        Ok(())
    }

    /// Locks a row, and returns its latest version. `None` if it is gone, or is to be skipped.
    pub(super) fn lock(&mut self, id: RowId, locking: Locking) -> Result<Option<Vec<Datum>>, Halt> {
        if let Some(holder) = self.database.transactions.iter().find(|it| it.has_locked(id)) {
            let message = format!("a row of `{}` is locked", self.table_of(id).name);
            return match locking {
                Locking::Wait => Err(Halt::Blocked(holder.connection.clone())),
                Locking::Nowait => Err(Error::new(state::LOCK_NOT_AVAILABLE, message).into()),
                Locking::SkipLocked => Ok(None),
            };
        }
        let latest = self.database.latest(&self.own.touches, id).map(<[Datum]>::to_vec);
        if latest.is_some() && !self.own.has_locked(id) {
            self.touch(id, Touch::Lock)?;
        }
        Ok(latest)
    }

    /// Writes a version, which then has to [enter the unique indexes](Self::enter_indexes).
    pub(super) fn put(&mut self, row: Row) -> Result<(), Error> {
        self.table_of(row.id).check(&row.values)?;
        self.touch(row.id, Touch::Put(row.values.clone()))?;
        self.progress.done.push(row);
        self.progress.n_indexed = Some(0);
        Ok(())
    }

    fn touch(&mut self, id: RowId, touch: Touch) -> Result<(), Error> {
        if self.own.touches.len() == TOUCHES_MAX {
            let problem = format!("a transaction can lock and write at most {TOUCHES_MAX} times");
            return Err(Error::unsupported(problem));
        }
        self.own.touches.push((id, touch));
        Ok(())
    }

    /// The scope's row after these assignments, which all see its old values.
    pub(super) fn assign(
        &self,
        assignments: &[Assignment],
        scope: Scope<'_>,
    ) -> Result<Vec<Datum>, Error> {
        let mut values = scope.row.to_vec();
        for (column, value) in assignments {
            let position = self.table.and_then(|table| table.position(column));
            let missing = || Error::unsupported(format!("there is no column `{column}`"));
            values[position.ok_or_else(missing)?] = scope.evaluate(value)?;
        }
        Ok(values)
    }

    fn lock_advisory(self, key: &[Expression], waits: bool) -> Result<Executed, Halt> {
        let key = key.iter().map(|part| self.scope(&[]).evaluate(part));
        let key = key.collect::<Result<Vec<_>, _>>()?;
        let holder = self.database.transactions.iter().find(|it| it.advisory_locks.contains(&key));
        let value = match holder {
            // Like most functions, these do nothing if an argument is null.
            _ if key.contains(&Datum::Null) => Datum::Null,
            Some(holder) if waits => return Err(Halt::Blocked(holder.connection.clone())),
            Some(_) => Datum::Boolean(false),
            None if self.own.advisory_locks.len() == TOUCHES_MAX => {
                return Err(Error::unsupported("a transaction has too many locks").into());
            }
            None => {
                self.own.advisory_locks.retain(|own| *own != key);
                self.own.advisory_locks.push(key);
                if waits { Datum::Text(String::new()) } else { Datum::Boolean(true) }
            }
        };
        let output = self.progress.statement.output.iter().flatten().take(1);
        let columns = Vec::from_iter(output.map(|(name, _)| name.clone()));
        let rows = vec![vec![value; columns.len()]];
        Ok(Executed { result: ResultSet { columns, rows, count: 1 }, ..Executed::default() })
    }

    pub(super) fn table_of(&self, row: RowId) -> &'a Table {
        &self.database.schema.tables[row.table]
    }

    pub(super) fn scope<'s>(&'s self, row: &'s [Datum]) -> Scope<'s> {
        let (parameters, now_ms) = (&self.progress.parameters, self.own.began_ms);
        Scope { table: self.table, parameters, now_ms, row, ..Scope::default() }
    }
}
