//! The events of a transaction coordinator.

use super::Role::{Other, Rejection};
use super::{Code, Facts, TraceKind, Verb};

macro_rules! events {
    ($($rest:tt)*) => {
        define! { $($rest)* coordinator {
            PreparingRecorded {
                legs: Vec<Leg>,
                fence: u64,
                /// The vote deadline. Absent if no alarm is set.
                #[serde(skip_serializing_if = "Option::is_none")]
                alarm_at_ms: Option<u64>,
            },
            VoteReceived {
                account: Name,
                vote: Vote,
                n_votes: u64,
                n_legs: u64,
            },
            /// Three-phase commit: all participants voted yes, and the coordinator logged PRECOMMIT.
            PrecommitRecorded {
                fence: u64,
            },
            /// The coordinator ignored a vote that it was not waiting for.
            VoteIgnored {
                account: Name,
                vote: Vote,
            },
            /// The coordinator logged its decision. This is the commit point.
            DecisionRecorded {
                decision: Decision,
                #[serde(skip_serializing_if = "Option::is_none")]
                reason: Option<String>,
                fence: u64,
            },
            /// The coordinator responded to a client with `committed` or `aborted`.
            OutcomeTold {
                outcome: Code,
            },
            AckReceived {
                account: Name,
                decision: Decision,
                answer: Answer,
                n_acked: u64,
                n_legs: u64,
            },
            /// All participants have acknowledged the decision.
            TransactionDone {
                decision: Decision,
            },
            /// An alarm, an operator or a retry started recovery from the log.
            RecoveryStarted {
                phase: String,
                attempt: u64,
                fence: u64,
            },
            /// The coordinator answered an inquiry. `decision` is absent if there is none.
            InquiryAnswered {
                account: Name,
                #[serde(skip_serializing_if = "Option::is_none")]
                decision: Option<Decision>,
            },
            /// The coordinator rejected `run` with `conflict` or `refused`.
            RunRefused {
                outcome: Code,
                reason: String,
            },
            ResolveSent {
                account: Name,
                decision: Decision,
                reason: String,
            },
            /// An operator wrote off a permanently failed participant.
            WrittenOff {
                account: Name,
                decision: Decision,
                reason: String,
            },
            ForgetRefused {
                reason: String,
            },
            TransactionForgotten,
        }}
    };
}
pub(super) use events;

pub(super) fn facts(event: &TraceKind) -> Facts<'_> {
    use TraceKind::*;
    match event {
        PreparingRecorded { .. } => Facts::of(&Verb::Run),
        OutcomeTold { outcome } => Facts::of(&Verb::Run).with(Other, outcome),
        RunRefused { outcome, .. } => Facts::of(&Verb::Run).with(Rejection, outcome),
        ResolveSent { .. } => Facts::of(&Verb::Resolve),
        WrittenOff { .. } => Facts::of(&Verb::WriteOff),
        TransactionForgotten => Facts::of(&Verb::Forget),
        ForgetRefused { .. } => Facts::of(&Verb::Forget).with(Rejection, &Code::Refused),
        VoteReceived { .. }
        | VoteIgnored { .. }
        | AckReceived { .. }
        | RecoveryStarted { .. }
        | InquiryAnswered { .. } => Facts::NONE,
        PrecommitRecorded { .. } | DecisionRecorded { .. } | TransactionDone { .. } => {
            Facts::INCIDENTAL
        }
        _ => Facts::NONE,
    }
}
