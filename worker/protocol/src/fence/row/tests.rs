use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::*;
use crate::fence::{FenceRecord, FenceRules, FencedResource, Guard, Store};
use crate::ids::{MAX_SAFE_INTEGER, ObjectKind};
use crate::machine::scripted::{events_of, restore_and_step};
use crate::object::{ObjectRecord, ObjectType, Operation, Reply, Request};
use crate::rules::Rules;
use crate::table::Tabled;
use crate::trace::field::{FieldValue, record_field};

fn request(operation: &str, body: Json) -> serde_json::Result<Request> {
    Operation::find(ObjectKind::Resource, operation).expect("an operation").deserialize(body)
}

/// Handles one request under opposite rules, which must make no difference to a row.
fn send(record: &mut FenceRecord, operation: &str, body: Json) -> Json {
    let input = FencedResource::input(request(operation, body).unwrap()).unwrap();
    let lax = FenceRules { guard: Guard::None, store: Store::Table, ..FenceRules::published() };
    let (before, mut other) = (record.clone(), record.clone());
    let result =
        restore_and_step::<FencedResource>(record, FenceRules::repaired(), 0, input.clone());
    assert_eq!(restore_and_step::<FencedResource>(&mut other, lax, 0, input), result);
    assert_eq!((&other, &result.1[..]), (&*record, &[][..]), "a statement takes one step");
    assert_eq!(FenceRecord::from_rows(&record.to_rows()).unwrap_or_default(), *record);
    let reply = Reply::Resource(result.0.expect("a response"));
    assert!(reply.code().is_success() || *record == before, "a rejection changes nothing");
    let json = json!(reply);
    assert_eq!(Reply::read(ObjectKind::Resource, &json.to_string()).unwrap(), reply);
    json
}

fn modify(record: &mut FenceRecord, change: Json, filters: &[(&str, &str, Json)]) -> Json {
    let filters = filters.iter().map(|(column, comparison, value)| {
        json!({"column": column, "comparison": comparison, "value": value})
    });
    send(record, "modify", json!({"change": change, "filters": Vec::from_iter(filters)}))
}

fn stocked() -> FenceRecord {
    let mut record = FenceRecord::default();
    let columns = json!({"stock": 1, "status": "open", "owner": null, "sent": false});
    assert_eq!(modify(&mut record, json!({"insert": columns}), &[])["columns"], columns);
    record
}

#[test]
fn a_row_exists_from_its_insert_to_its_delete() {
    let record = &mut FenceRecord::default();
    let missing = json!({"outcome": "selected", "columns": null});
    assert_eq!(send(record, "select", json!({})), missing);
    for change in [json!({"set": {"a": 1}}), json!({"add": {"a": 1}}), json!("delete")] {
        assert_eq!(modify(record, change, &[])["outcome"], "not_found");
    }
    assert_eq!(modify(record, json!({"insert": {}}), &[])["outcome"], "modified");
    assert_eq!(modify(record, json!({"insert": {"a": 1}}), &[])["outcome"], "exists");
    assert_eq!(send(record, "select", json!({}))["columns"], json!({}));
    let deleted = modify(record, json!("delete"), &[]);
    assert_eq!(deleted, json!({"outcome": "modified", "columns": null}));
    assert_eq!(*record, FenceRecord::default());
}

#[test]
fn a_change_returns_the_whole_row_and_leaves_no_version() {
    let record = &mut stocked();
    let added = modify(record, json!({"add": {"stock": -1, "owner": 5}}), &[]);
    let expected = json!({"stock": 0, "status": "open", "owner": null, "sent": false});
    assert_eq!(added["columns"], expected);
    modify(record, json!({"set": {"stock": 1}}), &[]);
    assert_eq!(*record, stocked());
}

#[test]
fn filters_compare_as_in_sql() {
    for (column, comparison, value, outcome) in [
        ("stock", "greater", json!(0), "modified"),
        ("stock", "less", json!(1), "unmatched"),
        ("stock", "at_most", json!(1), "modified"),
        ("status", "at_least", json!("paid"), "unmatched"),
        ("sent", "equal", json!(false), "modified"),
        ("owner", "equal", json!(null), "modified"),
        ("owner", "unequal", json!("A"), "modified"),
        ("owner", "unequal", json!(null), "unmatched"),
        ("owner", "less", json!(5), "unmatched"),
        ("owner", "at_most", json!(null), "unmatched"),
        ("stock", "greater", json!(null), "unmatched"),
        ("stock", "equal", json!("1"), "unmatched"),
        ("stock", "less", json!("1"), "invalid"),
        ("stok", "equal", json!(1), "invalid"),
    ] {
        let filters = [("stock", "equal", json!(1)), (column, comparison, value)];
        let reply = modify(&mut stocked(), json!("delete"), &filters);
        assert_eq!(reply["outcome"], outcome, "{filters:?}");
    }
}

#[test]
fn an_invalid_column_rejects_the_whole_change() {
    let never = [("stock", "equal", json!(9))];
    for (change, if_unmatched) in [
        (json!({"set": {"sent": true, "typo": 1}}), "invalid"),
        (json!({"add": {"stock": 1, "status": 1}}), "invalid"),
        (json!({"set": {"status": "é".repeat(101)}}), "invalid"),
        (json!({"add": {"stock": i64::MAX}}), "invalid"),
        (json!({"add": {"stock": MAX_SAFE_INTEGER}}), "unmatched"),
    ] {
        assert_eq!(modify(&mut stocked(), change.clone(), &[])["outcome"], "invalid", "{change}");
        assert_eq!(modify(&mut stocked(), change, &never)["outcome"], if_unmatched);
    }
}

#[test]
fn a_token_must_be_that_of_the_latest_claim() {
    let record = &mut stocked();
    let outcomes = |record: &mut FenceRecord, lease: &str, token: u64| {
        let selected = send(record, "select", json!({"lease": lease, "token": token}));
        let body = json!({"change": {"add": {"stock": 1}}, "lease": lease, "token": token});
        [selected["outcome"].clone(), send(record, "modify", body)["outcome"].clone()]
    };
    assert_eq!(outcomes(record, "jobs", 0), ["not_claimed"; 2]);
    assert_eq!(outcomes(record, "jobs", 2), ["not_claimed"; 2]);
    send(record, "claim", json!({"lease": "jobs", "token": 2}));
    assert_eq!(outcomes(record, "jobs", 1), ["fenced"; 2]);
    assert_eq!(outcomes(record, "jobs", 3), ["not_claimed"; 2]);
    assert_eq!(outcomes(record, "other", 2), ["not_claimed"; 2]);
    assert_eq!(outcomes(record, "jobs", 2), ["selected", "modified"]);
    assert_eq!(modify(record, json!("delete"), &[])["outcome"], "modified");

    let stale = request("select", json!({"lease": "jobs", "token": 1})).unwrap();
    let input = FencedResource::input(stale).unwrap();
    let events = events_of::<FencedResource>(record.clone(), FenceRules::repaired(), 0, input);
    assert_eq!(events, "row_rejected by row_fence");
}

#[test]
fn a_malformed_request_is_rejected_before_it_reaches_the_row() {
    let filter = json!({"column": "a", "comparison": "equal", "value": 1});
    let wide: SortedMap<_, _> = (0..=COLUMNS_MAX).map(|n| (format!("c{n}"), n)).collect();
    for body in [
        json!({"change": {"set": {"a": 1.5}}}),
        json!({"change": {"set": {"a": MAX_SAFE_INTEGER + 1}}}),
        json!({"change": {"set": {"a": []}}}),
        json!({"change": {"set": {"a b": 1}}}),
        json!({"change": {"set": {"a": "x".repeat(TEXT_BYTES_MAX + 1)}}}),
        json!({"change": {"insert": wide}}),
        json!({"change": {"insert": {}}, "filters": [filter]}),
        json!({"change": "delete", "filters": vec![filter; COLUMNS_MAX + 1]}),
        json!({"change": "delete", "filters": [{"column": "a", "comparison": "equal"}]}),
        json!({"change": "delete", "token": 1}),
        json!({"change": "delete", "lease": "jobs"}),
    ] {
        let parsed = request("modify", body.clone()).ok();
        assert!(parsed.is_none_or(|request| request.problem().is_some()), "{body}");
    }
}

#[test]
fn scripts_read_a_rows_columns_as_fields() {
    let record = ObjectRecord::Resource(stocked());
    let word = |text: &str| FieldValue::Word(text.to_owned());
    assert_eq!(
        ["stock", "status", "sent", "owner", "typo"].map(|name| record_field(&record, name)),
        [
            FieldValue::Number(1),
            word("open"),
            word("false"),
            FieldValue::Nothing,
            FieldValue::Nothing
        ]
    );
}
