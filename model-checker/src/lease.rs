//! A model of two clients, a lease authority and a fenced resource.
//!
//! [`model`] holds the configuration, [`client`] the clients' behavior, [`system`] the states and
//! transitions, and [`property`] the checked properties. [`schedule`] converts a counterexample to
//! a script for Durable Objects.

pub mod property;
pub mod client;
mod deposits;
pub mod model;
pub mod schedule;
pub mod system;

/// The time that one tick advances the clock, and also the lease TTL.
pub const TICK_MS: u64 = 100;
