//! A map and a set that keep their entries in one sorted vector.
//!
//! They iterate and serialize as `BTreeMap` and `BTreeSet` do. But each instance of a B-tree adds about
//! 6 kB of wasm, and a page would have fifty. A vector is also cheaper to clone, which a search does for
//! every state. An insertion moves the later entries, which is quick up to the size of a lab's log.

mod map;
mod set;
#[cfg(test)]
mod tests;

pub use map::{Entry, SortedMap};
pub use set::SortedSet;
