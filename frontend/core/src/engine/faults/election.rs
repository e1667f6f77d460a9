//! The faults of a Kubernetes leader election: a paused leader, and a deleted Lease.

use protocol::apiserver::ApiServer;
use protocol::ids::ObjectKind;
use protocol::trace::ExperimentKind;

use super::lease::token_of;
use super::ledger::DEBIT;
use super::protected::Protected;
use super::{Experiment, Lab};
use crate::playback::Client;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    plan(lab).unwrap_or_default()
}

fn plan(lab: &Lab<'_>) -> Option<Vec<Experiment>> {
    let object = lab.healthy(ObjectKind::Apiserver).next()?;
    let (server, record) = (&object.node, object.record_of::<ApiServer>());
    let believers = || lab.clients().filter(|client| token_of(client, server).is_some());
    let current = believers().max_by_key(|client| token_of(client, server));
    let leader = current.map(|client| client.node.clone()).or(lab.client(None))?;
    let candidate = lab.client(Some(&leader))?;
    let protected = Protected::find(lab, server, record.map_or(0, |record| record.version) + 1);
    let (name, old, new) = (server.name(), leader.name(), candidate.name());
    // 15 seconds is the default in Kubernetes.
    let (short_s, long, wait) =
        if lab.script.holds_time { (15, "15s", "20s") } else { (1, "1h", "1100ms") };
    let elect = |ttl: &str| format!("elect {name} ttl={ttl}");
    let lead = |ttl: &str| {
        let mut experiment = lab.begin();
        experiment.require(&leader, elect(ttl), "stored");
        if let Some(protected) = &protected {
            protected.begin(&mut experiment, &leader, DEBIT);
        }
        experiment
    };
    let take_over = |mut experiment: Experiment| {
        experiment.require(&candidate, elect(long), "stored");
        if let Some(protected) = &protected {
            protected.update(&mut experiment, &candidate)?;
        }
        Some(experiment)
    };
    let work = protected.as_ref().map_or(String::new(), |work| format!(" and {}", work.work()));
    let is_paused = current.is_some_and(Client::is_paused);
    let mut faults = Vec::new();

    if !is_paused {
        let mut pause = lead(&format!("{short_s}s"));
        pause.pause(&leader);
        // A candidate counts the duration from when it first sees the Lease.
        pause.send(&candidate, elect(long));
        pause.push(format!("wait {wait}"));
        let description = format!(
            "{old} leads with a {short_s}-second Lease and pauses. {new} takes over{work}."
        );
        let title = format!("Pause leader {old} until it is replaced");
        faults.push(take_over(pause)?.promising(ExperimentKind::Pause, title, description));
    }

    if let Some(protected) = &protected
        && let Some(stale) =
            believers().find(|client| client.node != leader && protected.has_begun(&client.node))
    {
        faults.extend(protected.finish_late(lab.begin(), &stale.node, String::new()));
    }

    let mut delete = if is_paused { lab.begin() } else { lead(long) };
    delete.require(&candidate, format!("delete {name} name={name}"), "deleted");
    let description = format!("{new} deletes it, then takes over{work}. {old} is not told.");
    if !is_paused || record.is_some_and(|record| !record.leases.is_empty()) {
        let delete = take_over(delete)?;
        faults.push(delete.promising(ExperimentKind::DeleteLease, "Delete the Lease", description));
    }
    Some(faults)
}
