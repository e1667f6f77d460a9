//! A Paxos Commit ballot: how a leader determines the outcome when the coordinator stops
//! responding.
//!
//! Source: Gray and Lamport, *Consensus on Transaction Commit*, cited by the 2PC paper. Each
//! participant's vote is a separate consensus instance, and one ballot covers all of them. In
//! ballot 0, each participant proposes its own vote. The leader of a later ballot must propose any
//! vote that may already have been chosen, and proposes no where there is none.
//!
//! Invariant: once a majority has accepted a vote, no later ballot proposes a different vote for
//! that participant. Every leader therefore learns the same outcome. Concurrent leaders can delay
//! progress but cannot violate safety.

use serde::{Deserialize, Serialize};

use super::message::{Accepted, Message, NoVoteReason, Vote, Votes};
use super::{Decision, LEGS_MAX, Termination};
use crate::ids::Name;
use crate::sorted::{SortedMap, SortedSet};

/// The stride between one leader's ballot numbers: one slot per leg, plus one for the coordinator.
const LEADER_SLOTS: u64 = LEGS_MAX as u64 + 1;

/// The leader's next ballot number above `seen`. `slot` is 0 for the coordinator and the leg index
/// plus 1 for a participant, so leaders never share a number.
pub(super) fn next_number(seen: u64, slot: u64) -> u64 {
    (seen / LEADER_SLOTS + 1) * LEADER_SLOTS + slot
}

/// The size of a majority of `n`.
pub(super) const fn majority(n: usize) -> usize {
    n / 2 + 1
}

/// The leader's state for one ballot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ballot {
    number: u64,
    /// What each acceptor had accepted when it promised.
    promises: SortedMap<Name, SortedMap<Name, Accepted>>,
    /// The votes proposed after a majority promised.
    proposed: Option<Votes>,
    accepted_by: SortedSet<Name>,
    /// Whether this ballot retries one that was preempted.
    is_retry: bool,
}

impl Ballot {
    pub(super) fn new(number: u64) -> Self {
        Self {
            number,
            promises: SortedMap::new(),
            proposed: None,
            accepted_by: SortedSet::new(),
            is_retry: false,
        }
    }

    /// The ballot to retry with after being preempted by a higher one. Retries immediately only
    /// once, because dueling leaders could livelock. Further retries wait for the alarm.
    pub(super) fn retry_after(&self, promised: u64, slot: u64) -> Option<Self> {
        let is_preempted = promised > self.number && !self.is_retry;
        let next = || Self { is_retry: true, ..Self::new(next_number(promised, slot)) };
        is_preempted.then(next)
    }

    /// The ballot number.
    pub(super) const fn number(&self) -> u64 {
        self.number
    }

    /// The phase 1a message to send to every acceptor.
    pub(super) fn phase_1a(&self, transaction: Option<Name>) -> Message {
        Message::Ballot { transaction, ballot: self.number }
    }

    /// Records a promise. Returns the votes to propose once a majority has promised.
    pub(super) fn handle_promise(
        &mut self,
        termination: &Termination,
        acceptor: Name,
        ballot: u64,
        votes: SortedMap<Name, Accepted>,
    ) -> Option<Votes> {
        if ballot != self.number || self.proposed.is_some() {
            return None;
        }
        self.promises.insert(acceptor, votes);
        if self.promises.len() < majority(termination.acceptors.len()) {
            return None;
        }
        let latest = |account: &Name| {
            let votes = self.promises.values().filter_map(|votes| votes.get(account));
            votes.max_by_key(|accepted| accepted.ballot).map(|accepted| accepted.vote)
        };
        let votes = termination.accounts.iter().map(|account| {
            // If no acceptor in this majority has the vote, it was not chosen, so no is safe.
            (account.clone(), latest(account).unwrap_or(Vote::No(NoVoteReason::VoteDeadline)))
        });
        self.proposed = Some(votes.collect());
        self.proposed.clone()
    }

    /// Records an acceptance. Returns the chosen votes when a majority has accepted.
    pub(super) fn handle_accepted(
        &mut self,
        termination: &Termination,
        acceptor: Name,
        ballot: u64,
    ) -> Option<&Votes> {
        if ballot != self.number {
            return None;
        }
        self.accepted_by.insert(acceptor);
        let is_chosen = self.accepted_by.len() == majority(termination.acceptors.len());
        self.proposed.as_ref().filter(|_| is_chosen)
    }
}

/// Commits if every vote is yes, and aborts otherwise.
pub(super) fn outcome(votes: &Votes) -> Decision {
    if votes.values().all(|vote| *vote == Vote::Yes) { Decision::Commit } else { Decision::Abort }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(text: &str) -> Name {
        text.try_into().expect("a name")
    }

    fn termination() -> Termination {
        Termination {
            accounts: vec![name("alice"), name("bob")],
            acceptors: vec![name("north"), name("south"), name("west")],
        }
    }

    #[test]
    fn ballot_numbers_are_unique_and_increasing() {
        let mut numbers = SortedSet::new();
        for slot in 0..LEADER_SLOTS {
            let mut seen = 0;
            for _ in 0..4 {
                let next = next_number(seen, slot);
                assert!(next > seen && numbers.insert(next), "{next}");
                seen = next;
            }
        }
        assert!(next_number(40, 0) > 40 && next_number(40, 3) > 40);
    }

    #[test]
    fn vote_from_the_highest_ballot_is_proposed_again() {
        let (config, mut ballot) = (termination(), Ballot::new(18));
        let yes = |ballot| Accepted { ballot, vote: Vote::Yes };
        let no = |ballot| Accepted { ballot, vote: Vote::No(NoVoteReason::VoteDeadline) };
        let first = SortedMap::from([(name("alice"), yes(0)), (name("bob"), no(17))]);
        assert_eq!(ballot.handle_promise(&config, name("north"), 18, first), None);
        let second = SortedMap::from([(name("bob"), yes(0))]);
        let votes = ballot.handle_promise(&config, name("west"), 18, second).expect("a majority");
        assert_eq!(votes[&name("alice")], Vote::Yes);
        assert_eq!(
            votes[&name("bob")],
            Vote::No(NoVoteReason::VoteDeadline),
            "the vote from the higher ballot wins"
        );
        assert_eq!(ballot.handle_accepted(&config, name("north"), 18), None);
        assert_eq!(
            ballot.handle_accepted(&config, name("north"), 18),
            None,
            "one acceptor counts once"
        );
        assert_eq!(
            ballot.handle_accepted(&config, name("south"), 18).map(outcome),
            Some(Decision::Abort)
        );
    }

    #[test]
    fn preempted_leader_retries_once() {
        let first = Ballot::new(17);
        assert_eq!(first.retry_after(17, 0), None);
        let second = first.retry_after(36, 0).expect("a retry");
        assert!(second.number() > 36);
        assert_eq!(second.retry_after(70, 0), None);
    }

    #[test]
    fn vote_that_no_acceptor_reports_is_proposed_as_no() {
        let (config, mut ballot) = (termination(), Ballot::new(17));
        assert_eq!(ballot.handle_promise(&config, name("north"), 17, SortedMap::new()), None);
        let votes = ballot
            .handle_promise(&config, name("south"), 17, SortedMap::new())
            .expect("a majority");
        assert_eq!(outcome(&votes), Decision::Abort);
        assert_eq!(
            ballot.handle_promise(&config, name("west"), 17, SortedMap::new()),
            None,
            "votes are proposed only once"
        );
    }
}
