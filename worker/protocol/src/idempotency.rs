//! Stores the result for each idempotency key for the lifetime of the lab.
//!
//! Records are attached to events and responses, so they hold only recent entries. Older entries
//! move to an archive table, from which the shell loads the one that an input may need: see
//! [`Machine::archive_key`](crate::machine::Machine::archive_key).

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value as Json;

use crate::ids::Name;
use crate::sorted::SortedMap;

/// The maximum number of idempotency keys per object. New keys are then rejected; existing keys
/// still work.
pub const IDS_MAX: u64 = 100_000;

/// For each recent idempotency key, the request's fields that its entry in the record omits. They
/// distinguish a retry from a reused key. Entries from earlier releases have no fingerprint.
pub type Fingerprints = SortedMap<String, String>;

/// The field that holds an archived entry's fingerprint.
const FINGERPRINT: &str = "fingerprint";

/// A stored result that can be looked up by key.
pub(crate) trait StoredResult: Clone + Serialize + DeserializeOwned {
    /// The lookup key; `None` if the request had no ID.
    fn key(&self) -> Option<String>;
}

/// Moves entries between a list in the record and the archive.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ResultArchive<T> {
    fetched: Option<T>,
    fetched_fingerprint: Option<String>,
    evicted: Vec<T>,
    pub(crate) fingerprints: Fingerprints,
}

impl<T> Default for ResultArchive<T> {
    fn default() -> Self {
        Self {
            fetched: None,
            fetched_fingerprint: None,
            evicted: Vec::new(),
            fingerprints: Fingerprints::new(),
        }
    }
}

impl<T: StoredResult> ResultArchive<T> {
    /// Finds `key` among the recent entries or the entry loaded from the archive.
    pub(crate) fn find<'a>(&'a self, recent: &'a [T], key: &str) -> Option<&'a T> {
        let mut all = recent.iter().rev().chain(&self.fetched);
        all.find(|entry| entry.key().as_deref() == Some(key))
    }

    /// The fingerprint of the request that first used `key`.
    pub(crate) fn fingerprint(&self, key: &str) -> Option<&str> {
        let archived = || self.find(&[], key).and(self.fetched_fingerprint.as_ref());
        self.fingerprints.get(key).or_else(archived).map(String::as_str)
    }

    /// Adds an entry to the record, and archives the oldest if there are more than `capacity`.
    pub(crate) fn add(&mut self, recent: &mut Vec<T>, entry: T, capacity: usize) {
        recent.push(entry);
        if recent.len() > capacity {
            self.evicted.push(recent.remove(0));
        }
    }

    /// Replaces the record's single entry and archives the previous one.
    pub(crate) fn replace(&mut self, recent: &mut Option<T>, entry: T) {
        self.evicted.extend(recent.replace(entry));
    }

    /// Returns `key` if it needs an archive lookup: the record is full and does not contain it.
    pub(crate) fn missing(&self, recent: &[T], key: String, capacity: usize) -> Option<String> {
        (recent.len() >= capacity && self.find(recent, &key).is_none()).then_some(key)
    }

    /// Loads an archived entry. It stays loaded, because a duplicate of the input may follow.
    pub(crate) fn load_archived(&mut self, entry: &str) {
        // An unreadable entry has another type or comes from another release. Treat it as absent.
        self.fetched = serde_json::from_str(entry).ok();
        let fields: Json = serde_json::from_str(entry).unwrap_or_default();
        self.fetched_fingerprint = fields[FINGERPRINT].as_str().map(str::to_owned);
    }

    /// Ends a step and returns the entries to archive, with their keys.
    pub(crate) fn take_evicted(&mut self) -> Vec<(String, String)> {
        let mut archived = Vec::new();
        for entry in std::mem::take(&mut self.evicted) {
            let Some(key) = entry.key() else { continue };
            self.fetched.take_if(|fetched| fetched.key().as_ref() == Some(&key));
            let mut fields = serde_json::to_value(&entry).expect("map keys are strings");
            if let Some(fingerprint) = self.fingerprints.remove(&key) {
                fields[FINGERPRINT] = fingerprint.into();
            }
            archived.push((key, fields.to_string()));
        }
        archived
    }
}

/// Moves entries between a map in the record and the archive. An archived entry is restored for the
/// step that needs it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct MapArchive<T> {
    fetched: Option<(Name, T)>,
    evicted: Vec<(String, String)>,
}

impl<T> Default for MapArchive<T> {
    fn default() -> Self {
        Self { fetched: None, evicted: Vec::new() }
    }
}

impl<T: Clone + PartialEq + Serialize + DeserializeOwned> MapArchive<T> {
    /// The archive key to look up, unless the entry is in the record or already loaded.
    pub(crate) fn missing(&self, recent: &SortedMap<Name, T>, name: &Name) -> Option<String> {
        let is_fetched = self.fetched.as_ref().is_some_and(|(fetched, _)| fetched == name);
        (!is_fetched && !recent.contains_key(name)).then(|| name.to_string())
    }

    /// Loads an archived entry.
    pub(crate) fn load_archived(&mut self, entry: &str) {
        self.fetched = serde_json::from_str(entry).ok();
    }

    /// Begins a step by restoring the loaded entry to the record.
    pub(crate) fn restore_fetched(&self, recent: &mut SortedMap<Name, T>) {
        if let Some((name, entry)) = &self.fetched {
            recent.entry(name.clone()).or_insert_with(|| entry.clone());
        }
    }

    /// Ends a step by evicting the loaded entry, then the oldest entries until `capacity` remain.
    /// Entries without an age are never evicted.
    pub(crate) fn evict_excess(
        &mut self,
        recent: &mut SortedMap<Name, T>,
        capacity: usize,
        age: impl Fn(&T) -> Option<u64>,
    ) {
        if let Some((name, before)) = self.fetched.take()
            && recent.get(&name).is_some_and(|entry| age(entry).is_some())
            && let Some(entry) = recent.remove(&name)
        {
            if entry != before {
                self.evict(&name, &entry);
            }
            // Keep the entry loaded, because a duplicate of the input may follow immediately.
            self.fetched = Some((name, entry));
        }
        loop {
            let ages = recent.iter().filter_map(|(name, entry)| Some((age(entry)?, name)));
            let Some((_, oldest)) = ages.clone().min().filter(|_| ages.count() > capacity) else {
                return;
            };
            let oldest = oldest.clone();
            if let Some(entry) = recent.remove(&oldest) {
                self.evict(&oldest, &entry);
            }
        }
    }

    fn evict(&mut self, name: &Name, entry: &T) {
        let text = serde_json::to_string(&(name, entry)).expect("map keys are strings");
        self.evicted.push((name.to_string(), text));
    }

    /// Returns the entries to archive, with their keys.
    pub(crate) fn take_evicted(&mut self) -> Vec<(String, String)> {
        std::mem::take(&mut self.evicted)
    }
}
