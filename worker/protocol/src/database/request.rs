//! A database's requests and responses.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use sql::{Datum, Plan, ResultSet, Schema, Statement, Transaction};
use strum::IntoStaticStr;

use crate::ids::Label;
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::object::Request;
use crate::trace::Verb;

/// Creates the tables and their first rows, unless the database has tables.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CreateTables {
    /// The tables, and the views that rules read.
    pub schema: Arc<Schema>,
    /// The statements that insert the first rows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub inserts: Vec<Arc<Statement>>,
}

/// Begins a transaction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Begin {
    /// Its client.
    pub client: Label,
}

/// Runs a statement. If the response is `waiting`, send the same request again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Execute {
    /// Its client.
    pub client: Label,
    /// The number that `begin` returned. Without it, the statement commits by itself.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub transaction: Option<u32>,
    /// The parsed SQL.
    pub statement: Arc<Statement>,
    /// The value of each parameter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parameters: Vec<Datum>,
    /// Makes it stall, or visit its rows in another order.
    #[serde(default, skip_serializing_if = "Plan::is_default")]
    pub plan: Plan,
}

/// Commits a transaction, or rolls it back.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct EndTransaction {
    /// Its client.
    pub client: Label,
    /// The number that `begin` returned.
    pub transaction: u32,
}

/// Rolls back a client's transactions, because their connections have closed.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Disconnect {
    /// The client.
    pub client: Label,
    /// The numbers of those that stay open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub keep: Vec<u32>,
    /// Whether a statement that waits outside a transaction goes on waiting.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub keeps_waiting: bool,
}

/// An input to a database.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum DatabaseInput {
    /// Creates the tables.
    Create(CreateTables),
    /// Begins a transaction.
    Begin(Begin),
    /// Runs a statement.
    Execute(Execute),
    /// Commits a transaction.
    Commit(EndTransaction),
    /// Rolls a transaction back.
    Rollback(EndTransaction),
    /// Rolls back the transactions of closed connections.
    Disconnect(Disconnect),
    /// The object has crashed, which undoes every open transaction.
    Restart,
    /// A no-op, because nothing in a database expires.
    Tick,
}

/// A response from a database.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum DatabaseReply {
    /// The tables were created.
    Created,
    /// The database already has its tables.
    Already,
    /// The transaction has begun.
    Started {
        /// Its number, for this client.
        transaction: u32,
    },
    /// The result of a `SELECT`.
    Selected {
        /// The rows.
        result: ResultSet,
    },
    /// The statement has changed some rows.
    Modified {
        /// Their number, and any `RETURNING`.
        result: ResultSet,
    },
    /// The statement has changed no row.
    Unchanged {
        /// A count of 0.
        result: ResultSet,
    },
    /// The statement has yet to finish.
    Waiting {
        /// The client that has a lock which it needs, or null if its plan has stalled it.
        blocker: Option<String>,
    },
    /// The request has failed, and its transaction can only roll back.
    Failed {
        /// Why.
        error: sql::Error,
    },
    /// The transaction has committed.
    Applied,
    /// The transaction is no longer open, and has changed nothing.
    RolledBack {
        /// The error that had aborted it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        failure: Option<sql::Error>,
    },
}

/// A statement, as the event log records it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LoggedStatement {
    /// What it does and where, for display: `SELECT stock FOR UPDATE`.
    pub summary: String,
    /// Its table. An advisory lock has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub table: Option<String>,
    /// Whether it can change a row.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_write: bool,
    /// Whether it returns one row about all that it finds.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_aggregate: bool,
    /// Whether it is part of a transaction. Otherwise it commits by itself.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_in_transaction: bool,
    /// Whether its plan has changed the order of its rows.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_reordered: bool,
}

/// Why a transaction was rolled back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum RollbackCause {
    /// Its client asked for that.
    Request,
    /// Its connection closed.
    Disconnect,
    /// The database crashed.
    Restart,
}

impl Execute {
    /// Returns an error message if a parameter exceeds a limit.
    pub fn problem(&self) -> Option<String> {
        self.parameters.iter().find_map(Datum::problem)
    }
}

impl Disconnect {
    /// Whether it ends this transaction.
    pub fn closes(&self, transaction: &Transaction) -> bool {
        let is_kept = match transaction.is_implicit {
            true => self.keeps_waiting,
            false => self.keep.contains(&transaction.connection.number),
        };
        transaction.connection.client == self.client.as_str() && !is_kept
    }
}

impl Request {
    /// For a request on a database's connection: its client, and the transaction that it belongs to.
    pub fn connection(&self) -> Option<(&Label, Option<u32>)> {
        match self {
            Self::Begin(Begin { client }) => Some((client, None)),
            Self::Query(it) | Self::Execute(it) => Some((&it.client, it.transaction)),
            Self::Commit(end) | Self::Rollback(end) => Some((&end.client, Some(end.transaction))),
            _ => None,
        }
    }
}

impl DatabaseReply {
    /// The response to a statement that has run to its end.
    pub fn of(statement: &LoggedStatement, result: ResultSet) -> Self {
        match (statement.is_write, result.count) {
            (false, _) => Self::Selected { result },
            (true, 0) => Self::Unchanged { result },
            (true, _) => Self::Modified { result },
        }
    }
}

impl From<&Execute> for LoggedStatement {
    fn from(Execute { statement, transaction, plan, .. }: &Execute) -> Self {
        Self {
            summary: statement.summary(),
            table: statement.table.clone(),
            is_write: statement.is_write(),
            is_aggregate: statement.is_aggregate(),
            is_in_transaction: transaction.is_some(),
            is_reordered: plan.rotation > 0,
        }
    }
}

impl LoggedStatement {
    /// The request that runs it.
    pub fn operation(&self) -> &'static Verb {
        if self.is_write { &Verb::Execute } else { &Verb::Query }
    }
}
