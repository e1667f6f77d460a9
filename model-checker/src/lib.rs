//! The search for the shortest schedule that breaks two-phase commit, or a lease and its fence.
//!
//! Reading order: [`claim`] (what must hold), [`transfer`] (what is explored: the machines of the
//! Worker in a network that overtakes, loses and repeats; in its folder, the state, its steps, and
//! what was found as a script), [`explorer`] (the search, breadth first), [`replay`] (the script that
//! real objects can run), [`report`] (what the page is told). [`lease`] has the same for a lease, [`silence`] for transfers whose coordinator
//! is gone; [`world`] is what all have in common.
//!
//! Invariant: no clock, no randomness, no threads. The same plan is explored in the same
//! order everywhere, so the page counts the states that the tests pin.
//!
//! What it does not do: liveness. That something happens in the end is checked as its
//! opposite, a state from which nothing goes on.

mod cause;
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
pub use model::{Claims, World};
pub use property::Claim;
pub use report::{Plan, Report};
pub use transfer::{Action, Also, Ask, Bounds, Transfer};
