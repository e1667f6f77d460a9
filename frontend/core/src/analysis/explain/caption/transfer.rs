//! Words what came of an experiment's transfer, and what decided that.

use protocol::ids::{Name, NodeId};
use protocol::trace::{ExperimentKind, TraceKind};
use protocol::transaction::Decision;

use crate::analysis::explain::outcome::{Effect, Outcome};
use crate::playback::transfer::{Progress, coordinator};
use crate::playback::trip::Fate;
use crate::playback::{Code, Names, Playback, Snapshot, State, Transaction};
use crate::wording::{capitalize, decision_name, dollars};

/// How the transfer moved on after the fault, as a clause that continues the fault's.
pub(super) fn turn(log: &Playback, names: &Names, outcome: &Outcome<'_>) -> Option<String> {
    let Effect::Transfer { progress, turn: Some(index) } = &outcome.effect else { return None };
    let (event, before) = (log.at(*index), log.snapshot_at(*index));
    let coordinator = coordinator(&progress.name);
    let logged = transaction(&before, &progress.name).and_then(|state| state.phase.decision());
    let delivers = |decision| match logged == Some(decision) {
        true => format!("delivers the {} in its log", decision_name(decision)),
        false => format!("sends {} without logging it", decision_name(decision)),
    };
    let is_recovery =
        matches!(outcome.experiment_kind, ExperimentKind::Restart | ExperimentKind::Heal);
    let sender = log.trip(*index).and_then(|trip| trip.message.from.as_ref());
    let is_delivery = is_recovery && sender == Some(&coordinator);
    let (actor, action) = match event.kind {
        TraceKind::OutcomeLearned { decision, .. } => (
            &event.node,
            format!("learns {} from a majority of acceptors", decision_name(decision)),
        ),
        TraceKind::DecidedAlone { decision, was_precommitted, .. } => {
            let known = if was_precommitted { "a" } else { "no" };
            let decision = decision_name(decision);
            (&event.node, format!("decides {decision} alone, knowing of {known} PRECOMMIT"))
        }
        TraceKind::DecisionRecorded { decision: Decision::Abort, .. }
            if outcome.experiment_kind == ExperimentKind::Restart
                && log.at(outcome.fault).node == coordinator
                && logged.is_none() =>
        {
            (&coordinator, "decides ABORT, because it had logged no decision".to_owned())
        }
        // After a vote, the transfer's result says the same.
        TraceKind::DecisionRecorded { decision, .. }
            if is_recovery || outcome.experiment_kind == ExperimentKind::Partition =>
        {
            (&coordinator, format!("logs {}", decision_name(decision)))
        }
        TraceKind::HoldCommitted { .. } if is_delivery => {
            (&coordinator, delivers(Decision::Commit))
        }
        TraceKind::HoldAborted { .. } if is_delivery => (&coordinator, delivers(Decision::Abort)),
        _ => return None,
    };
    let is_subject =
        matches!(outcome.experiment_kind, ExperimentKind::Restart | ExperimentKind::Timeout)
            && outcome.subject(log) == Some(actor);
    Some(if is_subject { action } else { format!("{} {action}", names.phrase(actor)) })
}

/// Where the transfer stands at the end of the experiment.
pub(super) fn result(log: &Playback, outcome: &Outcome<'_>, progress: &Progress) -> Option<String> {
    let snapshot = log.snapshot_at(outcome.verdict.events.end);
    if progress.in_doubt.is_empty() {
        let result = match (progress.outcome?, shortfall(&snapshot, outcome.subject(log)?)) {
            (Decision::Commit, Some(shortfall)) => format!("is complete, so {shortfall}"),
            (Decision::Commit, None) => "is complete".to_owned(),
            (Decision::Abort, _) => "moves no money".to_owned(),
        };
        return Some(format!("Transfer `{}` {result}.", progress.name));
    }
    let names: Vec<_> =
        progress.in_doubt.iter().map(|account| capitalize(account.name())).collect();
    let (is, names) = (if names.len() == 1 { "is" } else { "are" }, names.join(" and "));
    // Any other fault is itself the reason for the doubt.
    let is_remedy = matches!(
        outcome.experiment_kind,
        ExperimentKind::Restart | ExperimentKind::Heal | ExperimentKind::Timeout
    );
    Some(match obstacle(&snapshot, progress).filter(|_| is_remedy) {
        Some(obstacle) => format!("{names} {is} still in doubt, because {obstacle}."),
        None if progress.can_terminate => format!("{names} voted yes, and {is} in doubt."),
        None if is_remedy && awaits_retry(&snapshot, progress) => {
            format!("{names} {is} still in doubt, because the decision has yet to be resent.")
        }
        None => format!("{names} voted yes, and can't commit or abort alone."),
    })
}

/// Whether the coordinator has decided, and it and everyone in doubt can be reached.
fn awaits_retry(snapshot: &Snapshot, progress: &Progress) -> bool {
    let coordinator = coordinator(&progress.name);
    let is_reachable = |node| snapshot.object(node).is_some_and(|it| !it.host.is_cut_off());
    let has_decided =
        transaction(snapshot, &progress.name).is_some_and(|it| it.phase.decision().is_some());
    has_decided && progress.in_doubt.iter().chain([&coordinator]).all(is_reachable)
}

/// What keeps the decision from every participant that is in doubt.
fn obstacle(snapshot: &Snapshot, progress: &Progress) -> Option<&'static str> {
    let coordinator = coordinator(&progress.name);
    let host = &snapshot.object(&coordinator)?.host;
    let hosts = || progress.in_doubt.iter().filter_map(|node| Some(&snapshot.object(node)?.host));
    let is_held = snapshot.open_trips.iter().any(|trip| {
        let message = &trip.message;
        trip.fate == Fate::Held
            && (message.to == coordinator || message.from.as_ref() == Some(&coordinator))
    });
    let has_alarm = transaction(snapshot, &progress.name)?.next_attempt_at_ms.is_some();
    let obstacles = [
        (hosts().all(|host| host.is_down()), "a participant that is down receives nothing"),
        (host.is_down() && !progress.can_terminate, "the coordinator is down"),
        (hosts().all(|host| host.is_partitioned()), "a partition blocks incoming messages"),
        (is_held, "messages are held for manual delivery"),
        (!host.is_down() && !has_alarm, "the coordinator has no alarm to start recovery"),
    ];
    obstacles.into_iter().find(|(applies, _)| *applies).map(|(_, obstacle)| obstacle)
}

/// What a participant has, if it has voted to pay more than that.
fn shortfall(snapshot: &Snapshot, participant: &NodeId) -> Option<String> {
    let record =
        snapshot.account(participant).filter(|it| it.available() < 0 && it.reserved() > 0)?;
    let mut debits = record.in_doubt().filter(|(_, hold)| hold.delta < 0);
    let is_committed = debits.all(|(name, _)| {
        transaction(snapshot, name)
            .is_some_and(|state| state.phase.decision() == Some(Decision::Commit))
    });
    let owes = if is_committed { "owes a committed" } else { "has promised" };
    let (balance, debt) = (dollars(record.balance?), dollars(record.reserved()));
    Some(format!("{} has {balance} but {owes} {debt}", capitalize(participant.name())))
}

/// Whether the yes vote at `index` promises money that an earlier one has already promised.
pub(super) fn is_overpromised(log: &Playback, index: usize) -> bool {
    let (event, before) = (log.at(index), log.snapshot_at(index));
    let TraceKind::Prepared { delta, .. } = event.kind else { return false };
    before.account(&event.node).is_some_and(|record| record.available() < -delta)
}

/// Why a participant voted no at `index`.
pub(super) fn no_vote_reason(log: &Playback, index: usize) -> Option<String> {
    let (event, before) = (log.at(index), log.snapshot_at(index));
    let TraceKind::PrepareRefused { delta, available, under, .. } = &event.kind else {
        return None;
    };
    let record = before.account(&event.node)?;
    Some(match Code::of(&event.kind) {
        Code::Fenced => format!("token {} is stale", under.as_ref()?.token),
        Code::InsufficientFunds if record.balance? >= -delta => {
            format!("{} of {} is reserved", dollars(record.reserved()), dollars(record.balance?))
        }
        Code::InsufficientFunds => format!("only {} is available", dollars(*available)),
        _ => return None,
    })
}

fn transaction<'a>(snapshot: &'a Snapshot, transfer: &Name) -> Option<&'a Transaction> {
    match &snapshot.object(&coordinator(transfer))?.state {
        State::Transaction(state) => Some(state),
        _ => None,
    }
}
