//! Exhaustive checks of small models. All invariants hold with every rule on. Turning one rule off
//! violates exactly the invariants that the rule protects.
//!
//! All models share one test binary, so that every core stays busy until the last test finishes.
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
