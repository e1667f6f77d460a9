//! Replays the model checker's schedules in the full simulator and checks that the results match.
#![allow(unreachable_pub, reason = "a test binary exports nothing")]

#[path = "replay/cause.rs"]
mod cause;
#[path = "../../worker/protocol/tests/simulation/draw.rs"]
mod draw;
#[path = "replay/lease.rs"]
mod lease;
#[path = "replay/playing.rs"]
mod playing;
#[path = "replay/schedules.rs"]
mod schedules;
#[path = "replay/silence.rs"]
mod silence;
#[path = "replay/transfer.rs"]
mod transfer;
