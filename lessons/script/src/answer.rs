//! Derives the outcome of a step, which the learner's prediction is checked against.
//!
//! Invariant: the outcome depends only on the log. So the build, which verifies each correct answer
//! in the simulator, and the front end, which reports on a live run, use the same definition.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use crate::Predict;
use protocol::trace::field::record_field;

/// Returns the value of the field that the question names, or else the last outcome that a client
/// observed in the step. `newest_first` is the log in reverse, starting at the end of the step.
pub fn answer<'a>(
    predict: &Predict,
    newest_first: impl IntoIterator<Item = &'a TraceEvent>,
) -> Option<String> {
    let log = newest_first.into_iter();
    if let Some((object, field)) = &predict.by {
        let mut events = log.filter(|event| event.node == *object);
        let record = events.find_map(|event| event.record.as_ref());
        return record.map(|record| record_field(record, field).to_string());
    }
    log.take_while(|event| event.kind.step().is_none()).find_map(observed_outcome)
}

/// The outcome that a client observes in this event, as scripts spell it.
fn observed_outcome(event: &TraceEvent) -> Option<String> {
    if !event.node.is_client() {
        return None;
    }
    // A single lock server's reply is not the outcome. The client's majority count is.
    let is_relevant = |node: &NodeId| node.object_kind() != Some(ObjectKind::Server);
    match &event.kind {
        TraceKind::ReplyReceived { from, outcome, .. } if is_relevant(from) => {
            Some(outcome.to_string())
        }
        TraceKind::ReplyFailed { from, reason } if is_relevant(from) => Some(reason.to_string()),
        TraceKind::ReplyDropped { from: other }
        | TraceKind::RequestDropped { to: other }
        | TraceKind::RequestHeld { to: other, is_duplicate: false, .. }
            if is_relevant(other) =>
        {
            Some("silence".to_owned())
        }
        kind => kind.conclusion().map(|code| code.to_string()),
    }
}
