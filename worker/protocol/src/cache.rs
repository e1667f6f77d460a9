//! A cache that behaves like Redis: strings by key, which can expire or be evicted.
//!
//! Invariant: each request is atomic, and sees no key that has expired by the cache's own clock.

use serde::{Deserialize, Serialize};

use crate::fence::Column;
use crate::ids::{Label, ObjectKind, Value};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::NoRules;
use crate::sorted::SortedMap;
use crate::table::{
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};
use crate::trace::{Code, TraceKind, Verb, decided};

mod request;
#[cfg(test)]
mod tests;

pub use request::{CacheInput, CacheKey, CacheReply, DeleteKey, ExpireKey, SetKey};

/// The most keys in a cache.
pub const KEYS_MAX: usize = 64;
/// After a key, it makes the field by which a rule asks whether that key has a TTL.
const HAS_TTL: &str = ".hasTtl";

/// A key's value.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CacheEntry {
    /// The string.
    pub value: String,
    /// When it expires, by the cache's clock.
    pub expires_at_ms: Option<u64>,
}

/// The durable state. A crash keeps it, so only an expiry or an eviction loses a key.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CacheRecord {
    /// The keys. On real time, an expired one stays until the next request.
    pub entries: SortedMap<Label, CacheEntry>,
}

impl CacheRecord {
    /// When the next key expires, by the cache's clock.
    pub fn next_expiry_ms(&self) -> Option<u64> {
        self.entries.values().filter_map(|entry| entry.expires_at_ms).min()
    }

    /// A field by its name in a rule: a key, or a key and `.hasTtl`.
    pub fn field(&self, name: &str) -> Option<Column> {
        let entry = |key: &str| Some(self.entries.iter().find(|it| it.0.as_str() == key)?.1);
        match name.strip_suffix(HAS_TTL) {
            Some(key) => Some(Column::Boolean(entry(key)?.expires_at_ms.is_some())),
            None => Some(Column::Text(entry(name)?.value.clone())),
        }
    }
}

impl Tabled for CacheRecord {
    const SCHEMA: &'static [TableSchema] = &[TableSchema {
        name: "keys",
        columns: &[("key", Text), ("value", Text), ("expires_at_ms", Integer)],
    }];

    fn to_rows(&self) -> Vec<Rows> {
        let row = |(key, CacheEntry { value, expires_at_ms }): (&Label, &CacheEntry)| {
            vec![key.as_str().into(), value.as_str().into(), (*expires_at_ms).into()]
        };
        vec![self.entries.iter().map(row).collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let mut record = Self::default();
        for row in tables.first()? {
            let (key, value) = (row[0].as_text()?.try_into().ok()?, row[1].as_text()?.to_owned());
            let expires_at_ms = Some(row[2].as_u64()).filter(|at_ms| *at_ms > 0);
            record.entries.insert(key, CacheEntry { value, expires_at_ms });
        }
        (!record.entries.is_empty()).then_some(record)
    }
}

/// The cache's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Cache {
    record: CacheRecord,
}

impl Machine for Cache {
    type Record = CacheRecord;
    type Rules = NoRules;
    type Memory = ();
    type Input = CacheInput;
    type Reply = CacheReply;

    const KIND: ObjectKind = ObjectKind::Cache;
    // An alarm would wake an abandoned lab. On real time, the next request expires keys.
    const HAS_ALARM: bool = false;

    fn restore(record: Option<CacheRecord>, _: NoRules) -> Self {
        Self { record: record.unwrap_or_default() }
    }

    fn record(&self) -> &CacheRecord {
        &self.record
    }

    fn rules(&self) -> NoRules {
        NoRules {}
    }

    fn set_rules(&mut self, _: NoRules) {}

    fn tick() -> CacheInput {
        CacheInput::Tick
    }

    fn step(&mut self, now_ms: u64, input: CacheInput, effects: &mut Effects<Self>) {
        let (before, mut events) = (self.record.clone(), Vec::new());
        self.record.entries.retain(|key, entry| {
            let has_expired = entry.expires_at_ms.is_some_and(|at_ms| at_ms <= now_ms);
            events.extend(
                has_expired.then(|| TraceKind::KeyRemoved { key: key.clone(), is_eviction: false }),
            );
            !has_expired
        });
        let reply = self.handle(now_ms, input, &mut events);
        effects.extend((self.record != before).then(|| Effect::Persist(self.record.clone())));
        effects.extend(reply.map(Effect::Reply));
        effects
            .extend(events.into_iter().map(|event| Effect::Log(event, decided!("atomic_command"))));
    }

    fn next_deadline(&self) -> Option<u64> {
        self.record.next_expiry_ms()
    }
}

/// A key's next entry, or the outcome of a command that leaves it as it is.
type Change = Result<Option<CacheEntry>, Code>;

impl Cache {
    fn handle(
        &mut self,
        now_ms: u64,
        input: CacheInput,
        events: &mut Vec<TraceKind>,
    ) -> Option<CacheReply> {
        let key = input.key()?.clone();
        let old = self.record.entries.get(&key).cloned();
        let value = old.as_ref().map(|entry| entry.value.clone());
        let (operation, change): (Verb, Change) = match input {
            CacheInput::Tick => return None,
            CacheInput::Get(_) => {
                events.push(TraceKind::KeyRead { key, value: value.clone() });
                return Some(CacheReply::Value { value });
            }
            CacheInput::Evict(_) if self.record.entries.remove(&key).is_some() => {
                events.push(TraceKind::KeyRemoved { key, is_eviction: true });
                return Some(CacheReply::Applied { value: None });
            }
            CacheInput::Evict(_) => (Verb::Evict, Err(Code::Unchanged)),
            CacheInput::Set(set) => (Verb::Set, set_value(old, set, now_ms)),
            CacheInput::Delete(DeleteKey { if_equal, .. }) => {
                let matches = value.is_some() && (if_equal.is_none() || if_equal == value);
                (Verb::Del, if matches { Ok(None) } else { Err(Code::Unchanged) })
            }
            CacheInput::Increment(_) => (Verb::Incr, increment(old)),
            CacheInput::Expire(expire) => (Verb::Expire, set_ttl(old, &expire, now_ms)),
        };
        let is_full = value.is_none() && self.record.entries.len() >= KEYS_MAX;
        match change.and_then(|entry| if is_full { Err(Code::Full) } else { Ok(entry) }) {
            Ok(entry) => {
                let value = entry.as_ref().map(|entry| entry.value.clone());
                let ttl_ms = entry.as_ref().and_then(|entry| Some(entry.expires_at_ms? - now_ms));
                match entry {
                    Some(entry) => self.record.entries.insert(key.clone(), entry),
                    None => self.record.entries.remove(&key),
                };
                events.push(TraceKind::KeyChanged { operation, key, value: value.clone(), ttl_ms });
                Some(CacheReply::Applied { value })
            }
            Err(outcome) => {
                let reply = CacheReply::without_change(&outcome);
                events.push(TraceKind::KeyUnchanged { operation, outcome, key, value });
                Some(reply)
            }
        }
    }
}

/// Without a TTL of its own, it also removes the key's.
fn set_value(old: Option<CacheEntry>, set: SetKey, now_ms: u64) -> Change {
    if set.if_absent && old.is_some() {
        return Err(Code::Unchanged);
    }
    let expires_at_ms = set.ttl_ms.map(|ttl_ms| now_ms + ttl_ms.get());
    Ok(Some(CacheEntry { value: set.value, expires_at_ms }))
}

/// A missing key counts as 0, and gets no TTL.
fn increment(old: Option<CacheEntry>) -> Change {
    let old = old.unwrap_or(CacheEntry { value: "0".to_owned(), expires_at_ms: None });
    let number = old.value.parse::<i64>().ok().filter(|number| number.to_string() == old.value);
    let next = number.filter(|it| (Value::MIN..Value::MAX).contains(it)).ok_or(Code::Invalid)? + 1;
    Ok(Some(CacheEntry { value: next.to_string(), ..old }))
}

fn set_ttl(old: Option<CacheEntry>, expire: &ExpireKey, now_ms: u64) -> Change {
    let old = old.filter(|entry| !expire.if_no_ttl || entry.expires_at_ms.is_none());
    let expires_at_ms = Some(now_ms + expire.ttl_ms.get());
    Ok(Some(CacheEntry { expires_at_ms, ..old.ok_or(Code::Unchanged)? }))
}
