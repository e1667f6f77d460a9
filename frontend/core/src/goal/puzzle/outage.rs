//! The learner crashes one node on the map, so that every transfer is stuck.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Button, Rules};

const N_ACCOUNTS: usize = 6;
/// The coordinators share a node.
const CRASH_NODE_1: &str = "crash tx-1 at now and stay down
    crash tx-2 at now and stay down
    crash tx-3 at now and stay down";

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Select any box to crash its node.",
    setup: "",
    moves: &[
        Button::Crash("alice").runs("crash alice at now and stay down"),
        Button::Crash("tx-1").runs(CRASH_NODE_1),
        Button::Crash("bob").runs("crash bob at now and stay down"),
        Button::Crash("carol").runs("crash carol at now and stay down"),
        Button::Crash("tx-2").runs(CRASH_NODE_1),
        Button::Crash("dave").runs("crash dave at now and stay down"),
        Button::Crash("erin").runs("crash erin at now and stay down"),
        Button::Crash("tx-3").runs(CRASH_NODE_1),
        Button::Crash("frank").runs("crash frank at now and stay down"),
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
