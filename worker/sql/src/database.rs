//! The committed rows, and the transactions that are open.
//!
//! A statement that meets another transaction's lock is suspended, and goes on when its client sends it
//! again. So the caller decides which waiter is first, and which side of a deadlock notices it.
//!
//! Invariant: only a commit changes [`Database::rows`].

mod changes;
mod execution;
mod insert;
mod plan;
mod transaction;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{Datum, Error, Schema, Statement, state};
pub use changes::{ChangeKind, RowChange};
use execution::{Execution, Progress};
pub use plan::{Choices, Plan};
pub use transaction::{Connection, Transaction};

/// The most rows in one table.
pub const ROWS_MAX: usize = 64;
const TRANSACTIONS_MAX: usize = 16;

/// A database's whole state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "DatabaseRecord"))]
pub struct Database {
    /// Its tables and views.
    pub schema: Arc<Schema>,
    /// For each table, the last number that its serial column has drawn.
    pub sequences: Vec<i64>,
    /// The committed rows, ordered by ID.
    pub rows: Vec<Row>,
    /// The open transactions, ordered by connection.
    pub transactions: Vec<Transaction>,
}

/// Identifies a row across its updates. A row that is deleted and inserted again is another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RowId {
    /// The position of its table.
    pub table: usize,
    /// The lowest number that was free in that table.
    pub number: usize,
}

/// One version of a row.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SqlRow"))]
pub struct Row {
    /// Which row it is.
    pub id: RowId,
    /// A value for each of its table's columns.
    pub values: Vec<Datum>,
}

/// What a statement returns.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ResultSet {
    /// The name of each column.
    pub columns: Vec<String>,
    /// The rows of a `SELECT` or a `RETURNING`.
    pub rows: Vec<Vec<Datum>>,
    /// How many rows it has returned or changed.
    pub count: usize,
}

/// A statement that has run to its end.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Executed {
    /// What its client gets.
    pub result: ResultSet,
    /// The rows that it has found or changed.
    pub found: Vec<RowId>,
    /// What it has written. Outside a transaction, that is committed.
    pub changes: Vec<RowChange>,
}

/// Why a statement has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// It waits for this transaction to end.
    Blocked(Connection),
    /// Its [`Plan`] has stopped it, after it has returned or changed this many rows.
    Stalled(usize),
    /// It has failed, which also undoes the rest of its transaction.
    Failed(Error),
}

impl From<Error> for Halt {
    fn from(error: Error) -> Self {
        Self::Failed(error)
    }
}

impl Database {
    /// A database with empty tables.
    pub fn new(schema: Arc<Schema>) -> Self {
        Self { sequences: vec![0; schema.tables.len()], schema, ..Self::default() }
    }

    /// Begins a transaction on a new connection, and returns that connection's number.
    ///
    /// # Errors
    /// Fails if too many are open.
    pub fn begin(&mut self, client: &str, now_ms: i64) -> Result<u32, Error> {
        let transaction = self.open(client, now_ms)?;
        let number = transaction.connection.number;
        self.keep(transaction);
        Ok(number)
    }

    /// Runs a statement, or goes on with it if it has been waiting. Without the `number` of a
    /// transaction, it commits by itself.
    ///
    /// # Errors
    /// Says why it has no result yet, or never will.
    pub fn execute(
        &mut self,
        (client, number): (&str, Option<u32>),
        (statement, parameters): (&Arc<Statement>, &[Datum]),
        plan: Plan,
        now_ms: i64,
    ) -> Result<Executed, Halt> {
        let is_same = |it: &Progress| it.is_of(statement, parameters);
        let mut own = match number {
            Some(number) => self.take(client, number)?,
            None => match self.transactions.iter().position(|it| {
                it.is_implicit
                    && it.connection.client == client
                    && it.waiting.as_ref().is_some_and(is_same)
            }) {
                Some(position) => self.transactions.remove(position),
                None => Transaction { is_implicit: true, ..self.open(client, now_ms)? },
            },
        };
        if let Some(failure) = &own.failure {
            let error = match failure.code.as_str() {
                state::CONNECTION_FAILURE => failure.clone(),
                _ => Error::new(state::IN_FAILED_SQL_TRANSACTION, "the transaction has failed"),
            };
            self.keep(own);
            return Err(error.into());
        }
        let result = match own.waiting.take() {
            Some(progress) if is_same(&progress) => self.run(&mut own, progress),
            Some(_) => Err(Error::unsupported("another statement is still waiting").into()),
            None => (Progress::start(self, &own, statement, parameters, plan).map_err(Halt::from))
                .and_then(|progress| self.run(&mut own, progress)),
        };
        match &result {
            Ok(_) if own.is_implicit => self.apply(&own),
            Err(Halt::Failed(error)) => {
                self.wake_waiters_of(&own.connection);
                own.abort(error.clone());
            }
            _ => {}
        }
        if !own.is_implicit || own.waiting.is_some() {
            self.keep(own);
        }
        result
    }

    /// Commits a transaction, and returns what that has changed.
    ///
    /// # Errors
    /// Rolls it back instead if one of its statements has failed, and returns that error.
    pub fn commit(&mut self, client: &str, number: u32) -> Result<Vec<RowChange>, Error> {
        let own = self.take(client, number)?;
        let unfinished =
            own.waiting.as_ref().map(|_| Error::unsupported("a statement is still waiting"));
        if let Some(error) = own.failure.clone().or(unfinished) {
            self.wake_waiters_of(&own.connection);
            return Err(error);
        }
        let changes = self.changes(&own, 0);
        self.apply(&own);
        Ok(changes)
    }

    /// Rolls back each transaction that `matches`, and returns them.
    pub fn roll_back(&mut self, matches: impl Fn(&Transaction) -> bool) -> Vec<Transaction> {
        let ended = Vec::from_iter(self.transactions.extract_if(.., |it| matches(it)));
        ended.iter().for_each(|it| self.wake_waiters_of(&it.connection));
        ended
    }

    /// Undoes every transaction, as a restart does, and returns those that had yet to fail. Each keeps its
    /// number until its client has noticed.
    pub fn restart(&mut self) -> Vec<Connection> {
        let error = Error::new(state::CONNECTION_FAILURE, "the database has restarted");
        let mut lost = Vec::new();
        for transaction in self.transactions.iter_mut().filter(|it| it.failure.is_none()) {
            transaction.abort(error.clone());
            lost.push(transaction.connection.clone());
        }
        self.transactions.retain(|it| !it.is_implicit);
        lost
    }

    /// The value of the view with this name. It is null if the view finds no row.
    ///
    /// # Errors
    /// Fails if there is no such view, or if a number is out of range.
    pub fn view(&self, name: &str) -> Result<Datum, Error> {
        let view = self.schema.views.iter().find(|view| view.name == name);
        let view = view.ok_or_else(|| Error::unsupported(format!("there is no view `{name}`")))?;
        let found = execution::read(self, &view.statement)?;
        Ok(found.rows.into_iter().flatten().next().unwrap_or(Datum::Null))
    }

    /// The values that decide in which order a statement visits its rows, if it can visit several.
    pub fn ordering_values(&self, statement: &Statement) -> Vec<&Datum> {
        match self.table_of(statement) {
            Ok((position, table)) if statement.visits_several(table) => self
                .versions(position)
                .flat_map(|row| table.project(row, &table.primary_key))
                .collect(),
            _ => Vec::new(),
        }
    }

    fn run(&self, own: &mut Transaction, mut progress: Progress) -> Result<Executed, Halt> {
        let earlier = progress.blocker.take();
        let result = Execution::new(self, own, &mut progress)?.run();
        if let Err(Halt::Blocked(blocker)) = &result {
            // As in PostgreSQL, a statement looks for a deadlock only after it has waited for a while.
            if earlier.as_ref() == Some(blocker) && self.waits_for(blocker, &own.connection) {
                return Err(Error::new(state::DEADLOCK_DETECTED, "deadlock detected").into());
            }
            own.waiting = Some(Progress { blocker: Some(blocker.clone()), ..progress });
        } else if let Err(Halt::Stalled(_)) = result {
            own.waiting = Some(progress);
        }
        result
    }

    /// Whether `waiter` waits for `holder`, directly or through other transactions.
    fn waits_for(&self, waiter: &Connection, holder: &Connection) -> bool {
        let blocker = |own: &&Connection| {
            self.transactions.iter().find(|it| it.connection == **own)?.blocker()
        };
        let chain = std::iter::successors(Some(waiter), blocker);
        chain.take(TRANSACTIONS_MAX + 1).any(|it| it == holder)
    }

    fn open(&self, client: &str, now_ms: i64) -> Result<Transaction, Error> {
        let connection = |number| Connection { client: client.to_owned(), number };
        let is_free = |own: &Connection| self.transactions.iter().all(|it| it.connection != *own);
        let free = (1..).map(connection).find(is_free);
        let free =
            free.filter(|_| self.transactions.len() < TRANSACTIONS_MAX).ok_or_else(|| {
                Error::unsupported(format!(
                    "{TRANSACTIONS_MAX} transactions are open: end one first"
                ))
            })?;
        Ok(Transaction::new(free, now_ms))
    }

    /// Removes an explicit transaction, so that the rest of the list has only the others.
    fn take(&mut self, client: &str, number: u32) -> Result<Transaction, Error> {
        let position = self.transactions.iter().position(|it| it.is(client, number));
        let missing = || Error::new(state::CONNECTION_FAILURE, "the connection is closed");
        Ok(self.transactions.remove(position.ok_or_else(missing)?))
    }

    fn keep(&mut self, own: Transaction) {
        let position = self.transactions.partition_point(|it| it.connection < own.connection);
        self.transactions.insert(position, own);
    }

    fn apply(&mut self, own: &Transaction) {
        for (id, values) in own.writes() {
            self.rows.retain(|row| row.id != id);
            let position = self.rows.partition_point(|row| row.id < id);
            let row = values.map(|values| Row { id, values: values.to_vec() });
            self.rows.splice(position..position, row);
        }
        self.wake_waiters_of(&own.connection);
    }

    fn wake_waiters_of(&mut self, holder: &Connection) {
        for progress in self.transactions.iter_mut().filter_map(|it| it.waiting.as_mut()) {
            progress.blocker.take_if(|blocker| blocker == holder);
        }
    }

    /// The values of each version of a table's rows, committed or not.
    pub(crate) fn versions(&self, table: usize) -> impl Iterator<Item = &[Datum]> {
        let committed = self.rows.iter().map(|row| (row.id, Some(&row.values[..])));
        let all = committed.chain(self.transactions.iter().flat_map(Transaction::writes));
        all.filter(move |(id, _)| id.table == table).filter_map(|(_, values)| values)
    }
}
