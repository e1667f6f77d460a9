//! A file changes, and an old ETag matches it anyway.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules, choice, on_card};
use crate::stage::Act;

const START_SALE: Move = choice("Start the sale at $15").computes(|_| set_price(15));

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. A is paused, with the ETag of a $30 file.",
    setup: "wait 40s
        B acquire job-lock ttl=30s",
    moves: &[
        START_SALE,
        choice("End it at $35").computes(|_| set_price(35)).after(START_SALE),
        choice("End it at $30").computes(|_| set_price(30)).after(START_SALE),
        on_card(Act::Resume, "A", "A", "writes $15")
            .runs("resume A\nA write prices ticket=15 if=read"),
    ],
    then: |_| "",
    judge,
};

fn set_price(price: u32) -> String {
    format!("B read prices ticket token=none\nB write prices ticket={price} if=read")
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let resumed = events.iter().position(|it| matches!(it.kind, TraceKind::ClientResumed { .. }));
    let Some((before, after)) = resumed.map(|index| events.split_at(index)) else {
        return Open("B has replaced the file. A still has its old ETag.");
    };
    let is_write = |event: &TraceEvent| matches!(event.kind, TraceKind::WriteApplied { .. });
    match (before.iter().any(is_write), after.iter().any(is_write)) {
        (true, true) => Won,
        (true, false) => Missed("changed"),
        (false, _) => Missed("untouched"),
    }
}
