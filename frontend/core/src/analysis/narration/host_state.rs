//! Describes the events common to all objects: crashes, rule changes, clocks, faults and alarms.

use protocol::ids::ObjectKind;
use protocol::rules::RuleValue;
use protocol::trace::{CrashPoint, Storage, TraceKind};

use crate::kinds;
use crate::playback::is_partition;
use crate::wording::{capitalize, span};

/// The event's sentence. `object` is the object's name in mid-sentence form.
pub(super) fn sentence(object: &str, kind: &TraceKind) -> Option<String> {
    let subject = capitalize(object);
    let text = match kind {
        TraceKind::CrashArmed { at, stays_down } => {
            let after = if *stays_down { " and stay down" } else { "" };
            format!("{subject} will crash{}{after}.", crash_point_phrase(*at))
        }
        TraceKind::Crashed { at, stays_down, storage, .. } => {
            let lost = match storage {
                Some(Storage::Lost) => "Its memory and storage are both lost",
                None => "Its memory is lost, but its storage survives",
            };
            format!("{subject} {}. {lost}.", crash_phrase(*at, *stays_down))
        }
        TraceKind::LossNoticed { operation, lease, .. } => {
            let operation = operation.as_str().replace('_', " ");
            match lease {
                Some(lease) => format!(
                    "{subject} rejects the {operation}: it lost its storage, including the \
                     high-water mark for lease `{lease}`."
                ),
                None => format!(
                    "{subject} lost its storage and can no longer handle this request: \
                     {operation}."
                ),
            }
        }
        TraceKind::Restarted { incarnation } => {
            format!("{subject} restarts (incarnation {incarnation}).")
        }
        TraceKind::ClockSet { offset_ms: 0 } => format!("The clock of {object} is reset."),
        TraceKind::ClockSet { offset_ms } => {
            let direction = if *offset_ms > 0 { "ahead" } else { "behind" };
            format!("The clock of {object} is now {} {direction}.", span(offset_ms.unsigned_abs()))
        }
        TraceKind::FaultsSet { faults, .. } if faults.is_empty() => {
            format!("All faults on {object} are cleared.")
        }
        TraceKind::FaultsSet { .. } if let Some(senders) = partitioned_senders(kind) => {
            format!("A network partition cuts {object} off from {senders}.")
        }
        TraceKind::FaultsSet { faults, .. } => {
            format!("Faults injected on {object}: {}.", faults.join("; "))
        }
        TraceKind::AlarmSuppressed => format!("The alarm of {object} is suspended."),
        TraceKind::AlarmResumed => format!("The alarm of {object} is resumed."),
        TraceKind::AlarmFired { forced: true } => {
            format!("The alarm of {object} is fired manually.")
        }
        TraceKind::AlarmFired { forced: false } => format!("The alarm of {object} fires."),
        _ => return None,
    };
    Some(text)
}

/// The senders that can't reach the object at all, if it has no other kind of fault.
fn partitioned_senders(event: &TraceKind) -> Option<String> {
    let faults = event.faults_in_force()?;
    if !faults.iter().all(|fault| is_partition(fault) && fault.message == "*") {
        return None;
    }
    let senders: Option<Vec<_>> =
        faults.iter().map(|fault| Some(format!("`{}`", fault.from.as_ref()?))).collect();
    Some(senders.map_or_else(|| "every other node".to_owned(), |senders| senders.join(" and ")))
}

/// The sentence for a change of rules, whose names depend on the kind of object.
pub(super) fn rules_sentence(kind: ObjectKind, object: &str, event: &TraceKind) -> Option<String> {
    let TraceKind::RulesChanged { rules, changed } = event else { return None };
    Some(match &*describe_rule_changes(kind, rules, changed.as_deref()) {
        "" => format!("The rules for {object} are unchanged."),
        changes => format!("The rules for {object} change: {changes}."),
    })
}

/// Lists the changed rules and their values, or all rules if the log does not record which changed.
pub fn describe_rule_changes(
    kind: ObjectKind,
    rules: &[(String, RuleValue)],
    changed: Option<&[String]>,
) -> String {
    let is_changed = |rule: &String| changed.is_none_or(|names| names.contains(rule));
    let changes = rules.iter().filter(|(rule, _)| is_changed(rule)).map(|(rule, value)| {
        let name = kinds::rule_info(kind, rule, Some(value)).name;
        match value {
            RuleValue::Switch(_) => format!("{name} ({value})"),
            RuleValue::Choice(_) => name.to_owned(),
        }
    });
    changes.collect::<Vec<_>>().join(", ")
}

/// A crash as a predicate: `crashes after a vote and stays down`.
pub(crate) fn crash_phrase(at: CrashPoint, stays_down: bool) -> String {
    format!("crashes{}{}", crash_point_phrase(at), if stays_down { " and stays down" } else { "" })
}

/// The crash point as a phrase with a leading space. Empty for an immediate crash.
fn crash_point_phrase(at: CrashPoint) -> &'static str {
    match at {
        CrashPoint::Now => "",
        CrashPoint::BeforePersist => " before persisting anything",
        CrashPoint::AfterPersist => " between persisting and sending",
        CrashPoint::AfterSend => " after responding",
        CrashPoint::AfterPreparing => " after logging PREPARING",
        CrashPoint::AfterNthVote => " after a vote",
        CrashPoint::BeforeDecision => " before logging its decision",
        CrashPoint::AfterDecision => " between logging and sending its decision",
        CrashPoint::AfterNthAck => " after an ACK",
        CrashPoint::BeforeDone => " before logging DONE",
    }
}
