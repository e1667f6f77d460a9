//! One Redlock server gets a fault, so that a second client gets a quorum.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules};

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. What happens to server 3 before B tries again?",
    moves: &[
        Move::fault("Crash it", "it stays down"),
        Move::fault("Restart it", "from its disk"),
        Move::fault("Set its clock", "2 h ahead"),
        Move::fault("Set its clock", "2 h back"),
    ],
    commands,
    judge,
};

fn commands(index: usize, _: &[usize]) -> String {
    let faults = [
        "crash three at now and stay down",
        "crash three at now",
        "clock three +2h",
        "clock three -2h",
    ];
    format!("{}\nB redlock ttl=30s", faults[index])
}

fn judge(events: &[TraceEvent]) -> Verdict {
    let verdict = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::MajorityGained { .. } => Some(Won),
        TraceKind::Crashed { stays_down: true, .. } => Some(Missed(
            "Redlock is built for this: a server that is down grants nothing, so B still has only two.",
        )),
        TraceKind::Crashed { .. } => Some(Missed(
            "Close: this server had persisted A's lock, so it rejects B again after its restart.",
        )),
        _ => None,
    });
    verdict.unwrap_or(Missed(
        "By that clock, A's lock has even longer to live, so server 3 rejects B again.",
    ))
}
