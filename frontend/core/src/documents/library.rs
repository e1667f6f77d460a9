//! The stored documents. A version's key is `document.KIND.NAME.NUMBER`, and the key
//! `document.KIND.NAME.deleted` marks a document as deleted.

use std::collections::BTreeMap;

use super::release_0_2::WithRelease02;
use super::{DocumentId, HISTORY_BYTES_MAX, Kind, NotSaved, Storage, VERSIONS_MAX, Version};

const DELETED: &str = "deleted";

/// A document in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    pub id: DocumentId,
    pub latest: Version,
    pub n_versions: usize,
    pub is_deleted: bool,
}

pub struct Library<'a> {
    storage: WithRelease02<'a>,
    pub(super) now_ms: u64,
}

fn prefix_of(kind: Kind) -> &'static str {
    match kind {
        Kind::Scenario => "document.scenario.",
        Kind::Plan => "document.plan.",
        Kind::Stop => "document.stop.",
    }
}

pub(super) fn key_of(id: &DocumentId, last_part: impl std::fmt::Display) -> String {
    format!("{}{}.{last_part}", prefix_of(id.kind), id.name)
}

impl<'a> Library<'a> {
    pub fn new(storage: &'a dyn Storage, now_ms: u64) -> Self {
        Self { storage: WithRelease02(storage), now_ms }
    }

    /// The documents of a kind, deleted ones included, with the last one written first.
    pub fn list(&self, kind: Kind) -> Vec<Listed> {
        let mut list = Vec::new();
        for (name, numbers) in self.numbers_by_name(kind) {
            let id = DocumentId { kind, name };
            let Some(latest) = numbers.iter().find_map(|number| self.read(&id, *number)) else {
                continue;
            };
            let index = list.partition_point(|other: &Listed| other.latest.at_ms > latest.at_ms);
            let (n_versions, is_deleted) = (numbers.len(), self.is_deleted(&id));
            list.insert(index, Listed { id, latest, n_versions, is_deleted });
        }
        list
    }

    /// A document's versions, newest first.
    pub fn versions(&self, id: &DocumentId) -> Vec<Version> {
        self.numbers(id).into_iter().filter_map(|number| self.read(id, number)).collect()
    }

    pub fn latest(&self, id: &DocumentId) -> Option<Version> {
        self.numbers(id).into_iter().find_map(|number| self.read(id, number))
    }

    pub fn is_deleted(&self, id: &DocumentId) -> bool {
        self.storage.get(&key_of(id, DELETED)).is_some()
    }

    /// Moves a document to the deleted ones, with all its versions.
    pub fn delete(&self, id: &DocumentId) -> Result<(), NotSaved> {
        self.storage.set(&key_of(id, DELETED), "true")
    }

    pub fn undelete(&self, id: &DocumentId) {
        self.storage.remove(&key_of(id, DELETED));
    }

    /// Removes a document for good.
    pub fn erase(&self, id: &DocumentId) {
        for number in self.numbers(id) {
            self.storage.remove(&key_of(id, number));
        }
        self.undelete(id);
    }

    /// The ID for a new document.
    pub(super) fn unused_id(&self, kind: Kind) -> DocumentId {
        let names = self.numbers_by_name(kind).into_keys();
        let after = names.filter_map(|name| name.parse::<u64>().ok()?.checked_add(1));
        DocumentId { kind, name: after.fold(self.now_ms, u64::max).to_string() }
    }

    /// Adds a version, and then removes those beyond the limits.
    pub(super) fn append(&self, id: &DocumentId, version: &Version) -> Result<(), NotSaved> {
        let earlier = self.numbers(id);
        self.write(id, earlier.first().map_or(1, |number| number + 1), version)?;
        let mut n_bytes = version.text.len();
        for (n_newer, number) in (1..).zip(earlier) {
            n_bytes += self.read(id, number).map_or(0, |version| version.text.len());
            if n_newer >= VERSIONS_MAX || n_newer > 1 && n_bytes > HISTORY_BYTES_MAX {
                self.storage.remove(&key_of(id, number));
            }
        }
        Ok(())
    }

    pub(super) fn replace_latest(&self, id: &DocumentId, with: &Version) -> Result<(), NotSaved> {
        self.write(id, self.numbers(id).first().copied().unwrap_or(1), with)
    }

    fn read(&self, id: &DocumentId, number: u64) -> Option<Version> {
        protocol::json::from_str(&self.storage.get(&key_of(id, number))?).ok()
    }

    fn write(&self, id: &DocumentId, number: u64, version: &Version) -> Result<(), NotSaved> {
        let json = serde_json::to_string(version).map_err(|_| NotSaved)?;
        self.storage.set(&key_of(id, number), &json)
    }

    fn numbers(&self, id: &DocumentId) -> Vec<u64> {
        self.numbers_by_name(id.kind).remove(&id.name).unwrap_or_default()
    }

    /// The numbers of each document's versions, highest first.
    fn numbers_by_name(&self, kind: Kind) -> BTreeMap<String, Vec<u64>> {
        let mut all = BTreeMap::<String, Vec<u64>>::new();
        for key in self.storage.keys() {
            if let Some(rest) = key.strip_prefix(prefix_of(kind))
                && let Some((name, number)) = rest.split_once('.')
                && let Ok(number) = number.parse()
            {
                let numbers = all.entry(name.to_owned()).or_default();
                numbers.insert(numbers.partition_point(|other| *other > number), number);
            }
        }
        all
    }
}
