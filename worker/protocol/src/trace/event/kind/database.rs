//! The events of a database.

use super::Role::{Other, Read, Rejection, Update};
use super::{Code, Facts, RollbackCause, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* database {
            TablesCreated {
                tables: Vec<String>,
            },
            TransactionBegun {
                connection: sql::Connection,
            },
            /// A statement has run to its end. Outside a transaction, its writes are committed.
            StatementExecuted {
                statement: Box<LoggedStatement>,
                result: sql::ResultSet,
                /// The rows that it has found or changed.
                found: Vec<sql::RowId>,
                writes: Vec<sql::RowChange>,
                /// The views on the table of those writes.
                views: Vec<Label>,
            },
            /// A statement waits for another transaction to end.
            StatementBlocked {
                statement: Box<LoggedStatement>,
                blocker: sql::Connection,
            },
            /// A statement has stopped halfway, as its plan says.
            StatementStalled {
                statement: Box<LoggedStatement>,
                /// How many rows it has returned or changed so far.
                n_rows: usize,
            },
            /// A statement or a commit has failed, which undoes its transaction.
            StatementFailed {
                operation: Verb,
                error: sql::Error,
            },
            TransactionCommitted {
                connection: sql::Connection,
                writes: Vec<sql::RowChange>,
                /// The views on the tables of those writes.
                views: Vec<Label>,
            },
            TransactionRolledBack {
                connection: sql::Connection,
                cause: RollbackCause,
            },
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        TablesCreated { .. } => Facts::of(&Verb::Create).with(Other, &Code::Created),
        TransactionBegun { .. } => Facts::of(&Verb::Begin).with(Other, &Code::Started),
        StatementExecuted { statement, result, .. } => {
            let facts = Facts::of(statement.operation());
            match (statement.is_write, result.count) {
                (false, _) => facts.with(Read, &Code::Selected),
                (true, 0) => facts.with(Other, &Code::Unchanged),
                // No other client can see it before the commit.
                _ if statement.is_in_transaction => facts.with(Other, &Code::Modified),
                _ => facts.with(Update, &Code::Modified),
            }
        }
        StatementBlocked { statement, .. } | StatementStalled { statement, .. } => {
            Facts::of(statement.operation()).with(Other, &Code::Waiting)
        }
        StatementFailed { operation, .. } => Facts::of(operation).with(Rejection, &Code::Failed),
        TransactionCommitted { writes, .. } => Facts::of(&Verb::Commit)
            .with(if writes.is_empty() { Other } else { Update }, &Code::Applied),
        TransactionRolledBack { cause: RollbackCause::Request, .. } => {
            Facts::of(&Verb::Rollback).with(Other, &Code::RolledBack)
        }
        TransactionRolledBack { .. } => Facts::SPONTANEOUS,
        _ => Facts::NONE,
    }
}
