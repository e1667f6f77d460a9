//! A database that behaves like PostgreSQL at `READ COMMITTED`. The crate [`sql`] has its semantics.
//!
//! A Durable Object has no connections, so each request names its client and its transaction. A statement
//! that has to wait responds with `waiting`, and goes on when its client sends it again. A client's
//! runner reports a closed connection with [`Disconnect`].

use sql::{Connection, Executed, Halt, Plan, RowChange, Transaction};

use crate::ids::{Label, ObjectKind};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::NoRules;
use crate::trace::{TraceKind, Verb, decided};

mod record;
mod request;
#[cfg(test)]
mod tests;

pub use record::view_value;
pub use request::{
    Begin, CreateTables, DatabaseInput, DatabaseReply, Disconnect, EndTransaction, Execute,
    LoggedStatement, RollbackCause,
};

/// The database's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Database {
    record: sql::Database,
}

impl Machine for Database {
    type Record = sql::Database;
    type Rules = NoRules;
    type Memory = ();
    type Input = DatabaseInput;
    type Reply = DatabaseReply;

    const KIND: ObjectKind = ObjectKind::Database;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<sql::Database>, _: NoRules) -> Self {
        Self { record: record.unwrap_or_default() }
    }

    fn record(&self) -> &sql::Database {
        &self.record
    }

    fn rules(&self) -> NoRules {
        NoRules {}
    }

    fn set_rules(&mut self, _: NoRules) {}

    fn tick() -> DatabaseInput {
        DatabaseInput::Tick
    }

    fn restarted() -> Option<DatabaseInput> {
        Some(DatabaseInput::Restart)
    }

    fn step(&mut self, now_ms: u64, input: DatabaseInput, effects: &mut Effects<Self>) {
        let (before, now_ms) = (self.record.clone(), now_ms.cast_signed());
        let (reply, events) = match input {
            DatabaseInput::Create(create) => self.create(create, now_ms),
            DatabaseInput::Begin(begin) => self.begin(&begin, now_ms),
            DatabaseInput::Execute(execute) => self.execute(&execute, now_ms),
            DatabaseInput::Commit(end) => self.commit(&end),
            DatabaseInput::Rollback(EndTransaction { client, transaction }) => {
                self.roll_back(RollbackCause::Request, &|it| it.is(client.as_str(), transaction))
            }
            DatabaseInput::Disconnect(disconnect) => {
                self.roll_back(RollbackCause::Disconnect, &|it| disconnect.closes(it))
            }
            DatabaseInput::Restart => {
                let lost = self.record.restart().into_iter();
                (None, lost.map(|it| rolled_back(it, RollbackCause::Restart)).collect())
            }
            DatabaseInput::Tick => (None, Vec::new()),
        };
        effects.extend((self.record != before).then(|| Effect::Persist(self.record.clone())));
        effects.extend(reply.map(Effect::Reply));
        effects.extend(events.into_iter().map(|it| Effect::Log(it, decided!("read_committed"))));
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }
}

type Step = (Option<DatabaseReply>, Vec<TraceKind>);

impl Database {
    /// Either all rows are inserted or none, so that a setup can be repeated.
    fn create(&mut self, CreateTables { schema, inserts }: CreateTables, now_ms: i64) -> Step {
        if !self.record.schema.tables.is_empty() {
            return (Some(DatabaseReply::Already), Vec::new());
        }
        let mut record = sql::Database::new(schema);
        for insert in &inserts {
            if let Err(Halt::Failed(error)) =
                record.execute(("", None), (insert, &[]), Plan::default(), now_ms)
            {
                return failed(Verb::Create, error);
            }
        }
        let tables = record.schema.tables.iter().map(|table| table.name.clone()).collect();
        self.record = record;
        (Some(DatabaseReply::Created), vec![TraceKind::TablesCreated { tables }])
    }

    fn begin(&mut self, Begin { client }: &Begin, now_ms: i64) -> Step {
        match self.record.begin(client.as_str(), now_ms) {
            Ok(number) => {
                let connection = Connection { client: client.to_string(), number };
                let reply = DatabaseReply::Started { transaction: number };
                (Some(reply), vec![TraceKind::TransactionBegun { connection }])
            }
            Err(error) => failed(Verb::Begin, error),
        }
    }

    fn execute(&mut self, execute: &Execute, now_ms: i64) -> Step {
        let Execute { client, transaction, statement: parsed, parameters, plan } = execute;
        let statement = Box::new(LoggedStatement::from(execute));
        match self.record.execute(
            (client.as_str(), *transaction),
            (parsed, parameters),
            *plan,
            now_ms,
        ) {
            Ok(Executed { result, found, changes: writes }) => {
                let (reply, views) =
                    (DatabaseReply::of(&statement, result.clone()), self.views_of(&writes));
                let event =
                    TraceKind::StatementExecuted { statement, result, found, writes, views };
                (Some(reply), vec![event])
            }
            Err(Halt::Blocked(blocker)) => {
                let reply = DatabaseReply::Waiting { blocker: Some(blocker.client.clone()) };
                (Some(reply), vec![TraceKind::StatementBlocked { statement, blocker }])
            }
            Err(Halt::Stalled(n_rows)) => {
                let event = TraceKind::StatementStalled { statement, n_rows };
                (Some(DatabaseReply::Waiting { blocker: None }), vec![event])
            }
            Err(Halt::Failed(error)) => failed(statement.operation().clone(), error),
        }
    }

    fn commit(&mut self, EndTransaction { client, transaction: number }: &EndTransaction) -> Step {
        match self.record.commit(client.as_str(), *number) {
            Ok(writes) => {
                let connection = Connection { client: client.to_string(), number: *number };
                let views = self.views_of(&writes);
                let event = TraceKind::TransactionCommitted { connection, writes, views };
                (Some(DatabaseReply::Applied), vec![event])
            }
            Err(error) => failed(Verb::Commit, error),
        }
    }

    fn roll_back(&mut self, cause: RollbackCause, matches: &dyn Fn(&Transaction) -> bool) -> Step {
        let ended = self.record.roll_back(matches);
        let failure = ended.iter().find_map(|it| it.failure.clone());
        let events = ended.into_iter().map(|it| rolled_back(it.connection, cause));
        (Some(DatabaseReply::RolledBack { failure }), events.collect())
    }

    /// The views on the tables that these writes are in.
    fn views_of(&self, writes: &[RowChange]) -> Vec<Label> {
        let is_written = |table: &String| writes.iter().any(|write| write.table == *table);
        let views = self.record.schema.views.iter();
        let views = views.filter(|view| view.statement.table.as_ref().is_some_and(is_written));
        views.filter_map(|view| view.name.as_str().try_into().ok()).collect()
    }
}

fn failed(operation: Verb, error: sql::Error) -> Step {
    let event = TraceKind::StatementFailed { operation, error: error.clone() };
    (Some(DatabaseReply::Failed { error }), vec![event])
}

fn rolled_back(connection: Connection, cause: RollbackCause) -> TraceKind {
    TraceKind::TransactionRolledBack { connection, cause }
}
