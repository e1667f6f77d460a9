//! Two transfers overlap, so that an account promises the same money to both.

use protocol::trace::{TraceEvent, TraceKind};

use super::Verdict::{self, *};
use super::{Move, Rules, choice};

const PREPARE_BOB: Move = choice("Prepare $80 to Bob").computes(|_| prepare("tx-1", "bob"));
const PREPARE_CAROL: Move = choice("Prepare $80 to Carol").computes(|_| prepare("tx-2", "carol"));

pub(in crate::goal) const RULES: Rules = Rules {
    prompt: "Your move. Each purchase first collects votes, and then commits.",
    setup: "",
    moves: &[
        PREPARE_BOB,
        choice("Commit $80 to Bob").computes(|_| commit("tx-1", "bob")).after(PREPARE_BOB),
        PREPARE_CAROL,
        choice("Commit $80 to Carol").computes(|_| commit("tx-2", "carol")).after(PREPARE_CAROL),
    ],
    then: |_| "",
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

fn judge(events: &[TraceEvent]) -> Verdict {
    let own = events.iter().rev().filter(|event| event.node.name() == "alice");
    let verdict = own.map(|event| &event.kind).find_map(|kind| match kind {
        TraceKind::HoldCommitted { balance, .. } if *balance < 0 => Some(Won),
        TraceKind::HoldCommitted { .. } => Some(Open("Alice pays $80, which leaves $20.")),
        TraceKind::PrepareRefused { .. } => Some(Missed("serial")),
        _ => None,
    });
    verdict.unwrap_or(Open("Alice's balance of $100 covers $80, so she votes yes."))
}
