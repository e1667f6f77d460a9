use std::collections::BTreeMap;

use serde::Deserialize;
use serde_json::{Value, json};

use super::from_value;
use crate::ids::{FencingToken, Label};
use crate::trace::TraceKind;

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
enum Shape {
    Unit,
    Newtype(u8),
    Tuple(u8, bool),
    Struct { size: i32 },
}

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Sample {
    flag: bool,
    ratio: f64,
    token: Option<FencingToken>,
    label: Option<Label>,
    pair: (u64, bool),
    shapes: Vec<Shape>,
    by_number: BTreeMap<u64, i64>,
    by_label: BTreeMap<Label, i64>,
    by_shape: BTreeMap<Shape, i64>,
    any: Value,
}

#[test]
fn every_field_type_reads_every_value_as_serde_json_does() {
    let fields = "flag ratio token label pair shapes by_number by_label by_shape any unknown";
    let values = json!([
        null, true, 0, 7, -7, 7.0, 7.5, u64::MAX, "", "A", "7",
        [], [7], [7, true], [7, true, 1], ["Other"], ["Newtype"], [{}],
        ["Unit", { "Newtype": 1 }, { "Tuple": [1, true] }, { "Struct": { "size": -1 } }],
        [{ "Newtype": 256 }], [{ "Struct": {} }], [{ "Newtype": 1, "Unit": null }],
        {}, { "7": -1 }, { "-7": 1 }, { "Unit": 1 }, { "A": "1" },
    ]);
    for field in fields.split(' ') {
        for value in values.as_array().unwrap() {
            let input = json!({ field: value });
            let expected = serde_json::from_str::<Sample>(&input.to_string()).ok();
            assert_eq!(from_value(&input).ok(), expected, "{input}");
        }
    }
}

#[test]
fn a_tagged_enum_accepts_any_field_order_and_unknown_fields() {
    let read = |text| serde_json::from_str::<TraceKind>(text).unwrap();
    assert_eq!(read(r#"{"new":1,"kind":"client_paused"}"#), TraceKind::ClientPaused);
    assert_eq!(
        read(r#"{"paused_ms":5,"kind":"client_resumed","new":[]}"#),
        TraceKind::ClientResumed { paused_ms: 5 }
    );
}

#[test]
fn a_tagged_enum_reports_the_cause_of_an_error() {
    for (text, expected) in [
        ("{}", "missing field `kind`"),
        (r#"{"kind":true}"#, "expected variant identifier"),
        (r#"{"kind":"new"}"#, "unknown variant `new`"),
        (r#"{"kind":"client_resumed"}"#, "missing field `paused_ms`"),
        (r#"{"kind":"client_resumed","paused_ms":"5"}"#, "expected u64"),
    ] {
        let error = serde_json::from_str::<TraceKind>(text).unwrap_err().to_string();
        assert!(error.contains(expected), "{text}: {error}");
    }
}
