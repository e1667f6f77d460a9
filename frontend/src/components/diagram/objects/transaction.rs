//! A coordinator's card: the transaction's phase, and each participant's vote or acknowledgment.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::transaction::Decision;
use protocol::transaction::coordinator::{Phase, TxnLeg, TxnRecord};
use protocol::transaction::message::{NoReason, Vote};

use super::card::{Area, CardContent, Line, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure::{self, TEXT};
use crate::playback::{HostState, Object, State, Transaction};
use crate::wording::signed_dollars;

/// Draws the coordinator and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let snapshot = context.snapshot;
    let hidden = Memo::new(move |_| {
        snapshot.with(|snapshot| (snapshot.emphasis.hides_timers, snapshot.emphasis.hides_epochs))
    });
    let coordinator = node.clone();
    let lost = Memo::new(move |_| snapshot.read().emphasis.consequence(&coordinator)?.lost.clone());
    draw_card(node, context, frame, move |transaction, area| {
        content(transaction, hidden.get(), lost.get(), area)
    })
}

/// A narrower card has no space for a participant's name and status.
const LEGS_WIDTH_MIN: f64 = 120.0;

fn content(
    transaction: &Object,
    (hides_alarm, hides_epoch): (bool, bool),
    lost_decision: Option<String>,
    area: Area,
) -> CardContent {
    let State::Transaction(record) = &transaction.state else {
        return CardContent::new("transaction", ().into_any());
    };
    let y = area.title_y + 47.0;
    // List all participants or none.
    let mut lines: Vec<_> = lost_decision.map(|text| Line::new(text, "lost")).into_iter().collect();
    if lines.len() + record.legs.len() <= area.n_lines_from(y) && area.width >= LEGS_WIDTH_MIN {
        lines.extend(legs(transaction, record, area));
    }
    let fits = |line: &Line| measure::sans(&line.text, TEXT) <= area.width;
    lines.extend(alarm(&transaction.host, record).filter(|line| !hides_alarm && fits(line)));
    let epoch = (record.fence > 1 && !hides_epoch).then(|| format!("epoch {}", record.fence));
    let title_inset = epoch.as_ref().map_or(0.0, |epoch| measure::sans(epoch, TEXT) + 4.0);
    let body = view! {
        <text class="detail" x=-area.left y=area.title_y text-anchor="end">{epoch}</text>
        {draw_decision(record.phase, area)}
        {area.draw_lines(y, lines)}
    };
    // Unless it stays down, a crashed coordinator restarts on its next call or alarm.
    let status = transaction.host.crashed.map(|_| ("crashed", "status fault"));
    CardContent { class: "transaction", status, title_inset, body: body.into_any() }
}

/// Draws the persisted phase as a stamp, so a decision appears exactly when it is durable.
fn draw_decision(phase: Phase, area: Area) -> impl IntoView + use<> {
    let (labels, class) = match phase {
        Phase::None => (["log empty"; 2], "stamp"),
        Phase::Preparing => (["PREPARING · undecided", "PREPARING"], "stamp open"),
        Phase::Precommit => (["PRECOMMIT · all yes", "PRECOMMIT"], "stamp open"),
        Phase::Commit => (["COMMIT · logged", "COMMIT"], "stamp commit"),
        Phase::DoneCommit => (["COMMIT · done", "COMMIT"], "stamp commit"),
        Phase::Abort => (["ABORT · logged", "ABORT"], "stamp abort"),
        Phase::DoneAbort => (["ABORT · done", "ABORT"], "stamp abort"),
    };
    let (label, y) = (measure::first_fit(&labels, area.width - 4.0), area.title_y + 7.0);
    view! {
        <g class=class>
            <rect x=area.left y=y width=area.width height="22" rx="4" />
            <text y=y + 16.0 text-anchor="middle">{label}</text>
        </g>
    }
}

fn legs(transaction: &Object, record: &Transaction, area: Area) -> Vec<Line> {
    let line = |leg: &TxnLeg| {
        let name = leg.account.as_str();
        let (end, class) = match transaction.unsent.iter().any(|to| to.name() == name) {
            true => ("not sent", "waits"),
            false => progress(record, leg, &transaction.host),
        };
        let with_amount = format!("{name} {}", signed_dollars(leg.delta));
        let width = area.width - measure::sans(end, TEXT) - 10.0;
        Line { text: measure::first_fit(&[&with_amount, name], width), end, class }
    };
    record.legs.iter().map(line).collect()
}

/// Whether an alarm will retry an unfinished transaction.
fn alarm(host: &HostState, record: &TxnRecord) -> Option<Line> {
    let is_open = record.phase != Phase::None && !record.phase.is_over();
    is_open.then(|| match record.next_attempt_at_ms {
        None if record.legs.iter().any(|leg| leg.mixed) => Line::new("needs an operator", "doubt"),
        None => Line::new("no alarm", "doubt"),
        Some(_) if host.alarm_suppressed && !host.is_down() => {
            Line::new("timeout disabled", "fault")
        }
        Some(_) => Line::new("alarm set", ""),
    })
}

/// A participant's status label and CSS class. Votes come from the coordinator's memory and the
/// rest from its storage. Without `typed_acks`, any response counts as an acknowledgment, so the
/// label is only "responded". A coordinator that decides again keeps the ACKs of its old decision.
fn progress(record: &Transaction, leg: &TxnLeg, host: &HostState) -> (&'static str, &'static str) {
    let is_typed = host.is_on("typed_acks");
    let is_decided = record.phase.decision().is_some();
    let acked = record.acks.get(&leg.account).copied();
    let is_old = acked.is_some() && acked != record.phase.decision();
    match (leg.mixed, record.acked.contains(&leg.account)) {
        (true, _) => ("✕ mixed", "mixed"),
        (false, true) if is_typed && is_old => ("old ACK", "waits"),
        (false, true) if is_typed && record.phase.decision() == Some(Decision::Abort) => {
            ("✓ aborted", "settled")
        }
        (false, true) if is_typed => ("✓ ACK", "settled"),
        (false, true) => ("responded", ""),
        (false, false) if is_decided => ("no ACK", "waits"),
        (false, false) => match record.votes.get(&leg.account) {
            Some(Vote::Yes) => ("voted yes", "settled"),
            Some(Vote::No(NoReason::Unreachable | NoReason::VoteDeadline)) => ("no vote", "waits"),
            Some(Vote::No(_)) => ("voted no", "settled"),
            // A crash loses the votes, but PRECOMMIT is logged only if all were yes.
            None if record.phase == Phase::Precommit => ("voted yes", "settled"),
            None if host.crashed.is_some() => ("unknown", "waits"),
            None => ("vote due", "waits"),
        },
    }
}
