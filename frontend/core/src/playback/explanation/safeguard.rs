//! Names the safeguard whose absence allowed a violation, from the object's rules at that event.

use protocol::invariant::{Invariant, is_unkeyed, token};
use protocol::trace::TraceKind;

use crate::playback::verdict::{Damage, Finding};
use crate::playback::{Names, Playback, is_storage_loss};
use crate::wording::capitalize;

const IGNORES_KEYS: &str = "ignores idempotency keys";
const CHECKS_NO_TOKENS: &str = "checks no fencing tokens";

/// What the damaged object lacks, as the start of a sentence. `None` if the log does not single that out.
pub(super) fn clause(log: &Playback, names: &Names, finding: &Finding) -> Option<String> {
    Some(format!("{} {}", capitalize(&names.phrase(&finding.node)), predicate(log, finding)?))
}

fn predicate(log: &Playback, finding: &Finding) -> Option<&'static str> {
    let snapshot = log.snapshot_at(finding.violated_at);
    let object = snapshot.object(&finding.node)?;
    let has_lost_storage = || log.previous(finding.violated_at, is_storage_loss).is_some();
    let is_duplicate =
        matches!(finding.invariant, Invariant::OneEffectPerWriteId | Invariant::OneEffectPerOpId)
            || finding.write().is_some_and(|write| write.repeated.is_some());
    if is_duplicate && is_unkeyed(&log.at(finding.index).kind) {
        return Some("can't recognize a retry");
    }
    let (rule, cause) = match (&finding.damage, finding.invariant) {
        (Damage::Write(_), _) if is_duplicate => ("remember_write_ids", IGNORES_KEYS),
        (Damage::Write(_), Invariant::NoLostUpdate) => return None,
        (Damage::Write(_), _) => return gap_in_fence(log, finding.index).map(|(gap, _)| gap),
        (Damage::RepeatedOperation, _) => ("remember_op_ids", IGNORES_KEYS),
        (Damage::StaleTransfer | Damage::RepeatedLeg(_), _) => ("fence_leases", CHECKS_NO_TOKENS),
        (Damage::TokenReused(_), _) if has_lost_storage() => {
            ("notice_lost_storage", "has lost its token counter")
        }
        (Damage::TokenReused(_), _) => ("keep_token", "doesn't keep its token counter"),
        (Damage::OverdrawnBy(_), _) => ("reserve_holds", "reserves nothing for a yes vote"),
        (Damage::Reordered, _) => ("check_sequence", "checks no sequence numbers"),
        (Damage::OutOfOrder, _) if !has_lost_storage() => {
            ("atomic_apply", "numbers and applies an operation in separate steps")
        }
        _ => return None,
    };
    (!object.is_on(rule)).then_some(cause)
}

/// Why a coordinator will not recover from this event by itself.
pub(super) fn lost_recovery(event: &TraceKind) -> &'static str {
    match event {
        _ if is_storage_loss(event) => "lost its log",
        TraceKind::Crashed { .. } => "crashed with no alarm set",
        _ => "has no alarm set",
    }
}

/// Why no fence stopped the stale write at `index`, and an event that shows it.
pub(super) fn gap_in_fence(log: &Playback, index: usize) -> Option<(&'static str, Option<usize>)> {
    use TraceKind::*;
    let (write, before) = (log.at(index), log.snapshot_at(index));
    let (resource, WriteApplied { key, .. }) = (before.object(&write.node)?, &write.kind) else {
        return None;
    };
    if resource.host.is_set_to("guard", "none") {
        return Some((CHECKS_NO_TOKENS, None));
    }
    let Some(newer) = newer_access(log, index) else {
        return Some(("has not seen a higher token", None));
    };
    let admission = (0..newer).rfind(|at| {
        matches!(log.at(*at).kind, WriteAdmitted { .. }) && log.at(*at).request == write.request
    });
    let loss = log.previous(index, is_storage_loss).filter(|loss| *loss > newer);
    let gap = match &log.at(newer).kind {
        _ if loss.is_some() => "has lost its high-water mark",
        ValueRead { .. } if !resource.is_on("fence_reads") => "doesn't raise its fence on a read",
        _ if admission.is_some() => "checks the token and stores the value in separate steps",
        WriteAdmitted { key: other, .. } | WriteApplied { key: other, .. }
            if other != key && !resource.is_on("fence_per_lease") =>
        {
            "has a separate fence for each key"
        }
        _ => return None,
    };
    Some((gap, loss.or(admission)))
}

/// The last request before `index` that brought a higher token to the same object. A read counts
/// only if there is no other, because it may not raise the fence.
pub(crate) fn newer_access(log: &Playback, index: usize) -> Option<usize> {
    let is_newer = |kind: &TraceKind| {
        token(kind) > token(&log.at(index).kind) && !matches!(kind, TraceKind::WriteRefused { .. })
    };
    log.previous(index, |kind| is_newer(kind) && !matches!(kind, TraceKind::ValueRead { .. }))
        .or_else(|| log.previous(index, is_newer))
}
