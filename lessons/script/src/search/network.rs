//! The sets of requests that the network holds.
//!
//! Any of them can arrive next, and an object can't tell who sent one. So a set has neither an order
//! nor senders, and runs that differ only in those share their states.

use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

use super::objects::{Id, id};

/// Each set is sorted, and can have a request twice. The first is empty.
pub(super) struct Network(IndexSet<Vec<Id>, FxBuildHasher>);

impl Network {
    pub(super) fn new() -> Self {
        Self(IndexSet::from_iter([Vec::new()]))
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn held(&self, set: Id) -> &[Id] {
        &self.0[set as usize]
    }

    pub(super) fn add(&mut self, mut requests: Vec<Id>) -> Id {
        requests.sort_unstable();
        id(self.0.insert_full(requests).0)
    }
}
