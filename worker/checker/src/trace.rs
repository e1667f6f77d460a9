//! The events of one run, in the format that `docs/schedules.md` describes.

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

/// A retry loop can produce more events than the viewer accepts.
const MAX_EVENTS: usize = 1000;

/// Replaces the end of a long trace with a note and the final storage. Keeps the last event.
pub(crate) fn abridge(events: &mut Vec<Event>) {
    if events.len() <= MAX_EVENTS {
        return;
    }
    let omitted: Vec<_> = events.drain(MAX_EVENTS - 2..events.len() - 1).collect();
    let last = &events[MAX_EVENTS - 2];
    let note = Event {
        at_ms: last.at_ms,
        node: last.node.clone(),
        kind: Kind::Note,
        label: "events omitted".to_owned(),
        text: format!("{} more events are omitted.", omitted.len()),
        to: None,
        message: None,
        tables: omitted.into_iter().rev().find_map(|event| event.tables),
    };
    events.insert(MAX_EVENTS - 2, note);
}
