//! The front end's logic: everything that needs neither Leptos nor a browser.
//!
//! Start with [`playback`], which derives the state at a cursor from a lab's event log.
//! `docs/frontend.md` has the module layers. Run the tests with `cargo test -p frontend-core`.
#![allow(rustdoc::private_intra_doc_links, reason = "it is documented with its private items")]

// Each module imports only from those below it. Tests may import from any.
#[cfg(any(test, feature = "test-logs"))]
mod testing;

pub mod workbench;
mod workshop;
pub mod export;
mod analysis;
mod diagram;
mod engine;
pub mod kinds;
pub mod playback;
pub mod documents;
pub mod links;
pub mod wording;

// The views name a module without its folder.
pub use analysis::{explain, narration, requests, takeaway, two_runs, what_if};
pub use diagram::{layout, map, sequence};
pub use engine::{faults, goal, job, recovery, running, session, simulation, stage};
#[cfg(any(test, feature = "test-logs"))]
pub use testing::test_logs;
pub use workshop::{plan_file, stops};
