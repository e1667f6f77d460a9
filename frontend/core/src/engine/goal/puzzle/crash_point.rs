//! The learner chooses where a coordinator crashes, so that a committed transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "freeze-money",
    // After a miss, the coordinator is never restarted, so its participants would keep asking.
    setup: "alarm alice suppress
        alarm bob suppress",
    moves: &[
        Button::Gap(Act::Crash, 0).runs("start", "crash tx-1 at after_preparing and stay down"),
        Button::Gap(Act::Crash, 2).runs("voted", "crash tx-1 at before_decision and stay down"),
        Button::Gap(Act::Crash, 4).runs("logged", "crash tx-1 at after_decision and stay down"),
        Button::Gap(Act::Crash, 6).runs("sent", "crash tx-1 at before_done and stay down"),
    ],
    then: &[|_| "App run tx-1 alice-30 bob+30 within=3s"],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let furthest = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::HoldCommitted { .. } => Some(Missed("sent")),
        TraceKind::DecisionRecorded { .. } => Some(Won),
        TraceKind::Prepared { .. } => Some(Missed("undecided")),
        _ => None,
    });
    furthest.unwrap_or(Missed("early"))
}
