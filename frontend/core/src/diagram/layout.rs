//! Geometry for the diagram, in plain Rust without reactive types or the DOM.
//!
//! [`grid`] places the rows of the sequence diagram in its [`columns`], and words the cards
//! below them. [`picture`] draws maps and queues. They produce pixel coordinates, which
//! the components render as SVG.

pub mod columns;
pub mod grid;
pub mod measure;
mod metrics;
pub mod picture;
pub mod shape;
mod titles;
