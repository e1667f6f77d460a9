//! Words a broken rule: its title, and the values that make it false.

use protocol::fence::Column;
use protocol::ids::ObjectKind;
use protocol::invariant::{Breach, Field, StatedRule};
use protocol::provider::CHARGED;
use protocol::trace::sender_of;

use super::{Explanation, invariant};
use crate::playback::Names;
use crate::playback::cause::Length;
use crate::wording::{dollars, list, literal};

/// The sentence that follows a cause of this `length`.
pub(super) fn result(
    Explanation { log, finding, cause }: &Explanation<'_>,
    names: &Names,
    (rule, breach): &(StatedRule, Breach),
    length: Length,
) -> String {
    let fields = rule.fields().into_iter().zip(&breach.values);
    let values = list(&Vec::from_iter(fields.map(|(field, it)| value(names, rule, field, it))));
    let (title, event) = (literal(&rule.title), log.at(finding.index));
    let client = event.request.as_ref().and_then(sender_of).filter(|_| event.kind.is_update());
    let is_told = cause.events(length).last() == Some(finding.index);
    let result = match client {
        _ if rule.is_assertion() => format!("That breaks “{title}”."),
        _ if rule.is_at_end => format!("The run ends with “{title}” broken: {values}."),
        _ if breach.changes.is_empty() => format!("“{title}” is broken from the start: {values}."),
        Some(_) if is_told && log.is_first_breach(finding) => {
            format!("That breaks “{title}”: {values}.")
        }
        _ => format!("“{title}” is broken: {values}."),
    };
    // The cause tells what each write did, but not what a transaction did.
    let verdict = log.verdict_on(breach.changes.first().map_or(0, |it| *it)..finding.index + 1);
    let others = verdict.findings().filter(|it| {
        it.broken_rule().is_none()
            && breach.changes.contains(&it.index)
            && cause.events(length).all(|at| at != it.index)
            && it.write().is_none()
    });
    match others.max_by_key(|it| it.severity()) {
        Some(other) => format!("{} {result}", invariant::result(log, names, other)),
        None => result,
    }
}

fn value(
    names: &Names,
    rule: &StatedRule,
    (object, key): &Field,
    value: &Option<Column>,
) -> String {
    let (name, kind) = (names.field(object, key), object.object_kind());
    // A provider's counts and a model's counters start at 0 without a write.
    let starts_at_zero = kind == Some(ObjectKind::Provider)
        || rule.code.is_some() && kind == Some(ObjectKind::Shard)
        || names.is_state(key.as_str());
    let is_charged = kind == Some(ObjectKind::Provider) && key.as_str() == CHARGED;
    match (value.clone().or(starts_at_zero.then_some(Column::Number(0))), names.role(object)) {
        (None, _) if names.is_row(object) || kind == Some(ObjectKind::Database) => {
            format!("`{name}` is null")
        }
        (None, _) => format!("`{name}` has no value"),
        (Some(Column::Number(amount)), Some(role)) if is_charged => {
            format!("{role} has charged {}", dollars(amount))
        }
        (Some(Column::Number(amount)), _) if is_charged => {
            format!("`{name}` is {}", dollars(amount))
        }
        (Some(value), _) => format!("`{name}` is {}", names.column(object, key, &value)),
    }
}
