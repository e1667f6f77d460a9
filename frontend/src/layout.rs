//! Geometry of the two pictures, in plain Rust: no reactive types, no DOM.
//!
//! [`lanes`] is the space-time diagram, [`stage`] and [`motion`] are the stage. All of them
//! give pixels; the components turn pixels into SVG.

mod curve;
mod detour;
pub mod fence;
pub mod frame;
pub mod timeline;
pub mod placement;
pub mod labels;
pub mod measure;
mod message_label;
pub mod motion;
pub mod diagram;
