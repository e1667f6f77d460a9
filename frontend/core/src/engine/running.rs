//! The two systems that run by themselves on the home page and in the sandbox.
//!
//! | Type | Job |
//! |---|---|
//! | [`System`] | The state after some [`Move`]s. It proposes the next one, and reaches a verdict. |
//! | [`Run`] | Performs moves as script commands in a live or simulated lab, and keeps their [`Record`] |
//! | [`Player`] | Turns the learner's presses into moves, and decides when the run stops |
//! | [`SystemView`] | Everything that the page shows beside the diagram |
//! | [`Suggestion`] | A repair or a fix that has worked in the simulator |
//! | [`Topic`] | A tab, with its dare and its sample round |
//! | [`Entry`] | A cell of the sandbox's table, or an outcome to find |
//!
//! Invariant: the moves alone decide the outcome. Locks run on held time, which only a move skips, and
//! a vote timeout is a move too.

mod conditions;
mod deposits;
mod design;
mod fault;
mod findings;
mod function;
mod guarantee;
mod model;
mod moves;
pub mod pause;
mod plan;
mod player;
mod record;
mod run;
pub mod scene;
mod settings;
mod suggestion;
mod system;
mod table;
#[cfg(test)]
mod tests;
mod topic;
mod transfers;

pub use design::{Design, Guard};
pub use fault::Fault;
pub use moves::{Actor, Gap, Move};
pub use player::{Player, Press};
pub use record::Record;
pub use run::Run;
pub use scene::SystemView;
pub use settings::Settings;
pub use suggestion::Suggestion;
pub use system::System;
pub use table::{Entry, Outcome, Tried};
pub use topic::Topic;
