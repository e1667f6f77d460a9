//! A fence in a `WHERE` clause skips a stale charge, and the client ships the goods anyway.

use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::Judgment::{self, *};
use super::{Button, Rules, requests, was_granted};
use crate::engine::stage::Act;

pub(super) const RULES: Rules = Rules {
    goal: "free-parcel",
    setup: "",
    moves: &[
        Button::Gap(Act::Pause, 1).runs("start", ""),
        Button::Gap(Act::Pause, 3).runs("checked", "A read ledger balance token=none"),
        Button::Gap(Act::Pause, 4).runs(
            "charged",
            "A read ledger balance token=none
             A write ledger balance=A.balance-60",
        ),
    ],
    then: &[
        |_| "pause A\nwait 40s\nB acquire job-lock ttl=30s",
        |events| if was_granted(events, "B") { "B read ledger balance token=none" } else { "" },
        continue_b,
        |_| "resume A",
        continue_a,
    ],
    judge,
};

/// The rest of B's purchase, which depends on the balance that it has read.
fn continue_b(events: &[TraceEvent]) -> &'static str {
    let balance = events.iter().rev().find_map(|event| match event.kind {
        TraceKind::ValueRead { value, .. } => value,
        _ => None,
    });
    match balance.filter(|_| was_granted(events, "B")) {
        Some(90..) => {
            "B write ledger balance=B.balance-90
            B apply warehouse parcels+=1
            B release job-lock"
        }
        Some(_) => "B release job-lock",
        None => "",
    }
}

/// The rest of A's purchase. If it has yet to read, it finds what B has left, and declines.
fn continue_a(events: &[TraceEvent]) -> &'static str {
    match requests(events, "A").last() {
        None => "A read ledger balance token=none",
        Some(Verb::Read) => "A write ledger balance=A.balance-60\nA apply warehouse parcels+=1",
        Some(_) => "A apply warehouse parcels+=1",
    }
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let count = |is: fn(&TraceKind) -> bool| events.iter().filter(|it| is(&it.kind)).count();
    let n_charges = count(|it| matches!(it, TraceKind::WriteApplied { .. }));
    match count(|it| matches!(it, TraceKind::OperationApplied { .. })) {
        n_parcels if n_parcels > n_charges => Won,
        _ if requests(events, "A").contains(&&Verb::Write) => Missed("b-declines"),
        _ => Missed("a-declines"),
    }
}
