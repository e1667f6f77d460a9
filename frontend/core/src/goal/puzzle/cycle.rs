//! The learner cuts one dependency of a bootstrap cycle, and the rollback runs without it.

use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::Verdict::{self, *};
use super::{Button, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Cut one arrow on the map.",
    setup: "",
    moves: &[
        Button::Cut { node: "Tool", dependency: "the tool's need for the lock" }
            .runs("Tool write gateway route=1 token=none"),
        Button::Cut { node: "deploy-lock", dependency: "the lock's need for the gateway" }
            .computes(|_| direct_rollback("Tool")),
        Button::Cut { node: "gateway", dependency: "the gateway's need for the tool" }
            .computes(|_| direct_rollback("Ops")),
    ],
    then: |_| "",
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

fn judge(events: &[TraceEvent]) -> Verdict {
    let repair = events.iter().find(|it| matches!(it.kind, TraceKind::WriteApplied { .. }));
    match repair.and_then(|event| sender_of(event.request.as_ref()?)) {
        Some(client) if client.as_str() == "Tool" => Won,
        Some(_) => Missed("operator"),
        None => Missed("no-token"),
    }
}
