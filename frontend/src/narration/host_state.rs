//! What can happen to any object, and what a person can do to it.

use protocol::rules::RuleValue;
use protocol::trace::{CrashPoint, Storage, TraceKind};

use crate::wording::{capital, span};

/// As a sentence; `place` is the object in the middle of one.
pub(super) fn sentence(place: &str, kind: &TraceKind) -> Option<String> {
    let here = capital(place);
    let text = match kind {
        TraceKind::CrashArmed { at, stays_down } => {
            let after = if *stays_down { " and stay down" } else { "" };
            format!("{here} will crash{}{after}.", crash_words(*at))
        }
        TraceKind::Crashed { at, stays_down, storage, .. } => {
            let after = if *stays_down { " and stays down" } else { "" };
            let when = crash_words(*at);
            let lost = match storage {
                Some(Storage::Lost) => "Its memory and storage are both lost",
                None => "Its memory is lost, but its storage survives",
            };
            format!("{here} crashes{when}{after}. {lost}.")
        }
        TraceKind::LossNoticed { operation, lease, .. } => {
            let operation = operation.replace('_', " ");
            match lease {
                Some(lease) => format!(
                    "{here} rejects the {operation}: it lost its storage, including the \
                     high-water mark for lease `{lease}`."
                ),
                None => format!(
                    "{here} lost its storage and can no longer handle this request: \
                     {operation}."
                ),
            }
        }
        TraceKind::Restarted { incarnation } => {
            format!("{here} restarts from storage (incarnation {incarnation}).")
        }
        TraceKind::RulesChanged { rules, changed } => {
            match &*new_rules(rules, changed.as_deref()) {
                "" => format!("The rules for {place} are unchanged."),
                news => format!("The rules for {place} change: `{news}`."),
            }
        }
        TraceKind::ClockSet { offset_ms: 0 } => format!("The clock of {place} is reset."),
        TraceKind::ClockSet { offset_ms } => {
            let way = if *offset_ms > 0 { "ahead" } else { "behind" };
            format!("The clock of {place} is now {} {way}.", span(offset_ms.unsigned_abs()))
        }
        TraceKind::FaultsSet { faults, .. } if faults.is_empty() => {
            format!("All faults on {place} are cleared.")
        }
        TraceKind::FaultsSet { faults, .. } => {
            format!("Faults injected on {place}: {}.", faults.join("; "))
        }
        TraceKind::AlarmSuppressed => format!("The alarm of {place} is suspended."),
        TraceKind::AlarmResumed => format!("The alarm of {place} is resumed."),
        TraceKind::AlarmFired { forced: true } => {
            format!("The alarm of {place} is fired manually.")
        }
        TraceKind::AlarmFired { forced: false } => format!("The alarm of {place} fires."),
        _ => return None,
    };
    Some(text)
}

/// The rules that a change is about: all of them in a log that does not say which have changed.
pub(crate) fn new_rules(rules: &[(String, RuleValue)], changed: Option<&[String]>) -> String {
    let is_new = |rule: &String| changed.is_none_or(|names| names.contains(rule));
    let news = rules.iter().filter(|(rule, _)| is_new(rule));
    news.map(|(rule, value)| format!("{rule} {value}")).collect::<Vec<_>>().join(", ")
}

/// When a crash comes, with a space before it.
fn crash_words(at: CrashPoint) -> &'static str {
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

/// In two or three words.
pub(super) fn caption(kind: &TraceKind) -> Option<String> {
    let text = match kind {
        TraceKind::CrashArmed { .. } => "will crash",
        TraceKind::Crashed { .. } => "crash",
        TraceKind::Restarted { .. } => "restart",
        TraceKind::LossNoticed { .. } => "storage lost",
        TraceKind::RulesChanged { .. } => "rules",
        TraceKind::ClockSet { .. } => "clock",
        TraceKind::FaultsSet { .. } => "faults",
        TraceKind::AlarmSuppressed => "alarm suspended",
        TraceKind::AlarmResumed => "alarm resumed",
        _ => return None,
    };
    Some(text.to_owned())
}
