//! Groups the event log into calls: client requests, RPCs between objects, and alarms.

use protocol::ids::NodeId;
use protocol::sorted::SortedMap;
use protocol::trace::{CrashPoint, MessageId, TraceEvent, TraceKind, Verb, sender_of};

use super::logged;
use crate::playback::Playback;
use crate::playback::trip::{Fate, Loss, Trip};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallKind {
    Request,
    Rpc,
    Alarm,
}

/// How far a call got: the last of these that any copy of its messages has reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Progress {
    RequestLost,
    Failed,
    RequestHeld,
    Pending,
    /// The receiver ran the call. The log does not show that a response arrived.
    Handled,
    ResponseLost,
    ResponseHeld,
    Completed,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Call {
    /// The request's ID, with a suffix if an earlier call used the same ID.
    pub key: String,
    pub kind: CallKind,
    pub from: Option<NodeId>,
    pub to: NodeId,
    pub operation: Option<Verb>,
    /// The request and the response, as summarized by their senders.
    pub request: Option<String>,
    pub response: Option<String>,
    pub outcome: Option<String>,
    pub is_rejected: bool,
    pub progress: Progress,
    /// The index of the request or alarm that led to this RPC.
    pub root: Option<usize>,
    /// For an RPC, the time until its response arrived, on the sender's clock.
    pub round_trip_ms: Option<u64>,
    sent_ms: Option<u64>,
    /// Each copy of the request and of the response.
    trips: Vec<Trip>,
    /// Whether the receiver crashed during the call.
    has_crashed: bool,
    /// The log indexes of the call's events.
    pub events: Vec<usize>,
}

impl Call {
    pub fn new(key: String, kind: CallKind, from: Option<NodeId>, to: NodeId) -> Self {
        Self {
            key,
            kind,
            from,
            to,
            operation: None,
            request: None,
            response: None,
            outcome: None,
            is_rejected: false,
            progress: Progress::Pending,
            root: None,
            round_trip_ms: None,
            sent_ms: None,
            trips: Vec::new(),
            has_crashed: false,
            events: Vec::new(),
        }
    }

    fn observe(&mut self, event: &TraceEvent, trip: Option<&Trip>) {
        let at_receiver = event.node == self.to;
        match &event.kind {
            TraceKind::MessageSent { summary, .. } if at_receiver => {
                self.response.get_or_insert_with(|| summary.clone());
                self.outcome.clone_from(&self.response);
            }
            TraceKind::RequestSent { operation, summary, .. }
            | TraceKind::MessageSent { operation, summary, .. } => {
                self.operation = Some(operation.clone());
                self.request = Some(summary.clone());
                self.sent_ms = Some(event.at_ms);
            }
            TraceKind::ReplyReceived { outcome, summary, .. } => {
                self.outcome = Some(outcome.to_string());
                self.response = Some(summary.clone());
            }
            TraceKind::MessageDelivered { .. } if !at_receiver => {
                let elapsed_ms = self.sent_ms.and_then(|sent_ms| event.at_ms.checked_sub(sent_ms));
                self.round_trip_ms = self.round_trip_ms.or(elapsed_ms);
            }
            TraceKind::ReplyFailed { reason, .. } | TraceKind::MessageFailed { reason, .. } => {
                self.outcome.get_or_insert_with(|| reason.to_string());
            }
            // A batch is stored long after its response.
            TraceKind::OperationApplied { .. } if self.operation == Some(Verb::Work) => {}
            // A read that raises the fence logs a claim first.
            kind @ TraceKind::ValueRead { .. } if self.request.is_none() => {
                (self.operation, self.outcome) =
                    (Some(Verb::Read), kind.facts().outcome.cloned().map(|code| code.to_string()));
            }
            kind if at_receiver && self.outcome.is_none() => {
                self.is_rejected = kind.rejection().is_some();
                self.outcome = kind.facts().outcome.cloned().map(|code| code.to_string());
                if self.operation.is_none() {
                    self.operation = logged::request(kind).map(|(name, _)| name);
                }
            }
            _ => {}
        }
        if let Some(trip) = trip {
            self.trips.retain(|known| known.key() != trip.key());
            self.trips.push(trip.clone());
        }
        self.has_crashed |= at_receiver && matches!(event.kind, TraceKind::Crashed { .. });
        // An alarm has no trip.
        let furthest = self.trips.iter().map(|trip| self.progress_of(trip)).max();
        self.progress = match furthest.unwrap_or(Progress::Handled) {
            Progress::Handled if self.has_crashed => Progress::Failed,
            progress => progress,
        };
    }

    /// How far one copy of the request or of the response has taken the call.
    fn progress_of(&self, trip: &Trip) -> Progress {
        use Progress::*;
        let is_response = trip.message.to != self.to;
        match (is_response, trip.fate, trip.response) {
            (true, Fate::Arrived(_), _) | (.., Some((_, None))) => Completed,
            (true, Fate::Lost(..), _) | (.., Some((_, Some(Loss::Dropped)))) => ResponseLost,
            (true, Fate::Held, _) => ResponseHeld,
            (true, Fate::InTransit, _) | (_, Fate::Arrived(_), None) => Handled,
            (_, Fate::Lost(_, Loss::Dropped | Loss::Withdrawn), _) => RequestLost,
            (_, Fate::Lost(..), _) | (.., Some(_)) => Failed,
            (_, Fate::Held, None) => RequestHeld,
            (_, Fate::InTransit, None) => Pending,
        }
    }
}

/// The calls in a log, in the order in which they started.
#[derive(Debug, Default, PartialEq)]
pub struct Calls {
    pub all: Vec<Call>,
    /// Maps the IDs of requests, and of the responses to RPCs, to their calls.
    by_id: SortedMap<String, usize>,
    /// The call and timestamp of each object's latest turn. A turn's events share one timestamp.
    turns: SortedMap<NodeId, (usize, u64)>,
    n_events: usize,
}

impl Calls {
    /// Reads the events that were appended since the last update.
    pub fn update(&mut self, log: &Playback) {
        while let Some(event) = log.event(self.n_events) {
            self.observe(event, log.trip(self.n_events));
            self.n_events += 1;
        }
    }

    /// The call that a request or response ID belongs to.
    pub fn by_id(&self, id: &str) -> Option<&Call> {
        self.by_id.get(id).map(|index| &self.all[*index])
    }

    fn observe(&mut self, event: &TraceEvent, trip: Option<&Trip>) {
        let index = match &event.request {
            Some(id) => Some(self.call_for(id, event)),
            None => self.alarm_for(event),
        };
        let Some(index) = index else {
            self.turns.remove(&event.node);
            return;
        };
        self.all[index].events.push(self.n_events);
        self.all[index].observe(event, trip);
        // A coordinator responds to its client while it handles the last RPC response.
        if let (TraceKind::OutcomeTold { outcome }, Some(root)) =
            (&event.kind, self.all[index].root)
            && self.all[root].to == event.node
        {
            self.all[root].outcome.get_or_insert_with(|| outcome.to_string());
        }
        if !is_outbox_event(&event.kind) {
            self.turns.insert(event.node.clone(), (index, event.at_ms));
        }
    }

    /// The call that the event's object was handling when it logged the event.
    fn current_turn(&self, event: &TraceEvent) -> Option<usize> {
        let (index, at_ms) = *self.turns.get(&event.node)?;
        (at_ms == event.at_ms).then_some(index)
    }

    fn alarm_for(&mut self, event: &TraceEvent) -> Option<usize> {
        if let TraceKind::AlarmFired { .. } = event.kind {
            let key = format!("alarm#{}", event.seq);
            let alarm = Call::new(key, CallKind::Alarm, None, event.node.clone());
            self.all.push(Call { operation: Some("alarm()".into()), ..alarm });
            return Some(self.all.len() - 1);
        }
        let index = self.current_turn(event)?;
        (self.all[index].kind == CallKind::Alarm && !is_control(&event.kind)).then_some(index)
    }

    /// Finds or starts the call of an event with a request ID.
    fn call_for(&mut self, id: &MessageId, event: &TraceEvent) -> usize {
        let (node, known) = (&event.node, self.by_id.get(id.as_str()).copied());
        // Clients choose their IDs, and two objects can generate the same one in a millisecond.
        let is_same_call = |index: &usize| {
            let call = &self.all[*index];
            match event.kind {
                TraceKind::RequestSent { .. } => call.request.is_none(),
                _ => call.kind == CallKind::Rpc || node.is_client() || *node == call.to,
            }
        };
        if let Some(index) = known.filter(is_same_call) {
            return index;
        }
        let index = self.answered_rpc(event).unwrap_or_else(|| {
            let key = if known.is_some() { format!("{id}#{}", event.seq) } else { id.to_string() };
            let (kind, from, to) = match &event.kind {
                TraceKind::RequestSent { to, .. } => (CallKind::Request, Some(node.clone()), to),
                TraceKind::MessageSent { to, .. } => (CallKind::Rpc, Some(node.clone()), to),
                TraceKind::MessageDelivered { from, .. } => {
                    (CallKind::Rpc, Some(from.clone()), node)
                }
                _ => (CallKind::Request, sender_of(id).map(NodeId::Client), node),
            };
            let is_sent = matches!(event.kind, TraceKind::MessageSent { .. });
            let cause = self.current_turn(event).filter(|_| is_sent);
            let root = cause.map(|cause| self.all[cause].root.unwrap_or(cause));
            self.all.push(Call { root, ..Call::new(key, kind, from, to.clone()) });
            self.all.len() - 1
        });
        self.by_id.insert(id.to_string(), index);
        index
    }

    /// If the event sends a response back to the sender of an RPC, returns that RPC.
    fn answered_rpc(&self, event: &TraceEvent) -> Option<usize> {
        let TraceKind::MessageSent { to, reply_to: Some(id), .. } = &event.kind else {
            return None;
        };
        let index = *self.by_id.get(id.as_str())?;
        (self.all[index].from.as_ref() == Some(to)).then_some(index)
    }
}

/// Whether the event is about an outgoing message, and not about the input being handled.
fn is_outbox_event(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::MessageSent { .. }
            | TraceKind::MessageHeld { .. }
            | TraceKind::MessageDelayed { .. }
            | TraceKind::MessageDropped { .. }
            | TraceKind::MessageDuplicated { .. }
            | TraceKind::MessageReleased { .. }
    )
}

/// Whether fault injection caused the event. It can share a timestamp with an alarm.
fn is_control(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::Crashed { at: CrashPoint::Now, .. }
            | TraceKind::CrashArmed { .. }
            | TraceKind::Restarted { .. }
            | TraceKind::RulesChanged { .. }
            | TraceKind::ClockSet { .. }
            | TraceKind::FaultsSet { .. }
            | TraceKind::DeliverySet { .. }
            | TraceKind::AlarmSuppressed
            | TraceKind::AlarmResumed
    )
}
