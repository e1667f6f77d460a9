//! The history of one key, as a tree of updates.
//!
//! An update's parent is the value that its client had last read or written when it sent the write,
//! so a value contains exactly the updates of its ancestors. Numbers are indexes of events, and an
//! update is identified by the event that first applied it.

use crate::ids::{Label, NodeId};
use crate::sorted::SortedMap;

/// What an applied write was computed from, and what it did to its key's earlier updates.
///
/// Each number is the index of an event among those observed, starting at 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Lineage {
    /// The first event of the write's request.
    pub(super) sent: usize,
    /// The write's own event or, for a retry or a duplicate, that of the copy that arrived first.
    pub(super) update: usize,
    /// The update that it was computed from. Without a `basis`, the update that it replaced.
    pub(super) parent: Option<usize>,
    /// The read, or the client's own write, that it was computed from.
    pub(super) basis: Option<usize>,
    /// The updates that only the old value contains, oldest first.
    pub(super) erased: Vec<usize>,
    /// The updates that only the new value contains, oldest first.
    pub(super) added: Vec<usize>,
}

/// What all copies of a write have in common.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Write {
    pub(super) client: Option<NodeId>,
    pub(super) value: i64,
    pub(super) write_id: Option<Label>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Read {
    index: usize,
    update: Option<usize>,
    version: u64,
}

/// How a client came to know a value.
#[derive(Clone, Debug)]
enum Source {
    Read(Read),
    OwnWrite(Write, usize),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Register {
    /// The update whose value is stored.
    head: Option<usize>,
    parents: SortedMap<usize, Option<usize>>,
    /// Each update by its parent and its contents.
    updates: SortedMap<(Option<usize>, Write), usize>,
    /// Each client's reads by when it received them, and its applied writes by when it sent them.
    known: SortedMap<NodeId, SortedMap<usize, Source>>,
    /// The recovered writes by version. A client can read one before it is logged.
    recovered: SortedMap<u64, usize>,
}

impl Register {
    pub(super) fn read(&self, index: usize, version: u64) -> Read {
        Read { index, update: self.head, version }
    }

    /// Records that `client` received the response to `read` at the event `index`.
    pub(super) fn learn(&mut self, client: NodeId, index: usize, read: Read) {
        self.known.entry(client).or_default().insert(index, Source::Read(read));
    }

    pub(super) fn mark_recovered(&mut self, version: u64, update: usize) {
        self.recovered.insert(version, update);
    }

    /// Applies a write that was sent at the event `sent`, and stored at the event `index`.
    pub(super) fn apply(&mut self, write: Write, sent: usize, index: usize) -> Lineage {
        let known = write.client.as_ref().and_then(|client| self.known.get(client));
        let (parent, basis) = match known.and_then(|known| known.floor(&sent)) {
            Some((_, Source::Read(read))) => {
                let recovered = self.recovered.get(&read.version).filter(|at| **at > read.index);
                (recovered.copied().or(read.update), Some(read.index))
            }
            // A retry has the parent of its first attempt, and is therefore the same update.
            Some((_, Source::OwnWrite(previous, update))) if *previous == write => {
                (self.parents[update], Some(*update))
            }
            Some((_, Source::OwnWrite(_, update))) => (Some(*update), Some(*update)),
            None => (self.head, None),
        };
        let update = *self.updates.entry((parent, write.clone())).or_insert(index);
        self.parents.insert(update, parent);
        if let Some(client) = write.client.clone() {
            self.known.entry(client).or_default().insert(sent, Source::OwnWrite(write, update));
        }
        let replaced = self.head.replace(update);
        let erased = self.difference(replaced, self.head);
        Lineage { sent, update, parent, basis, erased, added: self.difference(self.head, replaced) }
    }

    /// The updates that the value of `own` contains, and that of `other` does not.
    fn difference(&self, mut own: Option<usize>, mut other: Option<usize>) -> Vec<usize> {
        let mut updates = Vec::new();
        while let Some(later) = own.max(other).filter(|_| own != other) {
            if own > other {
                updates.push(later);
                own = self.parents[&later];
            } else {
                other = self.parents[&later];
            }
        }
        updates.reverse();
        updates
    }
}
