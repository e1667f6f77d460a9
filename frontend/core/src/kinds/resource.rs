//! UI text and menu actions for a fenced resource.

use protocol::ids::{FencingToken, Label};
use protocol::trace::TraceKind;

use super::menu_action::{MenuAction, button};
use super::scenario::Scenario;
use crate::playback::{Code, Names, Object, Snapshot, State};
use crate::wording::{literal, possessive, quoted_row, sender_name};

pub(super) mod diagram;
pub(super) mod rejected_write;
pub(super) mod rejection;
mod row;

/// Placeholder for a resource that has no values.
pub(crate) const NOTHING_STORED: &str = "nothing stored yet";

/// Describes an event in a sentence.
pub(super) fn sentence(
    subject: &str,
    sender: Option<&str>,
    event: &TraceKind,
    names: &Names,
) -> Option<String> {
    let whose = possessive(sender);
    let who = sender_name(sender);
    let pair = |key: &Label, value: &i64| names.assignment(key.as_str(), *value);
    // Token 0 means that the client has none.
    let with_token = |token: FencingToken| match token.get() {
        0 => String::new(),
        _ => names.with_token(token),
    };
    let text = match event {
        TraceKind::Claimed { token, is_unknown: true, lease } => format!(
            "{who} claims {subject} with token {token}, which lease `{lease}` never issued. \
             The real holder is now locked out."
        ),
        TraceKind::Claimed { token, .. } => {
            format!("{who} claims {subject}, which now rejects tokens below {token}.")
        }
        TraceKind::ClaimRefused { presented, high_water_mark, .. } => format!(
            "{whose} claim on {subject} with token {presented} is rejected: the high-water \
             mark is {high_water_mark}."
        ),
        TraceKind::StoreFailed { reason } => {
            format!("The store behind {subject} failed. {}", literal(reason))
        }
        TraceKind::WriteAdmitted { token, key, value, .. } => format!(
            "{whose} write of `{}`{} is admitted but not stored yet.",
            pair(key, value),
            names.with_token(*token)
        ),
        TraceKind::WriteApplied { token, key, value, .. } => {
            format!("{who} writes `{}` to {subject}{}.", pair(key, value), with_token(*token))
        }
        TraceKind::WriteRepeated { write_id, .. } => {
            format!("Write `{write_id}` is a duplicate and is not applied again.")
        }
        TraceKind::WriteConflicted { write_id, .. } => {
            format!(
                "Write `{write_id}` is rejected: its idempotency key was already used for a \
                 different write."
            )
        }
        TraceKind::WriteRefused {
            key,
            value,
            outcome: Code::Gap,
            compared: Some((seq, next)),
            ..
        } => format!(
            "{whose} write of `{}` is rejected: its sequence number is {seq}, and {subject} \
             expects {next}.",
            pair(key, value)
        ),
        TraceKind::WriteRefused { key, value, presented, high_water_mark, .. } => {
            let reason =
                rejected_write::reason(subject, Code::of(event), *presented, *high_water_mark);
            let with = with_token(*presented);
            format!("{whose} write of `{}`{with} is rejected: {reason}.", pair(key, value))
        }
        TraceKind::ValueRead { key, value, token, .. } => {
            let with = token.map_or(String::new(), with_token);
            match names.value_read(key.as_str(), *value) {
                Some(value) => format!("{who} reads `{}`{with}.", pair(key, &value)),
                None => format!("{who} reads `{key}`{with}: no value yet."),
            }
        }
        TraceKind::ReadRefused { key, presented, high_water_mark, .. } => format!(
            "{whose} read of `{key}` with token {presented} is rejected: {subject} has seen \
             token {high_water_mark}."
        ),
        _ => return row::sentence(subject, sender, event, names),
    };
    Some(text)
}

/// Describes the object's state for screen readers.
pub(super) fn describe_state(object: &Object, snapshot: &Snapshot) -> String {
    let State::Resource(resource) = &object.state else { return String::new() };
    let values = resource.values.iter();
    let mut values: Vec<_> = values
        .map(|(key, stored)| {
            format!("{key} is {}", snapshot.emphasis.names.literal_value(key, stored.value))
        })
        .collect();
    values.extend(resource.row.as_ref().map(|it| quoted_row(Some(it))));
    if values.is_empty() {
        values.push(NOTHING_STORED.to_owned());
    }
    let marks = resource.marks.values().filter(|_| !snapshot.emphasis.names.hides_tokens);
    let marks = marks.map(|fence| format!("high-water mark {}", fence.high_water_mark));
    values.into_iter().chain(marks).collect::<Vec<_>>().join(", ")
}

/// The requests that `client` can send from the action menu.
pub(super) fn menu_actions(client: &str, resource: &str, scenario: &Scenario) -> Vec<MenuAction> {
    // A claim needs a token, which only a lease can give.
    let claim = (scenario.declarations.leases().next().is_some())
        .then(|| button("Claim", format!("{client} claim {resource}")));
    let read = button("Read the balance", format!("{client} read {resource} balance"));
    let write = MenuAction::Number {
        label: "Write this balance:".to_owned(),
        field: format!("Balance for {client} to write"),
        command: format!("{client} write {resource} balance="),
    };
    claim.into_iter().chain([read, write]).collect()
}
