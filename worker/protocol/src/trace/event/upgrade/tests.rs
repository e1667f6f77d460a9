use std::assert_matches;

use serde_json::json;

use super::*;
use crate::ids::NodeId;
use crate::object::Request;
use crate::transaction::message::Message;

fn read(json: &Json) -> TraceKind {
    crate::json::from_value(json).expect("an event")
}

/// Checks that an event reads back the same if `field` is missing, as in an older log, and also if
/// its summary is reworded.
fn assert_field_or_summary_suffices(event: &TraceKind, field: &str) {
    let mut older = json!(event);
    let (parent, name) = field.rsplit_once('/').unwrap();
    older.pointer_mut(parent).unwrap().as_object_mut().unwrap().remove(name).expect(field);
    assert_eq!(read(&older), *event, "{older}");

    let mut reworded = json!(event);
    reworded["summary"] = json!("write off 7 8 · token 99 · epoch 9, version 77");
    assert_eq!(json!(read(&reworded)), reworded);
}

#[test]
fn every_message_is_read_from_its_params_or_else_its_summary() {
    // The accounts' names are words that the summaries use too.
    let votes = json!({ "ballot": "yes", "yes": { "no": "fenced" } });
    let bodies = [
        json!({ "delta": -30, "fence": 1, "decision": "commit", "answer": "applied", "vote": "yes",
            "ballot": 0, "standing": "prepared", "votes": {} }),
        json!({ "delta": 5, "fence": 12, "decision": "abort", "answer": "committed", "ballot": 18,
            "vote": { "no": "insufficient_funds" }, "under": { "lease": "pay", "token": 7 },
            "standing": "precommitted", "votes": votes }),
        json!({ "fence": 2, "decision": null, "is_lost": true, "ballot": 3,
            "votes": { "alice": { "ballot": 0, "vote": "yes" } } }),
        json!({ "fence": 2, "decision": null }),
    ];
    let kinds = ObjectKind::ALL;
    for operation in kinds.into_iter().flat_map(Message::sent_by) {
        let messages = bodies.iter().filter_map(|body| {
            let mut all = json!({ "message": operation, "leg": 0, "attempt": 1, "reason": "why",
                "transaction": "t" });
            all.as_object_mut().unwrap().extend(body.as_object().unwrap().clone());
            serde_json::from_str::<Message>(&all.to_string()).ok()
        });
        let messages: Vec<_> = messages.collect();
        assert!(messages.len() >= 2, "{operation}");
        for message in messages {
            let sent = TraceKind::MessageSent {
                to: NodeId::Lab,
                operation: message.operation().into(),
                summary: message.summary_with_epoch(),
                params: (&message).into(),
                reply_to: None,
            };
            assert_field_or_summary_suffices(&sent, "/params");
        }
    }
}

#[test]
fn requests_and_responses_are_read_from_their_fields_or_else_their_summaries() {
    let write = json!({ "lease": "orders", "token": 3, "key": "balance", "value": -5 });
    let write = Request::Write(serde_json::from_value(write).unwrap()).sent_to(NodeId::Lab);
    assert_eq!(write.request_params().unwrap().value, Some(-5));
    assert_field_or_summary_suffices(&write, "/asked");
    assert_field_or_summary_suffices(&write, "/asked/value");

    let lock = json!({ "value": "web-1-2", "ttl_ms": 1_000 });
    let lock = Request::Lock(serde_json::from_value(lock).unwrap()).sent_to(NodeId::Lab);
    assert_eq!(lock.request_params().unwrap().lock_value, "web-1-2".try_into().ok());
    assert_field_or_summary_suffices(&lock, "/asked/lock_value");

    let mut world = crate::sim::World::new(0, crate::rules::Preset::Repaired);
    let put = json!({ "name": "jobs", "spec": { "holderIdentity": "A, version 9" } });
    let put = Request::PutLease(serde_json::from_value(put).unwrap());
    let server = NodeId::try_from("apiserver/jobs".to_owned()).unwrap();
    let ticket = world.submit(&server, &crate::host::Envelope::default(), put);
    let Some(crate::sim::Answer::Reply { reply, .. }) = world.answer(ticket) else { panic!() };
    let received = reply.received_from(server);
    assert_matches!(received, TraceKind::ReplyReceived { lease_version: Some(1), .. });
    assert_field_or_summary_suffices(&received, "/lease_version");
}

fn request_params(summary: &str, asked: &Json) -> RequestParams {
    let sent = json!({ "kind": "request_sent", "to": "lease/a", "operation": "x",
        "summary": summary, "asked": asked });
    read(&sent).request_params().expect("a request").clone()
}

#[test]
fn stored_params_take_precedence_over_the_summary_even_if_empty() {
    let token = request_params("keep token 4 please", &json!({ "token": 5 })).token;
    assert_eq!(token.map(FencingToken::get), Some(5));
    assert_eq!(request_params("write off alice", &json!({})), RequestParams::default());
}

#[test]
fn request_params_are_parsed_from_the_summary() {
    let params = |summary| request_params(summary, &Json::Null);
    let write = params("write balance = 95 · token 33");
    assert_eq!(write.token.map(FencingToken::get), Some(33));
    assert_eq!(write.key.as_ref().map(Label::as_str), Some("balance"));
    let Some(Op::Add { key, amount }) = params("add a + 5").op else { panic!("an addition") };
    assert_eq!((key.as_str(), amount.get()), ("a", 5));
    let legs = params("run alice-2 -30, bob +30").legs.expect("two legs");
    assert_eq!(legs.as_slice()[0].account.as_str(), "alice-2");
    assert_eq!(params("write ledger token=3 key=balance value=5").key, write.key);
    assert_eq!(params("acquire for 2 s"), RequestParams::default());
    assert_eq!(params("run alice"), RequestParams::default());
}

#[test]
fn a_partition_is_parsed_from_the_fault_summary() {
    let set =
        read(&json!({ "kind": "faults_set", "faults": ["unreachable: * from B, once", "x"] }));
    let faults = set.faults_in_force().expect("faults");
    let [Fault { from: Some(from), message, .. }] = faults else { panic!("{faults:?}") };
    assert_eq!((from.as_str(), message.as_str()), ("B", "*"));
}
