//! Two clients, a lease and a resource behind its fence, as a state space.
//!
//! [`contest`] is what the page asks for, [`client`] what the clients do, [`system`] the state and
//! its steps, [`schedule`] what was found, as a script for real objects.

pub mod property;
pub mod client;
pub mod model;
pub mod schedule;
pub mod system;

/// How far one action moves the time; a lease lasts as long.
pub const TICK_MS: u64 = 100;
