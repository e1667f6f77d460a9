//! Searches a log backward from an event, within a fixed distance.

use protocol::ids::NodeId;
use protocol::invariant::Invariant;
use protocol::trace::{RequestParams, TraceEvent, TraceKind, sender_of};

use crate::playback::Playback;
use crate::playback::call::infer_request;

/// Bounds every search, so that a summary costs the same in a log of any length.
const LOOKBACK: usize = 2_000;

/// Candidates for a cause, most important first. `None` stands for an event that the log lacks.
pub(super) type Events = Vec<Option<usize>>;

#[derive(Clone, Copy)]
pub(super) struct History<'a> {
    pub(super) log: &'a Playback,
    /// The index of the first event that a search may find.
    pub(super) start: usize,
}

/// The request or message that an event belongs to.
pub(super) struct Sent<'a> {
    /// The index of the event that sent it. `None` for a client that logs nothing.
    pub(super) index: Option<usize>,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) operation: &'a str,
    pub(super) summary: String,
    pub(super) params: RequestParams,
}

impl<'a> History<'a> {
    pub(super) fn at(self, index: usize) -> &'a TraceEvent {
        self.log.event(index).expect("an index from this log")
    }

    /// The index of the last matching event before `end`.
    pub(super) fn last(self, end: usize, matches: &dyn Fn(&TraceEvent) -> bool) -> Option<usize> {
        self.last_in(0, end, matches)
    }

    /// The index of the last matching event in `start..end`.
    pub(super) fn last_in(
        self,
        start: usize,
        end: usize,
        matches: &dyn Fn(&TraceEvent) -> bool,
    ) -> Option<usize> {
        (start.max(self.start).max(end.saturating_sub(LOOKBACK))..end)
            .rfind(|index| matches(self.at(*index)))
    }

    /// The last earlier event of the same request that matches.
    pub(super) fn in_same_request(
        self,
        index: usize,
        matches: &dyn Fn(&TraceKind) -> bool,
    ) -> Option<usize> {
        let id = self.at(index).request.as_ref()?;
        self.last(index, &|event| event.request.as_ref() == Some(id) && matches(&event.kind))
    }

    /// Whether the event at `index` violated `invariant`.
    pub(super) fn violates(self, index: usize, invariant: Invariant) -> bool {
        self.log.violations_in(index..index + 1).any(|(_, one)| one.invariant == invariant)
    }

    /// Whether the event at `index` delivered an ABORT that its participant did not know and did not
    /// store. Only the acknowledgment, which is the next event, says so.
    pub(super) fn is_forgotten_abort(self, index: usize) -> bool {
        let next = self.log.event(index + 1).map(|event| &event.kind);
        delivers(self.at(index), "abort")
            && matches!(next, Some(TraceKind::MessageSent { summary, .. }) if summary.ends_with("unknown"))
    }

    pub(super) fn sent(self, index: usize) -> Option<Sent<'a>> {
        let is_sending = |kind: &TraceKind| {
            matches!(kind, TraceKind::RequestSent { .. } | TraceKind::MessageSent { .. })
        };
        let event = self.at(index);
        let own = is_sending(&event.kind).then_some(index);
        let Some(index) = own.or_else(|| self.in_same_request(index, &is_sending)) else {
            let from = NodeId::Client(sender_of(event.request.as_ref()?)?);
            let (operation, summary, params) = infer_request(&event.kind);
            let to = event.node.clone();
            return Some(Sent { index: None, from, to, operation, summary, params });
        };
        let sending = self.at(index);
        let (TraceKind::RequestSent { to, operation, summary, .. }
        | TraceKind::MessageSent { to, operation, summary, .. }) = &sending.kind
        else {
            return None;
        };
        Some(Sent {
            index: Some(index),
            from: sending.node.clone(),
            to: to.clone(),
            operation,
            summary: summary.clone(),
            params: sending.kind.request_params().unwrap_or_default(),
        })
    }
}

/// Whether the client named `client` sent the request that caused `event`.
pub(super) fn is_from(event: &TraceEvent, client: &str) -> bool {
    event.request.as_ref().and_then(sender_of).is_some_and(|sender| sender.as_str() == client)
}

/// Whether `event` is the arrival of a message with this operation.
pub(super) fn delivers(event: &TraceEvent, operation: &str) -> bool {
    matches!(&event.kind, TraceKind::MessageDelivered { operation: own, .. } if own == operation)
}

/// Whether an event is a pause, a crash, a clock jump, or a message that went wrong.
pub(super) fn is_fault(kind: &TraceKind) -> bool {
    match kind {
        // The crash is the fault. The message may well have arrived.
        TraceKind::ReplyFailed { reason, .. } | TraceKind::MessageFailed { reason, .. } => {
            reason != "crashed"
        }
        TraceKind::ClockSet { offset_ms } => *offset_ms != 0,
        TraceKind::ClientPaused
        | TraceKind::Crashed { .. }
        | TraceKind::RequestDropped { .. }
        | TraceKind::RequestDelayed { .. }
        | TraceKind::RequestDuplicated { .. }
        | TraceKind::ReplyDropped { .. }
        | TraceKind::MessageDropped { .. }
        | TraceKind::CallDisturbed { .. } => true,
        _ => false,
    }
}
