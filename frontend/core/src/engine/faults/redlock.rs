//! A lock server's faults, each of which frees its lock while the holder still counts on it.

use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::server::LockServer;
use protocol::trace::ExperimentKind;
use script::duration_text;

use super::experiment::SideEffect;
use super::lab::is_healthy;
use super::{Experiment, Lab};
use crate::playback::Object;

/// Longer than any TTL.
const CLOCK_JUMP_MS: i64 = 2 * 3_600_000;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    plan(lab).map(Vec::from).unwrap_or_default()
}

fn plan(lab: &Lab<'_>) -> Option<[Experiment; 2]> {
    let (setup, holder, server) = held_lock(lab).or_else(|| new_lock(lab))?;
    let contender = lab.client(Some(&holder))?;
    let with_fault = |fault: String, title: String, effect: &str| {
        let mut experiment = setup.clone();
        experiment.push(fault);
        experiment.send(&contender, request(lab));
        let (holder, contender) = (holder.name(), contender.name());
        experiment.promising(
            ExperimentKind::LostLock,
            title,
            format!("{holder}'s lock there {effect}. Then {contender} requests the lock."),
        )
    };
    let (name, subject) = (server.node.name(), lab.name(&server.node));
    let offset_ms = server.host.clock_offset_ms.max(0) + CLOCK_JUMP_MS;
    Some([
        with_fault(
            format!("clock {name} +{offset_ms}ms"),
            format!("Jump the clock of {subject}"),
            "expires early",
        ),
        with_fault(
            format!("crash {name} and lose storage"),
            format!("Crash {subject} and lose its storage"),
            "is lost with the server's storage",
        ),
    ])
}

fn request(lab: &Lab<'_>) -> String {
    format!("redlock ttl={}", duration_text(lab.ttl_ms()))
}

fn servers<'a>(lab: &'a Lab<'_>) -> impl Iterator<Item = &'a Object> {
    lab.shown().filter(|object| object.kind == ObjectKind::Server)
}

/// The value of a server's lock, and the time that it has left.
fn lock_at<'a>(lab: &Lab<'_>, server: &'a Object) -> Option<(&'a Label, u64)> {
    let clock_ms = lab.state.clock_ms(server, lab.now_ms);
    let held = server.record_of::<LockServer>()?.held_at(clock_ms)?;
    Some((&held.value, held.expires_at_ms - clock_ms))
}

/// The last client to gain a majority, and a server at which its lock will last through an experiment.
fn held_lock<'a>(lab: &'a Lab<'_>) -> Option<(Experiment, NodeId, &'a Object)> {
    let majorities = lab.clients().filter_map(|client| Some((client, client.majority.as_ref()?)));
    let (holder, majority) = majorities.max_by_key(|(_, majority)| majority.index)?;
    let locked = servers(lab).filter(|server| {
        !server.host.is_down()
            && lock_at(lab, server).is_some_and(|(value, left_ms)| {
                *value == majority.value && !lab.expires_soon(left_ms)
            })
    });
    Some((lab.begin(), holder.node.clone(), locked.max_by_key(|server| is_healthy(server))?))
}

/// Has a client take the lock, if a majority of the servers is free or soon will be.
fn new_lock<'a>(lab: &'a Lab<'_>) -> Option<(Experiment, NodeId, &'a Object)> {
    let left_ms = |server: &Object| lock_at(lab, server).map_or(0, |(_, left_ms)| left_ms);
    let free: Vec<_> = servers(lab)
        .filter(|server| {
            is_healthy(server) && (lab.script.holds_time || lab.expires_soon(left_ms(server)))
        })
        .collect();
    let server = *free.last().filter(|_| free.len() * 2 > servers(lab).count())?;
    let (mut setup, holder) = (lab.begin(), lab.client(None)?);
    if let Some(wait_ms @ 1..) = free.iter().map(|server| left_ms(server)).max() {
        setup.push(format!("wait {}ms", wait_ms.next_multiple_of(100) + 100));
    }
    setup.require(&holder, request(lab), "majority");
    setup.side_effects.push(SideEffect::TakesLock(holder.clone()));
    Some((setup, holder, server))
}
