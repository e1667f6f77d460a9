//! Counts consecutive retries.

use std::collections::BTreeMap;

use protocol::ids::NodeId;
use protocol::trace::{TraceEvent, TraceKind};

/// The number of each node's attempts since the last event that was not an attempt.
#[derive(Clone, Debug, Default)]
pub(super) struct Retries {
    tried: BTreeMap<(NodeId, String), u32>,
}

impl Retries {
    /// Records an event, and returns the number of identical attempts before it in this series.
    pub(super) fn count(&mut self, event: &TraceEvent) -> u32 {
        let Some(key) = attempt_key(&event.kind) else {
            self.tried.clear();
            return 0;
        };
        let n_tried = self.tried.entry((event.node.clone(), key)).or_default();
        *n_tried += 1;
        *n_tried - 1
    }
}

/// A key that is equal for retries of the same attempt, or `None` if the event is not an attempt.
fn attempt_key(kind: &TraceKind) -> Option<String> {
    match kind {
        TraceKind::AlarmFired { .. } | TraceKind::RecoveryStarted { .. } => {
            Some(kind.tag().to_owned())
        }
        TraceKind::DecisionInquired { transaction, .. } => Some(format!("inquires {transaction}")),
        TraceKind::MessageSent { to, summary, .. } => Some(format!("sends {to} {summary}")),
        TraceKind::MessageFailed { to, .. } => Some(format!("fails {to}")),
        _ => None,
    }
}
