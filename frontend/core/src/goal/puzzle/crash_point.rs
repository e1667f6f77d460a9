//! The learner chooses where a coordinator crashes, so that a committed transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, fault};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Where does the coordinator crash?",
    // After a miss, the coordinator is never restarted, so its participants would keep asking.
    setup: "alarm alice suppress
        alarm bob suppress",
    moves: &[
        fault("Crash", "at the start").runs("crash tx-1 at after_preparing and stay down"),
        fault("Crash", "after voting").runs("crash tx-1 at before_decision and stay down"),
        fault("Crash", "after logging").runs("crash tx-1 at after_decision and stay down"),
        fault("Crash", "after sending").runs("crash tx-1 at before_done and stay down"),
    ],
    then: |_| "App run tx-1 alice-30 bob+30 within=3s",
    judge,
};

fn judge(events: &[TraceEvent]) -> Verdict {
    let furthest = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::HoldCommitted { .. } => Some(Missed("sent")),
        TraceKind::DecisionRecorded { .. } => Some(Won),
        TraceKind::Prepared { .. } => Some(Missed("undecided")),
        _ => None,
    });
    furthest.unwrap_or(Missed("early"))
}
