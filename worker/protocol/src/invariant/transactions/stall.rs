//! Detects a transaction that has stopped: a participant is in doubt, no message is in flight, and
//! the coordinator has no alarm to start recovery.

use super::{Finding, Invariant, Transactions};
use crate::ids::{NodeId, ObjectKind};
use crate::trace::{TraceEvent, TraceKind, Verb};

/// The messages between one coordinator and its participants.
#[derive(Clone, Debug, Default)]
pub(super) struct Traffic {
    n_in_flight: i64,
    /// Whether a crash or a dropped message has cost the coordinator a vote.
    has_fault: bool,
    /// Whether the coordinator has decided in a step whose record, and so its alarm, is yet to come.
    is_deciding: bool,
    pub(super) is_reported: bool,
}

impl Transactions {
    pub(super) fn check_stall(&mut self, event: &TraceEvent) -> Option<Finding> {
        use TraceKind::*;
        // The other end of the message, and whether the event can be the last that it causes.
        let (peer, change, is_last) = match &event.kind {
            MessageSent { to, .. } | MessageDuplicated { to, .. } => (to, 1, false),
            MessageDelivered { from, operation } => (from, -1, *operation == Verb::Status),
            MessageDropped { to, .. } => (to, -1, true),
            MessageFailed { to, .. } => (to, -1, to.object_kind() == Some(ObjectKind::Transaction)),
            VoteReceived { n_votes, n_legs, .. } => (&event.node, 0, n_votes < n_legs),
            kind => (&event.node, 0, matches!(kind, VoteIgnored { .. })),
        };
        let name = [&event.node, peer].into_iter().find_map(|node| match node {
            NodeId::Object(ObjectKind::Transaction, name) => Some(name),
            _ => None,
        })?;
        let transaction = self.by_name.get_mut(name)?;
        let traffic = &mut transaction.traffic;
        traffic.n_in_flight += change;
        match event.kind {
            MessageDropped { .. } | Crashed { .. } => traffic.has_fault = true,
            DecisionRecorded { .. } => traffic.is_deciding = true,
            PreparingRecorded { .. } | RecoveryStarted { .. } => traffic.is_reported = false,
            _ => {}
        }
        traffic.is_deciding &= event.record.is_none();
        let is_quiet = is_last && traffic.n_in_flight == 0 && !traffic.is_deciding;
        if !is_quiet || !traffic.has_fault || traffic.is_reported || transaction.can_progress {
            return None;
        }
        let account = transaction.in_doubt.first()?;
        traffic.is_reported = true;
        let sentence = format!(
            "Coordinator `{name}` has no alarm set and no message is in flight, leaving participant \
             `{account}` in doubt with no automatic recovery."
        );
        Some((Invariant::NobodyStuck, sentence))
    }
}
