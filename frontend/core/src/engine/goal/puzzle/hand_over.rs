//! A wallet moves to another shard, and a deposit that uses the old map follows it.

use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::Judgment::{self, *};
use super::{Button, Played, Rules, any, requests};

pub(super) const RULES: Rules = Rules {
    goal: "move-wallet",
    setup: "drop reply to A
        A apply shard-1 balance+=10 id=a2 epoch=1",
    moves: &[
        Button::Choice.runs("deposit", "A apply shard-1 balance+=20 id=a3 epoch=1"),
        Button::Choice.computes("open", open),
        Button::Choice.runs("seal", "B seal shard-1 epoch=2"),
    ],
    then: &[|events| match any(events, |it| matches!(it, TraceKind::OperationRefused { .. })) {
        true => "A apply shard-5 balance+=20 id=a3 epoch=2",
        false => "",
    }],
    judge,
};

fn open(played: &Played) -> String {
    format!("B open shard-5 epoch=2{}", if played.has("seal") { " copy" } else { "" })
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let is_deposit = |it: &&TraceEvent| matches!(it.kind, TraceKind::OperationApplied { .. });
    // The first one is the setup's.
    let shard = events.iter().filter(is_deposit).nth(1).map(|event| event.node.name());
    match (shard, &requests(events, "B")[..]) {
        (Some("shard-5"), _) => Won,
        (Some(_), _) => Missed("early"),
        (None, [Verb::Open]) => Missed("no-copy"),
        _ if requests(events, "A").len() > 1 => Missed("between"),
        (None, [Verb::Seal]) => Open("sealed"),
        (None, _) => Open("opened"),
    }
}
