//! Finds the few events that explain damage or a rejection at a lease, a resource or a shard.

use std::ops::Range;

use protocol::ids::{FencingToken, NodeId, ObjectKind};
use protocol::invariant::Invariant;
use protocol::trace::{TraceEvent, TraceKind};

use super::history::{Events, History, is_fault, is_from};
use super::transaction_cause;

/// Why the event at `index` violated `invariant`.
pub(super) fn of_violation(history: History<'_>, index: usize, invariant: Invariant) -> Events {
    let event = history.at(index);
    let at_node = |matches: &dyn Fn(&TraceKind) -> bool| {
        history.last(index, &|other| other.node == event.node && matches(&other.kind))
    };
    let earlier = match (invariant, &event.kind) {
        (Invariant::OneEffectPerWriteId | Invariant::OneEffectPerOpId, kind) => {
            let first = at_node(&|other| idempotency_key(other) == idempotency_key(kind));
            return [pair(history, first, index), vec![reread(history, first, index)]].concat();
        }
        (Invariant::OneOperationPerNumber, _) => return reordering(history, index),
        (Invariant::OneShardPerKey, kind) => {
            history.last(index, &|other| match other.node == event.node {
                true => matches!(other.kind, TraceKind::ShardSealed { .. }),
                false => shard_key(&other.kind) == shard_key(kind),
            })
        }
        (_, TraceKind::MajorityGained { .. }) => history.last(index, &|other| {
            other.node != event.node && matches!(other.kind, TraceKind::MajorityGained { .. })
        }),
        (_, TraceKind::LeaseGranted { .. } | TraceKind::ElectionStored { .. }) => {
            at_node(&is_grant)
        }
        (_, TraceKind::WriteApplied { token, .. }) => return stale_request(history, index, *token),
        (Invariant::NoOlderEffect, TraceKind::Prepared { under: Some(grant), .. }) => {
            return stale_request(history, index, grant.token);
        }
        _ => return transaction_cause::of_violation(history, index, invariant),
    };
    pair(history, earlier, index)
}

/// Why the request of the event at `index` was rejected.
pub(super) fn of_rejection(history: History<'_>, index: usize) -> Events {
    let event = history.at(index);
    match &event.kind {
        TraceKind::WriteRefused { outcome, .. } if outcome == "not_claimed" => {
            let claim = history.last(index, &|other| {
                other.node == event.node && matches!(other.kind, TraceKind::Claimed { .. })
            });
            let grant = client_of(history, index)
                .and_then(|client| grant_of(history, index, client.name()));
            vec![Some(index), claim, grant]
        }
        TraceKind::WriteRefused { presented, .. }
        | TraceKind::ClaimRefused { presented, .. }
        | TraceKind::ReadRefused { presented, .. }
        | TraceKind::RenewalRefused { presented, .. }
        | TraceKind::ReleaseRefused { presented, .. } => stale_request(history, index, *presented),
        TraceKind::PrepareRefused { reason, under: Some(grant), .. } if reason == "fenced" => {
            stale_request(history, index, grant.token)
        }
        TraceKind::PrepareRefused { .. }
        | TraceKind::DecisionRefused { .. }
        | TraceKind::RunRefused { .. } => transaction_cause::of_rejection(history, index),
        TraceKind::RequestExpired { holder, .. } => {
            let is_skew = |other: &TraceEvent| {
                other.node.name() == holder.as_str()
                    && matches!(other.kind, TraceKind::ClockSet { .. })
            };
            vec![Some(index), history.last(index, &is_skew)]
        }
        TraceKind::LockRefused { .. } => {
            let last = |matches: &dyn Fn(&TraceEvent) -> bool| history.last(index, matches);
            let majority = last(&|other| matches!(other.kind, TraceKind::MajorityGained { .. }));
            let lock = || last(&|other| other.node == event.node && is_grant(&other.kind));
            vec![Some(index), majority.or_else(lock)]
        }
        kind => {
            let key = idempotency_key(kind);
            let earlier = history.last(index, &|other| {
                other.node == event.node
                    && match (key, kind) {
                        (Some(_), _) => {
                            is_effect(&other.kind) && idempotency_key(&other.kind) == key
                        }
                        (_, TraceKind::OperationRefused { .. }) => {
                            matches!(
                                other.kind,
                                TraceKind::ShardSealed { .. } | TraceKind::ShardOpened { .. }
                            )
                        }
                        (_, TraceKind::OperationMisplaced { client, .. }) => {
                            is_effect(&other.kind) && is_from(other, client.as_str())
                        }
                        _ => {
                            is_grant(&other.kind)
                                || matches!(other.kind, TraceKind::Crashed { storage: Some(_), .. })
                        }
                    }
            });
            let since = |matches: fn(&TraceKind) -> bool| {
                history.last_in(earlier?, index, &|other| {
                    other.node == event.node && matches(&other.kind)
                })
            };
            let expiry = since(|kind| matches!(kind, TraceKind::LeaseExpired { .. }));
            vec![
                Some(index),
                earlier,
                expiry,
                since(|kind| matches!(kind, TraceKind::ClockSet { .. })),
            ]
        }
    }
}

/// Explains damage to `node` that no invariant detects: its last two effects on one key before `end`.
pub(super) fn of_damage(history: History<'_>, node: &NodeId, end: usize) -> Events {
    let is_own_effect = |event: &TraceEvent| event.node == *node && is_effect(&event.kind);
    let Some(last) = history.last(end, &is_own_effect) else { return Vec::new() };
    if let Some(events) = redone_write(history, last) {
        return events;
    }
    let key = data_key(&history.at(last).kind);
    let is_earlier = |event: &TraceEvent| is_own_effect(event) && data_key(&event.kind) == key;
    let Some(earlier) = history.last(last, &is_earlier) else { return Vec::new() };
    let mut events = pair(history, Some(earlier), last);
    let Some(client) = client_of(history, last) else { return events };
    let failure = || {
        history.last(last, &|event| {
            event.node == client && matches!(event.kind, TraceKind::ReplyFailed { .. })
        })
    };
    let expiry = || {
        // A lock server logs no expiry, only the next lock.
        history.last_in(earlier, last, &|event| {
            matches!(event.kind, TraceKind::LeaseExpired { .. } | TraceKind::Locked { .. })
        })
    };
    events.push(pause_since_grant(history, last, client.name()).or_else(failure).or_else(expiry));
    events
}

/// A write whose client had already made one, and never got that response.
fn redone_write(history: History<'_>, index: usize) -> Option<Events> {
    let client = client_of(history, index)?;
    let lost = history.last(index, &|event| {
        event.node == client && matches!(event.kind, TraceKind::ReplyDropped { .. })
    })?;
    let first = history.in_same_request(lost, &is_effect)?;
    let retry = history.last_in(lost, index, &|event| {
        matches!(event.kind, TraceKind::WriteRefused { .. }) && is_from(event, client.name())
    });
    let other = history
        .last_in(first, index, &|event| is_effect(&event.kind) && !is_from(event, client.name()));
    let reason = other.or_else(|| reread(history, Some(first), index));
    Some(vec![Some(index), Some(first), Some(lost), retry, reason])
}

/// The read after the write `first` from which its client computed the write at `index`.
fn reread(history: History<'_>, first: Option<usize>, index: usize) -> Option<usize> {
    let client = client_of(history, index)?;
    history.last_in(first?, index, &|event| {
        matches!(event.kind, TraceKind::ValueRead { .. }) && is_from(event, client.name())
    })
}

/// Two events that conflict, and the faults between them.
fn pair(history: History<'_>, earlier: Option<usize>, index: usize) -> Events {
    let mut events = vec![Some(index), earlier];
    let Some(earlier) = earlier else { return events };
    let between = |matches: &dyn Fn(&TraceKind) -> bool| {
        history.last_in(earlier, index, &|event| matches(&event.kind))
    };
    events.push(between(&is_fault));
    events.push(between(&|kind| matches!(kind, TraceKind::ElectionDeleted { .. })));
    if matches!(history.at(index).kind, TraceKind::LeaseGranted { .. }) {
        events.push(between(&|kind| {
            matches!(kind, TraceKind::LeaseReleased { .. } | TraceKind::LeaseExpired { .. })
        }));
    }
    events
}

/// The client behind an event. A participant's event belongs to the client that began the transfer.
pub(super) fn client_of(history: History<'_>, index: usize) -> Option<NodeId> {
    let from = history.sent(index)?.from;
    if from.is_client() {
        return Some(from);
    }
    let began = history.last(index, &|event| {
        event.node == from && matches!(event.kind, TraceKind::PreparingRecorded { .. })
    })?;
    Some(history.sent(began)?.from)
}

/// The last event before `end` that gave `client` a lock.
pub(super) fn grant_of(history: History<'_>, end: usize, client: &str) -> Option<usize> {
    history.last(end, &|event| match &event.kind {
        TraceKind::LeaseGranted { holder, .. } => holder.as_str() == client,
        TraceKind::MajorityGained { .. } => event.node.name() == client,
        TraceKind::ElectionStored { holder: Some(_), .. } => is_from(event, client),
        _ => false,
    })
}

fn pause_since_grant(history: History<'_>, end: usize, client: &str) -> Option<usize> {
    history.last_in(grant_of(history, end, client)?, end, &|event| {
        event.node.name() == client && event.kind == TraceKind::ClientPaused
    })
}

/// A request that was based on an old read or an old grant: what the client knew, what delayed it,
/// and what another client did meanwhile.
fn stale_request(history: History<'_>, index: usize, token: FencingToken) -> Events {
    let event = history.at(index);
    let Some(client) = client_of(history, index) else { return Vec::new() };
    let client = client.name();
    let at_node = |start: usize, matches: &dyn Fn(&TraceEvent) -> bool| {
        history.last_in(start, index, &|other| other.node == event.node && matches(other))
    };
    let key = resource_key(&event.kind);
    let is_read = |other: &TraceEvent| matches!(other.kind, TraceKind::ValueRead { .. });
    let is_same_key = |other: &TraceEvent| key.is_some() && resource_key(&other.kind) == key;
    let read = at_node(0, &|other| is_read(other) && is_same_key(other) && is_from(other, client));
    let is_newer = |other: &TraceEvent| token_of(&other.kind).is_some_and(|other| other > token);
    let is_overwritten = |other: &TraceEvent| {
        is_effect(&other.kind) && is_same_key(other) && !is_from(other, client)
    };
    let other = read
        .and_then(|read| at_node(read, &is_overwritten))
        .or_else(|| at_node(0, &|other| is_newer(other) && !is_read(other)))
        .or_else(|| at_node(0, &is_newer))
        .or_else(|| {
            at_node(0, &|other| {
                token_of(&other.kind).is_some() && other.request != event.request && !is_read(other)
            })
        });
    let grant = grant_of(history, other.unwrap_or(index), client);
    // The request was not based on a read under an earlier grant, or before the client's last write.
    let own_write =
        at_node(0, &|other| is_effect(&other.kind) && is_same_key(other) && is_from(other, client));
    let read = read.filter(|read| {
        Some(*read) > grant.max(own_write) && other.is_none_or(|other| *read < other)
    });
    let admitted =
        history.in_same_request(index, &|kind| matches!(kind, TraceKind::WriteAdmitted { .. }));
    let admitted = admitted.filter(|admitted| Some(*admitted) < other);
    let regrant = grant_of(history, index, client).filter(|latest| Some(*latest) != grant);
    let mut events = vec![Some(index), other, admitted.or(read).or(grant), regrant];
    if let Some(since) = grant.or(read) {
        events.extend(why_stale(history, since..index, client));
    }
    // A write that restored the value that the client had read undid an earlier one.
    if let Some((read, other)) = read.zip(other)
        && let (TraceKind::ValueRead { value: seen, .. }, TraceKind::WriteApplied { value, .. }) =
            (&history.at(read).kind, &history.at(other).kind)
        && *seen == Some(*value)
    {
        events.push(history.last_in(read, other, &is_overwritten));
    }
    events.extend(
        other.map(|other| why_overtaken(history, other, client, token)).unwrap_or_default(),
    );
    events
}

/// The faults that came between a client's grant and its request, which ends `events`.
fn why_stale(history: History<'_>, events: Range<usize>, client: &str) -> Events {
    let target = &history.at(events.end).node;
    let last =
        |matches: &dyn Fn(&TraceEvent) -> bool| history.last_in(events.start, events.end, matches);
    let own_fault = last(&|event| {
        is_fault(&event.kind) && (event.node.name() == client || is_from(event, client))
    });
    let expiry = last(
        &|event| matches!(&event.kind, TraceKind::LeaseExpired { holder, .. } if holder.as_str() == client),
    );
    let is_paused =
        own_fault.is_some_and(|fault| history.at(fault).kind == TraceKind::ClientPaused);
    let is_object_fault = |event: &TraceEvent| {
        matches!(event.kind, TraceKind::Crashed { .. } | TraceKind::ClockSet { .. })
    };
    let lock_fault = last(&|event| is_object_fault(event) && is_lock(&event.node));
    // A crash of the target matters only to the first request after it.
    let previous = last(&|event| event.node == *target && is_from(event, client));
    let target_fault = last(&|event| is_object_fault(event) && event.node == *target)
        .filter(|fault| Some(*fault) > previous);
    match is_paused {
        // The sentence for a pause mentions the expiry.
        true => vec![own_fault, target_fault],
        false => vec![own_fault.filter(|_| expiry.is_some()), target_fault, lock_fault, expiry],
    }
}

/// What let another client's request, at `other`, conflict with the request that has `token`.
fn why_overtaken(history: History<'_>, other: usize, client: &str, token: FencingToken) -> Events {
    let kind = &history.at(other).kind;
    let Some(rival) = client_of(history, other).filter(|rival| rival.name() != client) else {
        return Vec::new();
    };
    match token_of(kind) {
        // A read does not show its token.
        _ if matches!(kind, TraceKind::ValueRead { .. }) => {
            vec![grant_of(history, other, rival.name())]
        }
        Some(older) if older < token => vec![pause_since_grant(history, other, rival.name())],
        Some(same) if same == token && token.get() > 0 => {
            let reset = history.last(other, &|event| {
                is_lock(&event.node)
                    && matches!(
                        event.kind,
                        TraceKind::Crashed { .. } | TraceKind::ElectionDeleted { .. }
                    )
            });
            let foreign_release = history.last(other, &|event| {
                matches!(&event.kind, TraceKind::LeaseReleased { holder, .. } if !is_from(event, holder.as_str()))
            });
            vec![reset.or(foreign_release), grant_of(history, other, client)]
        }
        _ => vec![
            history.last(other, &|event| matches!(event.kind, TraceKind::ElectionDeleted { .. })),
        ],
    }
}

fn is_lock(node: &NodeId) -> bool {
    matches!(
        node.object_kind(),
        Some(ObjectKind::Lease | ObjectKind::Server | ObjectKind::Apiserver)
    )
}

/// An operation that was applied before or after its turn.
fn reordering(history: History<'_>, index: usize) -> Events {
    let event = history.at(index);
    let is_numbering = |kind: &TraceKind| matches!(kind, TraceKind::OperationNumbered { .. });
    let of_another = |matches: &dyn Fn(&TraceKind) -> bool| {
        history.last(index, &|other| {
            other.node == event.node && other.request != event.request && matches(&other.kind)
        })
    };
    let (own, other) = (history.in_same_request(index, &is_numbering), of_another(&is_effect));
    if own.is_some() && own < other {
        return vec![Some(index), own, other];
    }
    pair(history, of_another(&is_numbering).or(other), index)
}

/// Whether an event changed a stored value.
fn is_effect(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::WriteApplied { .. }
            | TraceKind::OperationApplied { .. }
            | TraceKind::HoldCommitted { .. }
    )
}

/// Whether an event granted a lock, a leadership or a ballot.
fn is_grant(kind: &TraceKind) -> bool {
    matches!(
        kind,
        TraceKind::LeaseGranted { .. }
            | TraceKind::Locked { .. }
            | TraceKind::ElectionStored { .. }
            | TraceKind::BallotPromised { .. }
    )
}

/// The fencing token that an object issued or accepted.
pub(super) fn token_of(kind: &TraceKind) -> Option<FencingToken> {
    match kind {
        TraceKind::LeaseGranted { token, .. }
        | TraceKind::Claimed { token, .. }
        | TraceKind::WriteAdmitted { token, .. }
        | TraceKind::WriteApplied { token, .. } => Some(*token),
        TraceKind::ValueRead { token, .. } => *token,
        TraceKind::Prepared { under, .. } => under.as_ref().map(|grant| grant.token),
        _ => None,
    }
}

fn idempotency_key(kind: &TraceKind) -> Option<&str> {
    match kind {
        TraceKind::WriteApplied { write_id: Some(id), .. }
        | TraceKind::OperationApplied { op_id: Some(id), .. }
        | TraceKind::WriteConflicted { write_id: id, .. }
        | TraceKind::OperationConflicted { op_id: id } => Some(id.as_str()),
        _ => None,
    }
}

fn data_key(kind: &TraceKind) -> Option<&str> {
    resource_key(kind).or(shard_key(kind))
}

pub(super) fn resource_key(kind: &TraceKind) -> Option<&str> {
    match kind {
        TraceKind::ValueRead { key, .. }
        | TraceKind::WriteApplied { key, .. }
        | TraceKind::WriteRefused { key, .. } => Some(key.as_str()),
        _ => None,
    }
}

fn shard_key(kind: &TraceKind) -> Option<&str> {
    match kind {
        TraceKind::OperationApplied { key, .. } | TraceKind::WorkDone { key, .. } => {
            Some(key.as_str())
        }
        _ => None,
    }
}
