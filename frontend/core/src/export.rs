//! Writes a run as text, for a wiki or a bug report.
//!
//! Invariant: an export takes its rows and their labels from [`crate::diagram::sequence`], so it leaves
//! out nothing that the diagram shows.

pub mod mermaid;
#[cfg(test)]
mod tests;
pub mod transcript;
