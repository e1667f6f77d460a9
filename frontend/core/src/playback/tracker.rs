//! Follows each copy of each message through the log, from its sender to its end.

use std::sync::Arc;

use protocol::ids::NodeId;
use protocol::sorted::SortedMap;
use protocol::trace::{MessageId, Role, TraceEvent, TraceKind, Verb, sender_of};

use super::call::infer_request;
use super::entry::Entry;
use super::trip::{Fate, Loss, Message, Trip};
use super::{Code, Snapshot};

/// The copies of the latest message with each ID.
#[derive(Clone, Debug, Default)]
pub(super) struct Tracker(SortedMap<MessageId, Vec<Trip>>);

impl Tracker {
    /// Applies the event that follows `log`, and returns the copy that it belongs to. `before` is the
    /// state at the end of `log`.
    pub(super) fn observe(
        &mut self,
        log: &[Entry],
        before: &Snapshot,
        event: &TraceEvent,
    ) -> Option<Trip> {
        let id = event.request.as_ref()?;
        // Untraced requests to two objects can share an ID.
        let is_same = |known: &Message| !known.is_untraced || known.to == event.node;
        let is_known = self.0.get(id).is_some_and(|copies| is_same(&copies[0].message));
        match sent_by(event, before, is_known) {
            Some(message) => {
                _ = self.0.insert(id.clone(), vec![Trip::new(message.into(), 0, log.len())])
            }
            None if !is_known => return None,
            None => {}
        }
        let copies = self.0.get_mut(id)?;
        let position = advance(log, event, copies);
        Some(copies[position].clone())
    }
}

/// The message that the event sends, or that it reveals unless that message `is_known`.
fn sent_by(event: &TraceEvent, before: &Snapshot, is_known: bool) -> Option<Message> {
    let id = event.request.as_ref()?;
    let (from, to, operation, is_untraced) = match &event.kind {
        TraceKind::RequestSent { to, operation, .. }
        | TraceKind::MessageSent { to, operation, .. } => {
            (Some(event.node.clone()), to, operation.clone(), false)
        }
        _ if is_known || event.node.is_client() => return None,
        kind if is_result(kind) || matches!(kind, TraceKind::CallDisturbed { .. }) => {
            let logs_nothing = |node: &NodeId| before.client(node).is_none_or(|it| it.is_untraced);
            let client = sender_of(id).map(NodeId::Client).filter(logs_nothing);
            (client, &event.node, infer_request(kind).0, true)
        }
        _ => return None,
    };
    let (id, to) = (id.clone(), to.clone());
    Some(Message { id, from, to, operation, sent: before.cursor, is_untraced })
}

/// Whether `node` drops messages at the end of `log` because it has forgotten their transaction.
fn is_withdrawing(log: &[Entry], node: &NodeId) -> bool {
    let mut events = log.iter().map(|entry| &entry.event);
    let cause = events.rfind(|event| !matches!(event.kind, TraceKind::MessageDropped { .. }));
    cause.is_some_and(|it| it.kind == TraceKind::TransactionForgotten && it.node == *node)
}

/// Applies the event to one of a message's copies, and returns the position of that copy.
fn advance(log: &[Entry], event: &TraceEvent, copies: &mut Vec<Trip>) -> usize {
    use TraceKind::*;
    let index = log.len();
    let (last, code) = (copies.len() - 1, Code::of(&event.kind));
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
        RequestHeld { is_duplicate, .. } => {
            let position = if *is_duplicate { duplicate(index, copies) } else { last };
            (copies[position].is_delayed, copies[position].is_abandoned) = (true, true);
            (position, Fate::Held)
        }
        RequestReleased { .. } => (last, Fate::InTransit),
        MessageHeld { number, .. } => {
            let position = numbered(number);
            copies[position].number = Some(*number);
            (position, Fate::Held)
        }
        MessageReleased { number, .. } => (numbered(number), Fate::InTransit),
        MessageDropped { number, .. } => {
            let loss =
                if is_withdrawing(log, &event.node) { Loss::Withdrawn } else { Loss::Dropped };
            (numbered(number), Fate::Lost(index, loss))
        }
        RequestDropped { .. } => (moving.unwrap_or(last), Fate::Lost(index, Loss::Dropped)),
        MessageFailed { .. } => match (moving, Loss::from(code)) {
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
        ReplyFailed { .. } => match (copies[0].fate, Loss::from(code)) {
            (Fate::InTransit, loss @ (Loss::Down | Loss::Unreachable)) => {
                (0, Fate::Lost(index, loss))
            }
            (Fate::Lost(..), _) => return 0,
            (_, loss) => return respond(&mut copies[0], index, Some(loss)),
        },
        CallDisturbed { is_reply, .. } => match (code, is_reply) {
            (Code::Doubled, _) => return duplicate(index, copies),
            (Code::Delayed, _) => {
                copies[last].is_delayed |= !is_reply;
                return last;
            }
            (_, true) => return respond(&mut copies[0], index, Some(Loss::Dropped)),
            (_, false) => (moving.unwrap_or(last), Fate::Lost(index, code.into())),
        },
        Crashed { .. } if let Some(position) = moving => (position, Fate::Arrived(index)),
        // A batch stores its idempotency key when it ends, long after its request arrived.
        OperationApplied { .. } if copies[0].message.operation == Verb::Work => return latest,
        kind if is_result(kind) && event.node == copies[0].message.to => {
            return take_result(log, event, copies, latest);
        }
        _ => return latest,
    };
    copies[position].fate = fate;
    position
}

fn duplicate(index: usize, copies: &mut Vec<Trip>) -> usize {
    let copy = Trip::new(Arc::clone(&copies[0].message), copies.len(), index);
    copies.push(Trip { is_delayed: copies[0].is_delayed, ..copy });
    copies.len() - 1
}

/// A response shows that its request arrived, even if the object logged nothing.
fn respond(trip: &mut Trip, index: usize, loss: Option<Loss>) -> usize {
    trip.response.get_or_insert((index, loss));
    if trip.fate == Fate::InTransit {
        trip.fate = Fate::Arrived(if trip.is_delayed { index } else { trip.message.sent });
    }
    0
}

/// Gives a result to the copy that caused it. A client's request arrives with its result.
fn take_result(log: &[Entry], event: &TraceEvent, copies: &mut Vec<Trip>, latest: usize) -> usize {
    let index = log.len();
    let is_released = |copy: &Trip| copy.is_abandoned && copy.fate == Fate::InTransit;
    if let Some(position) = copies.iter().position(is_released) {
        (copies[position].fate, copies[position].result) = (Fate::Arrived(index), Some(index));
        return position;
    }
    let Trip { message, result, response, .. } = &copies[latest];
    if message.is_rpc() {
        copies[latest].result.get_or_insert(index);
        return latest;
    }
    match result.map(|first| (first, &log[first].event.kind)) {
        // A write that is not atomic is one row, unless something happens while it waits.
        Some((first, TraceKind::WriteAdmitted { .. } | TraceKind::OperationNumbered { .. }))
            if event.kind.is_update() =>
        {
            let is_own = |other: &Entry| other.event.request == event.request;
            if log[first..].iter().all(is_own) {
                copies[latest].result = Some(index);
            }
            return latest;
        }
        // A read that raises the fence logs a claim first.
        Some((_, TraceKind::Claimed { .. }))
            if matches!(event.kind, TraceKind::ValueRead { .. }) =>
        {
            if message.is_untraced {
                Arc::make_mut(&mut copies[latest].message).operation = Verb::Read;
            }
            copies[latest].result = Some(index);
            return latest;
        }
        Some((first, kind)) if first + 1 == index && !is_repeatable(kind) => return latest,
        None if response.is_some() && !is_repeatable(&event.kind) => return latest,
        _ => {}
    }
    let waiting = copies.iter().position(|copy| {
        copy.result.is_none() && !matches!(copy.fate, Fate::Lost(..) | Fate::Held)
    });
    let position = match waiting {
        Some(position) => position,
        // A client that logs nothing can retry with the same ID.
        None if is_repeatable(&event.kind) => duplicate(index, copies),
        None => return latest,
    };
    (copies[position].fate, copies[position].result) = (Fate::Arrived(index), Some(index));
    position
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
    kind.facts().role != Role::Incidental
}
