//! Explains why a participant is in doubt, and what keeps the decision from it.

use protocol::ids::NodeId;
use protocol::trace::TraceKind;

use super::Answer;
use crate::playback::history::{History, is_decision};
use crate::playback::intervals::{Interval, IntervalKind};
use crate::playback::is_storage_loss;
use crate::playback::transfer::coordinator;
use crate::playback::trip::Fate;
use crate::wording::message_name;

pub(super) fn explain(history: History<'_>) -> Option<Answer> {
    // A participant can still be stuck from an earlier scenario.
    let is_shown = |doubt: &Interval| {
        doubt.start >= history.start
            || history.snapshot.emphasis.consequence(&doubt.node).is_some_and(|it| it.is_stuck())
    };
    let scenario_start = history.start;
    let history = History { start: 0, ..history };
    let doubts = open_intervals(history).filter_map(|interval| match &interval.kind {
        IntervalKind::Doubt(name) if is_shown(interval) => Some((interval, coordinator(name))),
        _ => None,
    });
    let doubts: Vec<_> = doubts.collect();
    let obstacles = doubts.iter().map(|it| (it, obstacle(history, &it.0.node, &it.1)));
    let ((doubt, coordinator), obstacle) = obstacles
        .min_by_key(|((doubt, _), obstacle)| (obstacle.is_none(), doubt.start < scenario_start))?;
    let decision =
        history.last(history.end(), |event| event.node == *coordinator && is_decision(&event.kind));
    let Answer { sentence: wait, events, .. } = obstacle.unwrap_or_else(|| {
        let state = match decision {
            Some(_) => "has decided, but its message has not arrived",
            None => "has not logged a decision yet",
        };
        let crash = history.last(history.end(), |event| {
            event.node == *coordinator && matches!(event.kind, TraceKind::Crashed { .. })
        });
        let restart = if crash.is_some() { "restarted after a crash, and " } else { "" };
        Answer::new(format!("{} {restart}{state}.", history.name(coordinator))).citing(crash)
    });
    let votes = doubts.iter().filter(|(_, other)| other == coordinator).map(|(it, _)| it.start);
    let answer = Answer::new(format!(
        "{} voted yes, and so can't safely commit or abort before learning the outcome. {wait}",
        history.name(&doubt.node)
    ));
    let learned = history.log.evidence_of_result(history.latest_step(), history.start);
    Some(answer.citing(votes.chain(events).chain(decision).chain(learned)))
}

fn open_intervals(history: History<'_>) -> impl Iterator<Item = &Interval> {
    history
        .log
        .intervals()
        .before(history.end())
        .iter()
        .filter(move |it| it.is_open_at(history.end()))
}

/// The crash, lost message or partition between a participant and its decision.
fn obstacle(history: History<'_>, participant: &NodeId, coordinator: &NodeId) -> Option<Answer> {
    let crash = [coordinator, participant].into_iter().find_map(|node| {
        let latest = history.last(history.end(), |event| {
            event.node == *node
                && matches!(event.kind, TraceKind::Crashed { .. } | TraceKind::Restarted { .. })
        });
        let crash =
            latest.filter(|index| matches!(history.kind(*index), TraceKind::Crashed { .. }))?;
        let loss = if is_storage_loss(history.kind(crash)) { " and lost its storage" } else { "" };
        Some(Answer::new(format!("{} has crashed{loss}.", history.name(node))).citing([crash]))
    });
    let lost = (history.start..history.end()).rev().find_map(|index| {
        let trip = history
            .log
            .trip(index)
            .filter(|it| matches!(it.fate, Fate::Lost(at, _) if at == index))?;
        let (from, to) = (trip.message.from.as_ref()?, &trip.message.to);
        [(coordinator, participant), (participant, coordinator)].contains(&(from, to)).then(|| {
            let message = message_name(&trip.message.operation);
            Answer::new(format!(
                "{message} from {} did not reach {}.",
                history.name(from),
                history.name(to)
            ))
            .citing([index])
        })
    });
    let partition = open_intervals(history)
        .find(|it| it.node == *participant && matches!(it.kind, IntervalKind::Partition(_)))
        .map(|it| {
            Answer::new("A network partition has cut off that participant.".to_owned())
                .citing([it.start])
        });
    [partition, crash, lost].into_iter().flatten().reduce(|first, other| first.citing(other.events))
}
