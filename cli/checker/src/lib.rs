//! Searches for a schedule of faults that makes a learner's Durable Object violate its contract.
//!
//! The crate is deterministic and does no I/O. It issues commands, and `cli/check/runtime`
//! carries them out on workerd. Suspended JavaScript cannot be copied, so the search is stateless:
//! it replays every schedule from empty storage.
//!
//! Start at `search`, which gives each `scenario` and its faults to the `scheduler`. A monitor from
//! `contract` judges the calls and responses, and `shrink` minimizes the first failure.

mod call;
mod contract;
mod fault;
mod linearizability;
mod monitor;
mod random;
mod runtime;
mod scenario;
mod scheduler;
mod search;
mod shrink;
mod time;
mod trace;
mod wasm;

#[cfg(test)]
mod tests;
