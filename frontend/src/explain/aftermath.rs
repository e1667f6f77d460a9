//! The caption of an experiment. Its last event rarely says what state the fault has left.

use std::ops::Range;

use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;
use protocol::transaction::Decision;

use crate::playback::{Playback, Tone};
use crate::wording::{capitalize, named};

/// Completes or replaces `last`, the sentence of the experiment's last mark.
pub(super) fn caption(log: &Playback, events: Range<usize>, last: String) -> String {
    let snapshot = log.snapshot_at(events.end);
    let find = |matches: fn(&TraceKind) -> bool| {
        log.slice(events.clone()).rfind(|event| matches(&event.kind))
    };
    if let Some(paused) = find(|kind| *kind == TraceKind::ClientPaused)
        && let Some(client) = snapshot.client(&paused.node).filter(|client| client.is_paused())
        && let Some(belief) = client.beliefs.first()
        && !snapshot.is_belief_true(&client.node, belief, snapshot.at_ms)
    {
        return format!(
            "{last} {} is paused, and doesn't know that it has lost the lease.",
            client.node.name()
        );
    }
    if let Some(done) = find(|kind| matches!(kind, TraceKind::TransactionDone { .. }))
        && find(|kind| {
            matches!(kind, TraceKind::PreparingRecorded { .. } | TraceKind::Crashed { .. })
        })
        .is_none()
    {
        let (decision, effect) = match done.kind {
            TraceKind::TransactionDone { decision: Decision::Commit } => {
                ("COMMIT", "The transfer is complete.")
            }
            _ => ("ABORT", "No money moves."),
        };
        let found = match find(|kind| matches!(kind, TraceKind::DecisionRecorded { .. })) {
            Some(_) => format!("had logged no decision, and now decides {decision}"),
            None => format!("delivers the {decision} in its log"),
        };
        return format!("{} {found}. {effect}", capitalize(&named(&done.node)));
    }
    // A participant can also be in doubt about an earlier transaction.
    let awaits_decision = |name: &&str| {
        let mut own = log.slice(events.clone()).rev().filter(|event| event.node.name() == *name);
        let is_prepared = own.find_map(|event| match event.kind {
            TraceKind::Prepared { .. } => Some(true),
            TraceKind::HoldCommitted { .. } | TraceKind::HoldAborted { .. } => Some(false),
            _ => None,
        });
        is_prepared == Some(true)
    };
    let stuck = snapshot.emphasis.consequences.iter().filter(|shown| {
        shown.tone == Tone::Warning && shown.node.object_kind() == Some(ObjectKind::Account)
    });
    let stuck: Vec<_> =
        stuck.map(|shown| shown.node.name()).filter(awaits_decision).map(capitalize).collect();
    match stuck.is_empty() {
        true => last,
        false => {
            format!("{last} {} voted yes, and can't commit or abort alone.", stuck.join(" and "))
        }
    }
}
