//! One clock jumps, so that a healthy holder's watchdog stops renewing its lease.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};

pub(super) const RULES: Rules = Rules {
    goal: "stop-watchdog",
    setup: "A acquire job-lock ttl=30s
        A claim ledger
        A read ledger balance token=none",
    moves: &[
        Button::Choice.runs("a-ahead", "clock A +1h"),
        Button::Choice.runs("a-back", "clock A -1h"),
        Button::Choice.runs("b-ahead", "clock B +1h"),
        Button::Choice.runs("b-back", "clock B -1h"),
    ],
    then: &[|_| {
        "wait 30s
        B acquire job-lock ttl=30s"
    }],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let judgment = events.iter().rev().find_map(|event| match &event.kind {
        TraceKind::LeaseGranted { holder, .. } if holder.as_str() == "B" => Some(Won),
        TraceKind::ClockSet { .. } if event.node.name() == "A" => Some(Missed("early")),
        _ => None,
    });
    judgment.unwrap_or(Missed("other-clock"))
}
