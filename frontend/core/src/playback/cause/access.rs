//! What a response tells a client about an object, and which events change that.

use protocol::fence::Columns;
use protocol::ids::{Label, Name};
use protocol::trace::TraceKind::{self, *};
use sql::{ChangeKind, RowChange, RowId};

use crate::playback::{Playback, is_storage_loss};

/// A part of an object's state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject<'a> {
    /// A key, a column, or how often a provider has performed an action.
    Value(&'a Label),
    /// Whether the row exists.
    Row,
    Draft(u64),
    /// An account's part in a transaction.
    Hold(&'a Name),
    /// Which of a table's rows match a statement.
    Table(&'a str),
    /// One row of a table, or one of its columns.
    Cell(&'a str, RowId, Option<&'a Label>),
}

impl<'a> Subject<'a> {
    /// What a client learns from the response to `event`, if it uses this field of it.
    pub(super) fn of(event: &'a TraceKind, field: Option<&'a Label>) -> Option<Self> {
        Some(match event {
            RowSelected { columns: Some(columns), .. }
            | RowModified { after: Some(columns), .. } => {
                field.filter(|it| columns.contains_key(it)).map_or(Self::Row, Self::Value)
            }
            RowRejected { filter: Some(filter), .. } => Self::Value(&filter.column),
            RowSelected { .. } | RowModified { .. } | RowRejected { .. } => Self::Row,
            EffectReplayed { draft: Some(draft), .. }
            | EffectRefused { draft: Some(draft), .. }
            | DraftProcessing { draft, .. }
            | DraftRetrieved { draft, .. } => Self::Draft(*draft),
            PrepareRefused { transaction, .. } | DecisionRefused { transaction, .. } => {
                Self::Hold(transaction)
            }
            StatementExecuted { statement, result, found, .. } => {
                match (statement.table.as_deref()?, &found[..]) {
                    (table, [row]) if !statement.is_aggregate => Self::Cell(
                        table,
                        *row,
                        field.filter(|it| result.columns.iter().any(|own| own == it.as_str())),
                    ),
                    (table, _) => Self::Table(table),
                }
            }
            KeyChanged { key, .. } => Self::Value(key),
            _ => Self::Value(event.facts().key.filter(|_| !event.is_update())?),
        })
    }

    /// What it is called, unless that is its object's name.
    pub(super) fn name(self) -> Option<Label> {
        match self {
            Self::Value(name) => Some(name.clone()),
            Self::Cell(table, _, Some(column)) => format!("{table}.{column}").try_into().ok(),
            Self::Table(table) | Self::Cell(table, ..) => table.try_into().ok(),
            Self::Row | Self::Draft(_) | Self::Hold(_) => None,
        }
    }

    /// Whether an event at the same object changes it.
    pub(super) fn is_changed_by(self, event: &TraceKind) -> bool {
        match (self, event) {
            (Self::Value(own), RowModified { before, after, .. }) => {
                let value = |row: &Option<Columns>| row.as_ref()?.get(own).cloned();
                value(before) != value(after)
            }
            (Self::Row, RowModified { before, after, .. }) => before.is_some() != after.is_some(),
            (
                Self::Draft(own),
                EffectPerformed { draft: Some(draft), .. }
                | DraftProcessing { draft, .. }
                | DraftFailed { draft },
            ) => own == *draft,
            (Self::Table(own), _) if committed(event).iter().any(|it| it.table == own) => true,
            (Self::Cell(_, row, column), _)
                if let Some(write) = committed(event).iter().find(|it| it.row == row) =>
            {
                let is_written =
                    |own: &Label| write.values.iter().any(|(name, _)| name == own.as_str());
                write.change != ChangeKind::Update || column.is_none_or(is_written)
            }
            (Self::Hold(own), _) if changed_hold(event) == Some(own) => true,
            (Self::Value(own), _) if written(event).contains(own) => true,
            _ => is_storage_loss(event),
        }
    }
}

/// The transaction in which an account has voted yes, committed or aborted.
pub(super) fn changed_hold(event: &TraceKind) -> Option<&Name> {
    match event {
        Prepared { transaction, .. }
        | HoldCommitted { transaction, .. }
        | HoldAborted { transaction, .. }
        | TombstoneLeft { transaction } => Some(transaction),
        _ => None,
    }
}

/// What an event has committed to a database.
fn committed(event: &TraceKind) -> &[RowChange] {
    match event {
        StatementExecuted { writes, .. } | TransactionCommitted { writes, .. }
            if event.is_update() =>
        {
            writes
        }
        _ => &[],
    }
}

/// The keys, columns, queries or action that an update names.
pub(super) fn written(event: &TraceKind) -> Vec<Label> {
    match event {
        _ if let Some(key) = event.facts().key.filter(|_| event.is_update()) => vec![key.clone()],
        StatementExecuted { views, .. } | TransactionCommitted { views, .. }
            if event.is_update() =>
        {
            views.clone()
        }
        RowModified { before: Some(before), after: None, .. } => before.keys().cloned().collect(),
        _ => event.stored_columns().unwrap_or_default().into_keys().collect(),
    }
}

/// The update that the one at `index` repeats or follows: the one with its idempotency key or its draft,
/// or else one of its key.
pub(crate) fn rival(log: &Playback, index: usize) -> Option<usize> {
    let event = &log.at(index).kind;
    log.previous(index, |earlier| match (earlier, event) {
        (
            EffectPerformed { action, idempotency_key: key, draft, .. },
            EffectPerformed { action: own, idempotency_key: own_key, draft: own_draft, .. }
            | EffectReplayed { action: own, idempotency_key: own_key, draft: own_draft, .. },
        ) => (own, own_key, own_draft) == (action, key, draft),
        (
            WriteApplied { write_id: first, .. } | OperationApplied { op_id: first, .. },
            WriteRepeated { write_id: id, .. }
            | OperationRepeated { op_id: id, .. }
            | WriteConflicted { write_id: id, .. }
            | OperationConflicted { op_id: id }
            | OperationApplied { op_id: Some(id), .. },
        ) => first.as_ref() == Some(id),
        (
            WriteApplied { key, .. } | OperationApplied { key, .. },
            WriteApplied { key: own, .. } | OperationApplied { key: own, .. },
        ) => own == key,
        _ => false,
    })
}

/// The event of the request behind the change at `index`. For a settlement, that is the confirmation that
/// started it.
pub(super) fn origin(log: &Playback, index: usize) -> usize {
    let (EffectPerformed { draft: Some(own), is_settlement: true, .. }
    | DraftFailed { draft: own }) = log.at(index).kind
    else {
        return index;
    };
    log.previous(index, |kind| matches!(kind, DraftProcessing { draft, .. } if *draft == own))
        .unwrap_or(index)
}
