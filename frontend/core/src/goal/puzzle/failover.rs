//! An operator forces a failover, so that the new leader repeats the old leader's token.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, choice, on_card};
use crate::stage::Act;

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. You are on call, and billing has stopped.",
    setup: "wait 20s",
    moves: &[
        choice("Wait for B to take over").runs(""),
        on_card(Act::Restart, "jobs", "the API server", "").runs("crash jobs at now\nrestart jobs"),
        choice("Delete the Lease").runs("Ops delete jobs name=jobs"),
    ],
    then: |_| {
        "B elect jobs ttl=15s wait
        B claim ledger token=B.transitions+1
        B read ledger balance token=none
        B write ledger balance=B.balance+20 token=B.transitions+1"
    },
    judge,
};

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().find_map(|event| match event.kind {
        TraceKind::Claimed { token, .. } if token.get() == 1 => Some(Won),
        TraceKind::Crashed { .. } => Some(Missed("restarted")),
        _ => None,
    });
    verdict.unwrap_or(Missed("waited"))
}
