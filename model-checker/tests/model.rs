//! Small worlds, every schedule explored: with every rule on nothing breaks, and with one off
//! exactly what that rule is there for.
//!
//! One binary, not one for each world: the tests share the cores until the last of them ends.
#![allow(unreachable_pub, reason = "a test binary exports nothing")]

#[path = "model/checker.rs"]
mod checker;
#[path = "model/fence.rs"]
mod fence;
#[path = "model/lease.rs"]
mod lease;
#[path = "model/silence.rs"]
mod silence;
#[path = "model/two_phase.rs"]
mod two_phase;
#[path = "model/verdicts.rs"]
mod verdicts;
