//! Checks the challenges against the model checker, the simulator and their own text.
#![allow(unreachable_pub, reason = "a test binary exports nothing")]

#[path = "challenge/attempts.rs"]
mod attempts;
#[path = "../../worker/protocol/tests/simulation/draw.rs"]
#[allow(dead_code, reason = "shared with other test binaries")]
mod draw;
#[path = "challenge/links.rs"]
mod links;
#[path = "challenge/misses.rs"]
mod misses;
#[path = "challenge/random.rs"]
mod random;
#[path = "challenge/support.rs"]
mod support;
#[path = "challenge/tells.rs"]
mod tells;
#[path = "challenge/text.rs"]
mod text;
#[path = "challenge/verdicts.rs"]
mod verdicts;
