//! Exhaustive checks of small models. All invariants hold with every rule on. Turning one rule off
//! violates exactly the invariants that the rule protects.
//!
//! The challenges and the replays share this test binary, so that every core stays busy to the end.
#![allow(unreachable_pub, reason = "a test binary exports nothing")]

mod challenge;
mod checker;
#[path = "../../../worker/protocol/tests/simulation/draw.rs"]
mod draw;
mod fence;
mod lease;
mod peer;
mod replay;
mod shard;
mod nonblocking;
mod two_phase;
mod verdicts;
