//! A transfer is retried halfway through phase two, so that its coordinator decides again.

use protocol::trace::{TraceEvent, TraceKind};
use protocol::transaction::Decision;

use super::Judgment::{self, *};
use super::{Button, Played, Rules, any, requests};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "reverse-commit",
    setup: "",
    moves: &[
        Button::Choice.runs("alice", "drop waiting tx-1 commit to=alice"),
        Button::Choice.runs("bob", "drop waiting tx-1 commit to=bob"),
        Button::Choice.runs("prepare", "unreachable bob prepare times=1"),
        Button::Card(Act::Step, "App").computes("retry", retry),
    ],
    then: &[],
    judge,
};

/// The COMMITs that the learner has not dropped arrive first.
fn retry(played: &Played) -> String {
    let told = ["alice", "bob"].into_iter().filter(|name| !played.has(name));
    let deliveries =
        told.map(|name| format!("deliver tx-1 commit to={name}\ndeliver {name} ack\n"));
    deliveries.collect::<String>() + "delivery auto\nApp run tx-1 alice-50 bob+50 within=10min"
}

fn judge(events: &[TraceEvent]) -> Judgment {
    if requests(events, "App").is_empty() {
        return match any(events, |it| matches!(it, TraceKind::FaultsSet { .. })) {
            true => Open("flaky"),
            false => Open("dropped"),
        };
    }
    let has_committed = |name| {
        let mut own = events.iter().filter(|event| event.node.name() == name);
        own.any(|event| matches!(event.kind, TraceKind::HoldCommitted { .. }))
    };
    let second_decision = events.iter().find_map(|event| match event.kind {
        TraceKind::DecisionRecorded { decision, .. } => Some(decision),
        _ => None,
    });
    match (second_decision, has_committed("alice"), has_committed("bob")) {
        (None, ..) => Missed("done"),
        (Some(Decision::Commit), ..) => Missed("same-decision"),
        (_, true, _) => Won,
        (_, false, true) => Missed("reversed"),
        (_, false, false) => Missed("both-abort"),
    }
}
