//! One Redlock server gets a fault, so that a second client gets a quorum.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, choice, on_card};
use crate::stage::Act;

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. What happens to server 3 before B tries again?",
    setup: "",
    moves: &[
        on_card(Act::Crash, "three", "server 3", "stays down")
            .runs("crash three at now and stay down"),
        on_card(Act::Restart, "three", "server 3", "from disk").runs("crash three at now"),
        choice("Set its clock 2 h ahead").runs("clock three +2h"),
        choice("Set its clock 2 h back").runs("clock three -2h"),
    ],
    then: |_| "B redlock ttl=30s",
    judge,
};

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::MajorityGained { .. } => Some(Won),
        TraceKind::Crashed { stays_down: true, .. } => Some(Missed("down")),
        TraceKind::Crashed { .. } => Some(Missed("persisted")),
        _ => None,
    });
    verdict.unwrap_or(Missed("behind"))
}
