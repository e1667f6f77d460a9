//! Adds the server's validation rules that the derived schemas do not capture.
//!
//! Two kinds of rule cannot be expressed and appear only in descriptions: that a transaction's legs
//! sum to zero, and which controls are valid for the `{kind}` in the path.

use std::collections::BTreeSet;

use protocol::apiserver::LEASE_NAME_LENGTH_MAX;
use protocol::fence::COLUMNS_MAX;
use protocol::ids::{
    Amount, Count, FencingToken, MAX_SAFE_INTEGER, NAME_LENGTH_MAX, Name, ObjectKind, OffsetMs,
    OperationCount, OperationMs, TimestampMs, TtlMs, Value, VoteWithinMs, WaitMs,
};
use protocol::object::{self, Operation};
use protocol::rules::{Preset, RuleValue};
use protocol::trace::CrashPoint;
use protocol::transaction::LEGS_MAX;
use protocol::transaction::message::Message;
use serde_json::{Map, Value as Json, json};

use super::reference;

type Schemas = Map<String, Json>;

pub(super) fn tighten(schemas: &mut Schemas) {
    numbers(schemas);
    names(schemas);
    requests(schemas);
    rules(schemas);
    faults(schemas);
    client_events(schemas);
}

/// Matches an object name, except for `.` and `..`.
pub(super) fn name_pattern() -> String {
    format!(r"^(?!\.{{1,2}}$)[a-z0-9._-]{{1,{NAME_LENGTH_MAX}}}$")
}

fn label_pattern() -> String {
    format!("^[A-Za-z0-9._:-]{{1,{NAME_LENGTH_MAX}}}$")
}

pub(super) fn reserved_names() -> Json {
    json!({ "enum": Name::RESERVED })
}

/// The name or namespace of a Kubernetes Lease.
pub(super) fn lease_name() -> Json {
    json!({ "type": "string", "pattern": format!("^[a-z0-9.-]{{1,{LEASE_NAME_LENGTH_MAX}}}$") })
}

/// Looks up `Type` or `Type.field`. Panics if it is missing, so that a rename cannot silently drop
/// a constraint.
fn find<'a>(schemas: &'a mut Schemas, path: &str) -> &'a mut Schemas {
    let schema = match path.split_once('.') {
        Some((name, field)) => &mut schemas[name]["properties"][field],
        None => &mut schemas[path],
    };
    schema.as_object_mut().expect(path)
}

/// Adds JSON Schema keywords to each of the types or fields.
fn constrain(schemas: &mut Schemas, paths: &[&str], keywords: &Json) {
    for path in paths {
        find(schemas, path).extend(keywords.as_object().expect("keywords").clone());
    }
}

/// Matches an object that sets `field`. The server treats `null` as absent, which rules out
/// `dependentRequired`.
fn has(field: &str) -> Json {
    json!({ "required": [field], "properties": { field: { "not": { "type": "null" } } } })
}

/// Matches an object whose `field` is one of `values`.
fn is(field: &str, values: impl serde::Serialize) -> Json {
    json!({ "required": [field], "properties": { field: { "enum": values } } })
}

fn implies(condition: Json, consequence: Json) -> Json {
    json!({ "if": condition, "then": consequence })
}

fn numbers(schemas: &mut Schemas) {
    macro_rules! ranges {
        ($($name:ident),+) => {$(
            find(schemas, stringify!($name)).remove("format");
            let range = json!({ "type": "integer", "minimum": $name::MIN, "maximum": $name::MAX });
            constrain(schemas, &[stringify!($name)], &range);
        )+};
    }
    ranges!(FencingToken, Count, Value, OperationCount, Amount);
    ranges!(TtlMs, WaitMs, TimestampMs, OffsetMs, VoteWithinMs, OperationMs);

    let positive = ["Claim.token", "Run.token", "Fault.times", "Crash.n"];
    constrain(schemas, &positive, &json!({ "minimum": 1 }));
    let u32_fields =
        ["Fault.times", "LeaseSpec.leaseDurationSeconds", "LeaseSpec.leaseTransitions"];
    constrain(schemas, &u32_fields, &json!({ "maximum": u32::MAX }));
    constrain(schemas, &["Crash.n"], &json!({ "maximum": LEGS_MAX }));
    constrain(schemas, &["Leg.delta"], &json!({ "not": { "const": 0 } }));
    constrain(schemas, &["MovedOperation.seq"], &json!({ "maximum": u64::MAX }));
    let i64_range = json!({ "minimum": i64::MIN, "maximum": i64::MAX });
    constrain(schemas, &["MovedOperation.value"], &i64_range);
}

fn names(schemas: &mut Schemas) {
    let (name, label) = (name_pattern(), label_pattern());
    constrain(schemas, &["Name"], &json!({ "pattern": name }));
    constrain(schemas, &["Label"], &json!({ "pattern": label }));
    let kinds = ObjectKind::ALL.map(ObjectKind::as_str).join("|");
    let node = format!("^lab$|^client/{}|^({kinds})/{}", &label[1..], &name[1..]);
    constrain(schemas, &["NodeId"], &json!({ "pattern": node }));
    constrain(schemas, &["Reason"], &json!({ "pattern": r"\S" }));

    let objects = ["Claim.lease", "Write.lease", "Read.lease", "Run.lease", "Leg.account"];
    constrain(schemas, &objects, &json!({ "not": reserved_names() }));
    constrain(schemas, &["Select.lease", "Modify.lease"], &json!({ "not": reserved_names() }));
    schemas["Acceptors"]["items"]["not"] = reserved_names();
    let maps = ["Open.state", "Open.sequences", "Open.operations"];
    constrain(schemas, &maps, &json!({ "propertyNames": reference("Label") }));
    for request in ["GetLease", "PutLease", "DeleteLease"] {
        constrain(
            schemas,
            &[&format!("{request}.name"), &format!("{request}.namespace")],
            &lease_name(),
        );
    }
}

fn requests(schemas: &mut Schemas) {
    let needs = |field, other| implies(has(field), has(other));
    schemas["Acquire"]["allOf"] = json!([needs("wait_ms", "request_id")]);
    schemas["Write"]["allOf"] = json!([needs("operation", "write_id")]);
    schemas["Apply"]["allOf"] = json!([needs("client", "seq"), needs("seq", "client")]);
    let grant = json!({ "allOf": [needs("lease", "token"), needs("token", "lease")] });
    constrain(schemas, &["Read", "Select", "Modify", "Run"], &grant);
    constrain(schemas, &["Modify.filters"], &json!({ "maxItems": COLUMNS_MAX }));
    let insert = json!({ "type": "object", "required": ["insert"] });
    let filtered = json!({ "change": insert, "filters": { "minItems": 1 } });
    schemas["Modify"]["not"] = json!({ "required": ["filters"], "properties": filtered });
    for variant in schemas["Change"]["oneOf"].as_array_mut().expect("variants") {
        let fields = variant.get_mut("properties").and_then(Json::as_object_mut);
        for columns in fields.into_iter().flat_map(Map::values_mut) {
            columns["maxProperties"] = json!(COLUMNS_MAX);
            columns["propertyNames"] = reference("Label");
        }
    }
    schemas["Run"]["not"] = json!({ "allOf": [is("three_phase", [true]), has("acceptors")] });
    schemas["Acceptors"]["not"] = json!({ "minItems": 4, "maxItems": 4 });
    // A single leg cannot be nonzero and sum to zero.
    schemas["Legs"]["minItems"] = json!(2);
}

fn rules(schemas: &mut Schemas) {
    let mut properties = json!({});
    for kind in ObjectKind::ALL {
        for (rule, value) in object::rules(kind, Preset::Repaired) {
            properties[rule] = match (rule, value) {
                (_, RuleValue::Switch(_)) => json!({ "type": "boolean" }),
                ("guard", _) => reference("Guard"),
                ("store", _) => reference("Store"),
                _ => unreachable!("rule {rule} has no schema"),
            };
        }
    }
    let known = json!({ "properties": properties, "additionalProperties": false });
    constrain(schemas, &["RulesUpdate.set"], &known);
}

fn faults(schemas: &mut Schemas) {
    let mut messages: BTreeSet<_> = Operation::ALL.iter().map(|op| op.as_str()).collect();
    messages.extend(ObjectKind::ALL.into_iter().flat_map(Message::sent_to));
    let at = |filter: fn(CrashPoint) -> bool| {
        is("at", CrashPoint::ALL.iter().filter(|point| filter(**point)).collect::<Vec<_>>())
    };
    let in_step = at(|point| !point.is_coordinator_only() && point != CrashPoint::Now);
    schemas["Crash"]["allOf"] = json!([
        implies(has("n"), at(CrashPoint::is_counted)),
        implies(has("from"), in_step.clone()),
        implies(has("message"), in_step),
        implies(has("message"), is("message", &messages)),
    ]);

    messages.insert("*");
    constrain(schemas, &["Fault.message"], &json!({ "enum": messages }));
    let timed = is("action", ["slow_store", "delay"]);
    let in_transit = is("action", ["hold", "drop", "delay", "duplicate"]);
    schemas["Fault"]["allOf"] = json!([
        implies(timed.clone(), has("delay_ms")),
        implies(has("delay_ms"), timed),
        implies(has("to"), in_transit.clone()),
        implies(is("reply", [true]), in_transit),
        implies(has("from"), json!({ "not": { "anyOf": [has("to"), is("action", ["hold"])] } })),
        implies(has("then"), is("action", ["drop"])),
        implies(has("then"), is("message", ["claim", "read", "write"])),
    ]);
}

/// Derives `ClientEvent` from `TraceEvent`, mirroring the Worker's checks on reported events.
fn client_events(schemas: &mut Schemas) {
    let kinds = [
        "request_sent",
        "request_dropped",
        "request_delayed",
        "request_duplicated",
        "reply_received",
        "reply_dropped",
        "reply_failed",
        "client_paused",
        "client_resumed",
        "client_refrained",
        "belief_gained",
        "belief_lost",
        "majority_gained",
        "majority_missed",
        "clock_set",
        "noted",
    ];
    let mut event = schemas["TraceEvent"].clone();
    event["description"] = json!("An event that a client reports. The lab assigns its `seq`.");
    event["required"].as_array_mut().expect("fields").retain(|field| field != "seq");
    let variants = event["oneOf"].as_array_mut().expect("variants");
    variants
        .retain(|variant| kinds.iter().any(|kind| variant["properties"]["kind"]["const"] == *kind));
    event["allOf"] = json!([implies(is("node", ["lab"]), is("kind", ["noted"]))]);

    let fields = &mut event["properties"];
    fields["seq"]["type"] = json!(["integer", "null"]);
    fields["node"]["pattern"] = json!("^lab$|^client/");
    fields["at_ms"]["maximum"] = json!(MAX_SAFE_INTEGER);
    fields["local_seq"]["maximum"] = json!(MAX_SAFE_INTEGER);
    fields["lamport"]["maximum"] = json!(MAX_SAFE_INTEGER / 2);
    fields["record"] = json!({ "type": "null" });
    fields["text"] = json!({ "maxLength": 2000 });
    schemas.insert("ClientEvent".to_owned(), event);
    find(schemas, "EventReport.events")["items"] = reference("ClientEvent");
}
