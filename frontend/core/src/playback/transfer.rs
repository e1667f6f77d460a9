//! How far a transfer has come, by its participants' own records.

use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;
use protocol::transaction::account::{Account, Hold, HoldState};

use super::{Object, Snapshot, State, Transaction};

/// The state of one transfer.
pub struct Progress {
    pub name: Name,
    /// The participants that voted yes, and lack the decision.
    pub in_doubt: Vec<NodeId>,
    /// Whether those can finish without the coordinator, as in three-phase commit and Paxos Commit.
    pub can_terminate: bool,
    /// The outcome, once every participant that voted yes has applied the same one.
    pub outcome: Option<Decision>,
}

impl Progress {
    pub fn of(snapshot: &Snapshot, name: Name) -> Self {
        let holds = || {
            let objects = snapshot.objects.iter();
            objects.filter_map(|account| Some((&account.node, hold(account, &name)?)))
        };
        let has = |state| holds().any(|(_, hold)| hold.state == state);
        let in_doubt = || holds().filter(|(_, hold)| hold.state == HoldState::Prepared);
        let outcome = match [HoldState::Prepared, HoldState::Committed, HoldState::Aborted].map(has)
        {
            [false, true, false] => Some(Decision::Commit),
            [false, false, true] => Some(Decision::Abort),
            _ => None,
        };
        Self {
            in_doubt: in_doubt().map(|(account, _)| account.clone()).collect(),
            can_terminate: in_doubt().any(|(_, hold)| hold.termination.is_some()),
            outcome,
            name,
        }
    }
}

fn hold<'a>(account: &'a Object, transaction: &Name) -> Option<&'a Hold> {
    account.record_of::<Account>()?.holds.get(transaction)
}

/// Each transaction with its coordinator's state, oldest first.
fn transactions(snapshot: &Snapshot) -> impl DoubleEndedIterator<Item = (&Name, &Transaction)> {
    snapshot.objects.iter().filter_map(|object| match (&object.node, &object.state) {
        (NodeId::Object(ObjectKind::Transaction, name), State::Transaction(state)) => {
            Some((name, state))
        }
        _ => None,
    })
}

/// The legs that `account` has yet to vote on, with their transactions.
pub(crate) fn awaited_legs<'a>(
    snapshot: &'a Snapshot,
    account: &'a Object,
) -> impl Iterator<Item = (&'a Name, i64)> {
    let open = transactions(snapshot)
        .filter(|(name, state)| state.phase.decision().is_none() && hold(account, name).is_none());
    open.flat_map(|(name, state)| {
        let own = state.legs.iter().filter(|leg| leg.account.as_str() == account.node.name());
        own.map(move |leg| (name, leg.delta))
    })
}

/// The latest transaction that `account` is in doubt about, or has yet to vote on.
pub(crate) fn open_transfer(snapshot: &Snapshot, account: &NodeId) -> Option<Name> {
    let account = snapshot.object(account).filter(|object| object.kind == ObjectKind::Account)?;
    let is_open = |name: &&Name| {
        hold(account, name).is_some_and(|hold| hold.state == HoldState::Prepared)
            || awaited_legs(snapshot, account).any(|(awaited, _)| awaited == *name)
    };
    transactions(snapshot).map(|(name, _)| name).rfind(is_open).cloned()
}

/// The coordinator whose transaction `event` has stalled. Its last message can end at a participant.
pub(crate) fn stalled_coordinator(event: &TraceEvent) -> &NodeId {
    match &event.kind {
        TraceKind::MessageDropped { to: peer, .. }
        | TraceKind::MessageFailed { to: peer, .. }
        | TraceKind::MessageDelivered { from: peer, .. }
            if peer.object_kind() == Some(ObjectKind::Transaction) =>
        {
            peer
        }
        _ => &event.node,
    }
}

pub(crate) fn coordinator(transfer: &Name) -> NodeId {
    NodeId::Object(ObjectKind::Transaction, transfer.clone())
}
