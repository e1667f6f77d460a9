//! A bounded model checker for atomic commit, and for leases with fencing tokens. It runs the
//! Worker's own state machines and finds the shortest schedule that violates an invariant.
//!
//! - [`model`] defines the traits that every model implements.
//! - [`transfer`] models two-phase commit on a network that reorders, loses and duplicates
//!   messages. [`property`] lists the properties that it checks.
//! - [`nonblocking`] models three-phase commit and Paxos Commit with an unresponsive coordinator.
//! - [`lease`] models two clients, a lease authority and a fenced resource.
//! - [`explorer`] searches a model breadth first.
//! - [`replay`] represents a counterexample as a script that runs on Durable Objects.
//! - [`challenge`] lets a learner choose the schedule, and judges their attempt and their fix.
//! - [`report`] defines the messages between the page and the Web Worker that runs the search.
//!
//! The search is deterministic: it uses no clock, randomness or threads. A model is explored in the
//! same order on every platform, so the page shows the state counts that the tests assert.
//!
//! Liveness is not checked. Termination is checked as a safety property: no deadlock is reachable.

mod cause;
pub mod challenge;
pub mod property;
pub mod explorer;
pub mod lease;
mod machine;
pub mod names;
mod hashed_arc;
pub mod replay;
pub mod report;
pub mod nonblocking;
pub mod transfer;
pub mod model;

pub use explorer::{Explorer, Progress, Verdict};
pub use model::{Model, Property};
pub use property::TransferProperty;
pub use report::{ModelChoice, Report};
pub use transfer::{Action, ClientRequest, ExtraRequest, TransferBounds, TransferModel};
