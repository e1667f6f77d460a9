//! Decodes the `outcome`, `reason` or `how` of an event, which the log stores as text.

use protocol::trace::TraceKind;
use strum::EnumString;

/// The codes that the front end tells apart. The event says what each one is about: `Lost` can be
/// a message or a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum Code {
    // What happened to a message.
    Crashed,
    Delayed,
    Doubled,
    Down,
    Lost,
    Unreachable,
    // Why an object rejected a request.
    AlreadyAborted,
    Changed,
    Conflict,
    Exists,
    Fenced,
    Full,
    Gap,
    InsufficientFunds,
    Missing,
    No,
    NotClaimed,
    NotHolder,
    NotYours,
    OutOfRange,
    Refused,
    Sealed,
    Stale,
    StaleCoordinator,
    Timeout,
    Unknown,
    VersionNeeded,
    WrongEpoch,
    // Other results.
    Aborted,
    Applied,
    Claimed,
    Committed,
    Deadline,
    Duplicate,
    Granted,
    Locked,
    Queued,
    Released,
    Unlocked,
    Value,
    /// No code, or one that is only displayed. A recording can have any text.
    Other,
}

impl Code {
    pub fn of(event: &TraceKind) -> Self {
        Self::text(event).map_or(Self::Other, Self::decode)
    }

    /// The event's code as it is stored.
    pub(crate) fn text(event: &TraceKind) -> Option<&str> {
        use TraceKind::*;
        Some(match event {
            ReplyReceived { outcome, .. }
            | WriteRefused { outcome, .. }
            | OperationRefused { outcome, .. }
            | RunRefused { outcome, .. }
            | ElectionRefused { outcome, .. }
            | OutcomeTold { outcome } => outcome,
            ReplyFailed { reason, .. }
            | MessageFailed { reason, .. }
            | BeliefLost { reason, .. }
            | PrepareRefused { reason, .. } => reason,
            CallDisturbed { how, .. } => how,
            DecisionRefused { answer, .. } => answer.as_str(),
            _ => return None,
        })
    }

    /// Whether this response lets a client's program continue.
    pub(crate) fn is_success(self) -> bool {
        use Code::*;
        matches!(
            self,
            Granted | Locked | Claimed | Value | Applied | Duplicate | Released | Unlocked
        )
    }

    pub(crate) fn decode(text: &str) -> Self {
        text.parse().unwrap_or(Self::Other)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::test_logs::all_lessons;

    #[test]
    fn every_failure_and_rejected_write_in_the_lessons_is_decoded() {
        use TraceKind::*;
        for (name, log) in all_lessons() {
            for kind in log.events().map(|event| &event.kind) {
                let has_code = matches!(
                    kind,
                    ReplyFailed { .. }
                        | MessageFailed { .. }
                        | WriteRefused { .. }
                        | OperationRefused { .. }
                        | BeliefLost { .. }
                );
                assert!(!has_code || Code::of(kind) != Code::Other, "{name}: {kind:?}");
            }
        }
    }
}
