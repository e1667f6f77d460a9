//! Collects the trips in a part of the log, and pairs responses with their requests.

use std::ops::{Deref, Range};

use protocol::ids::NodeId;
use protocol::sorted::SortedMap;
use protocol::trace::TraceKind;

use crate::playback::Playback;
use crate::playback::trip::{Fate, Trip};

/// A trip as it stands at the end of the diagram.
#[derive(Clone, Debug)]
pub(super) struct ShownTrip<'a> {
    pub(super) state: &'a Trip,
    pub(super) from: &'a NodeId,
    /// The positions of the trip that this one responds to, and of those that respond to it.
    pub(super) request: Option<usize>,
    pub(super) responses: Vec<usize>,
    pub(super) events: Vec<usize>,
}

impl Deref for ShownTrip<'_> {
    type Target = Trip;

    fn deref(&self) -> &Trip {
        self.state
    }
}

/// The trips of `events`, and of the messages that were on their way at its start.
pub(super) fn collect(log: &Playback, events: Range<usize>) -> Vec<ShownTrip<'_>> {
    let before = log.snapshot_at(events.start);
    let open = before.open_trips.iter().chain(log.trip(events.start));
    let earlier: Vec<usize> = open.map(|trip| trip.message.sent).collect();
    let is_shown = |trip: &&Trip| trip.born >= events.start || earlier.contains(&trip.message.sent);
    let (mut trips, mut positions) = (Vec::new(), SortedMap::new());
    for index in earlier.iter().copied().fold(events.start, usize::min)..events.end {
        let Some(state) = log.trip(index).filter(is_shown) else { continue };
        let Some(from) = &state.message.from else { continue };
        let position = *positions.entry(state.key()).or_insert_with(|| {
            trips.push(ShownTrip {
                state,
                from,
                request: None,
                responses: Vec::new(),
                events: Vec::new(),
            });
            trips.len() - 1
        });
        trips[position].state = state;
        trips[position].events.push(index);
    }
    link_responses(log, &mut trips);
    trips
}

/// Links each response between objects to a copy of its request that had arrived by then.
fn link_responses(log: &Playback, trips: &mut [ShownTrip<'_>]) {
    for position in 0..trips.len() {
        let sent = trips[position].message.sent;
        let TraceKind::MessageSent { reply_to: Some(id), .. } = &log.at(sent).kind else {
            continue;
        };
        let has_arrived = |trip: &ShownTrip<'_>| {
            trip.message.id == *id && matches!(trip.fate, Fate::Arrived(at) if at < sent)
        };
        let unanswered = trips[..position]
            .iter()
            .rposition(|trip| has_arrived(trip) && trip.responses.is_empty());
        if let Some(request) =
            unanswered.or_else(|| trips[..position].iter().rposition(has_arrived))
        {
            trips[position].request = Some(request);
            trips[request].responses.push(position);
        }
    }
}
