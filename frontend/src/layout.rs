//! Geometry for the diagram and the timeline, in plain Rust without reactive types or the DOM.
//!
//! [`diagram`] places the nodes, [`motion`] routes the messages between them, and [`timeline`] lays
//! out the space-time diagram. They produce pixel coordinates, which the components render as SVG.

mod curve;
mod detour;
pub mod fence;
pub mod frame;
pub mod timeline;
pub mod placement;
pub mod labels;
pub mod marks;
pub mod measure;
mod message_label;
pub mod motion;
pub mod diagram;
