//! Two shops sell around a partition, so that one shop's total erases the other's sales.

use protocol::shard::Op;
use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, Turn};

pub(super) const RULES: Rules = Rules {
    goal: "lose-sales",
    setup: "",
    moves: &[
        Button::Choice.runs("london", "A apply shard-a sold+=5"),
        Button::Choice.runs("sydney", "B apply shard-a sold+=3"),
        Button::Choice.runs("cut", "unreachable shard-a from=B"),
        Button::Choice.runs("restore", "heal shard-a").when(Turn::After("cut")),
    ],
    then: &[then],
    judge,
};

/// B's offline mode. B knows of the first 10 tickets, and no message tells it about A's sales.
fn then(events: &[TraceEvent]) -> &'static str {
    let has_total = events.iter().any(|event| event.node.name() == "shard-b");
    let latest = events.iter().rev().find_map(|event| match &event.kind {
        TraceKind::ReplyFailed { .. } => Some("B apply shard-b total=10+3"),
        TraceKind::FaultsSet { faults, .. } if faults.is_empty() && has_total => {
            Some("B apply shard-a sold=10+3")
        }
        TraceKind::ReplyReceived { .. } => Some(""),
        _ => None,
    });
    latest.unwrap_or_default()
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let mut status = "";
    let (mut n_link_changes, mut was_offline, mut latest, mut applied) =
        (0, false, None, Vec::new());
    for event in events {
        match &event.kind {
            TraceKind::RequestSent { params, .. } => latest = params.op.as_ref(),
            TraceKind::OperationApplied { .. } if event.node.name() == "shard-a" => {
                applied.extend(latest);
                status = "counted";
            }
            TraceKind::ReplyFailed { .. } => {
                was_offline = true;
                status = "offline";
            }
            TraceKind::FaultsSet { faults, .. } => {
                n_link_changes += 1;
                status = if faults.is_empty() { "restored" } else { "split" };
            }
            _ => {}
        }
    }
    match applied[..] {
        _ if applied.len() < 2 || n_link_changes < 2 => Open(status),
        [Op::Add { .. }, Op::Put { .. }] => Won,
        _ if was_offline => Missed("nothing-missed"),
        _ => Missed("online"),
    }
}
