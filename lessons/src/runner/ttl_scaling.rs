//! How quickly the world answers, so that a time which has to be long enough is.
//!
//! A script says `ttl=1s` and means: long enough to read and to look at the clock, and soon over.
//! Over a slow network, or on a busy machine, that takes longer than a second.

use std::collections::VecDeque;

use protocol::ids::{NodeId, OutOfRange};
use protocol::trace::{TraceEvent, TraceKind};

/// How many round trips fit into a time that a script gives, and how many of the slow ones: a busy
/// machine answers quickly most of the time, and now and then not at all for a second.
const TRIPS: u64 = 12;
const SLOW_TRIPS: u64 = 8;
/// Nobody is made to wait for longer than this, in ms.
const LONGEST_MS: u64 = 10_000;
/// The latest round trips count.
const KEPT: usize = 9;

#[derive(Debug, Default)]
pub(super) struct Pace {
    trips_ms: VecDeque<u64>,
}

impl Pace {
    /// Recovers the measured round trips after a reload.
    ///
    /// A request counts only if no client or step did anything before its response. Otherwise its
    /// duration can include a pause, or the time that the user spent reading.
    pub(super) fn restore(log: &[TraceEvent]) -> Self {
        let mut pace = Self::default();
        let events = log.iter().filter(|event| !matches!(event.node, NodeId::Object(..)));
        for (sent, received) in events.clone().zip(events.skip(1)) {
            if let TraceKind::RequestSent { operation, .. } = &sent.kind
                && matches!(received.kind, TraceKind::ReplyReceived { .. })
                && sent.request == received.request
                // A whole transaction takes several round trips.
                && operation.as_str() != "run"
            {
                pace.note(received.at_ms.saturating_sub(sent.at_ms));
            }
        }
        pace
    }

    pub(super) fn note(&mut self, trip_ms: u64) {
        self.trips_ms.push_back(trip_ms);
        if self.trips_ms.len() > KEPT {
            self.trips_ms.pop_front();
        }
    }

    /// The time that the script gives, or more where answers are slow.
    pub(super) fn enough<T>(&self, given_ms: u64) -> Result<T, String>
    where
        T: TryFrom<u64, Error = OutOfRange>,
    {
        self.enough_ms(given_ms).try_into().map_err(|bad: OutOfRange| bad.to_string())
    }

    /// The slowest answer does not count: it may be slow on purpose.
    fn enough_ms(&self, given_ms: u64) -> u64 {
        let mut trips_ms: Vec<u64> = self.trips_ms.iter().copied().collect();
        trips_ms.sort_unstable();
        let median_ms = trips_ms.get(trips_ms.len() / 2).copied().unwrap_or(0);
        let slow_ms = trips_ms.iter().nth_back(1).copied().unwrap_or(0);
        given_ms.max((median_ms * TRIPS).max(slow_ms * SLOW_TRIPS).min(LONGEST_MS))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_second_is_longer_where_answers_are_slow() {
        let mut pace = Pace::default();
        assert_eq!(pace.enough_ms(1_000), 1_000);
        [20, 20, 20, 5_000, 20].into_iter().for_each(|trip_ms| pace.note(trip_ms));
        assert_eq!(pace.enough_ms(1_000), 1_000, "one was slow on purpose");
        pace.note(400);
        assert_eq!(pace.enough_ms(1_000), 3_200, "two were slow");
        (0..KEPT).for_each(|_| pace.note(300));
        assert_eq!(pace.enough_ms(1_000), 3_600);
        assert_eq!(pace.enough_ms(3_600_000), 3_600_000);
        (0..KEPT).for_each(|_| pace.note(60_000));
        assert_eq!(pace.enough_ms(1_000), LONGEST_MS);
    }
}
