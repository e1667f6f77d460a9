//! A lock server's faults, each of which frees its lock while the holder still counts on it.

use protocol::ids::ObjectKind;

use super::{Experiment, Lab};
use crate::wording::named;

/// Longer than any TTL.
const CLOCK_JUMP_MS: i64 = 2 * 3_600_000;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    plan(lab).map(Vec::from).unwrap_or_default()
}

fn plan(lab: &Lab<'_>) -> Option<[Experiment; 2]> {
    let server = lab.healthy(ObjectKind::Server).last()?;
    let current = lab.clients().find(|client| {
        client
            .majority
            .as_ref()
            .is_some_and(|majority| lab.state.has_majority(majority, lab.now_ms))
    });
    let holder = current.map(|client| client.node.clone()).or(lab.client(None))?;
    let contender = lab.client(Some(&holder))?;
    let with_fault = |fault: String, title: String, effect: &str| {
        let mut experiment = lab.begin();
        if current.is_none() {
            experiment.send(&holder, "redlock ttl=1h".to_owned());
        }
        experiment.push(fault);
        experiment.send(&contender, "redlock ttl=1h".to_owned());
        let (holder, contender) = (holder.name(), contender.name());
        experiment.titled(
            title,
            format!("{holder}'s lock there {effect}. Then {contender} requests the lock."),
        )
    };
    let (name, subject) = (server.node.name(), named(&server.node));
    let offset_ms = server.host.clock_offset_ms.max(0) + CLOCK_JUMP_MS;
    Some([
        with_fault(
            format!("clock {name} +{offset_ms}ms"),
            format!("Jump the clock of {subject}"),
            "expires early",
        ),
        with_fault(
            format!("crash {name} and lose storage"),
            format!("Crash {subject}"),
            "is lost with the server's storage",
        ),
    ])
}
