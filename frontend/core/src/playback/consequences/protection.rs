//! Names the harm that a rejection, or another safeguard, prevented.

use protocol::ids::ObjectKind;
use protocol::trace::{TraceEvent, TraceKind, sender_of};
use protocol::transaction::account::Account;

use crate::playback::emphasis::{Consequence, Tone};
use crate::playback::verdict::fenced_by;
use crate::playback::{Code, Snapshot, State};
use crate::wording::dollars;

/// The consequence of a safeguard's event. `is_repeated_outcome` is set when a coordinator reports
/// an outcome for the second time.
pub(super) fn of(
    event: &TraceEvent,
    snapshot: &Snapshot,
    is_repeated_outcome: bool,
) -> Option<Consequence> {
    let mut tone = Tone::Protection;
    let (label, short_label) = match &event.kind {
        // Once the counter has restarted, a lower token may be the real holder's.
        kind if rejects_token(kind) && has_restarted_counter(snapshot) => {
            if !is_from_holder(event, snapshot) {
                return None;
            }
            tone = Tone::Warning;
            ("current holder rejected", "holder rejected")
        }
        TraceKind::WriteRefused { presented, high_water_mark, key, kept, .. } => {
            match (Code::of(&event.kind), kept) {
                (Code::NotClaimed, _) => ("unclaimed write blocked", "write blocked"),
                (Code::Changed, _) => ("lost update prevented", "write blocked"),
                (Code::Gap, _) => ("reordering prevented", "order kept"),
                // A strict fence rejects the current holder too, which protects nothing.
                _ if presented == high_water_mark => {
                    tone = Tone::Warning;
                    ("current holder rejected", "holder rejected")
                }
                (_, Some(kept @ 0..)) if snapshot.emphasis.names.is_money(key.as_str()) => {
                    let label = format!("stale write blocked: {} is safe", dollars(*kept));
                    return Some(Consequence::new(
                        event.node.clone(),
                        tone,
                        label,
                        "stale write blocked",
                    ));
                }
                _ => ("stale write blocked", "write blocked"),
            }
        }
        TraceKind::RowRejected { outcome, .. } => match outcome {
            Code::Fenced => ("stale holder blocked", "token rejected"),
            Code::NotClaimed => ("unclaimed token blocked", "token rejected"),
            Code::Unmatched => ("conditional write rejected", "write blocked"),
            Code::Exists => ("second insert prevented", "one row"),
            _ => return None,
        },
        TraceKind::EffectRefused { outcome: Code::InProgress, .. } => {
            ("duplicate has no effect", "processing")
        }
        TraceKind::ClaimRefused { .. } | TraceKind::ReadRefused { .. } => {
            ("stale holder blocked", "token rejected")
        }
        TraceKind::WriteRepeated { .. } | TraceKind::OperationRepeated { .. } => {
            ("retry not applied twice", "applied once")
        }
        TraceKind::EffectReplayed { .. } => ("duplicate has no effect", "done once"),
        TraceKind::WriteConflicted { .. } | TraceKind::RequestConflicted { .. } => {
            ("reused key rejected", "key in use")
        }
        // At a shard, "key" would also name what it stores.
        TraceKind::OperationConflicted { .. } => ("reused ID rejected", "ID in use"),
        TraceKind::RequestRepeated { .. } => ("retry gets the same response", "same response"),
        TraceKind::LeaseRefused { has_lapsed: true, .. } => {
            tone = Tone::Warning;
            ("retry after the delay", "retry later")
        }
        TraceKind::LeaseRefused { .. } => ("second grant prevented", "one holder"),
        TraceKind::RenewalRefused { .. } => ("stale renewal blocked", "not renewed"),
        TraceKind::ReleaseRefused { .. } => ("stale release blocked", "not released"),
        TraceKind::OperationRefused { .. } => ("second writer prevented", "one writer"),
        TraceKind::OperationMisplaced { .. } => ("reordering prevented", "order kept"),
        TraceKind::PrepareRefused { delta, available, .. } => match Code::of(&event.kind) {
            Code::InsufficientFunds if available + delta + blocked(event, snapshot) >= 0 => {
                tone = Tone::Warning;
                ("can't spend money in doubt", "payment blocked")
            }
            Code::InsufficientFunds => ("overdraft prevented", "no overdraft"),
            Code::Fenced => ("stale transfer blocked", "fenced off"),
            Code::StaleCoordinator => ("stale PREPARE blocked", "fenced off"),
            Code::AlreadyAborted => ("late PREPARE rejected", "not reserved"),
            _ => return None,
        },
        TraceKind::DecisionRefused { .. } if Code::of(&event.kind) == Code::Stale => {
            ("stale decision blocked", "fenced off")
        }
        TraceKind::OutcomeLearned { .. } => ("unblocked by a majority", "unblocked"),
        TraceKind::OutcomeTold { .. } if is_repeated_outcome => {
            ("retry gets the same decision", "same decision")
        }
        _ => return None,
    };
    Some(Consequence::new(event.node.clone(), tone, label.to_owned(), short_label))
}

fn rejects_token(event: &TraceKind) -> bool {
    matches!(event, TraceKind::ClaimRefused { .. } | TraceKind::ReadRefused { .. })
        || matches!(Code::of(event), Code::Fenced | Code::NotClaimed)
}

/// Whether the rejected request is from a lease's holder, with that lease's token.
fn is_from_holder(event: &TraceEvent, snapshot: &Snapshot) -> bool {
    let Some((presented, _)) = fenced_by(event) else { return false };
    let Some(sender) = event.request.as_ref().and_then(sender_of) else { return false };
    snapshot.objects.iter().any(|object| {
        let State::Lease(lease) = &object.state else { return false };
        lease.holder.as_ref() == Some(&sender) && lease.token == presented.get()
    })
}

fn has_restarted_counter(snapshot: &Snapshot) -> bool {
    snapshot.objects.iter().any(|it| it.kind == ObjectKind::Lease && it.host.has_lost_storage)
}

/// What the event's account could spend if it were not in doubt: its prepared credits, and its
/// reservations if it cannot get their decision.
fn blocked(event: &TraceEvent, snapshot: &Snapshot) -> i64 {
    let Some(account) = snapshot.object(&event.node) else { return 0 };
    let is_stuck = super::stuck_in_doubt(account, snapshot).is_some();
    let amount = |delta: i64| if is_stuck { delta.abs() } else { delta.max(0) };
    let record = account.record_of::<Account>();
    record.map_or(0, |record| record.in_doubt().map(|(_, hold)| amount(hold.delta)).sum())
}
