//! Turns a log into the sequence diagram, the maps and the queues: first their contents, and then
//! their geometry.

pub mod layout;
pub mod map;
pub(crate) mod queue;
pub mod sequence;
