//! A coordinator crashes where its recovery handler will never run.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "escape-recovery",
    setup: "",
    moves: &[
        Button::Gap(Act::Crash, 1).runs("start", "crash tx-1 at before_persist"),
        Button::Gap(Act::Crash, 3).runs("voted", "crash tx-1 at before_decision"),
        Button::Gap(Act::Crash, 6).runs("sent", "crash tx-1 at after_nth_ack n=1"),
    ],
    // The wait outlasts the alarm, if the coordinator has set one.
    then: &[|_| {
        "App run tx-1 alice-20 bob+20 within=3s
        wait 3500ms"
    }],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let judgment = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::HoldCommitted { .. } | TraceKind::HoldAborted { .. } => Some(Missed("decided")),
        TraceKind::Prepared { .. } => Some(Won),
        _ => None,
    });
    judgment.unwrap_or(Missed("unstarted"))
}
