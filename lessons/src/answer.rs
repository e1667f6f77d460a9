//! What answers the question before a step: the word that a reader's prediction is compared with.
//!
//! Invariant: it is read from the log and from nothing else. So the build, which proves the right
//! answer of every question in the simulator, and the page, which tells a reader what happened on
//! real objects, cannot mean two different things.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use crate::fact::record_word;
use crate::script::Predict;

/// The answer: the value of the field that the script names, or else the last thing that a client
/// heard or found out in the step. The log is read from the end of the step back.
pub fn answer<'a>(
    asked: &Predict,
    newest_first: impl IntoIterator<Item = &'a TraceEvent>,
) -> Option<String> {
    let log = newest_first.into_iter();
    if let Some((object, field)) = &asked.by {
        let mut own = log.filter(|event| event.node == *object);
        let record = own.find_map(|event| event.record.as_ref());
        return record.map(|record| record_word(record, field));
    }
    log.take_while(|event| event.kind.step().is_none()).find_map(learned)
}

/// What a client knows from this event on, as a script calls it.
fn learned(event: &TraceEvent) -> Option<String> {
    if !event.node.is_client() {
        return None;
    }
    // One lock server says nothing about the lock: its client counts them, and concludes.
    let counts = |of: &NodeId| of.object_kind() != Some(ObjectKind::Server);
    match &event.kind {
        TraceKind::ReplyReceived { from, outcome, .. } if counts(from) => Some(outcome.clone()),
        TraceKind::ReplyFailed { from, reason } if counts(from) => Some(reason.clone()),
        TraceKind::ReplyDropped { from: other } | TraceKind::RequestDropped { to: other }
            if counts(other) =>
        {
            Some("silence".to_owned())
        }
        kind => kind.conclusion().map(str::to_owned),
    }
}
