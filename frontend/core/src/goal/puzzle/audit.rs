//! A newer write arrives while an older one, already past the fence, awaits an external call.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Button, Rules};
use crate::stage::Act;

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Where is A's request when B takes over and writes?",
    setup: "A acquire job-lock ttl=30s",
    moves: &[
        stall(1, "before the check")
            .runs("delay request from A 40s\nstart A write ledger price=95"),
        stall(6, "in the audit call").runs(
            "slow ledger write 1min times=1
             start A write ledger price=95
             wait until ledger.mark=2",
        ),
        stall(9, "after it returns").runs("delay reply to A 40s\nstart A write ledger price=95"),
    ],
    then: |_| {
        "wait until job-lock expires
        B acquire job-lock ttl=30s
        B write ledger price=120
        heal ledger
        finish A"
    },
    judge,
};

const fn stall(before: usize, moment: &'static str) -> Button {
    Button::Gap { act: Act::Stall, actor: "A's request", before, moment }
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::WriteApplied { value: 95, .. } => Some(Won),
        TraceKind::WriteApplied { .. } => Some(Missed("ordered")),
        _ => None,
    });
    let is_rejected = events.iter().any(|it| matches!(it.kind, TraceKind::WriteRefused { .. }));
    verdict.filter(|_| !is_rejected).unwrap_or(Missed("fenced"))
}
