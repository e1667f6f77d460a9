//! Classifies events as rejections.
//!
//! The match has no wildcard arm, because a new kind of rejection would then be shown as a success.

use protocol::trace::{Code, TraceKind};

/// The outcome, if the event is a rejection.
pub fn rejection_outcome(kind: &TraceKind) -> Option<&Code> {
    match kind {
        TraceKind::LeaseRefused { .. } => Some(&Code::Refused),
        TraceKind::ReleaseRefused { .. } => Some(&Code::NotHolder),
        TraceKind::RenewalRefused { .. } => Some(&Code::Lost),
        TraceKind::RequestExpired { .. } => Some(&Code::Timeout),
        TraceKind::RequestConflicted { .. }
        | TraceKind::WriteConflicted { .. }
        | TraceKind::OperationConflicted { .. } => Some(&Code::Conflict),
        TraceKind::TokensExhausted => Some(&Code::Exhausted),
        TraceKind::ClaimRefused { .. } | TraceKind::ReadRefused { .. } => Some(&Code::Fenced),
        TraceKind::WriteRefused { outcome, .. }
        | TraceKind::RowRejected { outcome, .. }
        | TraceKind::OperationRefused { outcome, .. }
        | TraceKind::EffectRefused { outcome, .. }
        | TraceKind::RunRefused { outcome, .. } => Some(outcome),
        TraceKind::OperationMisplaced { .. } => Some(&Code::Gap),
        TraceKind::PrepareRefused { .. } => Some(&Code::No),
        TraceKind::DecisionRefused { .. } => Some(Code::of(kind)),
        TraceKind::ForgetRefused { .. } => Some(&Code::Refused),
        TraceKind::LockRefused { .. } => Some(&Code::Taken),
        TraceKind::UnlockRefused { .. } => Some(&Code::NotYours),
        TraceKind::BallotRefused { .. } => Some(&Code::Outvoted),
        TraceKind::ElectionRefused { outcome, .. } => Some(outcome),
        TraceKind::LossNoticed { .. } => Some(&Code::StorageLost),
        TraceKind::RequestSent { .. }
        | TraceKind::RequestDropped { .. }
        | TraceKind::RequestDelayed { .. }
        | TraceKind::RequestDuplicated { .. }
        | TraceKind::RequestHeld { .. }
        | TraceKind::RequestReleased { .. }
        | TraceKind::ReplyReceived { .. }
        | TraceKind::ReplyDropped { .. }
        | TraceKind::ReplyFailed { .. }
        | TraceKind::JobMoved { .. }
        | TraceKind::ClientPaused
        | TraceKind::ClientResumed { .. }
        | TraceKind::BeliefGained { .. }
        | TraceKind::BeliefLost { .. }
        | TraceKind::MajorityGained { .. }
        | TraceKind::MajorityMissed { .. }
        | TraceKind::ClientRefrained { .. } => None,
        TraceKind::LeaseGranted { .. }
        | TraceKind::LeaseRenewed { .. }
        | TraceKind::LeaseExpired { .. }
        | TraceKind::LeaseReleased { .. }
        | TraceKind::WaiterQueued { .. }
        | TraceKind::WaiterTimedOut { .. }
        | TraceKind::WaiterLeft { .. }
        | TraceKind::ReleaseRepeated { .. }
        | TraceKind::LockDelayBegun { .. }
        | TraceKind::RequestRepeated { .. } => None,
        TraceKind::Claimed { .. }
        | TraceKind::WriteAdmitted { .. }
        | TraceKind::WriteApplied { .. }
        | TraceKind::WriteRepeated { .. }
        | TraceKind::RowSelected { .. }
        | TraceKind::RowModified { .. }
        | TraceKind::ValueRead { .. } => None,
        TraceKind::OperationNumbered { .. }
        | TraceKind::OperationApplied { .. }
        | TraceKind::OperationRepeated { .. }
        | TraceKind::WorkBegun { .. }
        | TraceKind::WorkDone { .. }
        | TraceKind::ShardSealed { .. }
        | TraceKind::ShardOpened { .. } => None,
        TraceKind::AccountOpened { .. }
        | TraceKind::Prepared { .. }
        | TraceKind::HoldCommitted { .. }
        | TraceKind::HoldAborted { .. }
        | TraceKind::TombstoneLeft { .. }
        | TraceKind::DecisionInquired { .. }
        | TraceKind::HoldResolved { .. }
        | TraceKind::Precommitted { .. }
        | TraceKind::DecidedAlone { .. }
        | TraceKind::BallotBegun { .. }
        | TraceKind::OutcomeLearned { .. }
        | TraceKind::MixedFound { .. } => None,
        TraceKind::PreparingRecorded { .. }
        | TraceKind::PrecommitRecorded { .. }
        | TraceKind::VoteReceived { .. }
        | TraceKind::VoteIgnored { .. }
        | TraceKind::DecisionRecorded { .. }
        | TraceKind::OutcomeTold { .. }
        | TraceKind::AckReceived { .. }
        | TraceKind::TransactionDone { .. }
        | TraceKind::RecoveryStarted { .. }
        | TraceKind::InquiryAnswered { .. }
        | TraceKind::ResolveSent { .. }
        | TraceKind::WrittenOff { .. }
        | TraceKind::TransactionForgotten => None,
        TraceKind::Locked { .. } | TraceKind::Unlocked { .. } => None,
        TraceKind::ElectionStored { .. } | TraceKind::ElectionDeleted { .. } => None,
        TraceKind::EffectPerformed { .. }
        | TraceKind::EffectReplayed { .. }
        | TraceKind::DraftCreated { .. }
        | TraceKind::DraftProcessing { .. }
        | TraceKind::DraftFailed { .. }
        | TraceKind::DraftRetrieved { .. }
        | TraceKind::EffectsCounted { .. }
        | TraceKind::KeyForgotten { .. } => None,
        TraceKind::BallotPromised { .. } | TraceKind::VotesAccepted { .. } => None,
        TraceKind::MessageSent { .. }
        | TraceKind::MessageHeld { .. }
        | TraceKind::MessageDelayed { .. }
        | TraceKind::MessageDropped { .. }
        | TraceKind::MessageDuplicated { .. }
        | TraceKind::MessageReleased { .. }
        | TraceKind::MessageFailed { .. }
        | TraceKind::MessageDelivered { .. }
        | TraceKind::DeliverySet { .. } => None,
        TraceKind::CrashArmed { .. }
        | TraceKind::Crashed { .. }
        | TraceKind::Restarted { .. }
        | TraceKind::RulesChanged { .. }
        | TraceKind::ClockSet { .. }
        | TraceKind::FaultsSet { .. }
        | TraceKind::AlarmSuppressed
        | TraceKind::AlarmResumed
        | TraceKind::AlarmFired { .. } => None,
        // Network and store failures are not rejections.
        TraceKind::StoreFailed { .. } => None,
        TraceKind::CallDisturbed { .. } => None,
        TraceKind::LabCreated | TraceKind::ObjectAdded { .. } | TraceKind::Noted { .. } => None,
        TraceKind::RuleStated { .. } | TraceKind::ValuesNamed { .. } | TraceKind::RunEnded => None,
    }
}

/// Whether a safeguard rejected or deduplicated a request.
pub(crate) fn is_stopped(kind: &TraceKind) -> bool {
    rejection_outcome(kind).is_some()
        || matches!(
            kind,
            TraceKind::WriteRepeated { .. }
                | TraceKind::OperationRepeated { .. }
                | TraceKind::EffectReplayed { .. }
        )
}
