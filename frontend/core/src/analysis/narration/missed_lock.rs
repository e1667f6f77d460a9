//! Explains why a client missed a lock, or got too few of Redlock's.

use protocol::ids::Label;
use protocol::sorted::SortedMap;
use protocol::trace::{TraceEvent, TraceKind, sender_of};

use crate::playback::{Names, Playback};
use crate::wording::span;

/// The sentence for the event at `index`, if it rejects a client that already has the lock.
pub(super) fn own_lock(log: &Playback, names: &Names, index: usize) -> Option<String> {
    let event = log.at(index);
    let TraceKind::LockRefused { remaining_ms, .. } = event.kind else { return None };
    let client = sender_of(event.request.as_ref()?)?;
    (rejecting_holder(log, index)? == client).then(|| {
        format!(
            "Client {client}'s lock request is rejected: {} has {client}'s own earlier lock for \
             another {}.",
            names.phrase(&event.node),
            span(remaining_ms)
        )
    })
}

/// The sentence for the event at `index`, if it ends an attempt that too few servers granted.
pub(super) fn sentence(log: &Playback, index: usize) -> Option<String> {
    let event = log.at(index);
    let TraceKind::MajorityMissed { n_locked, n_servers, .. } = event.kind else { return None };
    if n_locked > n_servers / 2 {
        return None;
    }
    let (name, holders) = (event.node.name(), rejecting_holders(log, index, n_servers));
    let servers = |n: u64, singular: &str, plural: &str| match n {
        _ if n_servers == 1 => format!("the server {singular}"),
        1 => format!("1 server {singular}"),
        _ => format!("{n} servers {plural}"),
    };
    let held = holders.iter().map(|(holder, n)| {
        let lock = match holder {
            Some(holder) if holder.as_str() == name => format!("{name}'s own earlier lock"),
            Some(holder) => format!("{holder}'s lock"),
            None => "another lock".to_owned(),
        };
        format!("{} {lock}", servers(*n, "has", "have"))
    });
    let n_silent = (n_servers - n_locked).saturating_sub(holders.values().sum());
    let silent = (n_silent > 0).then(|| servers(n_silent, "doesn't respond", "don't respond"));
    let reasons = held.chain(silent).collect::<Vec<_>>().join(", and ");
    Some(match n_servers {
        1 => format!("Client {name} doesn't get the lock: {reasons}."),
        _ => format!("Client {name} gets {n_locked} of {n_servers} locks: {reasons}."),
    })
}

/// For each client whose lock rejected the attempt that ends at `end`, at how many servers it did.
fn rejecting_holders(log: &Playback, end: usize, n_servers: u64) -> SortedMap<Option<Label>, u64> {
    let is_request = |event: &TraceEvent| {
        event.node == log.at(end).node && matches!(event.kind, TraceKind::RequestSent { .. })
    };
    let requests = (0..end).rev().filter(|index| is_request(log.at(*index)));
    let mut holders = SortedMap::new();
    for (_, sent) in (0..n_servers).zip(requests) {
        let is_result = |event: &TraceEvent| {
            event.request == log.at(sent).request
                && matches!(event.kind, TraceKind::Locked { .. } | TraceKind::LockRefused { .. })
        };
        let result = (sent..end).find(|index| is_result(log.at(*index)));
        let Some(rejection) = result.filter(|index| !is_grant(log.at(*index))) else { continue };
        *holders.entry(rejecting_holder(log, rejection)).or_default() += 1;
    }
    holders
}

/// The client whose lock rejected the request at `index`.
fn rejecting_holder(log: &Playback, index: usize) -> Option<Label> {
    let server = &log.at(index).node;
    let grant = log.slice(0..index).rfind(|event| event.node == *server && is_grant(event))?;
    sender_of(grant.request.as_ref()?)
}

fn is_grant(event: &TraceEvent) -> bool {
    matches!(event.kind, TraceKind::Locked { .. })
}
