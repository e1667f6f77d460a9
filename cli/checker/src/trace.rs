//! The events of one run, in the format that `docs/schedules.md` describes.

use std::collections::BTreeSet;

use serde::Serialize;
use serde_json::Value;

use crate::time::Millis;

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    Request,
    Response,
    Deliver,
    Drop,
    Commit,
    Crash,
    Restart,
    Alarm,
    Fault,
    Note,
    Violation,
}

#[derive(Debug, Serialize)]
pub(crate) struct Event {
    pub(crate) at_ms: Millis,
    pub(crate) node: String,
    pub(crate) kind: Kind,
    pub(crate) label: String,
    pub(crate) text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) to: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) message: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) tables: Option<Value>,
}

#[derive(Debug, Serialize)]
pub(crate) struct Failure {
    pub(crate) invariant: &'static str,
    pub(crate) violation: String,
    pub(crate) events: Vec<Event>,
}

/// Says what a commit did to storage, if it left fewer rows.
pub(crate) fn describe_deletion(before: Option<&Value>, after: Option<&Value>) -> Option<String> {
    let count_rows = |tables: &Value| -> usize {
        let data = tables.as_array().into_iter().flatten().filter(|table| table["name"] != "alarm");
        data.filter_map(|table| table["rows"].as_array()).map(Vec::len).sum()
    };
    let (before, after) = (count_rows(before?), count_rows(after?));
    match after {
        _ if after >= before => None,
        0 => Some("erases its storage".to_owned()),
        _ => Some("deletes rows from its storage".to_owned()),
    }
}

/// The label of an exception that the learner's code caught. `cli/check/reporter.mjs` lists these.
pub(crate) const CAUGHT: &str = "caught";

/// How many events to keep at each end. A retry loop can produce more than the viewer accepts.
const KEPT: usize = 60;

/// Replaces the middle of a long trace with a note that has the storage at that point.
pub(crate) fn abridge(events: &mut Vec<Event>) {
    if events.len() <= 3 * KEPT {
        return;
    }
    let mut tail = events.split_off(events.len() - KEPT);
    let mut omitted = events.split_off(KEPT);
    let mut exceptions = BTreeSet::new();
    let is_needed = |event: &mut Event| {
        // A delivery can't be drawn without the event that sent its message.
        (event.to.is_some() && tail.iter().any(|later| later.message == event.message))
            || (event.label == CAUGHT && exceptions.insert(event.text.clone()))
    };
    events.extend(omitted.extract_if(.., is_needed));
    events.push(Event {
        at_ms: tail[0].at_ms,
        // The last event is the violation, which is on the learner's Durable Object.
        node: tail[KEPT - 1].node.clone(),
        kind: Kind::Note,
        label: "events omitted".to_owned(),
        text: format!("{} events are omitted here.", omitted.len()),
        to: None,
        message: None,
        tables: omitted.into_iter().rev().find_map(|event| event.tables),
    });
    events.append(&mut tail);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_abridged_trace_keeps_its_ends_its_storage_late_messages_and_caught_exceptions() {
        let event = |at_ms| Event {
            at_ms,
            node: String::new(),
            kind: Kind::Note,
            label: if (600..700).contains(&at_ms) { CAUGHT } else { "" }.to_owned(),
            text: String::new(),
            to: (at_ms == 500).then(String::new),
            message: [500, 2990].contains(&at_ms).then_some(1),
            tables: (at_ms <= 700).then(|| at_ms.into()),
        };
        let mut events: Vec<_> = (0..3000).map(event).collect();
        abridge(&mut events);
        let expected = (0..60).chain([500, 600, 2940]).chain(2940..3000);
        assert!(events.iter().map(|event| event.at_ms).eq(expected));
        assert_eq!(events[KEPT + 2].tables, Some(700.into()));
    }
}
