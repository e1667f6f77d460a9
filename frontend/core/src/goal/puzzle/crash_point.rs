//! The learner chooses where a coordinator crashes, so that a committed transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, crash_coordinator};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Select the gap in the code where the coordinator crashes.",
    // After a miss, the coordinator is never restarted, so its participants would keep asking.
    setup: "alarm alice suppress
        alarm bob suppress",
    moves: &[
        crash_coordinator(0, "at the start").runs("crash tx-1 at after_preparing and stay down"),
        crash_coordinator(2, "after voting").runs("crash tx-1 at before_decision and stay down"),
        crash_coordinator(4, "after logging").runs("crash tx-1 at after_decision and stay down"),
        crash_coordinator(6, "after sending").runs("crash tx-1 at before_done and stay down"),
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
