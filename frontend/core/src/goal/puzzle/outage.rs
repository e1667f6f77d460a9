//! The learner crashes one node on the map, so that every transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Rules, crash};

const N_ACCOUNTS: usize = 6;
/// The coordinators share a node.
const CRASH_NODE_1: &str = "crash tx-1 at now and stay down
    crash tx-2 at now and stay down
    crash tx-3 at now and stay down";

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Crash one box, which takes down its node.",
    setup: "",
    moves: &[
        crash("alice", "Alice").runs("crash alice at now and stay down"),
        crash("tx-1", "coordinator 1").runs(CRASH_NODE_1),
        crash("bob", "Bob").runs("crash bob at now and stay down"),
        crash("carol", "Carol").runs("crash carol at now and stay down"),
        crash("tx-2", "coordinator 2").runs(CRASH_NODE_1),
        crash("dave", "Dave").runs("crash dave at now and stay down"),
        crash("erin", "Erin").runs("crash erin at now and stay down"),
        crash("tx-3", "coordinator 3").runs(CRASH_NODE_1),
        crash("frank", "Frank").runs("crash frank at now and stay down"),
    ],
    // Every coordinator that is up sends its COMMITs.
    then: |_| "delivery auto",
    judge,
};

/// A win is that the network holds no COMMIT back, and yet none arrives.
fn judge(events: &[TraceEvent]) -> Verdict {
    let count = |is: fn(&TraceKind) -> bool| events.iter().filter(|it| is(&it.kind)).count();
    let n_released = count(|it| matches!(it, TraceKind::MessageReleased { .. }));
    let n_committed = count(|it| matches!(it, TraceKind::HoldCommitted { .. }));
    if n_released == N_ACCOUNTS && n_committed == 0 { Won } else { Missed("one-transfer") }
}
