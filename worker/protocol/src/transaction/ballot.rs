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

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::message::{Accepted, Message, NoReason, Vote, Votes};
use super::{Decision, LEGS_MAX, Termination};
use crate::ids::Name;

/// The stride between one leader's ballot numbers: one slot per leg, plus one for the coordinator.
const LEADERS: u64 = LEGS_MAX as u64 + 1;

/// The leader's next ballot number above `seen`. `place` is 0 for the coordinator and the leg index
/// plus 1 for a participant, so leaders never share a number.
pub(super) fn next_number(seen: u64, place: u64) -> u64 {
    (seen / LEADERS + 1) * LEADERS + place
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
    promises: BTreeMap<Name, BTreeMap<Name, Accepted>>,
    /// The votes proposed after a majority promised.
    proposed: Option<Votes>,
    accepted_by: BTreeSet<Name>,
    /// Whether this ballot retries one that was preempted.
    is_retry: bool,
}

impl Ballot {
    pub(super) fn new(number: u64) -> Self {
        Self {
            number,
            promises: BTreeMap::new(),
            proposed: None,
            accepted_by: BTreeSet::new(),
            is_retry: false,
        }
    }

    /// The ballot to retry with after being preempted by a higher one. Retries immediately only
    /// once, because dueling leaders could livelock. Further retries wait for the alarm.
    pub(super) fn after(&self, promised: u64, place: u64) -> Option<Self> {
        let is_outvoted = promised > self.number && !self.is_retry;
        let next = || Self { is_retry: true, ..Self::new(next_number(promised, place)) };
        is_outvoted.then(next)
    }

    /// The ballot number.
    pub(super) const fn number(&self) -> u64 {
        self.number
    }

    /// The phase 1a message to send to every acceptor.
    pub(super) fn question(&self, transaction: Option<Name>) -> Message {
        Message::Ballot { transaction, ballot: self.number }
    }

    /// Records a promise. Returns the votes to propose once a majority has promised.
    pub(super) fn promised(
        &mut self,
        termination: &Termination,
        acceptor: Name,
        ballot: u64,
        votes: BTreeMap<Name, Accepted>,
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
            (account.clone(), latest(account).unwrap_or(Vote::No(NoReason::VoteDeadline)))
        });
        self.proposed = Some(votes.collect());
        self.proposed.clone()
    }

    /// Records an acceptance. Returns the chosen votes when a majority has accepted.
    pub(super) fn accepted(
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
    fn no_two_leaders_have_the_same_ballot_and_each_next_one_is_higher() {
        let mut numbers = BTreeSet::new();
        for place in 0..LEADERS {
            let mut seen = 0;
            for _ in 0..4 {
                let next = next_number(seen, place);
                assert!(next > seen && numbers.insert(next), "{next}");
                seen = next;
            }
        }
        assert!(next_number(40, 0) > 40 && next_number(40, 3) > 40);
    }

    #[test]
    fn a_vote_that_may_have_been_counted_is_proposed_again() {
        let (all, mut ballot) = (termination(), Ballot::new(18));
        let yes = |ballot| Accepted { ballot, vote: Vote::Yes };
        let no = |ballot| Accepted { ballot, vote: Vote::No(NoReason::VoteDeadline) };
        let first = BTreeMap::from([(name("alice"), yes(0)), (name("bob"), no(17))]);
        assert_eq!(ballot.promised(&all, name("north"), 18, first), None);
        let second = BTreeMap::from([(name("bob"), yes(0))]);
        let votes = ballot.promised(&all, name("west"), 18, second).expect("a majority");
        assert_eq!(votes[&name("alice")], Vote::Yes);
        assert_eq!(
            votes[&name("bob")],
            Vote::No(NoReason::VoteDeadline),
            "the later ballot counts"
        );
        assert_eq!(ballot.accepted(&all, name("north"), 18), None);
        assert_eq!(ballot.accepted(&all, name("north"), 18), None, "one acceptor counts once");
        assert_eq!(ballot.accepted(&all, name("south"), 18).map(outcome), Some(Decision::Abort));
    }

    #[test]
    fn whoever_is_outvoted_tries_once_more() {
        let first = Ballot::new(17);
        assert_eq!(first.after(17, 0), None);
        let second = first.after(36, 0).expect("a higher one");
        assert!(second.number() > 36);
        assert_eq!(second.after(70, 0), None);
    }

    #[test]
    fn what_nobody_has_heard_counts_as_no() {
        let (all, mut ballot) = (termination(), Ballot::new(17));
        assert_eq!(ballot.promised(&all, name("north"), 17, BTreeMap::new()), None);
        let votes = ballot.promised(&all, name("south"), 17, BTreeMap::new()).expect("a majority");
        assert_eq!(outcome(&votes), Decision::Abort);
        assert_eq!(ballot.promised(&all, name("west"), 17, BTreeMap::new()), None, "asked once");
    }
}
