//! What can follow a fault: resume, restart, heal, or probe a participant that is in doubt.

use protocol::ids::ObjectKind;
use protocol::trace::ExperimentKind;

use super::commit::spend_reserved;
use super::lab::has_lasting_fault;
use super::ledger::Ledger;
use super::transfer::{coordinator_of, owner, record};
use super::{Experiment, Lab};
use crate::engine::job::Operation;
use crate::playback::{Client, Object, State};

/// An alarm that is due later than this is fired early, so that the learner does not wait for it.
const ALARM_WAIT_MAX_MS: u64 = 300;

pub(super) fn follow_ups(lab: &Lab<'_>) -> Vec<Experiment> {
    let mut entries = Vec::new();
    for object in lab.shown() {
        if object.host.is_down() {
            entries.push(restart(lab, object));
        } else if has_lasting_fault(object) {
            entries.push(heal(lab, object));
        }
    }
    entries.extend(lab.clients().filter(|client| client.is_paused()).map(|it| resume(lab, it)));
    let blocked = || {
        lab.shown()
            .filter(|account| awaited(lab, account).any(|coordinator| coordinator.host.is_down()))
    };
    entries.extend(blocked().find_map(|account| spend_reserved(lab, account)));
    entries.extend(blocked().find_map(|account| time_out(lab, account)));
    entries
}

pub(super) fn resume(lab: &Lab<'_>, client: &Client) -> Experiment {
    let (mut experiment, name) = (lab.begin(), client.node.name());
    experiment.resume(&client.node);
    let mut work = "";
    if let Some((ledger, stage)) = interrupted_call(lab, client).filter(|_| !lab.has_own_jobs()) {
        ledger.finish(&mut experiment, &client.node, stage);
        work = " its update";
    }
    let description = format!("{name} continues{work}, unaware that time has passed.");
    experiment.promising(ExperimentKind::Resume, format!("Resume {name}"), description).on_card()
}

/// The ledger that `client` was about to update under a lock, and its next request.
fn interrupted_call<'a>(lab: &'a Lab<'a>, client: &'a Client) -> Option<(Ledger<'a>, Operation)> {
    let mut leases: Vec<_> = client.beliefs.iter().map(|belief| &belief.lease).collect();
    // A client can still believe in a lease from an earlier scenario.
    leases.sort_by_key(|lease| lab.placed(ObjectKind::Lease).all(|it| it.node != **lease));
    let mut locks =
        leases.into_iter().chain(lab.placed(ObjectKind::Server).map(|server| &server.node));
    locks.find_map(|lock| {
        let ledger = Ledger::existing(lab, lab.placed(ObjectKind::Resource).next()?, lock)?;
        let stage = ledger.unfinished_stage(&client.node)?;
        Some((ledger, stage))
    })
}

/// The coordinators whose decision an account lacks.
fn awaited<'a>(lab: &'a Lab<'_>, account: &'a Object) -> impl Iterator<Item = &'a Object> {
    let holds = record(account).into_iter().flat_map(|record| record.in_doubt());
    holds.filter_map(|(transaction, _)| coordinator_of(lab, transaction))
}

pub(super) fn restart(lab: &Lab<'_>, object: &Object) -> Experiment {
    let mut experiment = lab.begin();
    let (name, nodes) = lab.failure_domain(object);
    let down: Vec<_> =
        lab.shown().filter(|it| nodes.contains(&it.node) && it.host.is_down()).collect();
    down.iter().for_each(|object| experiment.push(format!("restart {}", object.node.name())));
    let mut description = format!("It {}.", lab.log.restart_phrase(&object.node, lab.log.len()));
    if object.kind == ObjectKind::Transaction {
        down.iter().for_each(|coordinator| hasten_alarm(lab, &mut experiment, coordinator));
        experiment.settle();
        description += " Recovery runs on its alarm, if it has one.";
    }
    experiment.promising(ExperimentKind::Restart, format!("Restart {name}"), description).on_card()
}

fn heal(lab: &Lab<'_>, object: &Object) -> Experiment {
    let mut experiment = lab.begin();
    experiment.push(format!("heal {}", object.node.name()));
    for coordinator in awaited(lab, object).filter(|coordinator| !coordinator.host.is_down()) {
        hasten_alarm(lab, &mut experiment, coordinator);
        experiment.settle();
    }
    let fault = if object.host.is_partitioned() { "partition" } else { "network" };
    experiment.promising(
        ExperimentKind::Heal,
        format!("Heal the {fault} at {}", lab.name(&object.node)),
        "Messages get through again.",
    )
}

/// Fires a coordinator's alarm only if it is set, because a missing alarm is a bug to be seen.
fn hasten_alarm(lab: &Lab<'_>, experiment: &mut Experiment, coordinator: &Object) {
    if let State::Transaction(transaction) = &coordinator.state
        && let Some(due_ms) = transaction.next_attempt_at_ms
        && (coordinator.host.alarm_suppressed || due_ms > lab.now_ms + ALARM_WAIT_MAX_MS)
    {
        experiment.push(format!("alarm {} fire", coordinator.node.name()));
    }
}

/// Starts the termination protocol of a participant whose alarm a lesson has suspended.
fn time_out(lab: &Lab<'_>, account: &Object) -> Option<Experiment> {
    let can_terminate = record(account)?.in_doubt().any(|(_, hold)| hold.termination.is_some());
    if !can_terminate || !account.host.alarm_suppressed || account.host.is_down() {
        return None;
    }
    let (mut experiment, name) = (lab.begin(), owner(account));
    // The first timeout only asks for the outcome.
    for _ in 0..2 {
        experiment.push(format!("alarm {} fire", account.node.name()));
        experiment.settle();
    }
    let description = format!("{name} tries to finish the transfer without the coordinator.");
    Some(experiment.promising(ExperimentKind::Timeout, format!("Let {name} time out"), description))
}
