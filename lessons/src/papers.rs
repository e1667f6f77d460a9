//! The two papers: their claims, the failures that test them, and where to read both.

pub mod case;
pub mod citation;
pub mod claim;
