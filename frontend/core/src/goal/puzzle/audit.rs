//! A newer write arrives while an older one, already past the fence, awaits an external call.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Where is A's request when B takes over and writes?",
    moves: &[
        Move::fault("Stall it", "before the check"),
        Move::fault("Stall it", "in the audit call"),
        Move::fault("Stall it", "after it returns"),
    ],
    commands,
    judge,
};

fn commands(index: usize, _: &[usize]) -> String {
    let (before, after) = [
        ("pause A", "resume A\nA write ledger price=95"),
        (
            "slow ledger write 1min times=1\nstart A write ledger price=95\nwait until ledger.mark=2",
            "heal ledger\nfinish A",
        ),
        ("A write ledger price=95\npause A", "resume A"),
    ][index];
    format!(
        "A acquire job-lock ttl=30s
         {before}
         wait until job-lock expires
         B acquire job-lock ttl=30s
         B write ledger price=120
         {after}"
    )
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::WriteApplied { value: 95, .. } => Some(Won),
        TraceKind::WriteApplied { .. } => {
            Some(Missed("A's $95 was stored first, so B's $120 rightly replaces it."))
        }
        _ => None,
    });
    let is_rejected = events.iter().any(|it| matches!(it.kind, TraceKind::WriteRefused { .. }));
    verdict.filter(|_| !is_rejected).unwrap_or(Missed(
        "The fence is built for this: token 2 is below the mark, so A is rejected.",
    ))
}
