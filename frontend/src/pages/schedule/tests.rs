use serde_json::{Value, json};

use super::format::Schedule;
use super::rows::{Fate, Shape, clients, rows};
use super::storage::{Change, diff};

/// A request is delivered twice. One response is lost, and the other is still in flight.
fn example() -> Value {
    let mut events = json!([
        { "node": "A", "kind": "request", "to": "R", "message": 1, "label": "write(1)" },
        { "node": "R", "kind": "deliver", "message": 1 },
        { "node": "R", "kind": "response", "to": "A", "message": 2, "label": "ok" },
        { "node": "A", "kind": "drop", "message": 2 },
        { "node": "R", "kind": "crash", "label": "crash" },
        { "node": "R", "kind": "restart", "label": "restart" },
        { "node": "R", "kind": "deliver", "message": 1 },
        { "node": "R", "kind": "violation", "label": "applied twice",
          "tables": [{ "name": "log", "columns": ["n"], "rows": [[1], [1]] }] },
        { "node": "R", "kind": "response", "to": "A", "message": 3, "label": "ok" },
        { "node": "R", "kind": "from a later release" },
    ]);
    events.as_array_mut().unwrap().iter_mut().for_each(|event| event["at_ms"] = json!(0));
    json!({ "schedule": 1, "exercise": "x", "title": "", "invariant": "", "violation": "", "events": events })
}

#[test]
fn every_event_is_in_one_row_and_every_message_shows_its_fate() {
    let schedule = Schedule::parse(&example().to_string()).unwrap();
    assert_eq!(schedule.violation_index(), 7);
    let rows = rows(&schedule);
    assert!(rows.iter().flat_map(|row| row.events.clone()).eq(0..schedule.events.len()));
    let arrows = rows.iter().filter_map(|row| match row.shape {
        Shape::Arrow { from, to, fate } => Some((from, to, fate, row.label.as_str())),
        Shape::Note { .. } => None,
    });
    assert_eq!(
        arrows.collect::<Vec<_>>(),
        [
            (0, 1, Fate::Arrived, "write(1)"),
            (1, 0, Fate::Lost, "ok is lost"),
            (0, 1, Fate::Arrived, "write(1) arrives"),
            (1, 0, Fate::Pending, "ok"),
        ]
    );
    assert!(rows.iter().filter(|row| row.stopped.contains(&1)).map(|row| &row.label).eq(["crash"]));
}

#[test]
fn a_delayed_message_is_connected_to_its_arrival() {
    let schedule = Schedule::parse(include_str!("sample.json")).unwrap();
    assert_eq!(clients(&schedule), ["Client A"]);
    let rows = rows(&schedule);
    let last = |fate| {
        let shape = Shape::Arrow { from: 0, to: 1, fate };
        rows.iter().rposition(|row| row.shape == shape).unwrap()
    };
    let (sent, arrived) = (last(Fate::Departed), last(Fate::Landed));
    assert_eq!([&rows[sent].label, &rows[arrived].label], ["write", "write arrives"]);
    let in_flight = (sent..rows.len()).filter(|index| rows[*index].in_flight == [(0, 1)]);
    assert!(in_flight.eq(sent + 1..=arrived));
}

#[test]
fn an_invalid_file_is_rejected_with_its_cause() {
    let notes = |count: usize| -> Value {
        (0..count).map(|n| json!({ "at_ms": 0, "node": n.to_string(), "kind": "note" })).collect()
    };
    for (pointer, value, cause) in [
        ("", json!([]), "not a schedule"),
        ("/schedule", json!(2), "later release"),
        ("/exercise", json!("../api"), "not an exercise name"),
        ("/events", notes(0), "0 events"),
        ("/events", notes(2_001), "2001 events"),
        ("/events", notes(33), "more than 32 nodes"),
        ("/events/0/at_ms", json!(-1), "-1"),
        ("/events/0/to", Value::Null, "event 1 needs `to`"),
        ("/events/1/message", json!(2), "event 2 refers to a message that was not sent"),
        ("/events/2/message", json!(1), "event 3 reuses"),
        ("/events/7/tables/0/rows/0", json!([]), "event 8 has a row"),
    ] {
        let mut file = example();
        *file.pointer_mut(pointer).unwrap() = value;
        let error = Schedule::parse(&file.to_string()).unwrap_err();
        assert!(error.contains(cause), "{pointer}: {error}");
    }
}

#[test]
fn a_duplicate_row_counts_as_added() {
    assert_eq!(
        diff(&[1, 2], &[1, 1]),
        [(Change::Removed, &2), (Change::Unchanged, &1), (Change::Added, &1)]
    );
}
