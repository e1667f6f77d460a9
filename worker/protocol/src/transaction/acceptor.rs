//! The acceptor: stores a replica of each transaction's votes in Paxos Commit.
//!
//! Invariant (all rules on): after promising a ballot, an acceptor accepts nothing from a lower
//! ballot. Acceptors do not coordinate with each other. The ballot's leader counts the majority:
//! see [`super::ballot`].
//!
//! An acceptor is passive: it only responds to messages and has no alarm.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::message::{Accepted, Message, Vote, Votes};
use crate::idempotency::MapArchive;
use crate::ids::{Name, NodeId, ObjectKind};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::machine::{Effect, Effects, Machine};
use crate::rules::switches;
use crate::trace::{TraceKind, decided};

mod record;
#[cfg(test)]
mod tests;

pub use record::{AcceptorRecord, AcceptorState};

/// How many transactions the record holds. The votes of the others are archived and loaded on
/// demand.
const TRANSACTIONS_MAX: usize = 64;

switches! {
    /// The acceptor's safety rules.
    AcceptorRules {
        /// After a promise, lower ballots are rejected. Off: two concurrent leaders can each win a
        /// majority, for opposite outcomes.
        keep_promise: true,
        /// After storage loss, the acceptor stays silent and must be replaced under a new name.
        /// Off: it forgets its promises, so it can count toward two conflicting majorities.
        notice_lost_storage: false,
    }
}

/// Reads the votes stored for a transaction. A single acceptor does not determine the outcome.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReadVotes {
    /// The transaction.
    pub transaction: Name,
}

/// An input to the acceptor.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum AcceptorInput {
    /// Reads the stored votes.
    Read(ReadVotes),
    /// A message from a participant or a coordinator.
    Received(NodeId, Message),
    /// The alarm fired. A no-op, because the acceptor has no deadlines.
    Tick,
}

/// A response from the acceptor.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[derive(IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum AcceptorReply {
    /// The acceptor's state for this transaction.
    Kept {
        /// The highest ballot promised.
        ballot: u64,
        /// The votes, by account.
        votes: Votes,
    },
    /// The acceptor has no record of this transaction.
    Nothing,
    /// The acceptor lost its storage and no longer takes part in ballots.
    StorageLost,
}

/// The acceptor's state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Acceptor {
    record: AcceptorRecord,
    rules: AcceptorRules,
    /// Archived transactions.
    archive: MapArchive<AcceptorState>,
}

impl Machine for Acceptor {
    type Record = AcceptorRecord;
    type Rules = AcceptorRules;
    type Memory = ();
    type Input = AcceptorInput;
    type Reply = AcceptorReply;

    const KIND: ObjectKind = ObjectKind::Acceptor;
    const HAS_ALARM: bool = false;

    fn restore(record: Option<AcceptorRecord>, rules: AcceptorRules) -> Self {
        Self { record: record.unwrap_or_default(), rules, archive: MapArchive::default() }
    }

    fn after_loss(rules: AcceptorRules, _n_losses: u64) -> AcceptorRecord {
        AcceptorRecord { is_lost: rules.notice_lost_storage, ..AcceptorRecord::default() }
    }

    fn record(&self) -> &AcceptorRecord {
        &self.record
    }

    fn rules(&self) -> AcceptorRules {
        self.rules
    }

    fn set_rules(&mut self, rules: AcceptorRules) {
        self.rules = rules;
    }

    fn archive_key(&self, input: &AcceptorInput) -> Option<String> {
        let transaction = match input {
            AcceptorInput::Read(read) => read.transaction.clone(),
            AcceptorInput::Received(from, message) => message.transaction(from)?,
            AcceptorInput::Tick => return None,
        };
        self.archive.missing(&self.record.transactions, &transaction)
    }

    fn load_archived(&mut self, entry: &str) {
        self.archive.load_archived(entry);
    }

    fn tick() -> AcceptorInput {
        AcceptorInput::Tick
    }

    fn received(from: &NodeId, message: Message) -> Option<AcceptorInput> {
        Some(AcceptorInput::Received(from.clone(), message))
    }

    fn step(&mut self, _now_ms: u64, input: AcceptorInput, effects: &mut Effects<Self>) {
        let before = self.record.clone();
        self.archive.restore_fetched(&mut self.record.transactions);
        match input {
            AcceptorInput::Read(_) if self.record.is_lost => {
                effects.push(Effect::Reply(AcceptorReply::StorageLost));
            }
            AcceptorInput::Received(_, message) if self.record.is_lost => {
                let operation = message.operation().into();
                let kind = TraceKind::LossNoticed { n_losses: 1, operation, lease: None };
                effects.push(Effect::Log(kind, decided!("notice_lost_storage")));
            }
            AcceptorInput::Read(read) => {
                let state = self.record.transactions.get(&read.transaction);
                let reply = state.map_or(AcceptorReply::Nothing, |state| AcceptorReply::Kept {
                    ballot: state.ballot,
                    votes: state
                        .votes
                        .iter()
                        .map(|(name, accepted)| (name.clone(), accepted.vote))
                        .collect(),
                });
                effects.push(Effect::Reply(reply));
            }
            AcceptorInput::Received(from, message) => self.receive(from, message, effects),
            AcceptorInput::Tick => {}
        }
        self.archive.evict_excess(&mut self.record.transactions, TRANSACTIONS_MAX, |_| Some(0));
        if self.record != before {
            effects.insert(0, Effect::Persist(self.record.clone()));
        }
        let evicted = self.archive.take_evicted().into_iter();
        effects.extend(evicted.map(|(key, entry)| Effect::Archive { key, entry }));
    }

    fn next_deadline(&self) -> Option<u64> {
        None
    }
}

impl Acceptor {
    fn receive(&mut self, from: NodeId, message: Message, effects: &mut Effects<Self>) {
        let Some(transaction) = message.transaction(&from) else { return };
        match message {
            Message::Ballot { ballot, .. } => self.promise(from, transaction, ballot, effects),
            Message::Accept { ballot, votes, .. } => {
                self.accept(from, transaction, ballot, votes, effects);
            }
            // The transaction is complete, so its votes are no longer needed.
            Message::Forget => drop(self.record.transactions.remove(&transaction)),
            // The other messages are meant for participants or coordinators.
            _ => {}
        }
    }

    fn promise(&mut self, from: NodeId, txn: Name, ballot: u64, effects: &mut Effects<Self>) {
        let keeps_promise = self.rules.keep_promise;
        let state = self.record.transactions.entry(txn.clone()).or_default();
        let promised = state.ballot;
        if ballot < promised && keeps_promise {
            let kind = TraceKind::BallotRefused { transaction: txn.clone(), ballot, promised };
            effects.push(Effect::Log(kind, decided!("keep_promise")));
            let message = Message::Outvoted { transaction: txn, ballot: promised };
            effects.push(Effect::Send { to: from, message });
            return;
        }
        state.ballot = ballot;
        let votes = state.votes.clone();
        let kind = TraceKind::BallotPromised { transaction: txn.clone(), ballot };
        effects.push(Effect::Log(kind, decided!("keep_promise")));
        let message = Message::Promise { transaction: txn, ballot, votes };
        effects.push(Effect::Send { to: from, message });
    }

    fn accept(
        &mut self,
        from: NodeId,
        txn: Name,
        ballot: u64,
        votes: Votes,
        effects: &mut Effects<Self>,
    ) {
        let keeps_promise = self.rules.keep_promise;
        let state = self.record.transactions.entry(txn.clone()).or_default();
        let promised = state.ballot;
        if ballot < promised && keeps_promise {
            // No response is needed: the leader of the higher ballot takes over.
            let kind = TraceKind::BallotRefused { transaction: txn, ballot, promised };
            effects.push(Effect::Log(kind, decided!("keep_promise")));
            return;
        }
        state.ballot = ballot;
        state.votes.extend(
            votes.iter().map(|(name, vote): (&Name, &Vote)| {
                (name.clone(), Accepted { ballot, vote: *vote })
            }),
        );
        let kind =
            TraceKind::VotesAccepted { transaction: txn.clone(), ballot, votes: votes.clone() };
        effects.push(Effect::Log(kind, decided!("keep_promise")));
        // Ballot 0 carries a participant's own vote, which the coordinator counts.
        let coordinator = || NodeId::Object(ObjectKind::Transaction, txn.clone());
        let to = if ballot == 0 { coordinator() } else { from };
        let message = Message::Accepted { transaction: txn, ballot, votes };
        effects.push(Effect::Send { to, message });
    }
}
