//! A coordinator crashes where its recovery handler will never run.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, crash_coordinator};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Select the gap in the code where the coordinator crashes.",
    setup: "",
    moves: &[
        crash_coordinator(1, "at the start").runs("crash tx-1 at before_persist"),
        crash_coordinator(3, "after the vote").runs("crash tx-1 at before_decision"),
        crash_coordinator(6, "after COMMIT").runs("crash tx-1 at after_nth_ack n=1"),
    ],
    // The wait outlasts the alarm, if the coordinator has set one.
    then: |_| {
        "App run tx-1 alice-20 bob+20 within=3s
        wait 3500ms"
    },
    judge,
};

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::HoldCommitted { .. } | TraceKind::HoldAborted { .. } => Some(Missed("decided")),
        TraceKind::Prepared { .. } => Some(Won),
        _ => None,
    });
    verdict.unwrap_or(Missed("unstarted"))
}
