//! UI text for a database. Only a model's function sends it statements, so it has no menu actions.

use protocol::database::RollbackCause;
use protocol::trace::TraceKind;

use super::menu_action::MenuAction;
use super::scenario::Scenario;
use crate::playback::{Names, Object, Snapshot};
use crate::wording::stores::{found, progress, written};
use crate::wording::{capitalize, list, literal, possessive, sender_name};

pub(super) mod diagram;
pub(super) mod rejection;

/// Describes an event in a sentence.
pub(super) fn sentence(
    database: &str,
    sender: Option<&str>,
    event: &TraceKind,
    _: &Names,
) -> Option<String> {
    use TraceKind::*;
    let (client, whose) = (sender_name(sender), possessive(sender));
    Some(match event {
        TablesCreated { tables } => {
            let names = Vec::from_iter(tables.iter().map(|name| format!("`{}`", literal(name))));
            format!("{} creates {}.", capitalize(database), list(&names))
        }
        TransactionBegun { .. } => format!("{client} begins a transaction."),
        StatementExecuted { statement, result, writes, .. } => {
            let result = match (&writes[..], statement.is_in_transaction) {
                ([], _) => format!("gets {}", found(statement, result)),
                (_, true) => {
                    format!("writes {}, which no other client can see yet", written(writes))
                }
                (_, false) => format!("commits {}", written(writes)),
            };
            format!("{client} runs `{}`, and {result}.", literal(&statement.summary))
        }
        StatementBlocked { statement, blocker } => format!(
            "{whose} `{}` waits for a lock, which {} holds until its transaction ends.",
            literal(&statement.summary),
            literal(&blocker.client)
        ),
        StatementStalled { statement, n_rows } => {
            format!("{whose} `{}` stalls {}.", literal(&statement.summary), progress(*n_rows))
        }
        StatementFailed { error, .. } => {
            format!("{whose} request fails with `{}`: {}.", literal(&error.code), error.message)
        }
        TransactionCommitted { writes, .. } if writes.is_empty() => {
            format!("{client} commits a transaction that has written nothing.")
        }
        TransactionCommitted { writes, .. } => format!("{client} commits {}.", written(writes)),
        TransactionRolledBack { connection, cause } => {
            let owner = literal(&connection.client);
            match cause {
                RollbackCause::Request => format!("{client} rolls back its transaction."),
                RollbackCause::Disconnect => {
                    format!(
                        "The connection of {owner} has closed, so {database} rolls back its transaction."
                    )
                }
                RollbackCause::Restart => {
                    format!("The crash has undone the transaction of {owner}.")
                }
            }
        }
        _ => return None,
    })
}

/// Describes the object's state for screen readers.
pub(super) fn describe_state(object: &Object, snapshot: &Snapshot) -> String {
    diagram::contents(object, snapshot, snapshot.at_ms).text()
}

pub(super) fn menu_actions(_: &str, _: &str, _: &Scenario) -> Vec<MenuAction> {
    Vec::new()
}
