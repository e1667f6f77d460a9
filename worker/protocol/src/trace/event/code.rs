//! The `outcome`, `reason` or `how` of an event.

use super::TraceKind;
use super::open_enum::open_enum;
use crate::host::Unavailable;
use crate::transaction::message::{Answer, NoVoteReason};

open_enum! {
    /// A result code. The event says what it is about: `Lost` can be a message or a lease.
    Code {
        // What happened to a message.
        Crashed = "crashed",
        Delayed = "delayed",
        Doubled = "doubled",
        Down = "down",
        Lost = "lost",
        Silence = "silence",
        Unreachable = "unreachable",
        // The `outcome` of a response.
        Aborted = "aborted",
        Already = "already",
        Applied = "applied",
        Begun = "begun",
        Busy = "busy",
        Changed = "changed",
        Claimed = "claimed",
        Committed = "committed",
        Conflict = "conflict",
        Counted = "counted",
        Created = "created",
        Deleted = "deleted",
        Duplicate = "duplicate",
        Exhausted = "exhausted",
        Exists = "exists",
        Failed = "failed",
        Fenced = "fenced",
        Forgotten = "forgotten",
        Found = "found",
        Full = "full",
        Gap = "gap",
        Granted = "granted",
        InDoubt = "in_doubt",
        InProgress = "in_progress",
        Invalid = "invalid",
        Kept = "kept",
        Left = "left",
        Listed = "listed",
        Locked = "locked",
        Missing = "missing",
        Modified = "modified",
        NoStore = "no_store",
        NotClaimed = "not_claimed",
        NotFound = "not_found",
        NotHolder = "not_holder",
        NotYours = "not_yours",
        Nothing = "nothing",
        Opened = "opened",
        OutOfRange = "out_of_range",
        Prepared = "prepared",
        Processing = "processing",
        Queued = "queued",
        Recovering = "recovering",
        Refused = "refused",
        Released = "released",
        Resolved = "resolved",
        Resolving = "resolving",
        Retrieved = "retrieved",
        RolledBack = "rolled_back",
        Sealed = "sealed",
        Selected = "selected",
        Started = "started",
        StorageLost = "storage_lost",
        Stored = "stored",
        Taken = "taken",
        Timeout = "timeout",
        TooManyIds = "too_many_ids",
        Unchanged = "unchanged",
        Unknown = "unknown",
        Unlocked = "unlocked",
        Unmatched = "unmatched",
        Value = "value",
        VersionNeeded = "version_needed",
        Waiting = "waiting",
        WrittenOff = "written_off",
        WrongEpoch = "wrong_epoch",
        // Why a participant or an acceptor rejected a message.
        AlreadyAborted = "already_aborted",
        AlreadyCommitted = "already_committed",
        InsufficientFunds = "insufficient_funds",
        No = "no",
        NotOpened = "not_opened",
        OtherLeg = "other_leg",
        Outvoted = "outvoted",
        Stale = "stale",
        StaleCoordinator = "stale_coordinator",
        VoteDeadline = "vote_deadline",
        // What a client determined locally.
        Deadline = "deadline",
        Expired = "expired",
        Follows = "follows",
        Majority = "majority",
        NoMajority = "no_majority",
        NoRoute = "no_route",
        Valid = "valid",
    }
}

impl Code {
    /// The event's code, or an empty `Other` if its kind has none.
    pub fn of(event: &TraceKind) -> &Self {
        use TraceKind::*;
        static NONE: Code = Code::Other(String::new());
        match event {
            ReplyReceived { outcome, .. }
            | WriteRefused { outcome, .. }
            | RowRejected { outcome, .. }
            | OperationRefused { outcome, .. }
            | RunRefused { outcome, .. }
            | ElectionRefused { outcome, .. }
            | EffectRefused { outcome, .. }
            | OutcomeTold { outcome } => outcome,
            ReplyFailed { reason, .. }
            | MessageFailed { reason, .. }
            | BeliefLost { reason, .. }
            | PrepareRefused { reason, .. } => reason,
            CallDisturbed { how, .. } => how,
            DecisionRefused { answer, .. } => match answer {
                Answer::Applied => &Self::Applied,
                Answer::Already => &Self::Already,
                Answer::Unknown => &Self::Unknown,
                Answer::Aborted => &Self::Aborted,
                Answer::Committed => &Self::Committed,
                Answer::Stale => &Self::Stale,
            },
            _ => &NONE,
        }
    }

    /// Whether this response lets a lock client's program continue.
    pub fn is_success(&self) -> bool {
        use Code::*;
        matches!(
            self,
            Granted
                | Locked
                | Claimed
                | Value
                | Applied
                | Duplicate
                | Released
                | Unlocked
                | Created
                | Counted
                | Selected
                | Modified
                | Retrieved
                | Processing
                | Prepared
                | Started
                | Unchanged
                | RolledBack
        )
    }

    /// The code as words in a sentence: `not claimed`.
    pub fn label(&self) -> String {
        self.as_str().replace('_', " ")
    }
}

impl From<Unavailable> for Code {
    fn from(cause: Unavailable) -> Self {
        cause.as_str().into()
    }
}

impl From<NoVoteReason> for Code {
    fn from(reason: NoVoteReason) -> Self {
        reason.as_str().into()
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::ids::ObjectKind;
    use crate::object::Reply;

    /// The names that serde lists when it rejects an unknown one.
    fn expected_names(error: serde_json::Error) -> Vec<String> {
        let message = error.to_string();
        let (_, expected) = message.split_once(", expected ").expect(&message);
        let names: Vec<_> = expected.split('`').skip(1).step_by(2).map(str::to_owned).collect();
        assert!(names.len() > 1, "{message}");
        names
    }

    #[test]
    fn every_outcome_and_reason_has_a_variant() {
        let replies = ObjectKind::ALL.map(|kind| Reply::read(kind, r#"{"outcome":"?"}"#).err());
        let reasons = serde_json::from_str::<NoVoteReason>(r#""?""#).err();
        for name in replies.into_iter().chain([reasons]).flatten().flat_map(expected_names) {
            assert!(!matches!(Code::from(name.as_str()), Code::Other(_)), "{name}");
        }
    }

    #[test]
    fn a_store_failure_has_the_same_outcome_in_the_log_as_in_its_response() {
        let body = r#"{"outcome":"no_store","reason":"timeout"}"#;
        assert_eq!(Reply::read(ObjectKind::Resource, body).unwrap().code(), Code::NoStore);
    }

    #[test]
    fn any_string_survives_a_round_trip() {
        let known = Code::KNOWN.iter().map(|code| (code.as_str(), code.clone()));
        let unknown = ["429", "Fenced", "", "über"].map(|text| (text, Code::Other(text.into())));
        for (text, code) in known.chain(unknown) {
            assert_eq!(serde_json::from_value::<Code>(json!(text)).unwrap(), code);
            assert_eq!(json!(code), json!(text));
        }
    }
}
