//! The learner cuts one dependency of a bootstrap cycle, and the rollback runs without it.

use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::Judgment::{self, *};
use super::{Button, Rules};

pub(super) const RULES: Rules = Rules {
    goal: "cut-cycle",
    setup: "",
    moves: &[
        Button::Cut("Tool").runs("tool", "Tool write gateway route=1 token=none"),
        Button::Cut("deploy-lock").computes("lock", |_| direct_rollback("Tool")),
        Button::Cut("gateway").computes("gateway", |_| direct_rollback("Ops")),
    ],
    then: &[],
    judge,
};

/// A rollback that reaches the lock without the gateway. The map draws the route that it takes.
fn direct_rollback(client: &str) -> String {
    format!(
        "{client} acquire deploy-lock ttl=30s
         {client} claim gateway
         {client} write gateway route=1
         {client} release deploy-lock"
    )
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let repair = events.iter().find(|it| matches!(it.kind, TraceKind::WriteApplied { .. }));
    match repair.and_then(|event| sender_of(event.request.as_ref()?)) {
        Some(client) if client.as_str() == "Tool" => Won,
        Some(_) => Missed("operator"),
        None => Missed("no-token"),
    }
}
