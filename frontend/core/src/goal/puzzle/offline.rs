//! Two shops sell around a partition, so that one shop's total erases the other's sales.

use protocol::shard::Op;
use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules, choice};

const CUT: Move = choice("Cut the link").runs("unreachable shard-a from=B");

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. All four will happen. You choose the order.",
    setup: "",
    moves: &[
        choice("A sells 5 in London").runs("A apply shard-a sold+=5"),
        choice("B sells 3 in Sydney").runs("B apply shard-a sold+=3"),
        CUT,
        choice("Restore the link").runs("heal shard-a").after(CUT),
    ],
    then,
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

fn judge(events: &[TraceEvent]) -> Verdict {
    let mut caption = "";
    let (mut n_link_changes, mut was_offline, mut latest, mut applied) =
        (0, false, None, Vec::new());
    for event in events {
        match &event.kind {
            TraceKind::RequestSent { asked: Some(asked), .. } => latest = asked.op.as_ref(),
            TraceKind::OperationApplied { .. } if event.node.name() == "shard-a" => {
                applied.extend(latest);
                caption = "The counter is updated, and tells only that shop its total.";
            }
            TraceKind::ReplyFailed { .. } => {
                was_offline = true;
                caption = "B can't reach the counter, so it adds 3 to the last total that it saw.";
            }
            TraceKind::FaultsSet { faults, .. } => {
                n_link_changes += 1;
                caption = if faults.is_empty() {
                    "The link is back."
                } else {
                    "Both sides keep running, but can't talk."
                };
            }
            _ => {}
        }
    }
    match applied[..] {
        _ if applied.len() < 2 || n_link_changes < 2 => Open(caption),
        [Op::Add { .. }, Op::Put { .. }] => Won,
        _ if was_offline => Missed("nothing-missed"),
        _ => Missed("online"),
    }
}
