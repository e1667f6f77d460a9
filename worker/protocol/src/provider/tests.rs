use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::*;
use crate::machine::scripted::{events_of, restore_and_step};
use crate::object::{ObjectType, Operation, Reply};
use crate::table::Tabled;

fn input(operation: &str, body: Json) -> ProviderInput {
    let operation = Operation::find(ObjectKind::Provider, operation).expect("an operation");
    Provider::input(operation.deserialize(body).expect("a body")).expect("an input")
}

/// Restarts from the record, and handles one request.
fn send(record: &mut ProviderRecord, now_ms: u64, operation: &str, body: Json) -> ProviderReply {
    let input = input(operation, body);
    let (reply, _) = restore_and_step::<Provider>(record, NoRules {}, now_ms, input);
    let rows = record.to_rows();
    assert!(rows.iter().all(|table| table.is_sorted()), "{rows:?}");
    assert_eq!(ProviderRecord::from_rows(&rows).unwrap_or_default(), *record);
    reply.expect("a response")
}

fn charge(key: &str, amount: i64) -> Json {
    json!({"action": "charge", "amount": amount, "idempotency_key": key})
}

#[test]
fn a_call_without_a_key_has_an_effect_every_time() {
    let record = &mut ProviderRecord::default();
    for count in 1..=2 {
        for body in [json!({"action": "email"}), json!({"action": "charge", "amount": 49})] {
            assert_eq!(send(record, 0, "call", body), ProviderReply::Applied { count });
        }
    }
    let fields = ["charged", "charges", "email", "refund"].map(|name| record.field(name));
    assert_eq!(fields, [98, 2, 2, 0]);
    assert_eq!(send(record, 0, "count", json!({"action": "email"})).value(), Some(2));
    assert_eq!(record.next_expiry_ms(), None);
}

#[test]
fn a_key_replays_the_first_result_until_a_day_after_its_first_use() {
    use ProviderReply::*;
    let record = &mut ProviderRecord::default();
    assert_eq!(send(record, 5, "call", charge("k", 49)), Applied { count: 1 });
    assert_eq!(send(record, 9, "call", charge("a", 49)), Applied { count: 2 });
    assert_eq!(send(record, 9, "call", charge("k", 50)), Conflict);
    assert_eq!(send(record, KEY_TTL_MS + 4, "call", charge("k", 49)), Duplicate { count: 1 });
    assert_eq!(record.next_expiry_ms(), Some(KEY_TTL_MS + 5));
    let retry = input("call", charge("k", 49));
    assert_eq!(
        events_of::<Provider>(record.clone(), NoRules {}, KEY_TTL_MS + 5, retry),
        "key_forgotten by keys_expire, effect_performed by once_per_key"
    );
    assert_eq!(send(record, KEY_TTL_MS + 5, "call", charge("k", 49)), Applied { count: 3 });
}

#[test]
fn a_draft_has_its_effect_once_however_late_it_is_confirmed_again() {
    use ProviderReply::*;
    let record = &mut ProviderRecord::default();
    for id in 1..=2 {
        let created = send(record, 0, "create", json!({"action": "charge", "amount": 49}));
        assert_eq!(created.value(), Some(id));
        assert!(Reply::Provider(created).code().is_success());
    }
    assert_eq!(record.field("charged"), 0);
    assert_eq!(send(record, 0, "confirm", json!({"draft": 2})), Applied { count: 1 });
    assert_eq!(
        send(record, 9 * KEY_TTL_MS, "confirm", json!({"draft": 2})),
        Duplicate { count: 1 }
    );
    for draft in [0, 3, 1_u64 << 32 | 1] {
        assert_eq!(send(record, 0, "confirm", json!({"draft": draft})), Unknown);
    }
    assert_eq!(record.field("charged"), 49);
}

#[test]
fn a_request_beyond_a_limit_changes_nothing() {
    type Body = fn(usize) -> Json;
    let cases: [(&str, usize, &str, Body); 3] = [
        ("keys", KEYS_MAX, "call", |n| charge(&format!("k{n}"), 1)),
        ("drafts", DRAFTS_MAX, "create", |_| json!({"action": "charge"})),
        ("actions", ACTIONS_MAX, "call", |n| json!({"action": format!("a{n}")})),
    ];
    for (limit, max, operation, body) in cases {
        let record = &mut ProviderRecord::default();
        for n in 0..max {
            assert!(Reply::Provider(send(record, 0, operation, body(n))).code().is_success());
        }
        let before = record.clone();
        assert_eq!(send(record, 0, operation, body(max)), full(limit, max));
        assert_eq!(*record, before);
    }
}

fn status(record: &mut ProviderRecord, now_ms: u64, draft: u64) -> &'static str {
    match send(record, now_ms, "retrieve", json!({"draft": draft})) {
        ProviderReply::Retrieved { status } => status.as_str(),
        other => other.into(),
    }
}

#[test]
fn a_processing_draft_rejects_confirmations_until_it_settles() {
    use ProviderReply::*;
    for (settlement, settled, charged, retried) in [
        ("succeeds", "succeeded", 49, Duplicate { count: 1 }),
        ("fails", "requires_confirmation", 0, Applied { count: 1 }),
    ] {
        let record = &mut ProviderRecord::default();
        assert_eq!(status(record, 0, 1), "unknown");
        send(record, 0, "create", json!({"action": "charge", "amount": 49}));
        assert_eq!(status(record, 0, 1), "requires_confirmation");
        let (slow, plain) = (json!({"draft": 1, "settlement": settlement}), json!({"draft": 1}));
        assert_eq!(send(record, 5, "confirm", slow.clone()), Processing);
        assert_eq!(send(record, 9, "confirm", slow.clone()), InProgress);
        assert_eq!(send(record, 9, "confirm", plain.clone()), InProgress);
        let due_ms = PROCESSING_MS + 5;
        assert_eq!((record.next_settlement_ms(), record.next_expiry_ms()), (Some(due_ms), None));
        assert_eq!((status(record, due_ms - 1, 1), record.field("charged")), ("processing", 0));
        assert_eq!((status(record, due_ms, 1), record.field("charged")), (settled, charged));
        assert_eq!(send(record, due_ms, "confirm", plain), retried);
        assert_eq!(send(record, due_ms, "confirm", slow), Duplicate { count: 1 });
        assert_eq!((record.field("charged"), record.next_settlement_ms()), (49, None));
    }
}

#[test]
fn a_late_tick_settles_drafts_in_the_order_of_their_deadlines() {
    let record = &mut ProviderRecord::default();
    for _ in 0..3 {
        send(record, 0, "create", json!({"action": "charge"}));
    }
    for (now_ms, draft, settlement) in [(1, 3, "succeeds"), (2, 2, "fails"), (3, 1, "succeeds")] {
        send(record, now_ms, "confirm", json!({"draft": draft, "settlement": settlement}));
    }
    let provider = Provider::restore(Some(record.clone()), NoRules {});
    assert_eq!(provider.next_deadline(), Some(PROCESSING_MS + 1));
    assert_eq!(
        events_of::<Provider>(record.clone(), NoRules {}, KEY_TTL_MS, ProviderInput::Tick),
        "effect_performed by settlement, draft_failed by settlement, effect_performed by settlement"
    );
    restore_and_step::<Provider>(record, NoRules {}, KEY_TTL_MS, ProviderInput::Tick);
    assert_eq!(Vec::from_iter(record.drafts.iter().map(|it| it.count)), [Some(2), None, Some(1)]);
}
