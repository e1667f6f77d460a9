//! Follows each copy of each message through the log, from its sender to its end.

use std::collections::BTreeMap;
use std::ops::Range;

use protocol::ids::NodeId;
use protocol::trace::{GrantedBy, MessageId, TraceEvent, TraceKind, sender_of};

use crate::playback::Playback;
use crate::playback::call::infer_request;

/// One copy of a client's request, or of a message between objects. Numbers are indexes of events.
#[derive(Clone, Debug)]
pub(super) struct Trip<'a> {
    pub(super) id: &'a MessageId,
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    pub(super) operation: &'a str,
    /// The event that sent it or, if its client logs nothing, the first event that it caused.
    pub(super) sent: usize,
    /// The event that made this copy: `sent`, unless it is a duplicate.
    pub(super) born: usize,
    pub(super) fate: Fate,
    /// Its number in the sender's outbox, if it has been held.
    pub(super) number: Option<u64>,
    pub(super) is_delayed: bool,
    /// What the recipient did with it.
    pub(super) result: Option<usize>,
    /// The event with which a client got the response, or lost it.
    pub(super) response: Option<(usize, Option<Loss>)>,
    /// The positions of the trip that this one responds to, and of those that respond to it.
    pub(super) request: Option<usize>,
    pub(super) responses: Vec<usize>,
    pub(super) events: Vec<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    InTransit,
    Held,
    Arrived(usize),
    Lost(usize, Loss),
}

/// Why a message never arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    Dropped,
    /// Its sender took it out of the outbox.
    Withdrawn,
    Down,
    Unreachable,
    /// The object crashed during the call.
    Crashed,
}

impl Loss {
    /// Decodes the `reason` of a failure, or the `how` of a disturbed call.
    fn of(code: &str) -> Self {
        match code {
            "lost" => Self::Dropped,
            "down" => Self::Down,
            "crashed" => Self::Crashed,
            _ => Self::Unreachable,
        }
    }
}

/// The trips of `events`, and of the messages that were on their way at its start.
pub(super) fn follow(log: &Playback, events: Range<usize>) -> Vec<Trip<'_>> {
    let mut earlier = Vec::new();
    let first = log.event(events.start).and_then(|event| event.request.as_ref());
    let before = log.snapshot_at(events.start);
    for message in before.messages.iter().filter(|it| !it.is_over() || Some(&it.id) == first) {
        let is_own = |index: &usize| log.at(*index).request.as_ref() == Some(&message.id);
        earlier.extend((message.sent_at..=message.changed_at).filter(is_own));
    }
    earlier.sort_unstable();
    let mut copies: BTreeMap<&MessageId, Vec<Trip<'_>>> = BTreeMap::new();
    for index in earlier.into_iter().chain(events) {
        let event = log.at(index);
        let Some(id) = &event.request else { continue };
        let copies = copies.entry(id).or_default();
        match start(log, index, id, copies.is_empty()) {
            Some(trip) => copies.push(trip),
            None if copies.is_empty() => continue,
            None => {}
        }
        let position = advance(log, index, copies);
        copies[position].events.push(index);
    }
    let mut trips: Vec<_> = copies.into_values().flatten().collect();
    trips.sort_by_key(|trip| trip.born);
    link_responses(log, &mut trips);
    trips
}

/// Links each response between objects to a copy of its request that had arrived by then.
fn link_responses(log: &Playback, trips: &mut [Trip<'_>]) {
    for position in 0..trips.len() {
        let sent = trips[position].sent;
        let TraceKind::MessageSent { reply_to: Some(id), .. } = &log.at(sent).kind else {
            continue;
        };
        let has_arrived =
            |trip: &Trip<'_>| trip.id == id && matches!(trip.fate, Fate::Arrived(at) if at < sent);
        let unanswered = trips[..position]
            .iter()
            .rposition(|trip| has_arrived(trip) && trip.responses.is_empty());
        if let Some(request) =
            unanswered.or_else(|| trips[..position].iter().rposition(has_arrived))
        {
            trips[position].request = Some(request);
            trips[request].responses.push(position);
        }
    }
}

/// The trip that the event at `index` starts. `is_new` is set if its ID has had none.
fn start<'a>(log: &'a Playback, index: usize, id: &'a MessageId, is_new: bool) -> Option<Trip<'a>> {
    let event = log.at(index);
    let (from, to, operation) = match &event.kind {
        TraceKind::RequestSent { to, operation, .. }
        | TraceKind::MessageSent { to, operation, .. } => {
            (event.node.clone(), to.clone(), operation.as_str())
        }
        kind if is_new && (is_result(kind) || matches!(kind, TraceKind::CallDisturbed { .. })) => {
            let client = sender_of(id).map(NodeId::Client).filter(|it| log.is_untraced(it))?;
            (client, event.node.clone(), infer_request(kind).0)
        }
        _ => return None,
    };
    Some(Trip {
        id,
        from,
        to,
        operation,
        sent: index,
        born: index,
        fate: Fate::InTransit,
        number: None,
        is_delayed: false,
        result: None,
        response: None,
        request: None,
        responses: Vec::new(),
        events: Vec::new(),
    })
}

/// Applies the event at `index` to one of a message's copies, and returns the position of that copy.
fn advance(log: &Playback, index: usize, copies: &mut Vec<Trip<'_>>) -> usize {
    use TraceKind::*;
    let event = log.at(index);
    let last = copies.len() - 1;
    let moving = copies.iter().position(|copy| copy.fate == Fate::InTransit);
    let numbered = |number: &u64| {
        let known = copies.iter().position(|copy| copy.number == Some(*number));
        known.or(moving).unwrap_or(last)
    };
    let arrival = |position: &usize| match copies[*position].fate {
        Fate::Arrived(at) => Some(at),
        _ => None,
    };
    let latest = (0..copies.len()).max_by_key(arrival).unwrap_or(last);
    let (position, fate) = match &event.kind {
        RequestSent { .. } | MessageSent { .. } => return last,
        RequestDuplicated { .. } | MessageDuplicated { .. } => return duplicate(index, copies),
        RequestDelayed { .. } | MessageDelayed { .. } => {
            copies[last].is_delayed = true;
            return last;
        }
        MessageHeld { number, .. } => {
            let position = numbered(number);
            copies[position].number = Some(*number);
            (position, Fate::Held)
        }
        MessageReleased { number, .. } => (numbered(number), Fate::InTransit),
        MessageDropped { number, .. } => {
            let loss = if log.is_withdrawal(index) { Loss::Withdrawn } else { Loss::Dropped };
            (numbered(number), Fate::Lost(index, loss))
        }
        RequestDropped { .. } => (moving.unwrap_or(last), Fate::Lost(index, Loss::Dropped)),
        MessageFailed { reason, .. } => match (moving, Loss::of(reason)) {
            // The crash itself has shown that the message arrived.
            (_, Loss::Crashed) if arrival(&latest).is_some() => return latest,
            (moving, loss) => {
                (moving.unwrap_or_else(|| duplicate(index, copies)), Fate::Lost(index, loss))
            }
        },
        MessageDelivered { .. } => {
            (moving.unwrap_or_else(|| duplicate(index, copies)), Fate::Arrived(index))
        }
        ReplyReceived { .. } => return respond(&mut copies[0], index, None),
        ReplyDropped { .. } => return respond(&mut copies[0], index, Some(Loss::Dropped)),
        ReplyFailed { reason, .. } => match (copies[0].fate, Loss::of(reason)) {
            (Fate::InTransit, loss @ (Loss::Down | Loss::Unreachable)) => {
                (0, Fate::Lost(index, loss))
            }
            (Fate::Lost(..), _) => return 0,
            (_, loss) => return respond(&mut copies[0], index, Some(loss)),
        },
        CallDisturbed { how, is_reply, .. } => match (how.as_str(), is_reply) {
            ("doubled", _) => return duplicate(index, copies),
            ("delayed", _) => {
                copies[last].is_delayed |= !is_reply;
                return last;
            }
            (_, true) => return respond(&mut copies[0], index, Some(Loss::Dropped)),
            (how, false) => (moving.unwrap_or(last), Fate::Lost(index, Loss::of(how))),
        },
        Crashed { .. } if let Some(position) = moving => (position, Fate::Arrived(index)),
        kind if is_result(kind) && event.node == copies[0].to => {
            return take_result(log, index, copies, latest);
        }
        _ => return latest,
    };
    copies[position].fate = fate;
    position
}

fn duplicate(index: usize, copies: &mut Vec<Trip<'_>>) -> usize {
    copies.push(Trip {
        born: index,
        fate: Fate::InTransit,
        number: None,
        result: None,
        response: None,
        events: Vec::new(),
        ..copies[0].clone()
    });
    copies.len() - 1
}

/// A response shows that its request arrived, even if the object logged nothing.
fn respond(trip: &mut Trip<'_>, index: usize, loss: Option<Loss>) -> usize {
    trip.response.get_or_insert((index, loss));
    if trip.fate == Fate::InTransit {
        trip.fate = Fate::Arrived(if trip.is_delayed { index } else { trip.sent });
    }
    0
}

/// Gives the result at `index` to the copy that caused it. A client's request arrives with its result.
fn take_result(log: &Playback, index: usize, copies: &mut Vec<Trip<'_>>, latest: usize) -> usize {
    let event = log.at(index);
    let Trip { from, result, response, .. } = &copies[latest];
    if !from.is_client() {
        copies[latest].result.get_or_insert(index);
        return latest;
    }
    match result.map(|first| (first, &log.at(first).kind)) {
        // A write that is not atomic is one row, unless something happens while it waits.
        Some((first, TraceKind::WriteAdmitted { .. } | TraceKind::OperationNumbered { .. }))
            if is_second_half(&event.kind) =>
        {
            let is_own = |other: &TraceEvent| other.request == event.request;
            if log.slice(first..index).all(is_own) {
                copies[latest].result = Some(index);
            }
            return latest;
        }
        // A read that raises the fence logs a claim first.
        Some((_, TraceKind::Claimed { .. }))
            if matches!(event.kind, TraceKind::ValueRead { .. }) =>
        {
            copies[latest].result = Some(index);
            return latest;
        }
        Some((first, kind)) if first + 1 == index && !is_repeatable(kind) => return latest,
        None if response.is_some() && !is_repeatable(&event.kind) => return latest,
        _ => {}
    }
    let waiting = copies
        .iter()
        .position(|copy| copy.result.is_none() && !matches!(copy.fate, Fate::Lost(..)));
    let position = match waiting {
        Some(position) => position,
        // A client that logs nothing can retry with the same ID.
        None if is_repeatable(&event.kind) => duplicate(index, copies),
        None => return latest,
    };
    (copies[position].fate, copies[position].result) = (Fate::Arrived(index), Some(index));
    position
}

fn is_second_half(kind: &TraceKind) -> bool {
    matches!(kind, TraceKind::WriteApplied { .. } | TraceKind::OperationApplied { .. })
}

/// Whether each event of this kind stands for one request. Others can follow a request's first result.
fn is_repeatable(kind: &TraceKind) -> bool {
    use TraceKind::*;
    !matches!(
        kind,
        WorkBegun { .. }
            | StoreFailed { .. }
            | HoldResolved { .. }
            | HoldCommitted { .. }
            | HoldAborted { .. }
            | PreparingRecorded { .. }
            | RecoveryStarted { .. }
            | OutcomeTold { .. }
    )
}

/// Whether an object's event says what it did with a message. The others only accompany a message,
/// such as an expiry that the object notices while it handles one.
fn is_result(kind: &TraceKind) -> bool {
    use TraceKind::*;
    !matches!(
        kind,
        LeaseExpired { .. }
            | LeaseGranted { by: GrantedBy::Queue, .. }
            | LockDelayBegun { .. }
            | WaiterTimedOut { .. }
            | WorkDone { .. }
            | PrecommitRecorded { .. }
            | DecisionRecorded { .. }
            | TransactionDone { .. }
            | DecidedAlone { .. }
            | BallotBegun { .. }
            | OutcomeLearned { .. }
            | MixedFound { .. }
            | Crashed { .. }
            | Restarted { .. }
            | AlarmFired { .. }
            | FaultsSet { .. }
            | CallDisturbed { .. }
    )
}
