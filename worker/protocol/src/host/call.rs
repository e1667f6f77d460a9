//! Fault injection between a client and a Durable Object: dropped, delayed and duplicated calls.
//!
//! A client that emits its own events logs these faults itself. For other clients, the object logs
//! them.

use super::{Envelope, Host, Turn};
use crate::control::{Fault, FaultAction, Takeover};
use crate::ids::Label;
use crate::object::ObjectType;
use crate::trace::{Code, TraceEvent, TraceKind};

impl<M: ObjectType> Host<M> {
    /// Consumes a delay fault that matches this request, and returns the delay in ms.
    pub fn take_call_delay(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        operation: &str,
    ) -> Option<(u64, Turn<M>)> {
        let mut turn = Turn::empty();
        let (action, from) = (FaultAction::Delay, envelope.from.as_ref());
        let fault = self.take_call_fault(action, (operation, false), from, &mut turn)?;
        self.log_call_fault(now_ms, envelope, (operation, false), Code::Delayed, &mut turn);
        turn.host_changed = true;
        Some((fault.delay_ms.unwrap_or(0), turn))
    }

    /// Consumes a fault that matches this request, or its response if `is_reply` is set.
    pub(super) fn take_call_fault(
        &mut self,
        action: FaultAction,
        (operation, is_reply): (&str, bool),
        from: Option<&Label>,
        turn: &mut Turn<M>,
    ) -> Option<Fault> {
        // A follow-up's own claim must not start another follow-up, which would never end.
        let is_follow_up = from.is_some_and(|from| from.as_str() == Takeover::CLIENT);
        let hits = |fault: &Fault| {
            fault.reply == is_reply
                && !(is_follow_up && fault.then.is_some())
                && fault.applies_to_calls(M::KIND)
                && fault.matches(action, operation, from)
        };
        let index = self.record.faults.iter().position(hits)?;
        Some(self.consume_fault(index, turn))
    }

    /// Handles a duplicate of the request. The caller gets the first response.
    pub(super) fn step_duplicate(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        operation: &str,
        input: M::Input,
        turn: &mut Turn<M>,
    ) {
        self.log_call_fault(now_ms, envelope, (operation, false), Code::Doubled, turn);
        let (reply, deferred, waits) = (turn.reply.take(), turn.deferred.take(), turn.waits);
        self.step(now_ms, envelope.request.as_ref(), input, turn);
        turn.reply = reply.or(turn.reply.take());
        turn.deferred = deferred.or(turn.deferred.take());
        turn.waits = waits.or(turn.waits);
    }

    /// Applies drop and delay faults to the response.
    pub(super) fn apply_reply_faults(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        operation: &str,
        turn: &mut Turn<M>,
    ) {
        let from = envelope.from.as_ref();
        if let Some(fault) = self.take_call_fault(FaultAction::Drop, (operation, true), from, turn)
        {
            turn.loses_reply = true;
            turn.then = fault.then;
            self.log_call_fault(now_ms, envelope, (operation, true), Code::Lost, turn);
        }
        if let Some(fault) = self.take_call_fault(FaultAction::Delay, (operation, true), from, turn)
        {
            turn.reply_delay_ms = fault.delay_ms.unwrap_or(0);
            self.log_call_fault(now_ms, envelope, (operation, true), Code::Delayed, turn);
        }
    }

    /// Logs a fault on a client's call, unless the client logs its own events.
    pub(super) fn log_call_fault(
        &mut self,
        now_ms: u64,
        envelope: &Envelope,
        (operation, is_reply): (&str, bool),
        how: Code,
        turn: &mut Turn<M>,
    ) {
        if envelope.is_untraced {
            let kind = TraceKind::CallDisturbed { operation: operation.into(), is_reply, how };
            self.push(now_ms, envelope.request.as_ref(), kind, None, turn);
        }
    }
}

/// Flags the claims among these events as using a grant that no lease authority recognizes.
pub(super) fn mark_unknown(events: &mut [TraceEvent]) {
    for event in events {
        if let TraceKind::Claimed { is_unknown, .. } = &mut event.kind {
            *is_unknown = true;
        }
    }
}
