//! An operator forces a failover, so that the new leader repeats the old leader's token.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. You are on call, and billing has stopped.",
    moves: &[
        Move::action("Wait", "for B to take over"),
        Move::fault("Restart", "the API server"),
        Move::fault("Delete", "the Lease"),
    ],
    commands,
    judge,
};

fn commands(index: usize, _: &[usize]) -> String {
    let action = ["", "crash jobs at now\nrestart jobs", "Ops delete jobs name=jobs"][index];
    format!(
        "wait 20s
         {action}
         B elect jobs ttl=15s wait
         B claim ledger token=B.transitions+1
         B read ledger balance token=none
         B write ledger balance=B.balance+20 token=B.transitions+1"
    )
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().find_map(|event| match event.kind {
        TraceKind::Claimed { token, .. } if token.get() == 1 => Some(Won),
        TraceKind::Crashed { .. } => Some(Missed(
            "The Lease and its count survive a restart. B adds 1, and fences A out with token 2.",
        )),
        _ => None,
    });
    verdict.unwrap_or(Missed(
        "B takes over A's Lease and adds 1 to its count. Token 2 fences A out, as designed.",
    ))
}
