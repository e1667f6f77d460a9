//! A transaction's coordinator: how far it is, and who has acknowledged.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::transaction::Decision;
use protocol::transaction::coordinator::{Phase, TxnLeg, TxnRecord};
use protocol::transaction::message::Vote;

use super::card::{Face, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Condition, Object, State, Transaction};
use crate::wording::signed_dollars;

/// Draws it, anew whenever it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, face)
}

/// A card of this height has room for the decision alone.
const COMPACT: f64 = 70.0;

fn face(transaction: &Object, frame: Frame) -> Face {
    let condition = &transaction.condition;
    // One that does not stay down starts again at the next call or alarm.
    let badge = match condition.crashed {
        Some(_) if condition.is_down() => Some(("down", "badge lost")),
        Some(_) => Some(("crashed", "badge lost")),
        None => None,
    };
    let inside = match &transaction.state {
        State::Transaction(record) => view! {
            {draw_decision(record.phase, frame)}
            {(frame.height > COMPACT).then(|| view! { {draw_legs(transaction, record, frame)} {draw_alarm(condition, record, frame)} })}
        }
        .into_any(),
        _ => ().into_any(),
    };
    Face { class: "transaction", badge, inside }
}

/// The decision as a stamp, which is there exactly when it is on disk.
fn draw_decision(phase: Phase, frame: Frame) -> impl IntoView + use<> {
    let (words, class) = match phase {
        Phase::None => ("log empty", "stamp"),
        Phase::Preparing => ("PREPARING · undecided", "stamp open"),
        Phase::Precommit => ("PRECOMMIT · all yes", "stamp open"),
        Phase::Commit => ("COMMIT · logged", "stamp commit"),
        Phase::DoneCommit => ("COMMIT · done", "stamp commit"),
        Phase::Abort => ("ABORT · logged", "stamp abort"),
        Phase::DoneAbort => ("ABORT · done", "stamp abort"),
    };
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0 + 35.0);
    let width = frame.width - 2.0 * PAD;
    view! {
        <g class=class>
            <rect x=x y=y width=width height="20" rx="4" />
            <text class="mono" x=x + width / 2.0 y=y + 14.0 text-anchor="middle">{words}</text>
        </g>
    }
}

/// How many legs have a line of their own.
const LEGS_SHOWN: usize = 3;
/// Size of these lines.
const LINE: f64 = 11.5;

fn draw_legs(transaction: &Object, record: &Transaction, frame: Frame) -> Vec<AnyView> {
    let is_typed = transaction.condition.is_on("typed_acks");
    let (left, top) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let width = frame.width - 2.0 * PAD;
    let lines = record.legs.iter().take(LEGS_SHOWN).enumerate().map(|(nth, leg)| {
        let is_unsent = transaction.unsent.iter().any(|to| to.name() == leg.account.as_str());
        let (mark, class) = match is_unsent {
            true => ("not sent", "waits"),
            false => progress(record, leg, is_typed),
        };
        let y = top + 68.0 + 14.0 * nth as f64;
        let room = width - measure::mono(mark, LINE) - 6.0;
        let delta = format!(" {}", signed_dollars(leg.delta));
        let name = measure::fit(leg.account.as_str(), LINE, room - measure::mono(&delta, LINE));
        let class = format!("mono foot {class}");
        view! {
            <text class="mono foot" x=left y=y>{name}{delta}</text>
            <text class=class x=left + width y=y text-anchor="end">{mark}</text>
        }
        .into_any()
    });
    lines.collect()
}

/// Whether somebody will come back to what is not over: a bell, or its absence. And the round,
/// once there has been more than one.
fn draw_alarm(condition: &Condition, record: &TxnRecord, frame: Frame) -> impl IntoView + use<> {
    let (left, bottom) = (-frame.width / 2.0 + PAD, frame.height / 2.0);
    let is_open = record.phase != Phase::None && !record.phase.is_over();
    let (words, class) = match (is_open, record.next_attempt_at_ms) {
        (false, _) => ("", "bell"),
        (true, None) => ("no alarm", "bell none"),
        // The epoch shares this line.
        (true, Some(_)) if condition.alarm_suppressed && record.fence > 1 => {
            ("suspended", "bell held")
        }
        (true, Some(_)) if condition.alarm_suppressed => ("alarm suspended", "bell held"),
        (true, Some(_)) => ("alarm set", "bell"),
    };
    let round = match record.fence {
        0 | 1 => String::new(),
        n => format!("epoch {n}"),
    };
    let y = bottom - 9.0;
    view! {
        <g class=class>
            {(!words.is_empty()).then(|| {
                view! {
                    <path
                        style=format!("transform:translate({left:.1}px,{:.1}px)", y - 9.0)
                        d="M1 8h9M2.2 8V4.6a3.3 3.3 0 0 1 6.6 0V8M4.6 10h1.8"
                    />
                    <text x=left + 15.0 y=y>{words}</text>
                }
            })}
        </g>
        <text class="foot" x=-left y=y text-anchor="end">{round}</text>
    }
}

/// What the coordinator knows of one participant: its vote from memory, the rest from its disk.
/// Without typed answers any answer counts, so it knows no more than that there was one.
fn progress(record: &Transaction, leg: &TxnLeg, is_typed: bool) -> (&'static str, &'static str) {
    let is_decided = record.phase.decision().is_some();
    match (leg.mixed, record.acked.contains(&leg.account)) {
        (true, _) => ("✕ mixed", "mixed"),
        (false, true) if is_typed && record.phase.decision() == Some(Decision::Abort) => {
            ("✓ aborted", "acked")
        }
        (false, true) if is_typed => ("✓ ACK", "acked"),
        (false, true) => ("responded", "waits"),
        (false, false) if is_decided => ("no ACK yet", "waits"),
        (false, false) => match record.votes.get(&leg.account) {
            Some(Vote::Yes) => ("voted yes", "acked"),
            Some(Vote::No(_)) => ("voted no", "mixed"),
            // A crash loses the votes, but PRECOMMIT is logged only if all were yes.
            None if record.phase == Phase::Precommit => ("voted yes", "acked"),
            None => ("vote due", "waits"),
        },
    }
}
