//! The sentences and labels of a resource's row.
//!
//! A column's text comes from the user, so a sentence escapes it. Labels are plain text.

use protocol::fence::{Change, row_text};
use protocol::trace::TraceKind::{self, RowModified, RowRejected, RowSelected};

use super::rejected_write;
use crate::kinds::Place::{self, Request, Response};
use crate::kinds::fact::{Fact, fact};
use crate::playback::{Code, Names};
use crate::wording::{literal, possessive, quoted_row, sender_name};

pub(super) fn sentence(
    subject: &str,
    sender: Option<&str>,
    event: &TraceKind,
    names: &Names,
) -> Option<String> {
    let (who, statement) = (sender_name(sender), event.row_statement()?);
    let with = statement.token.map(|token| names.with_token(token)).unwrap_or_default();
    let values = quoted_row(event.stored_columns().as_ref());
    Some(match (event, &statement.change) {
        (RowSelected { columns, .. }, _) => {
            format!("{who} reads {subject}{with}: {}.", quoted_row(columns.as_ref()))
        }
        (RowRejected { outcome, filter, fence, reason, .. }, change) => {
            let reason = match (outcome, filter, reason) {
                (_, Some(filter), _) => format!("`{}` is false", literal(&filter.to_string())),
                // A reason names its column in backticks. Any later backtick is in the user's text.
                (_, _, Some(reason)) => {
                    Vec::from_iter(reason.splitn(3, '`').map(literal)).join("`")
                }
                (Code::NotFound, ..) => "the row does not exist".to_owned(),
                (Code::Exists, ..) => "the row already exists".to_owned(),
                _ => rejected_write::reason("the resource", outcome, statement.token?, (*fence)?),
            };
            let noun = if change.is_some() { "write to" } else { "read of" };
            format!("{} {noun} {subject}{with} is rejected: {reason}.", possessive(sender))
        }
        (_, Some(Change::Set(_))) => format!("{who} writes {values} to {subject}{with}."),
        (_, Some(Change::Insert(_))) => format!("{who} inserts {values} into {subject}{with}."),
        (_, Some(Change::Delete)) => format!("{who} deletes the row of {subject}{with}."),
        (_, change) => {
            format!("{who} applies `{}` to {subject}{with}, leaving {values}.", change.as_ref()?)
        }
    })
}

pub(super) fn label(place: Place, event: &TraceKind) -> Option<String> {
    let statement = event.row_statement()?;
    Some(match (place, event, &statement.change) {
        (Request, RowSelected { columns, .. }, _) => format!(": {}", row_text(columns.as_ref())),
        // The label of any other change already shows its result.
        (Request, RowModified { .. }, Some(Change::Add(_) | Change::Insert(_))) => {
            format!(": {}", row_text(event.stored_columns().as_ref()))
        }
        (Response, RowRejected { filter: Some(filter), columns, .. }, _) => {
            format!("rejected: {} is {}", filter.column, columns.as_ref()?.get(&filter.column)?)
        }
        (Response, RowRejected { outcome, fence: Some(fence), .. }, _) => {
            rejected_write::label(outcome, statement.token?, *fence)
        }
        (Response, RowRejected { outcome, .. }, _) => format!("rejected: {}", outcome.label()),
        _ => return None,
    })
}

/// The rejected input and the state that it conflicted with.
pub(super) fn facts(event: &TraceKind) -> Option<(Fact, Fact)> {
    let RowRejected { statement, outcome, fence, columns, .. } = event else { return None };
    Some(match statement.token.zip(*fence) {
        Some((token, fence)) => {
            let name = if *outcome == Code::Fenced { "high-water mark" } else { "latest claim" };
            (fact("token", token), fact(name, fence))
        }
        None => (fact("request", statement), fact("row", row_text(columns.as_ref()))),
    })
}
