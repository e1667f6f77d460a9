//! Acceptor state that is not in the durable record.

use protocol::ids::Name;
use protocol::trace::TraceKind;

/// A Paxos Commit acceptor.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Acceptor {
    /// The transaction of the latest request, if there has been one.
    pub latest: Option<Name>,
}

impl Acceptor {
    pub(super) fn apply(&mut self, event: &TraceKind) {
        if let TraceKind::VotesAccepted { transaction, .. }
        | TraceKind::BallotPromised { transaction, .. }
        | TraceKind::BallotRefused { transaction, .. } = event
        {
            self.latest = Some(transaction.clone());
        }
    }
}
