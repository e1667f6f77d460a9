//! The latest client request at a cursor, for the dock's bar.

use protocol::ids::NodeId;
use protocol::trace::{MessageId, TraceKind, Verb};

use crate::playback::trip::{Fate, Loss, Trip};
use crate::playback::{Code, Playback};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latest {
    pub id: MessageId,
    pub from: NodeId,
    pub to: NodeId,
    pub operation: Verb,
    /// The index of the request's first event or, if the network has held it, of its result.
    pub sent: usize,
    /// The response's outcome, or else where the request stands.
    pub status: String,
    pub has_response: bool,
}

/// The request that changed last. A delayed write becomes the latest again when it arrives.
pub fn latest(log: &Playback, cursor: usize) -> Option<Latest> {
    // A traced client gets one response, which belongs to the original.
    let is_shown = |trip: &&Trip| {
        trip.message.client().is_some() && (trip.copy == 0 || trip.message.is_untraced)
    };
    let trip = (0..cursor).rev().filter_map(|index| log.trip(index)).find(is_shown)?;
    let trip = with_next_response(trip, log, cursor).unwrap_or(trip);
    let (status, has_response) = status(trip, log);
    let message = &trip.message;
    Some(Latest {
        id: message.id.clone(),
        from: message.from.clone()?,
        to: message.to.clone(),
        operation: message.operation.clone(),
        sent: trip.result.filter(|_| trip.is_abandoned).unwrap_or(message.sent),
        status,
        has_response,
    })
}

/// The trip after its response, if that is the next event. Playback pauses just before the response
/// to a rejection or violation, where "pending" would contradict the diagram.
fn with_next_response<'a>(trip: &Trip, log: &'a Playback, cursor: usize) -> Option<&'a Trip> {
    let is_belief = |index: &usize| matches!(log.at(*index).kind, TraceKind::BeliefLost { .. });
    let next = (cursor..log.len()).find(|index| !is_belief(index))?;
    log.trip(next).filter(|it| it.key() == trip.key() && it.response == Some((next, None)))
}

fn status(trip: &Trip, log: &Playback) -> (String, bool) {
    let rejection = trip.result.and_then(|index| log.at(index).kind.rejection());
    let (text, has_response) = match (trip.response, trip.fate) {
        (Some((_, Some(Loss::Dropped))), _) => ("response lost", false),
        (None, Fate::Lost(_, Loss::Dropped)) => ("request lost", false),
        (Some((index, _)), _) | (None, Fate::Lost(index, _)) => {
            (Code::of(&log.at(index).kind).as_str(), true)
        }
        (None, Fate::Arrived(_)) if trip.message.is_untraced => {
            (rejection.map_or("handled", Code::as_str), true)
        }
        (None, Fate::Arrived(_)) if trip.is_abandoned => ("arrived late", false),
        (None, _) if trip.is_abandoned => ("timed out", false),
        (None, Fate::InTransit) if trip.is_delayed => ("delayed", false),
        (None, _) => ("pending", false),
    };
    // A rejection's status is 200 too, and an outcome such as `fenced` would read as success.
    let note = if has_response && rejection.is_some() { " (rejected)" } else { "" };
    (format!("{text}{note}"), has_response)
}
