//! A newer write arrives while an older one, already past the fence, awaits an external call.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, any};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "pass-fence",
    setup: "A acquire job-lock ttl=30s",
    moves: &[
        Button::Gap(Act::Stall, 1)
            .runs("request", "delay request from A 40s\nstart A write ledger price=95"),
        Button::Gap(Act::Stall, 6).runs(
            "audit",
            "slow ledger write 1min times=1
             start A write ledger price=95
             wait until ledger.mark=2",
        ),
        Button::Gap(Act::Stall, 9)
            .runs("response", "delay reply to A 40s\nstart A write ledger price=95"),
    ],
    then: &[|_| {
        "wait until job-lock expires
        B acquire job-lock ttl=30s
        B write ledger price=120
        heal ledger
        finish A"
    }],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let judgment = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::WriteApplied { value: 95, .. } => Some(Won),
        TraceKind::WriteApplied { .. } => Some(Missed("ordered")),
        _ => None,
    });
    let is_rejected = any(events, |it| matches!(it, TraceKind::WriteRefused { .. }));
    judgment.filter(|_| !is_rejected).unwrap_or(Missed("fenced"))
}
