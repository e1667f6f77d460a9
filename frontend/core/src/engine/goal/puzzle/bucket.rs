//! A file changes, and an old ETag matches it anyway.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, Turn};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "match-etag",
    setup: "wait 40s
        B acquire job-lock ttl=30s",
    moves: &[
        Button::Choice.computes("sale", |_| set_price(15)),
        Button::Choice.computes("raise", |_| set_price(35)).when(Turn::After("sale")),
        Button::Choice.computes("restore", |_| set_price(30)).when(Turn::After("sale")),
        Button::Card(Act::Resume, "A").runs("resume", "resume A\nA write prices ticket=15 if=read"),
    ],
    then: &[],
    judge,
};

fn set_price(price: u32) -> String {
    format!("B read prices ticket token=none\nB write prices ticket={price} if=read")
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let resumed = events.iter().position(|it| matches!(it.kind, TraceKind::ClientResumed { .. }));
    let Some((before, after)) = resumed.map(|index| events.split_at(index)) else {
        return Open("replaced");
    };
    let is_write = |event: &TraceEvent| matches!(event.kind, TraceKind::WriteApplied { .. });
    match (before.iter().any(is_write), after.iter().any(is_write)) {
        (true, true) => Won,
        (true, false) => Missed("changed"),
        (false, _) => Missed("untouched"),
    }
}
