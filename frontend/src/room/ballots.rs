//! This attendee's votes. A vote is pending, and is retried, until the room replies to it.

use leptos::prelude::*;
use protocol::room::{Ballot, Request, Round};

use super::connection::RoomConnection;
use super::storage::Scope;

/// The last copy of [`super::connection::Ballots::rounds`], which outlives the room.
pub(crate) fn saved_rounds(code: &str) -> Vec<Round> {
    Scope::Browser.load(&format!("rounds.{code}")).unwrap_or_default()
}

impl RoomConnection {
    pub(super) fn cast(self, ballot: Ballot) {
        self.error.set(None);
        self.set_pending(Some(ballot));
        self.request_if_connected(&Request::Cast(ballot));
    }

    /// Resends the pending vote after a reload or reconnect, and fetches the counted ones.
    pub(super) fn sync_ballots(self) {
        let pending = self.ballots.with_untracked(|ballots| ballots.pending);
        if let Some(ballot) = pending.or_else(|| Scope::Browser.load(&self.pending_slot())) {
            self.cast(ballot);
        }
        self.request_if_connected(&Request::MyVotes);
    }

    /// Applies the room's acknowledgment or rejection of a vote.
    pub(super) fn settle(self, ballot: Ballot, is_counted: bool) {
        if self.ballots.with_untracked(|ballots| ballots.pending) == Some(ballot) {
            self.set_pending(None);
        }
        if is_counted {
            self.ballots.update(|ballots| _ = ballots.counted.insert(ballot.round, ballot.answer));
        } else {
            self.error.set(Some("Your last vote arrived too late and was not counted.".to_owned()));
        }
    }

    pub(super) fn restore_ballots(self, rounds: Vec<Round>) {
        if !rounds.is_empty() {
            Scope::Browser.save(&format!("rounds.{}", self.code.get_value()), &rounds);
        }
        let counted =
            rounds.iter().filter_map(|round| Some((round.id, *round.votes.values().next()?)));
        let counted = counted.collect();
        self.ballots.update(|ballots| (ballots.counted, ballots.rounds) = (counted, rounds));
    }

    fn set_pending(self, pending: Option<Ballot>) {
        Scope::Browser.save(&self.pending_slot(), &pending);
        self.ballots.update(|ballots| ballots.pending = pending);
    }

    fn pending_slot(self) -> String {
        format!("pending.{}", self.identity.slot(&self.code.get_value()))
    }
}
