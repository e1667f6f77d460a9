//! Decides what happens next in a lab: sessions, the running system, goals and the list of faults.

pub(crate) mod command;
pub mod faults;
pub mod goal;
pub mod job;
pub(crate) mod recipe;
pub mod recovery;
pub mod running;
pub mod session;
pub mod simulation;
pub mod stage;
mod subset;
