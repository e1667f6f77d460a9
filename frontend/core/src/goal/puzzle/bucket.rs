//! A file changes, and an old ETag matches it anyway.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. A is paused, with the ETag of a $30 file.",
    moves: &[
        Move::action("Start sale", "B writes $15"),
        Move::action("End it", "B writes $35").after(0),
        Move::action("End it", "B writes $30").after(0),
        Move::action("Resume A", "it writes $15"),
    ],
    commands,
    judge,
};

fn commands(index: usize, played: &[usize]) -> String {
    let Some(price) = [15, 35, 30].get(index) else {
        return "resume A\nA write prices ticket=15 if=read".to_owned();
    };
    let takeover = if played.is_empty() { "wait 40s\nB acquire job-lock ttl=30s" } else { "" };
    format!("{takeover}\nB read prices ticket token=none\nB write prices ticket={price} if=read")
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let resumed = events.iter().position(|it| matches!(it.kind, TraceKind::ClientResumed { .. }));
    let Some((before, after)) = resumed.map(|index| events.split_at(index)) else {
        return Open("B has replaced the file. A still has its old ETag.");
    };
    let is_write = |event: &TraceEvent| matches!(event.kind, TraceKind::WriteApplied { .. });
    match (before.iter().any(is_write), after.iter().any(is_write)) {
        (true, true) => Won,
        (true, false) => {
            Missed("The file's content differs from what A read, so the bucket rejects this write.")
        }
        (false, _) => Missed("B hasn't done anything yet, so A simply starts the sale."),
    }
}
