//! The faults of a Kubernetes leader election: a paused leader, and a deleted Lease.

use protocol::ids::ObjectKind;

use super::lease::{sends, token_of};
use super::protected::Protected;
use super::{Experiment, Lab};
use crate::playback::Client;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    plan(lab).unwrap_or_default()
}

fn plan(lab: &Lab<'_>) -> Option<Vec<Experiment>> {
    let server = &lab.healthy(ObjectKind::Apiserver).next()?.node;
    let believers = || lab.clients().filter(|client| token_of(client, server).is_some());
    let current = believers().max_by_key(|client| token_of(client, server));
    let leader = current.map(|client| client.node.clone()).or(lab.client(None))?;
    let candidate = lab.client(Some(&leader))?;
    let protected = Protected::find(lab);
    let (name, old, new) = (server.name(), leader.name(), candidate.name());
    let elect = |ttl: &str| format!("elect {name} ttl={ttl}");
    let take_over = |mut experiment: Experiment| {
        experiment.send(&candidate, elect("1h"));
        if let Some(protected) = &protected {
            protected.update(lab, &mut experiment, &candidate, server)?;
        }
        Some(experiment)
    };
    let mut faults = Vec::new();

    if !current.is_some_and(Client::is_paused) {
        let mut pause = lab.begin();
        pause.send(&leader, elect("1s"));
        pause.pause(&leader);
        // A candidate counts the duration from when it first sees the Lease.
        pause.send(&candidate, elect("1h"));
        pause.push("wait 1100ms".to_owned());
        let description =
            format!("{old} leads with a 1-second Lease and pauses. {new} takes over.");
        faults.push(take_over(pause)?.titled(format!("Pause leader {old}"), description));
    }

    if let Some((stale, protected)) =
        believers().find(|client| client.node != leader).zip(protected.as_ref())
    {
        let description = format!("{} the token of its old term.", sends(stale));
        faults.extend(protected.update_late(lab, lab.begin(), &stale.node, server, description));
    }

    let mut delete = lab.begin();
    if current.is_none() {
        delete.send(&leader, elect("1h"));
    }
    delete.send(&candidate, format!("delete {name} name={name}"));
    let description = format!("{new} deletes it and runs for leader. {old} is not told.");
    faults.push(take_over(delete)?.titled("Delete the Lease", description));
    Some(faults)
}
