//! A partition falls at the moment that makes three-phase commit decide both ways.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, any};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "split-decision",
    // Collects both votes. No ACK arrives, so the coordinator never gets as far as COMMIT.
    setup: "alarm tx-1 suppress
        hold tx-1 precommit times=2
        start App run tx-1 alice-30 bob+30 three-phase within=10min
        wait until tx-1.phase=precommit
        hold alice * to=tx-1 times=1
        hold bob * to=tx-1 times=1",
    moves: &[
        Button::Choice.runs("alice", "deliver tx-1 precommit to=alice"),
        Button::Choice.runs("bob", "deliver tx-1 precommit to=bob"),
        Button::Choice.runs("cut", "drop alice * to=bob\ndrop bob * to=alice"),
        Button::Card(Act::Crash, "tx-1").runs("crash", "crash tx-1 at now and stay down"),
    ],
    then: &[then],
    judge,
};

/// Once the coordinator is down, an account's first alarm asks the other account, and its second decides.
fn then(events: &[TraceEvent]) -> &'static str {
    match any(events, |it| matches!(it, TraceKind::Crashed { .. })) {
        true => "alarm alice fire\nalarm alice fire\nalarm bob fire\nalarm bob fire",
        false => "",
    }
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let commits = |name| {
        events.iter().filter(|it| it.node.name() == name).find_map(|event| match event.kind {
            TraceKind::HoldCommitted { .. } => Some(true),
            TraceKind::HoldAborted { .. } => Some(false),
            _ => None,
        })
    };
    let n_told =
        events.iter().filter(|it| matches!(it.kind, TraceKind::Precommitted { .. })).count();
    match commits("alice").zip(commits("bob")) {
        None => Open("voted"),
        Some((true, false)) => Won,
        Some((false, true)) => Missed("reversed"),
        Some((false, false)) => Missed("neither"),
        _ if n_told == 2 => Missed("both"),
        _ => Missed("compared"),
    }
}
