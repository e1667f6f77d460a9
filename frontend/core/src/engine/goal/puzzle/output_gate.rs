//! A counter crashes after it has counted a view, and before that write is durable.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "lose-write",
    setup: "",
    moves: &[
        Button::Gap(Act::Crash, 0).runs("before", "crash home at now"),
        Button::Gap(Act::Crash, 7).runs("returned", "crash home at before_persist"),
        Button::Gap(Act::Crash, 8).runs("responded", "crash home at after_send"),
    ],
    then: &[|_| "A apply home views+=1"],
    judge,
};

fn judge(events: &[TraceEvent]) -> Judgment {
    let position = |is: fn(&TraceKind) -> bool| events.iter().position(|it| is(&it.kind));
    let crash = position(|it| matches!(it, TraceKind::Crashed { .. }));
    match position(|it| matches!(it, TraceKind::OperationApplied { .. })) {
        None => Won,
        Some(stored) if crash.is_some_and(|crash| crash < stored) => Missed("idle"),
        Some(_) => Missed("durable"),
    }
}
