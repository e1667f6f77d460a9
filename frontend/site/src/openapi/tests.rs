use std::collections::BTreeSet;

use protocol::control::{
    Alarm, AlarmAction, Clock, Control, ControlKind, Crash, Delivery, Fault, FaultAction,
    OutboxAction,
};
use protocol::ids::{NodeId, ObjectKind, OffsetMs};
use protocol::object::Operation;
use protocol::rules::Preset;
use protocol::trace::{CrashPoint, DeliveryMode};
use protocol::transaction::message::Message;
use serde::de::DeserializeSeed as _;

use super::*;

#[test]
fn every_schema_reference_resolves() {
    let document = document();
    let text = document.to_string();
    let names =
        text.split("\"#/components/schemas/").skip(1).filter_map(|rest| rest.split('"').next());
    for name in names {
        assert!(document["components"]["schemas"][name].is_object(), "{name}");
    }
}

/// An event and its kind share one JSON object, so a field of one would hide the other's.
#[test]
fn no_event_hides_a_field_of_the_envelope() {
    let document = document();
    let event = &document["components"]["schemas"]["TraceEvent"];
    let envelope: Vec<&String> = event["properties"].as_object().expect("fields").keys().collect();
    let kinds = event["oneOf"].as_array().expect("kinds");
    assert!(envelope.len() >= 8 && kinds.len() > 60, "{} {}", envelope.len(), kinds.len());
    for kind in kinds {
        let fields = kind["properties"].as_object().expect("fields");
        for name in fields.keys().filter(|name| *name != "kind") {
            assert!(!envelope.contains(&name), "`{name}` is in the envelope too: {kind}");
        }
    }
}

#[test]
fn every_operation_has_a_unique_id_and_an_example() {
    let document = document();
    let paths = document["paths"].as_object().expect("paths");
    let operations: Vec<&Json> =
        paths.values().flat_map(|path| path.as_object().expect("methods").values()).collect();
    assert_eq!(operations.len(), 110);
    let mut ids: Vec<_> = operations.iter().map(|op| op["operationId"].as_str()).collect();
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), operations.len());
    for operation in operations {
        assert!(
            operation["x-codeSamples"][0]["source"].as_str().expect("curl").starts_with("curl")
        );
    }
}

#[test]
fn example_bodies_are_valid_requests() {
    let document = document();
    let example = |path: &str| {
        let path = format!("/api/labs/{{lab}}/{path}");
        document["paths"][&path]["post"]["requestBody"]["content"]["application/json"]["example"]
            .clone()
    };
    for operation in Operation::ALL {
        let path = format!("{}/{{name}}/{}", operation.kind().plural(), operation.as_str());
        let request = operation.deserialize(example(&path)).expect(&path);
        assert_eq!(request.problem(), None, "{path}");
    }
    // A large `local_seq` would make the lab skip later events from a client that ran the example.
    assert_eq!(example("events")["events"][0]["local_seq"], 1);
}

/// The documented routes must match the requests that the front end and the smoke test send.
#[test]
fn documented_controls_match_the_requests_that_clients_send() {
    let paths = document()["paths"].clone();
    let orders = NodeId::try_from("lease/orders".to_owned()).expect("a valid node");
    let sent = |control: &Control| {
        let call = control.to_call(&orders).expect("JSON");
        let path = call.path.replace("lease/orders", "{kind}/{name}").replace("/7/", "/{id}/");
        let documented = &paths[format!("/api/labs/{{lab}}{path}")][call.method.to_lowercase()];
        assert!(documented.is_object(), "{} {}", call.method, call.path);
        let example = &documented["requestBody"]["content"]["application/json"]["example"];
        (call.body, example.clone())
    };
    for control in [
        Control::Rules(Preset::Published.into()),
        Control::Crash(Crash::new(CrashPoint::Now, false)),
        Control::Restart,
        Control::Clock(Clock { offset_ms: OffsetMs::try_from(5).expect("an offset") }),
        Control::Faults(vec![Fault::new(FaultAction::Drop, "acquire")]),
        Control::AddFault(Fault::new(FaultAction::Unreachable, "acquire")),
        Control::Alarm(Alarm { action: AlarmAction::Fire }),
    ] {
        let (body, example) = sent(&control);
        let call = control.to_call(&orders).expect("JSON");
        let kind = call.path.rsplit('/').next().and_then(ControlKind::find).expect("a known word");
        let parsed = kind.deserialize(&mut serde_json::Deserializer::from_str(&body));
        assert_eq!(parsed.expect("a body that can be read"), control);
        let example = kind.deserialize(example).expect("an example that can be read");
        assert_eq!(example.problem(ObjectKind::Lease), None, "{example:?}");
    }
    sent(&Control::Delivery(Delivery { mode: DeliveryMode::Manual }));
    for action in [OutboxAction::Deliver, OutboxAction::Drop, OutboxAction::Duplicate] {
        sent(&Control::Outbox { id: 7, action });
    }
}

#[test]
fn ranges_and_patterns_match_the_rust_types() {
    let schemas = document()["components"]["schemas"].clone();
    let delay = &schemas["Fault"]["properties"]["delay_ms"];
    assert_eq!(delay["maximum"], Fault::DELAY_MAX_MS, "{delay}");
    assert_eq!(schemas["TtlMs"]["minimum"], 100);
    assert_eq!(schemas["TtlMs"]["maximum"], 3_600_000);
    assert_eq!(schemas["Name"]["pattern"], r"^(?!\.{1,2}$)[a-z0-9._-]{1,64}$");
    assert_eq!(schemas["VoteWithinMs"]["minimum"], 100);
    assert_eq!(schemas["VoteWithinMs"]["maximum"], 600_000);
    let legs = &schemas["Legs"];
    assert_eq!((&legs["minItems"], &legs["maxItems"]), (&json!(2), &json!(16)), "{legs}");
    for reason in [&schemas["Reason"], &schemas["ForceRelease"]["properties"]["reason"]] {
        let length = (&reason["minLength"], &reason["maxLength"]);
        assert_eq!(length, (&json!(1), &json!(200)), "{reason}");
    }
}

#[test]
fn actions_use_post_and_settings_use_put() {
    let paths = document()["paths"].clone();
    let methods = |segment: &str| {
        let path = format!("/api/labs/{{lab}}/objects/{{kind}}/{{name}}/{segment}");
        paths[&path].as_object().expect("a path").keys().cloned().collect::<Vec<_>>()
    };
    for segment in ["crash", "restart", "alarm", "fault"] {
        assert_eq!(methods(segment), ["post"], "{segment}");
    }
    for segment in ["rules", "clock", "faults"] {
        assert_eq!(methods(segment), ["put"], "{segment}");
    }
}

#[test]
fn the_websocket_is_documented_as_an_upgrade() {
    let socket = document()["paths"]["/api/labs/{lab}/socket"]["get"].clone();
    assert!(socket["responses"]["101"].is_object() && socket["responses"]["200"].is_null());
    assert_eq!(socket["parameters"][1]["name"], "after");
}

#[test]
fn quota_and_server_errors_are_declared() {
    for (path, methods) in document()["paths"].as_object().expect("paths") {
        let calls_an_object =
            !["/api/health", "/api/access", "/api/usage", "/api/openapi.json"].contains(&&**path);
        for operation in methods.as_object().expect("methods").values() {
            let declares = |status: &str| operation["responses"][status].is_object();
            assert!(declares("500"), "{path}");
            assert_eq!(declares("503") && declares("429"), calls_an_object, "{path}");
        }
    }
}

#[test]
fn the_calls_list_exactly_the_outcomes_of_their_response_types() {
    let document = document();
    let (mut listed, mut declared) = (BTreeSet::new(), BTreeSet::new());
    for methods in document["paths"].as_object().expect("paths").values() {
        for operation in methods.as_object().expect("methods").values() {
            let Some(outcomes) = operation["x-outcomes"].as_array() else { continue };
            let reply = &operation["responses"]["200"]["content"]["application/json"]["schema"];
            let reply = &reply["$ref"].as_str().expect("a reference")[1..];
            listed.extend(outcomes.iter().map(|outcome| (reply, outcome.as_str())));
            for variant in document.pointer(reply).unwrap()["oneOf"].as_array().unwrap() {
                declared.insert((reply, variant["properties"]["outcome"]["const"].as_str()));
            }
        }
    }
    let difference: Vec<_> = listed.symmetric_difference(&declared).collect();
    assert!(difference.is_empty(), "update `outcomes` for {difference:?}");
}

#[test]
fn a_clients_note_has_flat_fields_and_needs_only_text() {
    let document = document();
    let kinds = document["components"]["schemas"]["ClientEvent"]["oneOf"].as_array().unwrap();
    let note = kinds.iter().find(|it| it["properties"]["kind"]["const"] == "noted").unwrap();
    assert_eq!(note["required"], json!(["kind", "text"]));
    for field in ["step", "variant", "outcome", "program"] {
        assert!(note["properties"][field].is_object(), "{field}: {note}");
    }
}

#[test]
fn schemas_match_the_servers_validation() {
    let schemas = &document()["components"]["schemas"];
    for (pointer, expected) in [
        ("/CreateLab/properties/tracing/type", json!("boolean")),
        ("/Claim/properties/token/minimum", json!(1)),
        ("/Run/properties/token/minimum", json!(1)),
        ("/ClientEvent/required", json!(["at_ms", "node", "lamport", "local_seq"])),
        ("/OperationMs/minimum", json!(1)),
        ("/OperationCount/maximum", json!(20)),
        ("/Leg/properties/delta/not/const", json!(0)),
        ("/Fault/properties/times/maximum", json!(u32::MAX)),
        ("/GetLease/properties/namespace/pattern", json!("^[a-z0-9.-]{1,253}$")),
        ("/Open/properties/state/propertyNames", reference("Label")),
        ("/RulesUpdate/properties/set/additionalProperties", json!(false)),
    ] {
        assert_eq!(schemas.pointer(pointer), Some(&expected), "{pointer}");
    }
    let messages = schemas["Fault"]["properties"]["message"]["enum"].as_array().unwrap();
    for kind in ObjectKind::ALL {
        for message in [Message::sent_by(kind), Message::answered_by(kind), &["*"]].concat() {
            assert!(messages.contains(&json!(message)), "{message}");
        }
    }
    for (name, field, dependency) in [
        ("Acquire", "wait_ms", "request_id"),
        ("Read", "token", "lease"),
        ("Run", "lease", "token"),
        ("Apply", "client", "seq"),
        ("Apply", "seq", "client"),
    ] {
        let is_rule = |rule: &Json| {
            rule["if"]["required"][0] == field && rule["then"]["required"][0] == dependency
        };
        assert!(schemas[name]["allOf"].as_array().unwrap().iter().any(is_rule), "{name}.{field}");
    }
}
