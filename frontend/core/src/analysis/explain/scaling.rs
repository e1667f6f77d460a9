//! Says which of a script's durations a live run has lengthened for a slow connection.
//!
//! It compares the log with the script, so attendees and reloaded pages get the notice too.

use std::collections::BTreeMap;
use std::ops::Range;

use protocol::ids::{Label, ObjectKind};
use protocol::object::Request;
use protocol::trace::{ObjectRecord, TraceKind, sender_of};
use protocol::transaction::VOTE_WITHIN_MS;
use script::{ClientCommand, Command, Script};

use crate::playback::Playback;

/// Keeps the notice to a line or two.
const LISTED_MAX: usize = 3;

/// A TTL or a vote timeout that a client requests from one kind of object.
#[derive(PartialEq)]
struct Timeout {
    client: Label,
    kind: ObjectKind,
    ms: u64,
}

/// The notice for `events`, or `None` if they used every duration as scripted.
pub fn notice(
    script: &Script,
    variant: &str,
    log: &Playback,
    events: Range<usize>,
) -> Option<String> {
    let lengthened = lengthened(script, variant, log, events);
    let seconds = |ms: u64| ms as f64 / 1_000.0;
    let describe = |((kind, scripted_ms), used_ms)| {
        let name = if kind == ObjectKind::Transaction { "vote timeout" } else { "TTL" };
        format!("a {name} of {} s to {} s", seconds(scripted_ms), seconds(used_ms))
    };
    let others = if lengthened.len() > LISTED_MAX { ", among others" } else { "" };
    let listed: Vec<_> = lengthened.into_iter().take(LISTED_MAX).map(describe).collect();
    (!listed.is_empty()).then(|| {
        format!(
            "To leave time for its round trips, this run lengthened {}{others}. Waits and delays \
             grow to match.",
            listed.join(" and ")
        )
    })
}

/// The latest value of each lengthened duration, by its kind of object and its scripted value.
fn lengthened(
    script: &Script,
    variant: &str,
    log: &Playback,
    events: Range<usize>,
) -> BTreeMap<(ObjectKind, u64), u64> {
    let steps = script.steps_of(variant).map(|step| (Some(step.id.as_str()), &step.lines));
    let mut scripted = Vec::new();
    for (step, lines) in steps.chain([(None, &script.setup)]) {
        let lines = lines.iter().filter(|line| line.only.includes(variant));
        scripted.extend(lines.filter_map(|line| match &line.command {
            Command::Client { client, action, .. } => Some((step, requested(client, action)?)),
            _ => None,
        }));
    }
    let compare = |index: usize| {
        let used = used(log, index)?;
        // A queued request can be granted in a later step than its own.
        if scripted.iter().any(|(_, timeout)| *timeout == used) {
            return None;
        }
        let step = log.steps_before(index).last().map(|span| span.id.as_str());
        let shorter = scripted.iter().filter(|(own, it)| {
            (*own, &it.client, it.kind) == (step, &used.client, used.kind) && it.ms < used.ms
        });
        Some(((used.kind, shorter.map(|(_, it)| it.ms).max()?), used.ms))
    };
    events.filter_map(compare).collect()
}

fn requested(client: &Label, command: &ClientCommand) -> Option<Timeout> {
    use ClientCommand::*;
    let (kind, ms) = match command {
        Through { action, .. } => return requested(client, action),
        Acquire { ttl_ms, .. } | Renew { ttl_ms, .. } => (ObjectKind::Lease, ttl_ms.get()),
        Redlock { ttl_ms } => (ObjectKind::Server, ttl_ms.get()),
        Send { request: Request::Lock(lock), is_verbatim: false, .. } => {
            (ObjectKind::Server, lock.ttl_ms.get())
        }
        // A Kubernetes Lease lasts whole seconds.
        Elect { ttl_ms, .. } => (ObjectKind::Apiserver, ttl_ms.get().next_multiple_of(1_000)),
        Run { within_ms, .. } => {
            (ObjectKind::Transaction, within_ms.map_or(VOTE_WITHIN_MS, |ms| ms.get()))
        }
        _ => return None,
    };
    Some(Timeout { client: client.clone(), kind, ms })
}

/// The timeout that the event at `index` starts.
fn used(log: &Playback, index: usize) -> Option<Timeout> {
    let event = log.event(index)?;
    let sender = || event.request.as_ref().and_then(sender_of);
    let own = |events| log.slice(events).filter(|other| other.node == event.node);
    let (client, ms) = match &event.kind {
        TraceKind::LeaseGranted { holder, ttl_ms, .. } => (holder.clone(), *ttl_ms),
        TraceKind::LeaseRenewed { holder, expires_at_ms, clock_ms, .. } => {
            // A renewal never shortens a lease, so an unchanged expiry says nothing about its TTL.
            match own(0..index).rev().find_map(|earlier| earlier.record.as_ref())? {
                ObjectRecord::Lease(before) if before.expires_at_ms < *expires_at_ms => {
                    (holder.clone(), expires_at_ms.saturating_sub(*clock_ms))
                }
                _ => return None,
            }
        }
        TraceKind::Locked { ttl_ms, .. } => (sender()?, *ttl_ms),
        TraceKind::ElectionStored { holder: Some(_), lasts_ms, .. } => (sender()?, *lasts_ms),
        TraceKind::PreparingRecorded { alarm_at_ms: Some(alarm_at_ms), .. } => {
            // The record has the start of the first attempt only.
            let is_retry = own(0..index).any(|earlier| earlier.kind.tag() == event.kind.tag());
            match own(index..log.len()).find_map(|later| later.record.as_ref())? {
                ObjectRecord::Transaction(record) if !is_retry => {
                    (sender()?, alarm_at_ms.saturating_sub(record.since_ms))
                }
                _ => return None,
            }
        }
        _ => return None,
    };
    Some(Timeout { client, kind: event.node.object_kind()?, ms })
}

#[cfg(test)]
mod tests;
