//! The learner cuts one dependency of a bootstrap cycle, and the rollback runs without it.

use protocol::trace::{TraceEvent, TraceKind, sender_of};

use super::Verdict::{self, *};
use super::{Button, Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Select an arrow on the map to cut it.",
    moves: &[
        Move::new(Button::Cut("Tool")),
        Move::new(Button::Cut("deploy-lock")),
        Move::new(Button::Cut("gateway")),
    ],
    commands,
    judge,
};

/// The rollback that does without the cut dependency.
fn commands(index: usize, _: &[usize]) -> String {
    let Some(holder) = [None, Some("Tool"), Some("Ops")][index] else {
        return "Tool write gateway route=1 token=none".to_owned();
    };
    format!(
        "{holder} acquire deploy-lock ttl=30s
         {holder} claim gateway
         {holder} write gateway route=1
         {holder} release deploy-lock"
    )
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let repair = events.iter().find(|it| matches!(it.kind, TraceKind::WriteApplied { .. }));
    match repair.and_then(|event| sender_of(event.request.as_ref()?)) {
        Some(client) if client.as_str() == "Tool" => Won,
        Some(_) => Missed(
            "An operator uses emergency access, as at Coinbase. That works, but the site is down until then.",
        ),
        None => Missed(
            "With no lock, the tool has no token. The fence that keeps deployments apart rejects its write.",
        ),
    }
}
