//! What the object adds to the crate `sql`, whose semantics `lessons/script/tests/stores` checks.

use serde::de::DeserializeSeed as _;
use serde_json::{Value as Json, json};

use super::*;
use crate::machine::scripted::restore_and_step;
use crate::object::{ObjectType, Operation};
use crate::table::Tabled;

/// Restarts from the record's rows, and handles one request.
fn send(record: &mut sql::Database, operation: &str, body: Json) -> Json {
    let request =
        Operation::find(ObjectKind::Database, operation).unwrap().deserialize(body).unwrap();
    let (reply, _) =
        restore_and_step::<Database>(record, NoRules {}, 0, Database::input(request).unwrap());
    assert!(record.to_rows().iter().all(|table| table.is_sorted()));
    assert_eq!(sql::Database::from_rows(&record.to_rows()).as_ref(), Some(&*record));
    json!(reply.unwrap())
}

fn insert(n: i64) -> Json {
    json!({"table": "t", "action": {"insert": {"rows": [[["n", {"literal": n}]]]}}})
}

fn tables(inserts: &[Json]) -> Json {
    let table =
        json!({"name": "t", "columns": [{"name": "n", "type": "integer"}], "primary_key": ["n"]});
    json!({"schema": {"tables": [table]}, "inserts": inserts})
}

/// A has inserted a row without committing, and B waits to insert the same.
fn contended() -> sql::Database {
    let mut record = sql::Database::default();
    send(&mut record, "create", tables(&[]));
    assert_eq!(send(&mut record, "begin", json!({"client": "A"}))["transaction"], 1);
    send(&mut record, "execute", json!({"client": "A", "transaction": 1, "statement": insert(1)}));
    assert_eq!(insert_as_b(&mut record), json!({"outcome": "waiting", "blocker": "A"}));
    record
}

fn insert_as_b(record: &mut sql::Database) -> Json {
    send(record, "execute", json!({"client": "B", "statement": insert(1)}))
}

#[test]
fn tables_are_created_once_with_all_of_their_rows_or_none() {
    let record = &mut sql::Database::default();
    assert_eq!(send(record, "create", tables(&[insert(1), insert(1)]))["outcome"], "failed");
    assert_eq!(send(record, "create", tables(&[insert(1)]))["outcome"], "created");
    assert_eq!(send(record, "create", tables(&[insert(2)]))["outcome"], "already");
    assert_eq!(record.rows.len(), 1);
}

#[test]
fn a_closed_connection_rolls_back_only_what_is_not_kept() {
    let record = &mut contended();
    send(record, "disconnect", json!({"client": "A", "keep": [1]}));
    send(record, "disconnect", json!({"client": "B", "keeps_waiting": true}));
    assert_eq!(*record, contended());
    send(record, "disconnect", json!({"client": "A"}));
    assert_eq!(insert_as_b(record)["outcome"], "modified");
    assert_eq!(
        send(record, "commit", json!({"client": "A", "transaction": 1}))["error"]["code"],
        "08006"
    );
}

#[test]
fn a_restart_undoes_an_open_transaction_and_fails_its_commit() {
    let record = &mut contended();
    restore_and_step::<Database>(record, NoRules {}, 0, DatabaseInput::Restart);
    assert_eq!(
        send(record, "commit", json!({"client": "A", "transaction": 1}))["error"]["code"],
        "08006"
    );
    assert_eq!((record.rows.len(), record.transactions.len()), (0, 0));
}

#[test]
fn a_statement_that_no_parser_would_make_fails_without_an_effect() {
    let record = &mut sql::Database::default();
    send(record, "create", tables(&[insert(1)]));
    let before = record.clone();
    let set = |value: Json| json!({"table": "t", "action": {"update": [["n", value]]}});
    for statement in [
        json!({"table": "u", "action": "delete"}),
        json!({"action": "delete"}),
        json!({"table": "t", "action": {"update": [["m", {"literal": 1}]]}}),
        set(json!({"literal": "text"})),
        set(json!({"parameter": 3})),
        set(json!({"column": "m"})),
        set(json!({"excluded": "n"})),
        set(json!({"apply": ["add", []]})),
        set(json!({"apply": ["multiply", [{"literal": i64::MAX}, {"literal": 2}]]})),
    ] {
        let reply = send(record, "execute", json!({"client": "A", "statement": statement}));
        assert_eq!((&reply["outcome"], &*record), (&json!("failed"), &before), "{statement}");
    }
}
