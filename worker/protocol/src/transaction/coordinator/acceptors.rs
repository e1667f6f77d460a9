//! The coordinator's side of Paxos Commit: a vote counts once a majority of acceptors has it.
//!
//! Invariant: the coordinator logs a decision only after a majority has accepted the votes behind
//! it, so a participant that queries the acceptors reaches the same decision. After a crash, the
//! coordinator recovers the votes by leading a ballot, just as a participant would.

use super::flight::Stage;
use super::{
    Flight, Message, Name, Output, Phase, Termination, TraceKind, TxnCoordinator, TxnRecord, Vote,
    decided,
};
use crate::sorted::SortedMap;
use crate::transaction::ballot::{self, Ballot};

impl TxnCoordinator {
    pub(super) fn has_acceptors(&self) -> bool {
        self.record.termination.as_ref().is_some_and(|termination| termination.is_paxos())
    }

    pub(super) fn broadcast_to_acceptors(&self, message: &Message, out: &mut Output) {
        let acceptors = self.record.termination.iter().flat_map(|config| &config.acceptors);
        out.to_acceptors.extend(acceptors.map(|name| (name.clone(), message.clone())));
    }

    /// Starts a new ballot. If an attempt is already leading one, the new ballot replaces it.
    pub(super) fn lead_ballot(&mut self, out: &mut Output) {
        self.begin_ballot(Ballot::new(ballot::next_number(self.record.ballot, 0)), out);
    }

    fn begin_ballot(&mut self, ballot: Ballot, out: &mut Output) {
        self.record.ballot = ballot.number();
        let kind = TraceKind::BallotBegun { transaction: None, ballot: self.record.ballot };
        out.record(kind, decided!("acceptors"));
        self.broadcast_to_acceptors(&ballot.phase_1a(None), out);
        let is_leading = |flight: &&mut Flight| matches!(flight.stage, Stage::Ballot(_));
        let leading = self.flights.values_mut().find(is_leading);
        let flight = match leading {
            Some(flight) => flight,
            None => {
                let fence = self.record.fence;
                self.flights.entry(self.record.attempts).or_insert_with(|| Flight::voting(fence))
            }
        };
        flight.stage = Stage::Ballot(ballot);
    }

    /// Starts a ballot after a failed call, unless one is already in progress.
    pub(super) fn ensure_ballot(&mut self, out: &mut Output) {
        let is_leading = |flight: &Flight| matches!(flight.stage, Stage::Ballot(_));
        if self.record.phase == Phase::Preparing && !self.flights.values().any(is_leading) {
            self.lead_ballot(out);
        }
    }

    /// Handles a message from an acceptor.
    pub(super) fn handle_acceptor_message(
        &mut self,
        now_ms: u64,
        acceptor: Name,
        message: Message,
        out: &mut Output,
    ) {
        if self.record.phase != Phase::Preparing {
            return;
        }
        match message {
            Message::Accepted { ballot: 0, votes, .. } => {
                for (account, vote) in votes {
                    self.count_acceptance(now_ms, &acceptor, &account, vote, out);
                }
            }
            Message::Accepted { ballot, .. } => self.handle_accepted(now_ms, acceptor, ballot, out),
            Message::Promise { ballot, votes, .. } => {
                let Some((_, termination, current)) =
                    current_ballot(&mut self.flights, &self.record)
                else {
                    return;
                };
                let Some(votes) = current.handle_promise(termination, acceptor, ballot, votes)
                else {
                    return;
                };
                self.broadcast_to_acceptors(
                    &Message::Accept { transaction: None, ballot, votes },
                    out,
                );
            }
            Message::Outvoted { ballot, .. } => {
                self.record.ballot = self.record.ballot.max(ballot);
                let current = current_ballot(&mut self.flights, &self.record);
                if let Some(next) = current.and_then(|(.., current)| current.retry_after(ballot, 0))
                {
                    self.begin_ballot(next, out);
                }
            }
            _ => {}
        }
    }

    /// Counts a participant's vote once a majority of the acceptors has accepted it.
    fn count_acceptance(
        &mut self,
        now_ms: u64,
        acceptor: &Name,
        account: &Name,
        vote: Vote,
        out: &mut Output,
    ) {
        let n_acceptors =
            self.record.termination.as_ref().map_or(0, |config| config.acceptors.len());
        let leg = (0..).zip(&self.record.legs).find(|(_, leg)| leg.account == *account);
        let Some((leg, _)) = leg else { return };
        let tally = self.flights.iter_mut().rev().find_map(|(attempt, flight)| {
            let Stage::Votes(acceptances) = &mut flight.stage else { return None };
            let acceptors = acceptances.entry(account.clone()).or_default();
            let is_new = acceptors.insert(acceptor.clone());
            Some((*attempt, is_new && acceptors.len() == ballot::majority(n_acceptors)))
        });
        if let Some((attempt, true)) = tally {
            self.handle_vote(now_ms, account, (attempt, leg), vote, out);
        }
    }

    fn handle_accepted(&mut self, now_ms: u64, acceptor: Name, number: u64, out: &mut Output) {
        let Some((attempt, termination, current)) = current_ballot(&mut self.flights, &self.record)
        else {
            return;
        };
        let Some(votes) = current.handle_accepted(termination, acceptor, number).cloned() else {
            return;
        };
        let decision = ballot::outcome(&votes);
        let kind = TraceKind::OutcomeLearned { transaction: None, ballot: number, decision };
        out.record(kind, decided!("acceptors"));
        self.record.reason = votes.iter().find_map(|(account, vote)| match vote {
            Vote::No(reason) => Some(format!("{}: {account}", reason.as_str())),
            Vote::Yes => None,
        });
        self.record_decision(now_ms, attempt, decision, out);
    }
}

/// The ballot that the coordinator is leading, and the attempt that awaits it.
fn current_ballot<'a>(
    flights: &'a mut SortedMap<u64, Flight>,
    record: &'a TxnRecord,
) -> Option<(u64, &'a Termination, &'a mut Ballot)> {
    let termination = record.termination.as_ref()?;
    flights.iter_mut().find_map(|(attempt, flight)| match &mut flight.stage {
        Stage::Ballot(ballot) => Some((*attempt, termination, ballot)),
        _ => None,
    })
}
