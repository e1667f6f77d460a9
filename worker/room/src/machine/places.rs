//! Admits attendees, and frees an unused place when the room is full.
//!
//! Invariants: an ID is never reused, so the votes of a freed place stay in the totals. A place with
//! a vote in an open round is not freed, so its attendee cannot return and vote twice in that round.

use std::collections::BTreeSet;

use super::Room;
use crate::{ATTENDEES_MAX, AttendeeId, HOST_PLACES, Rejection};

/// The result of joining a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Admission {
    /// The attendee's ID.
    pub attendee: AttendeeId,
    /// The connection's fencing token.
    pub connection: u32,
    /// The disconnected attendee whose place was taken. Their secret must be deleted.
    pub freed: Option<AttendeeId>,
}

impl Room {
    /// Like [`Self::admit`] for a room in which everyone is connected, so that no place is freed.
    /// Returns the attendee's ID and the connection's fencing token.
    pub fn join(
        &mut self,
        existing: Option<AttendeeId>,
        is_host: bool,
    ) -> Result<(AttendeeId, u32), Rejection> {
        let admission = self.admit(existing, is_host, &BTreeSet::new(), |_| true)?;
        Ok((admission.attendee, admission.connection))
    }

    /// Adds or reconnects an attendee. The first host to join becomes the presenter. `hosts` has
    /// the hosts who joined earlier, who do not count toward [`ATTENDEES_MAX`].
    pub fn admit(
        &mut self,
        existing: Option<AttendeeId>,
        is_host: bool,
        hosts: &BTreeSet<AttendeeId>,
        is_connected: impl Fn(AttendeeId) -> bool,
    ) -> Result<Admission, Rejection> {
        let (attendee, freed) = match existing.filter(|id| self.connections.contains_key(id)) {
            Some(attendee) => (attendee, None),
            None => {
                let attendee = self.connections.last_key_value().map_or(0, |(last, _)| *last) + 1;
                (attendee, self.make_room(is_host, hosts, is_connected)?)
            }
        };
        let connection = self.connections.entry(attendee).or_default();
        *connection += 1;
        let connection = *connection;
        if is_host && self.record.presenter.is_none() {
            self.record.presenter = Some(attendee);
            self.record.seq += 1;
        }
        if is_host && self.record.presenter == Some(attendee) {
            self.record.host = Some(attendee);
        }
        Ok(Admission { attendee, connection, freed })
    }

    /// Frees a place if a newcomer needs one, and returns whose it was. It prefers an attendee who
    /// has never voted, and then the one who joined first.
    fn make_room(
        &mut self,
        is_host: bool,
        hosts: &BTreeSet<AttendeeId>,
        is_connected: impl Fn(AttendeeId) -> bool,
    ) -> Result<Option<AttendeeId>, Rejection> {
        let n_places = self.connections.len();
        let needs_attendee_place = !is_host && n_places >= ATTENDEES_MAX + hosts.len();
        if !needs_attendee_place && n_places < ATTENDEES_MAX + HOST_PLACES {
            return Ok(None);
        }
        let current = self.record.poll.iter().map(|poll| (poll, &self.votes));
        let rounds = self.archive.iter().map(|round| (&round.poll, &round.votes)).chain(current);
        let mut in_use: BTreeSet<_> =
            self.record.presenter.into_iter().chain(self.record.host).collect();
        if needs_attendee_place {
            in_use.extend(hosts);
        }
        let mut past_voters = BTreeSet::new();
        for (poll, votes) in rounds {
            let voters = if poll.is_open { &mut in_use } else { &mut past_voters };
            voters.extend(votes.keys());
        }
        let places = self.connections.keys().copied();
        let unused = places.filter(|id| !is_connected(*id) && !in_use.contains(id));
        let freed = unused.min_by_key(|id| past_voters.contains(id)).ok_or(Rejection::Full)?;
        self.connections.remove(&freed);
        self.record.hands.retain(|other| *other != freed);
        self.record.roles.retain(|_, holder| *holder != freed);
        Ok(Some(freed))
    }
}
