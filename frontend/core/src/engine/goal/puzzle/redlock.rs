//! One Redlock server gets a fault, so that a second client gets a quorum.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "two-holders",
    setup: "",
    moves: &[
        Button::Card(Act::Crash, "three").runs("crash", "crash three at now and stay down"),
        Button::Card(Act::Restart, "three").runs("restart", "crash three at now"),
        Button::Choice.runs("ahead", "clock three +2h"),
        Button::Choice.runs("back", "clock three -2h"),
    ],
    then: &[|_| "B redlock ttl=30s"],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let judgment = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::MajorityGained { .. } => Some(Won),
        TraceKind::Crashed { stays_down: true, .. } => Some(Missed("down")),
        TraceKind::Crashed { .. } => Some(Missed("persisted")),
        _ => None,
    });
    judgment.unwrap_or(Missed("behind"))
}
