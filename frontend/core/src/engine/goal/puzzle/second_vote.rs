//! The learner crashes a function that coordinates a transfer, so that its next attempt decides again.

use protocol::trace::{JobTurn, TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Move, Played, Rules, Turn, any};
use crate::engine::stage::Act;

/// The line of the model on which its listing starts.
const FIRST_LINE: usize = 8;

pub(super) const RULES: Rules = Rules {
    goal: "split-accounts",
    setup: "",
    moves: &[
        crash_before::<5>("read"),
        crash_before::<6>("asked"),
        crash_before::<10>("voted"),
        crash_before::<12>("logged"),
        crash_before::<13>("told"),
        crash_before::<18>("finished"),
        Button::Card(Act::Restart, "Coordinator")
            .runs("restart", "Coordinator continue")
            .when(Turn::NotFirst),
    ],
    then: &[],
    judge,
};

/// `LINE` is an index in the listing.
const fn crash_before<const LINE: usize>(id: &'static str) -> Move {
    let commands =
        |_: &Played| format!("Coordinator continue to {}\ncrash Coordinator", FIRST_LINE + LINE);
    Button::Gap(Act::Crash, LINE).computes(id, commands).when(Turn::First)
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let count = |is: fn(&TraceKind) -> bool| events.iter().filter(|event| is(&event.kind)).count();
    let n_committed = count(|it| matches!(it, TraceKind::HoldCommitted { .. }));
    let latest = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::JobMoved { turn, .. } => Some(turn),
        _ => None,
    });
    if latest == Some(JobTurn::Crashes) {
        let n_votes = count(|it| matches!(it, TraceKind::Prepared { .. }));
        Open(if n_votes > n_committed { "in-doubt" } else { "down" })
    } else if !any(events, |it| matches!(it, TraceKind::PrepareRefused { .. })) {
        Missed("same-decision")
    } else if n_committed == 1 {
        Won
    } else {
        Missed("too-late")
    }
}
