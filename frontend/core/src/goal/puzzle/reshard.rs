//! Two deposits cross a rolling deploy, so that one wallet ends up in two shards.

use protocol::trace::{ObjectRecord, TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules, choice};

const DEPLOY_A: Move = choice("Deploy to A").runs("note \"A has the new map\"");
const DEPLOY_B: Move = choice("Deploy to B").runs("note \"B has the new map\"");

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Both Workers still send Alice to shard 1.",
    setup: "",
    moves: &[
        choice("Deposit $10 through A").computes(|played| deposit("A", 10, played.has(DEPLOY_A))),
        choice("Deposit $20 through B").computes(|played| deposit("B", 20, played.has(DEPLOY_B))),
        DEPLOY_A,
        DEPLOY_B,
    ],
    then: |_| "",
    judge,
};

fn deposit(worker: &str, amount: u32, has_new_map: bool) -> String {
    let (shard, epoch) = if has_new_map { (5, 2) } else { (1, 1) };
    format!("{worker} apply shard-{shard} balance+={amount} id=deposit-{amount} epoch={epoch}")
}

fn judge(events: &[TraceEvent]) -> Verdict {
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
            Open("That Worker now sends Alice to shard 5.")
        }
        _ => Open("One deposit is left."),
    }
}
