//! A transaction's coordinator.

use std::ops::Deref;

use protocol::ids::Name;
use protocol::sorted::SortedMap;
use protocol::trace::TraceKind;
use protocol::transaction::Decision;
use protocol::transaction::coordinator::{Phase, TxnRecord};
use protocol::transaction::message::Vote;

/// A coordinator's durable and volatile state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transaction {
    /// The durable record, with the phase taken from the latest event.
    pub record: TxnRecord,
    /// The votes received so far. They are held only in memory, so a crash clears them.
    pub votes: SortedMap<Name, Vote>,
    /// The decision that each participant acknowledged. The record stores only the names.
    pub acks: SortedMap<Name, Decision>,
}

impl Deref for Transaction {
    type Target = TxnRecord;

    fn deref(&self) -> &TxnRecord {
        &self.record
    }
}

impl Transaction {
    /// Updates the phase as soon as an event announces it. The record itself arrives later, with
    /// the last event of the state transition.
    pub(super) fn apply(&mut self, event: &TraceKind) {
        self.record.phase = match event {
            TraceKind::PreparingRecorded { .. } => {
                self.votes.clear();
                Phase::Preparing
            }
            TraceKind::VoteReceived { account, vote, .. } => {
                self.votes.insert(account.clone(), *vote);
                return;
            }
            TraceKind::AckReceived { account, decision, .. } => {
                self.acks.insert(account.clone(), *decision);
                return;
            }
            TraceKind::Crashed { .. } => return self.votes.clear(),
            TraceKind::PrecommitRecorded { .. } => Phase::Precommit,
            TraceKind::DecisionRecorded { decision: Decision::Commit, .. } => Phase::Commit,
            TraceKind::DecisionRecorded { decision: Decision::Abort, .. } => Phase::Abort,
            TraceKind::TransactionDone { decision: Decision::Commit } => Phase::DoneCommit,
            TraceKind::TransactionDone { decision: Decision::Abort } => Phase::DoneAbort,
            _ => return,
        };
    }
}
