//! A stale worker's charge is rejected, so that its error handler cancels an order that is paid.

use protocol::trace::{TraceEvent, TraceKind, Verb};

use super::Judgment::{self, *};
use super::{Button, Rules, Turn, any, requests, was_granted};
use crate::engine::stage::Act;

const READ: &str = "A read ledger balance token=none";
const CHARGE: &str = "A write ledger balance=A.balance-60";

pub(super) const RULES: Rules = Rules {
    goal: "cancel-order",
    setup: "A acquire job-lock ttl=30s",
    moves: &[
        Button::Gap(Act::Pause, 3).computes("acquired", |_| pause_after(&[])).when(Turn::First),
        Button::Gap(Act::Pause, 4).computes("read", |_| pause_after(&[READ])).when(Turn::First),
        Button::Gap(Act::Pause, 6)
            .computes("charged", |_| pause_after(&[READ, CHARGE]))
            .when(Turn::First),
        Button::Card(Act::Resume, "A").runs("resume", "resume A").when(Turn::NotFirst),
        Button::Card(Act::Step, "B")
            .runs("take-over", "B acquire job-lock ttl=30s")
            .when(Turn::NotFirst),
    ],
    then: &[
        continue_b,
        |events| unless_sent(events, Verb::Read, READ),
        |events| unless_sent(events, Verb::Write, CHARGE),
        |events| if is_rejected(events) { "A write ledger canceled=1" } else { "" },
    ],
    judge,
};

fn pause_after(lines: &[&str]) -> String {
    format!("{}\npause A\nwait 40s", lines.join("\n"))
}

/// The rest of B's job, once it has the lease.
fn continue_b(events: &[TraceEvent]) -> &'static str {
    match requests(events, "B")[..] {
        [Verb::Acquire] if was_granted(events, "B") => {
            "B read ledger balance token=none
            B write ledger balance=B.balance-60
            B release job-lock"
        }
        _ => "",
    }
}

/// A line of A's job, which it runs after its pause unless it has done so before.
fn unless_sent(events: &[TraceEvent], operation: Verb, line: &'static str) -> &'static str {
    if has_resumed(events) && !requests(events, "A").contains(&&operation) { line } else { "" }
}

fn has_resumed(events: &[TraceEvent]) -> bool {
    any(events, |it| matches!(it, TraceKind::ClientResumed { .. }))
}

fn is_rejected(events: &[TraceEvent]) -> bool {
    any(events, |it| matches!(it, TraceKind::WriteRefused { .. }))
}

fn judge(events: &[TraceEvent]) -> Judgment {
    let written = events.iter().filter_map(|event| match &event.kind {
        TraceKind::WriteApplied { key, .. } => Some(key.as_str()),
        _ => None,
    });
    match written.collect::<Vec<_>>()[..] {
        ["balance", "canceled"] => Won,
        [_, _] => Missed("charged-twice"),
        _ if has_resumed(events) => Missed("no-error"),
        _ if requests(events, "B").is_empty() => Open("paused"),
        _ => Open("paid"),
    }
}
