//! Names the safeguard whose absence allowed a violation, from the object's rules at that event.

use protocol::invariant::Invariant;
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::verdict::{Damage, Finding, WriteEffect};
use crate::playback::{Object, Playback};

const IGNORES_KEYS: &str = "ignores idempotency keys";
const CHECKS_NO_TOKENS: &str = "checks no fencing tokens";

/// A predicate about the damaged object. `None` if the log does not single out a cause.
pub(super) fn of(log: &Playback, finding: &Finding) -> Option<&'static str> {
    let snapshot = log.snapshot_at(finding.violated_at);
    let object = snapshot.object(&finding.node)?;
    let has_lost_storage = || {
        earlier_events(log, finding)
            .any(|event| matches!(event.kind, TraceKind::Crashed { storage: Some(_), .. }))
    };
    let (rule, cause) = match (&finding.damage, finding.invariant) {
        (Damage::Write(write), invariant)
            if invariant == Invariant::OneEffectPerWriteId || write.repeated.is_some() =>
        {
            ("remember_write_ids", IGNORES_KEYS)
        }
        (Damage::Write(_), Invariant::NoLostUpdate) => return None,
        (Damage::Write(_), _) if object.host.is_set_to("guard", "none") => {
            return Some(CHECKS_NO_TOKENS);
        }
        (Damage::Write(_), _) if has_lost_storage() => {
            ("notice_lost_storage", "has lost its high-water mark")
        }
        (Damage::Write(write), _) => return gap_in_fence(log, finding, write, object),
        (Damage::RepeatedOperation, _) => ("remember_op_ids", IGNORES_KEYS),
        (Damage::StaleTransfer | Damage::RepeatedLeg(_), _) => ("fence_leases", CHECKS_NO_TOKENS),
        (Damage::TokenReused(_), _) if has_lost_storage() => {
            ("notice_lost_storage", "has lost its token counter")
        }
        (Damage::TokenReused(_), _) => ("keep_token", "doesn't keep its token counter"),
        (Damage::OverdrawnBy(_), _) => ("reserve_holds", "reserves nothing when it votes yes"),
        (Damage::OutOfOrder, _) if !has_lost_storage() => {
            ("atomic_apply", "numbers and applies an operation in separate steps")
        }
        _ => return None,
    };
    (!object.is_on(rule)).then_some(cause)
}

/// Why a fence that checks tokens accepted a stale one.
fn gap_in_fence(
    log: &Playback,
    finding: &Finding,
    write: &WriteEffect,
    resource: &Object,
) -> Option<&'static str> {
    use TraceKind::*;
    let event = log.at(finding.index);
    let WriteApplied { token: stale, .. } = event.kind else { return None };
    let is_newer = |event: &TraceEvent| match event.kind {
        Claimed { token, .. } | WriteAdmitted { token, .. } | WriteApplied { token, .. } => {
            token > stale
        }
        _ => false,
    };
    let is_other_key = |event: &TraceEvent| match &event.kind {
        WriteAdmitted { key, .. } | WriteApplied { key, .. } => *key != write.key,
        _ => false,
    };
    let newer: Vec<_> = earlier_events(log, finding).filter(|event| is_newer(event)).collect();
    let admission = earlier_events(log, finding)
        .find(|other| other.request == event.request && matches!(other.kind, WriteAdmitted { .. }));
    match newer.first() {
        None => Some("doesn't raise its fence on a read"),
        Some(first) if admission.is_some_and(|admission| admission.seq < first.seq) => {
            Some("checks the token and stores the value in separate steps")
        }
        Some(_) => (!resource.is_on("fence_per_lease") && newer.into_iter().all(is_other_key))
            .then_some("has a separate fence for each key"),
    }
}

/// The damaged object's events before the violation.
fn earlier_events<'a>(
    log: &'a Playback,
    finding: &'a Finding,
) -> impl Iterator<Item = &'a TraceEvent> {
    log.slice(0..finding.violated_at).filter(|event| event.node == finding.node)
}
