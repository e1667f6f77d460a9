//! What a stretch of the log came to: the event that says it in one sentence.
//!
//! What comes last is often only bookkeeping: a reply that repeats what the object has said, an
//! alarm that is switched on again, a letter that begins to wait.

use protocol::trace::{Remark, TraceKind};

use super::Playback;

impl Playback {
    /// The position of that event among those from `from` up to `to`, if there is one.
    pub fn point(&self, from: usize, to: usize) -> Option<usize> {
        (from..to.min(self.len()))
            .rev()
            .find(|index| self.event(*index).is_some_and(|event| tells(&event.kind)))
    }
}

/// Whether an event is news, and does not only prepare, measure out or confirm some.
fn tells(kind: &TraceKind) -> bool {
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
        TraceKind::Noted { .. } => matches!(kind.remark(), None | Some(Remark::Text(_))),
        _ => true,
    }
}
