//! The protocols of Fencepost as pure state machines.
//!
//! A state machine is restored from its durable record and handles one input at a time. Given the
//! input and the current time, it returns an ordered list of effects: `Persist`, `Reply`, `Log`,
//! `Send`. Nothing here reads a clock, uses randomness, does I/O or iterates over an unordered map,
//! so the same code runs in a Durable Object, the simulator, the model checker and the browser.
//!
//! Reading order: [`ids`] and [`event`] for the shared types, and [`machine`] for the interface.
//! Then the protocols: [`lease`], [`fence`], [`shard`], [`server`], [`apiserver`] and
//! [`transaction`]. Then [`host`] (rules, crashes, clock, messages and event log), [`sim`] and
//! [`invariant`].
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod json;
pub mod hash;
pub mod ids;
pub mod event;
pub mod machine;
pub mod rules;
pub mod table;
pub mod idempotency;
mod loss;
pub mod lease;
pub mod fence;
pub mod shard;
pub mod server;
pub mod apiserver;
pub mod transaction;
pub mod control;
pub mod host;
pub mod object;
pub mod advice;
pub mod trace;
pub mod held_time;
pub mod sim;
pub mod invariant;
pub mod mistake;
pub mod trial;
pub mod api;
