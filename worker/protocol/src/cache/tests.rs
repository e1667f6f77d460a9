//! The cache's clock and limits. `lessons/script/tests/stores` compares its commands with those of Redis.

use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::*;
use crate::machine::scripted::restore_and_step;
use crate::object::{ObjectType, Operation};

/// Restarts from the record's rows, and handles one request.
fn send(record: &mut CacheRecord, now_ms: u64, operation: &str, body: Json) -> CacheReply {
    let request = Operation::find(ObjectKind::Cache, operation).unwrap().deserialize(body).unwrap();
    let (reply, _) =
        restore_and_step::<Cache>(record, NoRules {}, now_ms, Cache::input(request).unwrap());
    assert_eq!(CacheRecord::from_rows(&record.to_rows()).unwrap_or_default(), *record);
    reply.unwrap()
}

#[test]
fn an_increment_keeps_a_ttl_and_after_the_expiry_starts_without_one() {
    let record = &mut CacheRecord::default();
    send(record, 5, "set", json!({"key": "k", "value": "7", "ttl_ms": 10}));
    send(record, 14, "incr", json!({"key": "k"}));
    assert_eq!(
        (record.field("k"), record.next_expiry_ms()),
        (Some(Column::Text("8".into())), Some(15))
    );
    send(record, 15, "incr", json!({"key": "k"}));
    assert_eq!(
        ["k", "k.hasTtl"].map(|it| record.field(it)),
        [Column::Text("1".into()), Column::Boolean(false)].map(Some)
    );
}

#[test]
fn a_full_cache_changes_its_keys_but_takes_no_other() {
    let record = &mut CacheRecord::default();
    let mut incr = |key: usize| send(record, 0, "incr", json!({"key": key.to_string()}));
    assert!((0..KEYS_MAX).chain([0]).all(|key| matches!(incr(key), CacheReply::Applied { .. })));
    assert_eq!(incr(KEYS_MAX), CacheReply::Full);
    send(record, 0, "evict", json!({"key": "0"}));
    assert_eq!(record.entries.len(), KEYS_MAX - 1);
}
