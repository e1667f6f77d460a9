//! The front end's logic: everything that needs neither Leptos nor a browser.
//!
//! **This crate is internal.** Its items are public only for the `frontend` crate, and can change
//! in any release.
//!
//! Start with [`playback`], which derives the state at a cursor from a lab's event log.
//! `docs/frontend.md` has the module layers. Run the tests with `cargo test -p frontend-core`.
#![allow(rustdoc::private_intra_doc_links, reason = "it is documented with its private items")]

mod command;
pub mod explain;
pub mod faults;
#[cfg(test)]
mod fidelity;
pub mod goal;
pub mod kinds;
pub mod layout;
pub mod links;
pub mod map;
pub mod narration;
pub mod playback;
pub mod program;
mod queue;
mod recipe;
pub mod recovery;
pub mod requests;
pub mod running;
pub mod sequence;
pub mod session;
pub mod simulation;
pub mod stage;
mod subset;
#[cfg(test)]
mod stalls;
#[cfg(test)]
mod golden;
#[cfg(any(test, feature = "test-logs"))]
pub mod test_logs;
pub mod takeaway;
pub mod two_runs;
pub mod what_if;
pub mod wording;
