//! What a client has read. Two objects can have a key with the same name, so it remembers both.

use protocol::ids::{Label, Name, NodeId};
use protocol::sorted::SortedMap;

use super::Client;

/// A key as a client last read it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct KeyRead {
    /// `None` if nothing was stored.
    pub(crate) value: Option<i64>,
    pub(crate) version: u64,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Reads {
    /// By resource and key.
    pub(super) all: SortedMap<(Name, Label), KeyRead>,
    /// The latest read of each key's name, which a script writes as `A.balance`.
    pub(super) latest: SortedMap<Label, KeyRead>,
}

impl Client {
    /// The client's last read of `key` from `resource`.
    pub(crate) fn read_of(&self, resource: &Name, key: &Label) -> Option<KeyRead> {
        self.reads.all.get(&(resource.clone(), key.clone())).copied()
    }

    /// The client's last read of a key with this name, from any resource.
    pub(crate) fn latest_read(&self, key: &Label) -> Option<KeyRead> {
        self.reads.latest.get(key).copied()
    }

    pub(super) fn record_read(&mut self, resource: &NodeId, key: &Label, read: KeyRead) {
        if let NodeId::Object(_, resource) = resource {
            self.reads.all.insert((resource.clone(), key.clone()), read);
            self.reads.latest.insert(key.clone(), read);
        }
    }
}
