use frontend_core::layout::measure;
use serde_json::{Value, json};

use super::format::Schedule;
use super::layout::Layout;
use super::shapes::{EdgeStatus, LABEL};
use super::storage::{Change, diff};

/// A request is delivered twice. One response is lost, and the other is still in flight.
fn example() -> Value {
    let mut events = json!([
        { "node": "A", "kind": "request", "to": "R", "message": 1, "label": "write(1)" },
        { "node": "R", "kind": "deliver", "message": 1 },
        { "node": "R", "kind": "response", "to": "A", "message": 2, "label": "long ".repeat(99) },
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
fn every_message_has_its_lines_and_no_labels_overlap() {
    let schedule = Schedule::parse(&example().to_string()).unwrap();
    assert_eq!(schedule.violation_index(), 7);
    let layout = Layout::new(&schedule);
    let picture = layout.picture(&schedule, 6);
    let edges: Vec<_> = picture.edges.iter().map(|edge| (edge.fate, edge.is_spotlit)).collect();
    assert_eq!(
        edges,
        [
            (EdgeStatus::Arrived, true),
            (EdgeStatus::Arrived, true),
            (EdgeStatus::Lost, false),
            (EdgeStatus::Pending, false)
        ]
    );
    assert_eq!((picture.bars[0].x0, picture.bars[0].x1), (picture.dots[4].x, picture.dots[5].x));
    for (index, dot) in picture.dots.iter().enumerate() {
        assert_eq!(layout.event_at(dot.x, dot.y), Some(index));
    }
    assert_eq!(picture.labels.len(), 6);
    for (index, label) in picture.labels.iter().enumerate() {
        let right = label.x + measure::sans(&label.text, LABEL);
        assert!(right < layout.width);
        for later in &picture.labels[index + 1..] {
            assert!(right < later.x || (label.y - later.y).abs() > LABEL, "{label:?} {later:?}");
        }
    }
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
