//! A coordinator's card: the transaction's phase, and each participant's vote or acknowledgment.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::transaction::Decision;
use protocol::transaction::coordinator::{Phase, TxnLeg, TxnRecord};
use protocol::transaction::message::Vote;

use super::card::{CardContent, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{HostState, Object, State, Transaction};
use crate::wording::signed_dollars;

/// Draws the coordinator and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, content)
}

/// A card of at most this height shows only the decision.
const COMPACT_HEIGHT: f64 = 70.0;

fn content(transaction: &Object, frame: Frame) -> CardContent {
    let condition = &transaction.host;
    // Unless it stays down, a crashed coordinator restarts on its next call or alarm.
    let badge = match condition.crashed {
        Some(_) if condition.is_down() => Some(("down", "badge lost")),
        Some(_) => Some(("crashed", "badge lost")),
        None => None,
    };
    let body = match &transaction.state {
        State::Transaction(record) => view! {
            {draw_decision(record.phase, frame)}
            {(frame.height > COMPACT_HEIGHT).then(|| view! { {draw_legs(transaction, record, frame)} {draw_alarm(condition, record, frame)} })}
        }
        .into_any(),
        _ => ().into_any(),
    };
    CardContent { class: "transaction", badge, body }
}

/// Draws the persisted phase as a stamp, so a decision appears exactly when it is durable.
fn draw_decision(phase: Phase, frame: Frame) -> impl IntoView + use<> {
    let (label, class) = match phase {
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
            <text class="mono" x=x + width / 2.0 y=y + 14.0 text-anchor="middle">{label}</text>
        </g>
    }
}

/// The maximum number of participants listed.
const LEGS_SHOWN: usize = 3;
/// The font size of the participant rows.
const LEG_FONT_SIZE: f64 = 11.5;

fn draw_legs(transaction: &Object, record: &Transaction, frame: Frame) -> Vec<AnyView> {
    let is_typed = transaction.host.is_on("typed_acks");
    let (left, top) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let width = frame.width - 2.0 * PAD;
    let lines = record.legs.iter().take(LEGS_SHOWN).enumerate().map(|(index, leg)| {
        let is_unsent = transaction.unsent.iter().any(|to| to.name() == leg.account.as_str());
        let (status, class) = match is_unsent {
            true => ("not sent", "waits"),
            false => progress(record, leg, is_typed),
        };
        let y = top + 68.0 + 14.0 * index as f64;
        let name_width = width - measure::mono(status, LEG_FONT_SIZE) - 6.0;
        let delta = format!(" {}", signed_dollars(leg.delta));
        let name = measure::fit(
            leg.account.as_str(),
            LEG_FONT_SIZE,
            name_width - measure::mono(&delta, LEG_FONT_SIZE),
        );
        let class = format!("mono foot {class}");
        view! {
            <text class="mono foot" x=left y=y>{name}{delta}</text>
            <text class=class x=left + width y=y text-anchor="end">{status}</text>
        }
        .into_any()
    });
    lines.collect()
}

/// Shows whether an alarm will retry an unfinished transaction, and the epoch if it is above 1.
fn draw_alarm(condition: &HostState, record: &TxnRecord, frame: Frame) -> impl IntoView + use<> {
    let (left, bottom) = (-frame.width / 2.0 + PAD, frame.height / 2.0);
    let is_open = record.phase != Phase::None && !record.phase.is_over();
    let (label, class) = match (is_open, record.next_attempt_at_ms) {
        (false, _) => ("", "bell"),
        (true, None) => ("no alarm", "bell none"),
        // The epoch shares this line.
        (true, Some(_)) if condition.alarm_suppressed && record.fence > 1 => {
            ("suspended", "bell held")
        }
        (true, Some(_)) if condition.alarm_suppressed => ("alarm suspended", "bell held"),
        (true, Some(_)) => ("alarm set", "bell"),
    };
    let epoch = match record.fence {
        0 | 1 => String::new(),
        n => format!("epoch {n}"),
    };
    let y = bottom - 9.0;
    view! {
        <g class=class>
            {(!label.is_empty()).then(|| {
                view! {
                    <path
                        style=format!("transform:translate({left:.1}px,{:.1}px)", y - 9.0)
                        d="M1 8h9M2.2 8V4.6a3.3 3.3 0 0 1 6.6 0V8M4.6 10h1.8"
                    />
                    <text x=left + 15.0 y=y>{label}</text>
                }
            })}
        </g>
        <text class="foot" x=-left y=y text-anchor="end">{epoch}</text>
    }
}

/// A participant's status label and CSS class. Votes come from the coordinator's memory and the
/// rest from its storage. Without `typed_acks`, any response counts as an acknowledgment, so the
/// label is only "responded".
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
