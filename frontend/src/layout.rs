//! Geometry for the diagram and the timeline, in plain Rust without reactive types or the DOM.
//!
//! [`grid`] places the rows of the sequence diagram in its [`columns`], [`cards`] draws the present
//! state below them, and [`timeline`] lays out the same log to scale. They produce pixel coordinates,
//! which the components render as SVG.

pub mod cards;
pub mod columns;
pub mod grid;
pub mod measure;
pub mod shape;
pub mod timeline;
