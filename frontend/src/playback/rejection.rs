//! Which events say no.
//!
//! Every event is listed, with no arm for the rest: a refusal that nobody thought of would be
//! shown as a success.

use protocol::trace::TraceKind;

/// The outcome, when the event says no.
pub fn refusal(kind: &TraceKind) -> Option<String> {
    let no = |outcome: &str| Some(outcome.to_owned());
    match kind {
        TraceKind::LeaseRefused { .. } => no("refused"),
        TraceKind::ReleaseRefused { .. } => no("not_holder"),
        TraceKind::RenewalRefused { .. } => no("lost"),
        TraceKind::RequestExpired { .. } => no("timeout"),
        TraceKind::RequestConflicted { .. }
        | TraceKind::WriteConflicted { .. }
        | TraceKind::OperationConflicted { .. } => no("conflict"),
        TraceKind::TokensExhausted => no("exhausted"),
        TraceKind::ClaimRefused { .. } | TraceKind::ReadRefused { .. } => no("fenced"),
        TraceKind::WriteRefused { outcome, .. }
        | TraceKind::OperationRefused { outcome, .. }
        | TraceKind::RunRefused { outcome, .. } => no(outcome),
        TraceKind::OperationMisplaced { .. } => no("gap"),
        TraceKind::PrepareRefused { .. } => no("no"),
        TraceKind::DecisionRefused { answer, .. } => no(answer.as_str()),
        TraceKind::ForgetRefused { .. } => no("refused"),
        TraceKind::LockRefused { .. } => no("taken"),
        TraceKind::UnlockRefused { .. } => no("not_yours"),
        TraceKind::BallotRefused { .. } => no("outvoted"),
        TraceKind::ElectionRefused { outcome, .. } => no(outcome),
        TraceKind::LossNoticed { .. } => no("storage_lost"),
        TraceKind::RequestSent { .. }
        | TraceKind::RequestDropped { .. }
        | TraceKind::RequestDelayed { .. }
        | TraceKind::RequestDuplicated { .. }
        | TraceKind::ReplyReceived { .. }
        | TraceKind::ReplyDropped { .. }
        | TraceKind::ReplyFailed { .. }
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
        // Nobody said no: the network did something, or the store.
        TraceKind::StoreFailed { .. } => None,
        TraceKind::CallDisturbed { .. } => None,
        TraceKind::LabCreated | TraceKind::ObjectAdded { .. } | TraceKind::Noted { .. } => None,
    }
}
