//! Runs the protocols in the simulator, under directed and seeded faults.
#![allow(unreachable_pub, reason = "a test binary exports nothing")]

mod bank;
mod draw;
mod holder;
mod leases_and_shards;
mod network;
mod random_transfers;
mod router;
mod trials;
mod two_phase;
mod without_coordinator;
