//! The protocols of Fencepost as pure state machines.
//!
//! A state machine is restored from its durable record and handles one input at a time. Given the
//! input and the current time, it returns an ordered list of effects: `Persist`, `Reply`, `Log`,
//! `Send`. Nothing here reads a clock, uses randomness, does I/O or iterates over an unordered map,
//! so the same code runs in a Durable Object, the simulator, the model checker and the browser.
//!
//! # Reading order
//!
//! 1. [`machine`] has the two types to learn first: the [`Machine`](machine::Machine) trait and its
//!    [`Effect`](machine::Effect). [`ids`] has the validated names and numbers, and [`rules`] the
//!    switches that turn each safety measure on or off.
//! 2. The protocols, one per kind of object: [`lease`] and [`fence`] first, then [`shard`],
//!    [`transaction`], [`server`], [`apiserver`], [`provider`], [`database`] and [`cache`]. [`object`]
//!    lists the kinds, with the [`Request`](object::Request) and [`Reply`](object::Reply) that they share.
//! 3. [`host`] runs one state machine, with its crashes, clock and messages, and [`control`] injects
//!    faults into it. The Worker and the simulator, [`sim`], are the two shells around a host.
//! 4. [`trace`] is the event log. [`invariant`] checks a log, and [`mistake`] and [`trial`] judge a
//!    user's own client from it.
//! 5. [`api`] has the remaining bodies of the HTTP API.
//!
//! [`json`], [`hash`] and [`sorted`] are utilities that the other crates share.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod ids;
pub mod machine;
pub mod rules;
pub mod sorted;

pub mod apiserver;
pub mod cache;
pub mod database;
pub mod fence;
pub mod lease;
pub mod object;
pub mod provider;
pub mod server;
pub mod shard;
pub mod transaction;

pub mod control;
pub mod host;
pub mod sim;

pub mod invariant;
pub mod mistake;
pub mod trace;
pub mod trial;

pub mod api;
pub mod hash;
pub mod json;

mod advice;
mod held_time;
mod idempotency;
mod loss;
mod table;
