//! One clock jumps, so that a healthy holder's watchdog stops renewing its lease.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Which clock jumps while A computes?",
    moves: &[
        Move::fault("A's clock", "1 h ahead"),
        Move::fault("A's clock", "1 h back"),
        Move::fault("B's clock", "1 h ahead"),
        Move::fault("B's clock", "1 h back"),
    ],
    commands,
    judge,
};

fn commands(index: usize, _: &[usize]) -> String {
    let (client, hours) = [("A", 1), ("A", -1), ("B", 1), ("B", -1)][index];
    format!(
        "A acquire job-lock ttl=30s
         A claim ledger
         A read ledger balance token=none
         clock {client} {hours:+}h
         wait 30s
         B acquire job-lock ttl=30s"
    )
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match &event.kind {
        TraceKind::LeaseGranted { holder, .. } if holder.as_str() == "B" => Some(Won),
        TraceKind::ClockSet { .. } if event.node.name() == "A" => Some(Missed(
            "The watchdog believes that an hour has passed, and renews at once. Early is harmless.",
        )),
        _ => None,
    });
    verdict.unwrap_or(Missed(
        "Here, B's clock decides nothing. The lock service measures the TTL, and A renews on time.",
    ))
}
