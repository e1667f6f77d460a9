//! Two deposits cross a rolling deploy, so that one wallet ends up in two shards.

use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules};

pub(super) const RULES: Rules = Rules {
    goal: "split-wallet",
    setup: "",
    moves: &[
        Button::Choice.computes("deposit-a", |played| deposit("A", 10, played.has("deploy-a"))),
        Button::Choice.computes("deposit-b", |played| deposit("B", 20, played.has("deploy-b"))),
        Button::Choice.runs("deploy-a", "note \"A has the new map\""),
        Button::Choice.runs("deploy-b", "note \"B has the new map\""),
    ],
    then: &[],
    judge,
};

fn deposit(worker: &str, amount: u32, has_new_map: bool) -> String {
    let (shard, epoch) = if has_new_map { (5, 2) } else { (1, 1) };
    format!("{worker} apply shard-{shard} balance+={amount} id=deposit-{amount} epoch={epoch}")
}

fn judge(events: &[TraceEvent]) -> Judgment {
    // `None` until a deposit has changed it.
    let balance = |shard| {
        let mut own = events.iter().rev().filter(|event| event.node.name() == shard);
        own.find_map(|event| match event.record.as_ref()? {
            ObjectRecord::Shard(record) => record.state.get("balance").copied(),
            _ => None,
        })
    };
    match (balance("shard-1"), balance("shard-5")) {
        (Some(110), Some(20)) => Won,
        (Some(130), _) => Missed("old-map"),
        (_, Some(30)) => Missed("new-map"),
        (Some(120), Some(10)) => Missed("reversed"),
        _ if events.last().is_some_and(|it| matches!(it.kind, TraceKind::Noted { .. })) => {
            Open("deployed")
        }
        _ => Open("deposited"),
    }
}
