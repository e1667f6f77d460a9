//! Two transfers overlap, so that an account promises the same money to both.

use protocol::trace::{TraceEvent, TraceKind};

use super::Judgment::{self, *};
use super::{Button, Rules, Turn};

pub(super) const RULES: Rules = Rules {
    goal: "overdraw",
    setup: "",
    moves: &[
        Button::Choice.computes("prepare-bob", |_| prepare("tx-1", "bob")),
        Button::Choice
            .computes("commit-bob", |_| commit("tx-1", "bob"))
            .when(Turn::After("prepare-bob")),
        Button::Choice.computes("prepare-carol", |_| prepare("tx-2", "carol")),
        Button::Choice
            .computes("commit-carol", |_| commit("tx-2", "carol"))
            .when(Turn::After("prepare-carol")),
    ],
    then: &[],
    judge,
};

fn prepare(transfer: &str, payee: &str) -> String {
    format!(
        "start App run {transfer} alice-80 {payee}+80 within=10min
         deliver {transfer} prepare to={payee}
         deliver {payee} vote
         deliver {transfer} prepare to=alice"
    )
}

fn commit(transfer: &str, payee: &str) -> String {
    format!(
        "deliver alice vote to={transfer}
         deliver {transfer} commit to=alice
         deliver {transfer} commit to={payee}
         deliver alice ack
         deliver {payee} ack"
    )
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let own = events.iter().rev().filter(|event| event.node.name() == "alice");
    let judgment = own.map(|event| &event.kind).find_map(|kind| match kind {
        TraceKind::HoldCommitted { balance, .. } if *balance < 0 => Some(Won),
        TraceKind::HoldCommitted { .. } => Some(Open("paid")),
        TraceKind::PrepareRefused { .. } => Some(Missed("serial")),
        _ => None,
    });
    judgment.unwrap_or(Open("voted"))
}
