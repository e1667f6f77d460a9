//! Says what a run of the transfer scenario did while the coordinator was down, and afterward.

use protocol::trace::TraceKind;
use protocol::transaction::Decision;
use protocol::transaction::account::Account;

use crate::playback::Playback;
use crate::playback::intervals::IntervalKind;
use crate::playback::verdict::transaction_of;
use crate::wording::{capitalize, dollars};

pub(super) fn of(log: &Playback) -> String {
    let restart = log.events().position(|event| matches!(event.kind, TraceKind::Restarted { .. }));
    let waiting = match &in_doubt_at(log, restart.unwrap_or(log.len()))[..] {
        [] => "no participant is in doubt".to_owned(),
        names => format!("{} can't commit or abort", names.join(" and ")),
    };
    let second = second_transfer(log).map_or(String::new(), |second| format!(", and {second}"));
    let downtime = format!("While the coordinator is down, {waiting}{second}.");
    match restart.and_then(|restart| recovery(log, restart)) {
        Some(recovery) => format!("{downtime} On restart, it {recovery}."),
        None => downtime,
    }
}

/// The money that Alice had reserved, if only that kept her from paying her second transfer.
pub(super) fn blocking_reservation(log: &Playback) -> Option<i64> {
    events_of(log, "tx-2").find_map(|(index, kind)| {
        let TraceKind::PrepareRefused { delta, .. } = kind else { return None };
        let before = log.snapshot_at(index);
        let record = before.object(&log.at(index).node)?.record_of::<Account>()?;
        (record.balance? >= -delta).then(|| record.reserved())
    })
}

fn second_transfer(log: &Playback) -> Option<String> {
    events_of(log, "tx-2").find_map(|(index, kind)| match kind {
        TraceKind::PrepareRefused { available, .. } => Some(match blocking_reservation(log) {
            Some(reserved) => {
                format!("Alice's reserved {} blocks her second transfer", dollars(reserved))
            }
            None => {
                format!("Alice's remaining {} can't cover her second transfer", dollars(*available))
            }
        }),
        TraceKind::DecisionRecorded { decision, .. } => {
            let snapshot = log.snapshot_at(index);
            let mut accounts =
                snapshot.objects.iter().filter_map(|object| object.record_of::<Account>());
            let is_overpromised = accounts.any(|record| record.available() < 0);
            let reason = if is_overpromised { ", as nothing is reserved" } else { "" };
            Some(format!("Alice's second transfer {decision}s{reason}"))
        }
        _ => None,
    })
}

/// What the coordinator did after its restart. `None` until it has a decision.
fn recovery(log: &Playback, restart: usize) -> Option<&'static str> {
    let decision = events_of(log, "tx-1").find_map(|(_, kind)| match kind {
        TraceKind::DecisionRecorded { decision, .. } => Some(*decision),
        _ => None,
    });
    let has_late_vote = events_of(log, "tx-1").any(|(index, kind)| {
        index > restart
            && matches!(kind, TraceKind::Prepared { .. } | TraceKind::PrepareRefused { .. })
    });
    Some(match decision? {
        Decision::Commit => "sends the COMMIT from its log",
        Decision::Abort if has_late_vote => {
            "sends its queued PREPAREs, but ignores the votes and aborts"
        }
        Decision::Abort => "finds no decision in its log, and aborts",
    })
}

fn events_of<'a>(
    log: &'a Playback,
    transfer: &'a str,
) -> impl Iterator<Item = (usize, &'a TraceKind)> {
    log.events().enumerate().filter_map(move |(index, event)| {
        (transaction_of(event)?.as_str() == transfer).then_some((index, &event.kind))
    })
}

/// The participants that are in doubt after `cursor` events.
fn in_doubt_at(log: &Playback, cursor: usize) -> Vec<String> {
    let doubts = log.intervals().before(cursor).iter().filter(|interval| {
        matches!(interval.kind, IntervalKind::Doubt(_)) && interval.is_open_at(cursor)
    });
    let mut names: Vec<_> = doubts.map(|interval| capitalize(interval.node.name())).collect();
    names.sort();
    names.dedup();
    names
}
