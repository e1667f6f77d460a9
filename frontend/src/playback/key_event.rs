//! Finds the event that best summarizes a range of the log.
//!
//! The last event is often only bookkeeping, such as a reply that repeats the object's decision, a
//! resumed alarm or a held message.

use protocol::trace::{Annotation, TraceKind};

use super::Playback;

impl Playback {
    /// The index of the last significant event in `from..to`, if any.
    pub fn key_event(&self, from: usize, to: usize) -> Option<usize> {
        (from..to.min(self.len()))
            .rev()
            .find(|index| self.event(*index).is_some_and(|event| is_significant(&event.kind)))
    }
}

/// Whether an event is a result, as opposed to setup, message transport or an acknowledgment.
fn is_significant(kind: &TraceKind) -> bool {
    match kind {
        TraceKind::RequestSent { .. }
        | TraceKind::ReplyReceived { .. }
        | TraceKind::BeliefGained { .. }
        | TraceKind::BeliefLost { .. }
        | TraceKind::WriteAdmitted { .. }
        | TraceKind::WorkBegun { .. }
        | TraceKind::AckReceived { .. }
        | TraceKind::MessageSent { .. }
        | TraceKind::MessageHeld { .. }
        | TraceKind::MessageReleased { .. }
        | TraceKind::MessageDelivered { .. }
        | TraceKind::DeliverySet { .. }
        | TraceKind::CrashArmed { .. }
        | TraceKind::RulesChanged { .. }
        | TraceKind::FaultsSet { .. }
        | TraceKind::AlarmSuppressed
        | TraceKind::AlarmResumed
        | TraceKind::AlarmFired { .. }
        | TraceKind::LabCreated
        | TraceKind::ObjectAdded { .. } => false,
        TraceKind::Noted { .. } => matches!(kind.annotation(), None | Some(Annotation::Text(_))),
        _ => true,
    }
}
