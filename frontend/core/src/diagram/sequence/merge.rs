//! Joins the rows of a quorum and the rows that repeat, and marks long gaps and damage.

use std::mem::discriminant;

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{RequestParams, TraceEvent, TraceKind, Verb};

use super::{Arrow, Content, End, Leg, Note, Part, Row, is_quorum_member, skips};
use crate::playback::{Playback, Snapshot, Tone};

/// A shorter wait gets no row.
const GAP_MIN_MS: u64 = 2_000;
/// How many rows back a row looks for one to join.
const LOOKBACK: usize = 24;

/// `rows` must be in log order.
pub(super) fn merged<'a>(
    log: &Playback,
    snapshot: &Snapshot,
    mut rows: Vec<Row<'a>>,
) -> Vec<Row<'a>> {
    mark_damage(&mut rows);
    let step_of = |row: &Row<'_>| log.step_position(row.index);
    let mut rows = join(
        rows,
        |earlier, row| step_of(earlier) == step_of(row),
        |earlier, row| join_members(earlier, row, snapshot),
        may_interleave,
    );
    put_restarts_first(&mut rows);
    skips::join_results(log, snapshot, &mut rows);
    let rows = join(rows, |earlier, row| step_of(earlier) == step_of(row), join_repeat, is_polling);
    let rows = join_inquiries(rows, step_of);
    let has_gaps =
        !snapshot.emphasis.hides_timers && !snapshot.emphasis.is_paced && !snapshot.holds_time();
    if has_gaps { with_gaps(log, rows, step_of) } else { rows }
}

/// Offers each row to the earlier ones, latest first, as long as it may look past those between.
fn join<'a>(
    rows: Vec<Row<'a>>,
    is_near: impl Fn(&Row<'a>, &Row<'a>) -> bool,
    absorb: impl Fn(&mut Row<'a>, &Row<'a>) -> bool,
    is_transparent: fn(&Row<'_>) -> bool,
) -> Vec<Row<'a>> {
    let mut joined: Vec<Row<'a>> = Vec::new();
    'rows: for row in rows {
        for earlier in joined.iter_mut().rev().take(LOOKBACK) {
            if !is_near(earlier, &row) {
                break;
            }
            if absorb(earlier, &row) {
                earlier.events.extend(row.events);
                earlier.is_news |= row.is_news;
                continue 'rows;
            }
            if !is_transparent(earlier) || !is_transparent(&row) {
                break;
            }
        }
        joined.push(row);
    }
    joined
}

/// Gives a participant's inquiries one row for as long as nothing else happens at their coordinator.
/// That row is in the latest step in which it has asked.
fn join_inquiries<'a>(rows: Vec<Row<'a>>, step_of: impl Fn(&Row<'a>) -> usize) -> Vec<Row<'a>> {
    let mut joined: Vec<Row<'a>> = Vec::new();
    for mut row in rows {
        if let Some(position) = same_inquiry(&joined, &row) {
            let earlier = &mut joined[position];
            if step_of(earlier) == step_of(&row) {
                earlier.n_times += row.n_times;
                earlier.events.extend(row.events);
                continue;
            }
            row.n_times += earlier.n_times;
            row.events.extend(joined.remove(position).events);
        }
        joined.push(row);
    }
    joined
}

/// The position of the inquiry that `row` repeats.
fn same_inquiry(earlier: &[Row<'_>], row: &Row<'_>) -> Option<usize> {
    let mut nodes = row.is_inquiry().then(|| row.nodes())?.into_iter();
    let coordinator = nodes.find(|node| node.object_kind() == Some(ObjectKind::Transaction))?;
    let ends_search = |other: &Row<'_>| match other.is_inquiry() {
        true => other.nodes() == row.nodes(),
        false => other.nodes().contains(&coordinator) && !is_polling(other),
    };
    earlier.iter().rposition(ends_search).filter(|position| is_repeat(&earlier[*position], row))
}

/// A member that restarts on its next call does so while a message goes round its quorum. That message
/// has one row, which must not show it reaching a member that is still down.
fn put_restarts_first(rows: &mut [Row<'_>]) {
    for position in 0..rows.len() {
        let Some(event) = rows[position].noted() else { continue };
        if !matches!(event.kind, TraceKind::Restarted { .. }) || !is_quorum_member(&event.node) {
            continue;
        }
        let restart = rows[position].index;
        let spans_restart = |row: &Row<'_>| {
            let reaches = |leg: &Leg<'_>| leg.to == event.node && leg.end == End::Arrived;
            row.arrow().is_some_and(|it| it.legs.len() > 1 && it.legs.iter().any(reaches))
                && row.events.iter().any(|index| *index > restart)
        };
        if let Some(first) = rows[..position].iter().rposition(spans_restart) {
            rows[position].index = rows[first].index;
            rows[first..=position].rotate_right(1);
        }
    }
}

/// Colors the message that did the damage like the note that names it.
fn mark_damage(rows: &mut [Row<'_>]) {
    let damage = rows.iter().filter_map(|row| match &row.content {
        Content::Note(_, Note::Damage(shown)) => {
            Some((shown.since?, shown.node.clone(), shown.tone))
        }
        _ => None,
    });
    for (index, node, tone) in damage.collect::<Vec<_>>() {
        let did_it = |row: &&mut Row<'_>| {
            row.events.contains(&index)
                && row.arrow().is_some_and(|it| {
                    it.part == Part::Request
                        && it.legs[0].to == node
                        && it.legs[0].result.is_some_and(|result| changes_data(&result.kind))
                })
        };
        if let Some(row) = rows.iter_mut().find(did_it) {
            (row.is_news, row.tone) =
                (true, if tone == Tone::Earlier { Tone::Plain } else { tone });
        }
    }
}

/// A vote or an acknowledgment can complete the damage, but does not do it.
fn changes_data(result: &TraceKind) -> bool {
    !matches!(result, TraceKind::VoteReceived { .. } | TraceKind::AckReceived { .. })
}

/// Whether the row can come between the rows of peers that act at once.
fn may_interleave(row: &Row<'_>) -> bool {
    let is_decision = matches!(
        row.content,
        Content::Note(_, Note::Event(TraceEvent { kind: TraceKind::DecisionRecorded { .. }, .. }))
    );
    let is_outcome =
        row.arrow().is_some_and(|it| (it.part, it.call.operation) == (Part::Response, &Verb::Run));
    row.nodes().into_iter().any(is_quorum_member)
        || is_polling(row)
        || row.held().is_some()
        || is_decision
        || is_outcome
}

/// Joins the same message to or from another member of a quorum, or the same note on another member
/// of a quorum or a host.
fn join_members<'a>(earlier: &mut Row<'a>, row: &Row<'a>, snapshot: &Snapshot) -> bool {
    let is_peer = |a: &NodeId, b: &NodeId| {
        is_quorum_member(a) && a.object_kind() == b.object_kind()
            || snapshot.host_groups.iter().any(|host| host.contains(a) && host.contains(b))
    };
    match (&mut earlier.content, &row.content) {
        (Content::Arrow(joined), Content::Arrow(arrow)) => {
            let (first, leg) = (&joined.legs[0], &arrow.legs[0]);
            let is_fan_out =
                first.from == leg.from && is_quorum_member(&leg.to) && is_peer(&first.to, &leg.to);
            // A cross on a sender would blame it for the recipient's crash.
            let is_fan_in = (&first.to, first.end) == (&leg.to, leg.end)
                && is_quorum_member(&leg.from)
                && is_peer(&first.from, &leg.from);
            let is_new =
                joined.legs.iter().all(|other| (&other.from, &other.to) != (&leg.from, &leg.to));
            let is_joined = (is_fan_out || is_fan_in) && is_new && is_same_message(joined, arrow);
            if is_joined {
                joined.legs.push(leg.clone());
                // The arrow is a fault only if no member got it.
                earlier.tone = if earlier.tone == Tone::Fault { row.tone } else { earlier.tone };
            }
            is_joined
        }
        (Content::Note(joined, own), Content::Note(nodes, note)) => {
            let is_joined = is_peer(&joined[0], &nodes[0])
                && !joined.contains(&nodes[0])
                && is_same_note(own, note);
            joined.extend(is_joined.then(|| nodes[0].clone()));
            is_joined
        }
        _ => false,
    }
}

fn is_same_message(a: &Arrow<'_>, b: &Arrow<'_>) -> bool {
    let is_plain = |arrow: &Arrow<'_>| arrow.part != Part::Departure && arrow.departure.is_none();
    is_plain(a)
        && is_plain(b)
        && (a.part, a.call.operation) == (b.part, b.call.operation)
        && a.call.is_duplicate == b.call.is_duplicate
        && a.call.sent.kind.message_params() == b.call.sent.kind.message_params()
        && drawn_params(a) == drawn_params(b)
}

/// Each poll for a lease has its own ID and deadline, which no label shows.
fn drawn_params(arrow: &Arrow<'_>) -> Option<RequestParams> {
    let params = arrow.call.sent.kind.request_params()?.clone();
    Some(RequestParams { id: None, seq: None, wait_ms: None, not_after_ms: None, ..params })
}

fn is_same_note(a: &Note<'_>, b: &Note<'_>) -> bool {
    match (a, b) {
        (Note::Event(a), Note::Event(b)) => match (&a.kind, &b.kind) {
            (TraceKind::Crashed { storage: a, .. }, TraceKind::Crashed { storage: b, .. }) => {
                a == b
            }
            (TraceKind::Restarted { .. }, TraceKind::Restarted { .. }) => true,
            (a, b) => a == b,
        },
        _ => a == b,
    }
}

/// Whether a timer can send the row again and again: a poll, a renewal or a retry that fails.
fn is_polling(row: &Row<'_>) -> bool {
    match &row.content {
        Content::Arrow(Arrow { call, legs, .. }) => {
            let is_refused = |kind: &TraceKind| {
                matches!(kind, TraceKind::LeaseRefused { .. } | TraceKind::ElectionRefused { .. })
            };
            matches!(call.operation, Verb::Get | Verb::Renew)
                || row.is_inquiry()
                || legs.iter().all(|leg| matches!(leg.end, End::Lost(_)))
                || call.operation == Verb::Put && !row.is_news
                || legs[0].result.is_some_and(|result| is_refused(&result.kind))
        }
        Content::Note(_, Note::Event(event)) => {
            matches!(event.kind, TraceKind::AlarmFired { .. } | TraceKind::Noted { .. })
        }
        _ => false,
    }
}

fn join_repeat<'a>(earlier: &mut Row<'a>, row: &Row<'a>) -> bool {
    let is_repeat = is_repeat(earlier, row);
    earlier.n_times += usize::from(is_repeat);
    is_repeat
}

fn is_repeat(earlier: &Row<'_>, row: &Row<'_>) -> bool {
    (earlier.is_news, earlier.tone, earlier.skipped_ms) == (row.is_news, row.tone, row.skipped_ms)
        && earlier.nodes() == row.nodes()
        && match (&earlier.content, &row.content) {
            (Content::Arrow(a), Content::Arrow(b)) => {
                let results =
                    a.legs[0].result.zip(b.legs[0].result).map(|(a, b)| (&a.kind, &b.kind));
                let has_same_result = match results {
                    Some((a, b)) if is_polling(row) => discriminant(a) == discriminant(b),
                    Some((a, b)) => a == b,
                    None => {
                        is_polling(row) && a.legs[0].result.is_none() && b.legs[0].result.is_none()
                    }
                };
                let ends =
                    |arrow: &Arrow<'_>| arrow.legs.iter().map(|leg| leg.end).collect::<Vec<_>>();
                is_same_message(a, b) && ends(a) == ends(b) && has_same_result
            }
            (Content::Note(_, a), Content::Note(_, b)) => is_polling(row) && is_same_note(a, b),
            _ => false,
        }
}

/// Rows are evenly spaced, so a long wait needs a row, unless the next row states a duration. The wait
/// before a step is only the reader's.
fn with_gaps<'a>(
    log: &Playback,
    rows: Vec<Row<'a>>,
    step_of: impl Fn(&Row<'a>) -> usize,
) -> Vec<Row<'a>> {
    let mut all: Vec<Row<'a>> = Vec::new();
    let mut last_ms = 0;
    for row in rows {
        let waited_ms = log.elapsed_ms(row.index).saturating_sub(last_ms);
        let is_same_step = all.last().is_some_and(|last| step_of(last) == step_of(&row));
        if waited_ms >= GAP_MIN_MS && is_same_step && row.took_ms.is_none() {
            let gap = Row::new(row.index, false, Tone::Plain, Content::Gap(waited_ms));
            all.push(Row { events: Vec::new(), n_times: 0, ..gap });
        }
        // A row that repeats fills the time up to its last repetition.
        let last = if row.n_times > 1 { row.events.iter().max() } else { None };
        last_ms = last_ms.max(log.elapsed_ms(*last.unwrap_or(&row.index)));
        all.push(row);
    }
    all
}
