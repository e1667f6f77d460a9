//! An operator forces a failover, so that the new leader repeats the old leader's token.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "same-token",
    setup: "wait 20s",
    moves: &[
        Button::Choice.runs("wait", ""),
        Button::Card(Act::Restart, "jobs").runs("restart", "crash jobs at now\nrestart jobs"),
        Button::Choice.runs("delete", "Ops delete jobs name=jobs"),
    ],
    then: &[|_| {
        "B elect jobs ttl=15s wait
        B claim ledger token=B.transitions+1
        B read ledger balance token=none
        B write ledger balance=B.balance+20 token=B.transitions+1"
    }],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let judgment = events.iter().find_map(|event| match event.kind {
        TraceKind::Claimed { token, .. } if token.get() == 1 => Some(Won),
        TraceKind::Crashed { .. } => Some(Missed("restarted")),
        _ => None,
    });
    judgment.unwrap_or(Missed("waited"))
}
