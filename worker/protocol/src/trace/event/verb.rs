//! The `operation` of an event.

use super::open_enum::open_enum;
use crate::object::Operation;
use crate::transaction::Decision;

open_enum! {
    /// The name of a client's request or of a message between objects. Unlike an [`Operation`], it
    /// does not say which kind of object receives it: `Open` can be a shard or an account.
    Verb {
        // Requests.
        Acquire = "acquire",
        Apply = "apply",
        Begin = "begin",
        Call = "call",
        Claim = "claim",
        Confirm = "confirm",
        Count = "count",
        Create = "create",
        Del = "del",
        Delete = "delete",
        Disconnect = "disconnect",
        Evict = "evict",
        Execute = "execute",
        Expire = "expire",
        ForceRelease = "force-release",
        Get = "get",
        Incr = "incr",
        Leave = "leave",
        List = "list",
        Lock = "lock",
        Modify = "modify",
        Open = "open",
        Put = "put",
        Query = "query",
        Read = "read",
        Recover = "recover",
        Release = "release",
        Renew = "renew",
        Retrieve = "retrieve",
        Rollback = "rollback",
        Run = "run",
        Seal = "seal",
        Select = "select",
        Set = "set",
        Unlock = "unlock",
        Votes = "votes",
        Work = "work",
        Write = "write",
        WriteOff = "write-off",
        // Both requests and messages.
        Abort = "abort",
        Commit = "commit",
        Forget = "forget",
        Prepare = "prepare",
        Resolve = "resolve",
        // Messages.
        Accept = "accept",
        Accepted = "accepted",
        Ack = "ack",
        Ballot = "ballot",
        Inquire = "inquire",
        Outvoted = "outvoted",
        Precommit = "precommit",
        Precommitted = "precommitted",
        Promise = "promise",
        Resolved = "resolved",
        StateReport = "state_report",
        StateRequest = "state_request",
        Status = "status",
        Vote = "vote",
    }
}

impl From<Operation> for Verb {
    fn from(operation: Operation) -> Self {
        operation.as_str().into()
    }
}

/// The message that announces a decision.
impl From<Decision> for Verb {
    fn from(decision: Decision) -> Self {
        match decision {
            Decision::Commit => Self::Commit,
            Decision::Abort => Self::Abort,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::ids::ObjectKind;
    use crate::transaction::message::Message;

    #[test]
    fn the_variants_are_exactly_the_requests_and_the_messages() {
        let requests = Operation::ALL.iter().map(|operation| operation.as_str());
        let messages = ObjectKind::ALL.into_iter().flat_map(Message::sent_by).copied();
        let known: BTreeSet<_> = Verb::KNOWN.iter().map(Verb::as_str).collect();
        assert_eq!(known, requests.chain(messages).collect());
    }
}
