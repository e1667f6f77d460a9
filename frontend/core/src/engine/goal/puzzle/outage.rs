//! The learner crashes one node on the map, so that every transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Move, Rules};
use crate::engine::stage::Act;

const N_ACCOUNTS: usize = 6;
/// The coordinators share a node.
const CRASH_NODE_1: &str = "crash tx-1 at now and stay down
    crash tx-2 at now and stay down
    crash tx-3 at now and stay down";

pub(super) const RULES: Rules = Rules {
    goal: "freeze-all",
    setup: "",
    moves: &[
        crash("alice", "crash alice at now and stay down"),
        crash("tx-1", CRASH_NODE_1),
        crash("bob", "crash bob at now and stay down"),
        crash("carol", "crash carol at now and stay down"),
        crash("tx-2", CRASH_NODE_1),
        crash("dave", "crash dave at now and stay down"),
        crash("erin", "crash erin at now and stay down"),
        crash("tx-3", CRASH_NODE_1),
        crash("frank", "crash frank at now and stay down"),
    ],
    // Every coordinator that is up sends its COMMITs.
    then: &[|_| "delivery auto"],
    judge,
};

const fn crash(node: &'static str, commands: &'static str) -> Move {
    Button::Card(Act::Crash, node).runs(node, commands)
}

/// A win is that the network holds no COMMIT back, and yet none arrives.
fn judge(events: &[TraceEvent]) -> Judgment {
    let count = |is: fn(&TraceKind) -> bool| events.iter().filter(|it| is(&it.kind)).count();
    let n_released = count(|it| matches!(it, TraceKind::MessageReleased { .. }));
    let n_committed = count(|it| matches!(it, TraceKind::HoldCommitted { .. }));
    if n_released == N_ACCOUNTS && n_committed == 0 { Won } else { Missed("one-transfer") }
}
