//! One clock jumps, so that a healthy holder's watchdog stops renewing its lease.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, choice};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Which clock jumps while A computes?",
    setup: "A acquire job-lock ttl=30s
        A claim ledger
        A read ledger balance token=none",
    moves: &[
        choice("A's clock 1 h ahead").runs("clock A +1h"),
        choice("A's clock 1 h back").runs("clock A -1h"),
        choice("B's clock 1 h ahead").runs("clock B +1h"),
        choice("B's clock 1 h back").runs("clock B -1h"),
    ],
    then: |_| {
        "wait 30s
        B acquire job-lock ttl=30s"
    },
    judge,
};

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match &event.kind {
        TraceKind::LeaseGranted { holder, .. } if holder.as_str() == "B" => Some(Won),
        TraceKind::ClockSet { .. } if event.node.name() == "A" => Some(Missed("early")),
        _ => None,
    });
    verdict.unwrap_or(Missed("other-clock"))
}
